// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Optionally implemented by a {@link Protocol} whose clients declare queues, so that the
 * administration can show protocol-specific details of the queues and replay their dead letters.
 * The caller has already checked the access rules. Methods may be called from any thread and must
 * not block.
 */
@ConsumerType
public interface ProtocolQueues {
    /**
     * Returns the protocol's description of a queue, or null if the queue does not belong to this
     * protocol.
     *
     * @param queue the name, as in {@link io.mortise.spi.queue.QueueSpec#name}
     */
    @Nullable Description describeQueue(TenantId tenant, String queue);

    /**
     * Returns the name of the topic that backs a queue, such as the log of an AMQP stream, or null
     * for an ordinary queue.
     *
     * @param queue the name, as in {@link io.mortise.spi.queue.QueueSpec#name}
     */
    default @Nullable String topicOfQueue(TenantId tenant, String queue) {
        return null;
    }

    /**
     * Returns a test for the messages that a user may see in a queue that it may read. The test
     * receives borrowed messages, and is used by one thread.
     *
     * @param host the user's address
     */
    default Predicate<StoredMessage> readableBy(Principal user, String host) {
        return _ -> true;
    }

    /**
     * Like {@link #readableBy(Principal, String)}, for a protocol whose answer also depends on the
     * queue. The broker calls this method, which by default ignores the queue.
     *
     * @param queue the queue's name in the user's tenant, as for {@link #describeQueue}
     */
    default Predicate<StoredMessage> readableBy(Principal user, String host, String queue) {
        return readableBy(user, host);
    }

    /**
     * Returns the most recent dead-lettering of a message that this protocol published as a dead
     * letter. Returns null for any other message, even if its publisher supplied dead-letter
     * headers.
     *
     * @param message borrowed: valid only during this call
     */
    @Nullable Death deathOf(StoredMessage message);

    /**
     * Publishes a dead letter again, only to the queue from which it was {@linkplain #deathOf last
     * dead-lettered}. Messages replayed by one thread keep the order of the calls.
     *
     * @param message borrowed: valid only during this call
     * @return a stage that completes once the message is as durable as any other message of that
     *     queue. It fails with a {@link io.mortise.spi.RefusedException} if the queue no longer
     *     exists, the queue is full, or the message was refused
     */
    CompletionStage<Void> replay(TenantId tenant, StoredMessage message);

    /**
     * Like {@link #replay}, for any message of one of this protocol's queues, and another queue. By
     * default, the stage fails with {@code UNSUPPORTED}.
     *
     * @param queue the target, by the name that the protocol's clients use
     */
    default CompletionStage<Void> copy(TenantId tenant, StoredMessage message, String queue) {
        return CompletableFuture.failedFuture(
                new RefusedException(
                        Reason.UNSUPPORTED,
                        "the queue's plugin cannot move messages: upgrade the plugin"));
    }

    /**
     * Returns the time without use after which a queue is deleted with its messages, or -1 if it
     * does not expire.
     *
     * @param queue the name, as in {@link io.mortise.spi.queue.QueueSpec#name}
     */
    default long idleExpiryMillis(TenantId tenant, String queue) {
        return -1;
    }

    /**
     * Returns the queues that would receive a message as a dead letter if it expired in a queue
     * now. All names are as in {@link io.mortise.spi.queue.QueueSpec#name}.
     *
     * @param message borrowed: valid only during this call. It need not be in that queue yet
     */
    default List<String> queuesAfterExpiry(TenantId tenant, String queue, StoredMessage message) {
        return List.of();
    }

    /**
     * A protocol's description of a queue.
     *
     * @param name the name that the protocol's clients and the access rules use
     * @param details human-readable information, in display order
     */
    record Description(String name, Map<String, String> details) {
        public Description {
            details = Collections.unmodifiableMap(new LinkedHashMap<>(details));
        }
    }

    /**
     * Describes why and where a message was dead-lettered.
     *
     * @param queue the name of the queue that the protocol's clients and the access rules use
     * @param reason the protocol's name for the reason
     * @param count the number of times the message was dead-lettered from that queue for that
     *     reason
     * @param timeMillis the time of the first of these events, in milliseconds since the Unix
     *     epoch, or -1 if it is unknown
     */
    record Death(String queue, String reason, long count, long timeMillis) {}
}
