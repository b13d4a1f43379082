// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;

/**
 * The defaults of a queue that a JMS client has created, which are those of Artemis. Such a queue
 * also keeps {@linkplain #GROUP message groups} with one consumer each.
 */
final class ArtemisQueues {
    /** The returns of a message before it becomes a dead letter, at its tenth attempt. */
    static final int DELIVERY_LIMIT = 9;

    static final int MAX_PRIORITY = 9;
    static final String GROUP = "JMSXGroupID";

    /** A suffix, so that the rules for a prefix of a queue's name also cover its dead letters. */
    private static final String SUFFIX = ".DLQ";

    private static final String PLAIN_SUBSCRIBER = "jms.subscriber-";

    /** Outside the prefix {@code jms.}, to which subscribers have the rights. */
    private static final String OF_PLAIN_SUBSCRIBERS = "plain-subscribers" + SUFFIX;

    private static final int MAX_NAME_BYTES = 255;

    /** The characters that remain of a name that is too long. Each has at most four bytes. */
    private static final int KEPT_CHARACTERS = 50;

    private ArtemisQueues() {}

    /**
     * Returns the queue that keeps the dead letters of a queue without a dead letter exchange. The
     * queues of plain subscribers have random names, and share one.
     */
    static String deadLetterQueue(String queue) {
        if (queue.startsWith(PLAIN_SUBSCRIBER)) {
            return OF_PLAIN_SUBSCRIBERS;
        }
        if (queue.getBytes(UTF_8).length + SUFFIX.length() <= MAX_NAME_BYTES) {
            return queue + SUFFIX;
        }
        String start = queue.substring(0, queue.offsetByCodePoints(0, KEPT_CHARACTERS));
        return start + "-" + UUID.nameUUIDFromBytes(queue.getBytes(UTF_8)) + SUFFIX;
    }

    static boolean isDeadLetterQueue(String queue) {
        return queue.endsWith(SUFFIX);
    }

    /** Returns a queue's name without the suffixes of dead letter queues. */
    static String origin(String queue) {
        int end = queue.length();
        while (queue.startsWith(SUFFIX, end - SUFFIX.length())) {
            end -= SUFFIX.length();
        }
        return queue.substring(0, end);
    }
}
