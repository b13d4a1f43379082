// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueOptions.Overflow;
import io.mortise.spi.queue.QueueOptions.RetryDelay;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * The effective settings of a queue, merged from its arguments and the policies that apply.
 *
 * @param options the options of the broker's queue
 * @param expiresMillis the idle time after which the queue is deleted, or -1 for never
 * @param deadLetters the target for dead letters, or null if there is none
 * @param refusedAreDead whether messages that the full queue refuses are dead-lettered too
 * @param parks whether the target is the queue's {@linkplain ArtemisQueues#deadLetterQueue own dead
 *     letter queue}, which is created when it is needed
 */
public record QueueSettings(
        QueueOptions options,
        long expiresMillis,
        @Nullable DeadLetterTarget deadLetters,
        boolean refusedAreDead,
        boolean parks) {
    private static final int QUORUM_DELIVERY_LIMIT = 20;
    private static final int QUORUM_PRIORITY = 31;
    private static final long QUORUM_CONSUMER_TIMEOUT_MILLIS = 1_800_000;

    /**
     * The destination of a queue's dead letters.
     *
     * @param exchange the exchange, which need not exist
     * @param routingKey the routing key, or null to keep the message's own
     * @param untilRouted whether a dead letter that no queue accepts is retried instead of dropped
     * @param policy the policy that supplies the exchange or the key, or null if none does
     */
    public record DeadLetterTarget(
            String exchange,
            @Nullable String routingKey,
            boolean untilRouted,
            @Nullable Policy policy) {}

    /**
     * Merges arguments and policies into settings.
     *
     * @param arguments the validated arguments of the declaration
     * @param policies the merged definition from {@link Policies}
     */
    static QueueSettings of(FieldTable arguments, Map<String, Object> policies) {
        return of(arguments, policies, null, null);
    }

    /**
     * Like {@link #of(FieldTable, Map)}.
     *
     * @param policy the user policy that is part of the definition
     * @param artemisQueue the queue's name if it has the defaults of {@link ArtemisQueues}, or null
     */
    static QueueSettings of(
            FieldTable arguments,
            Map<String, Object> policies,
            @Nullable Policy policy,
            @Nullable String artemisQueue) {
        return new Sources(arguments, policies, policy, artemisQueue).settings();
    }

    /** Returns true if publishing to the queue may create a dead letter immediately. */
    boolean mayDeadLetterOnPublish() {
        return deadLetters != null
                && (options.maxMessages() >= 0
                        || options.maxBytes() >= 0
                        || options.messageTtlMillis() == 0);
    }

    /** Returns true if the arguments declare a quorum queue. */
    static boolean isQuorum(FieldTable arguments) {
        FieldValue type = arguments.get("x-queue-type");
        return type != null && "quorum".equals(type.value());
    }

    /** The two sources of settings. Each setting has its own rule of precedence. */
    private record Sources(
            FieldTable arguments,
            Map<String, Object> policies,
            @Nullable Policy policy,
            @Nullable String artemisQueue) {
        QueueSettings settings() {
            boolean quorum = isQuorum(arguments);
            String overflow = quorum ? policyFirst("overflow") : argumentFirst("overflow");
            // Quorum queues do not support reject-publish-dlx.
            boolean refuses =
                    "reject-publish".equals(overflow)
                            || !quorum && "reject-publish-dlx".equals(overflow);
            DeadLetterTarget configured = deadLetters(refuses);
            DeadLetterTarget deadLetters =
                    configured == null && artemisQueue != null
                            ? new DeadLetterTarget(
                                    Exchange.DEFAULT,
                                    ArtemisQueues.deadLetterQueue(artemisQueue),
                                    true,
                                    null)
                            : configured;
            QueueOptions options =
                    QueueOptions.DEFAULT
                            .withDeliveryLimit(
                                    quorum || artemisQueue != null ? deliveryLimit() : -1)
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
                                    quorum
                                            ? QUORUM_PRIORITY
                                            : (int)
                                                    least(
                                                            "max-priority",
                                                            artemisQueue == null
                                                                    ? 0
                                                                    : ArtemisQueues.MAX_PRIORITY))
                            .withKeepsDead(deadLetters != null)
                            .withRetryDelay(quorum ? retryDelay() : RetryDelay.NONE);
            return new QueueSettings(
                    options,
                    least("expires", -1),
                    deadLetters,
                    "reject-publish-dlx".equals(overflow)
                            && refuses
                            && (configured != null || artemisQueue == null),
                    configured == null && artemisQueue != null);
        }

        private @Nullable DeadLetterTarget deadLetters(boolean refuses) {
            String exchange = argumentFirst("dead-letter-exchange");
            boolean kept = refuses && "at-least-once".equals(argumentFirst("dead-letter-strategy"));
            boolean ofPolicy =
                    isFromPolicy("dead-letter-exchange") || isFromPolicy("dead-letter-routing-key");
            return exchange == null
                    ? null
                    : new DeadLetterTarget(
                            exchange,
                            argumentFirst("dead-letter-routing-key"),
                            kept,
                            ofPolicy ? policy : null);
        }

        private boolean isFromPolicy(String key) {
            return !(argument(key) instanceof String) && policies.containsKey(key);
        }

        private int deliveryLimit() {
            String key = "delivery-limit";
            Long argued = argument(key) instanceof Long number ? number : null;
            Long ruled = policies.get(key) instanceof Long number ? number : null;
            long limit =
                    artemisQueue == null ? QUORUM_DELIVERY_LIMIT : ArtemisQueues.DELIVERY_LIMIT;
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

        /**
         * Returns the smaller of the argument and the policy value, or {@code absent} if neither is
         * set.
         */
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
