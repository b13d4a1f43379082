// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.queue.QueueOptions.RetryDelay;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * How a queue is treated: what its arguments and the policies that apply to it make together.
 *
 * @param options what the broker does with its messages
 * @param expiresMillis it is deleted when nobody has used it for so long; -1: never
 * @param deadLetters where messages go that nobody acknowledged; null: nowhere
 * @param refusedAreDead whether messages that a full queue refuses go there too
 */
public record QueueSettings(
        QueueOptions options,
        long expiresMillis,
        @Nullable DeadLetterTarget deadLetters,
        boolean refusedAreDead) {
    private static final int QUORUM_DELIVERY_LIMIT = 20;
    private static final int QUORUM_PRIORITY = 31;
    private static final long QUORUM_CONSUMER_TIMEOUT_MILLIS = 1_800_000;

    /**
     * Where dead letters go.
     *
     * @param exchange may not be there
     * @param routingKey null: the message's own
     * @param untilRouted whether one that no queue takes is kept and tried again, not dropped
     */
    public record DeadLetterTarget(
            String exchange, @Nullable String routingKey, boolean untilRouted) {}

    /**
     * Puts them together.
     *
     * @param arguments of the declaration, checked
     * @param policies what {@link Policies} say
     */
    static QueueSettings of(FieldTable arguments, Map<String, Object> policies) {
        return new Sources(arguments, policies).settings();
    }

    /** Whether publishing may make a dead letter at once. */
    boolean loses() {
        return deadLetters != null
                && (options.maxMessages() >= 0
                        || options.maxBytes() >= 0
                        || options.messageTtlMillis() == 0);
    }

    /** Whether the arguments are those of a quorum queue. */
    static boolean isQuorum(FieldTable arguments) {
        FieldValue type = arguments.get("x-queue-type");
        return type != null && "quorum".equals(type.value());
    }

    /** The two that a setting may come from; each has its rule for when both have it. */
    private record Sources(FieldTable arguments, Map<String, Object> policies) {
        QueueSettings settings() {
            boolean quorum = isQuorum(arguments);
            String overflow = quorum ? policyFirst("overflow") : argumentFirst("overflow");
            // Quorum queues know no reject-publish-dlx.
            boolean refuses =
                    "reject-publish".equals(overflow)
                            || !quorum && "reject-publish-dlx".equals(overflow);
            DeadLetterTarget deadLetters = deadLetters(refuses);
            QueueOptions options =
                    QueueOptions.DEFAULT
                            .withDeliveryLimit(quorum ? deliveryLimit() : -1)
                            .withSingleActiveConsumer(
                                    Boolean.TRUE.equals(argument("single-active-consumer")))
                            .withAcknowledgeWithin(
                                    least(
                                            "consumer-timeout",
                                            quorum ? QUORUM_CONSUMER_TIMEOUT_MILLIS : -1))
                            .withMessageTtl(least("message-ttl", -1))
                            .withLimits(
                                    least("max-length", -1),
                                    least("max-length-bytes", -1),
                                    refuses ? Overflow.REFUSE : Overflow.DROP_HEAD)
                            .withMaxPriority(
                                    quorum ? QUORUM_PRIORITY : (int) least("max-priority", 0))
                            .withKeepsDead(deadLetters != null)
                            .withRetryDelay(quorum ? retryDelay() : RetryDelay.NONE);
            return new QueueSettings(
                    options,
                    least("expires", -1),
                    deadLetters,
                    "reject-publish-dlx".equals(overflow) && refuses);
        }

        private @Nullable DeadLetterTarget deadLetters(boolean refuses) {
            String exchange = argumentFirst("dead-letter-exchange");
            boolean kept = refuses && "at-least-once".equals(argumentFirst("dead-letter-strategy"));
            return exchange == null
                    ? null
                    : new DeadLetterTarget(
                            exchange, argumentFirst("dead-letter-routing-key"), kept);
        }

        private int deliveryLimit() {
            String key = "delivery-limit";
            Long argued = argument(key) instanceof Long number ? number : null;
            Long ruled = policies.get(key) instanceof Long number ? number : null;
            long limit = QUORUM_DELIVERY_LIMIT;
            if (argued != null && ruled != null) {
                limit = PolicyKeys.smallerLimit(argued, ruled);
            } else if (argued != null || ruled != null) {
                limit = argued == null ? ruled : argued;
            }
            return Math.clamp(limit, -1, Integer.MAX_VALUE);
        }

        private RetryDelay retryDelay() {
            String type = policyFirst("delayed-retry-type");
            boolean all = "all".equals(type);
            boolean released = all || "returned".equals(type);
            boolean failed = all || "failed".equals(type);
            long millis = least("delayed-retry-min", 0);
            return millis > 0 && (released || failed)
                    ? new RetryDelay(millis, least("delayed-retry-max", millis), released, failed)
                    : RetryDelay.NONE;
        }

        /** The smaller number, or what holds if there is none. */
        private long least(String key, long absent) {
            long argued = argument(key) instanceof Long number ? number : Long.MAX_VALUE;
            long ruled = policies.get(key) instanceof Long number ? number : Long.MAX_VALUE;
            long least = Math.min(argued, ruled);
            return least == Long.MAX_VALUE ? absent : least;
        }

        private @Nullable String argumentFirst(String key) {
            return argument(key) instanceof String text
                    ? text
                    : policies.get(key) instanceof String text ? text : null;
        }

        private @Nullable String policyFirst(String key) {
            return policies.get(key) instanceof String text ? text : argumentFirst(key);
        }

        private @Nullable Object argument(String key) {
            FieldValue value = arguments.get("x-" + key);
            return value == null ? null : value.value();
        }
    }
}
