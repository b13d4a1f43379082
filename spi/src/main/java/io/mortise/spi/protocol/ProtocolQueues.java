// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.StoredMessage;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * What a {@link Protocol} may also implement whose clients declare queues, so that the
 * administration can show what only the protocol knows of them, and replay their dead letters. The
 * caller has asked the rules. Any thread; nothing here blocks.
 */
@ConsumerType
public interface ProtocolQueues {
    /**
     * What the protocol knows of a queue; null if it is none of its own.
     *
     * @param queue as in {@link io.mortise.spi.queue.QueueSpec#name}
     */
    @Nullable Description describeQueue(TenantId tenant, String queue);

    /**
     * Returns the name of the topic that a queue consists of, such as the log of an AMQP stream;
     * null for an ordinary queue.
     *
     * @param queue as in {@link io.mortise.spi.queue.QueueSpec#name}
     */
    default @Nullable String topicOfQueue(TenantId tenant, String queue) {
        return null;
    }

    /**
     * The last death of a dead letter that this protocol published; null for any other message,
     * whatever its publisher claims.
     *
     * @param message borrowed
     */
    @Nullable Death deathOf(StoredMessage message);

    /**
     * Publishes a dead letter again, to the queue of its {@linkplain #deathOf last death} and no
     * other.
     *
     * @param message borrowed; messages of one thread keep the order of these calls
     * @return completes once it is as durable as any message of that queue; fails with a {@link
     *     io.mortise.spi.RefusedException} if the queue is gone or full, or the message was refused
     */
    CompletionStage<Void> replay(TenantId tenant, StoredMessage message);

    /**
     * A queue as its protocol knows it.
     *
     * @param name as its clients and the rules call it
     * @param details for people, in the order to show them in
     */
    record Description(String name, Map<String, String> details) {
        public Description {
            details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
        }
    }

    /**
     * How a message died.
     *
     * @param queue as its clients and the rules call it
     * @param reason in the protocol's words
     * @param count how often it died there for that reason
     * @param timeMillis when it first did, in milliseconds since 1970
     */
    record Death(String queue, String reason, long count, long timeMillis) {}
}
