// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.plugin.Metrics.Counter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Predicate;

/**
 * Detects and counts the messages that the only user of a queue may not read. Confined to the
 * queue's executor ({@code QueueExecutor}).
 */
final class UnreadableMessages {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableMessages.class);

    private final String name;
    private final Counter dropped;
    private final Predicate<StoredMessage> readable;
    private boolean warned;

    UnreadableMessages(String name, Counter dropped, Predicate<StoredMessage> readable) {
        this.name = name;
        this.dropped = dropped;
        this.readable = readable;
    }

    /** Returns true, and counts the message, if it is unreadable. */
    boolean drops(RecordView record) {
        if (readable.test(record)) {
            return false;
        }
        dropped.add(1);
        if (!warned) {
            warned = true;
            LOG.warn(
                    "The only user of {} may not read a message to '{}'. The queue drops such"
                            + " messages (mortise_queue_denied_messages_total)",
                    name,
                    record.address());
        }
        return true;
    }
}
