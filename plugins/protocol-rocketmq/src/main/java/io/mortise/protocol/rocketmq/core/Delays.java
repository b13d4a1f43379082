// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Computes the delivery time of delayed messages and recalls timer messages. Thread-safe. */
public final class Delays {
    /** The owner name under which the kernel stores this plugin's held messages. */
    static final String OWNER = "rocketmq";

    private static final String HANDLE_VERSION = "v1";

    private final Broker broker;
    private final RocketMqSettings settings;
    private final Catalog catalog;

    Delays(Broker broker, RocketMqSettings settings, Catalog catalog) {
        this.broker = broker;
        this.settings = settings;
        this.catalog = catalog;
    }

    /**
     * Computes a message's delivery time from its properties.
     *
     * @return milliseconds since the epoch, or 0 if the message is not delayed
     * @throws RefusedException CORRUPT if a delay property is not a number or exceeds the maximum
     *     delay
     */
    long dueMillis(Map<String, String> properties, long nowMillis) {
        long level = number(properties, Properties.DELAY_LEVEL);
        if (level > 0) {
            return nowMillis + settings.delayMillis(level);
        }
        long delay;
        if (properties.containsKey(Properties.TIMER_DELAY_SECONDS)) {
            delay = TimeUnit.SECONDS.toMillis(number(properties, Properties.TIMER_DELAY_SECONDS));
        } else if (properties.containsKey(Properties.TIMER_DELAY_MILLIS)) {
            delay = number(properties, Properties.TIMER_DELAY_MILLIS);
        } else {
            delay = Math.max(0, number(properties, Properties.TIMER_DELIVER_MILLIS)) - nowMillis;
        }
        if (delay > settings.maxDelayMillis()) {
            throw new RefusedException(
                    Reason.CORRUPT,
                    "the message requests a delay of %d ms; the limit is %d s (timerMaxDelaySec)"
                            .formatted(delay, settings.maxDelayMillis() / 1000));
        }
        return delay > 0 ? nowMillis + delay : 0;
    }

    /** Returns the topic's default delay in milliseconds, for messages without a delivery time. */
    static long ofTopic(Topic topic) {
        return Long.parseLong(topic.config(HeldMessages.DELAY_CONFIG));
    }

    /** Returns a numeric property, or 0 if it is absent. */
    static long number(Map<String, String> properties, String name) {
        String text = properties.get(name);
        try {
            return text == null ? 0 : Long.parseLong(text.strip());
        } catch (NumberFormatException none) {
            throw new RefusedException(
                    Reason.CORRUPT, "the property " + name + " is not an integer");
        }
    }

    /**
     * Creates a recall handle in RocketMQ's format, which clients parse, and appends the held
     * message's id.
     */
    String recallHandle(String topic, long dueMillis, long id, @Nullable String messageId) {
        String text =
                String.join(
                        " ",
                        HANDLE_VERSION,
                        topic,
                        settings.brokerName(),
                        Long.toString(dueMillis),
                        messageId == null ? "-" : messageId.replace(' ', '_'),
                        Long.toString(id));
        return Base64.getUrlEncoder().encodeToString(text.getBytes(UTF_8));
    }

    /**
     * Deletes a timer message that is not yet due.
     *
     * @return the message id, once the deletion is durable; refused with INVALID_TRANSACTION if the
     *     handle is not valid for the topic or the message is no longer held
     */
    public CompletionStage<String> recall(Caller caller, String topicName, String handle) {
        Topic topic = catalog.require(caller, Operation.WRITE, topicName);
        String[] parts = parts(handle);
        if (parts.length != 6
                || !parts[0].equals(HANDLE_VERSION)
                || !parts[1].equals(topicName)
                || !parts[5].matches("[0-9]{1,18}")) {
            throw new RefusedException(
                    Reason.INVALID_TRANSACTION,
                    "the recall handle is not valid for topic '" + topicName + "'");
        }
        long id = Long.parseLong(parts[5]);
        HeldMessages held = broker.heldMessages();
        return held.read(OWNER, id)
                .thenCompose(
                        it ->
                                it != null
                                                && it.topic().id().equals(topic.id())
                                                && parts[3].equals(
                                                        Long.toString(it.message().dueMillis()))
                                                && it.message().dueMillis() != HeldMessage.UNDECIDED
                                        ? held.cancel(OWNER, id)
                                        : completedFuture(false))
                .thenApply(
                        cancelled -> {
                            if (!cancelled) {
                                throw new RefusedException(
                                        Reason.INVALID_TRANSACTION,
                                        "the message cannot be recalled: it is already due or was"
                                                + " already recalled");
                            }
                            return parts[4];
                        });
    }

    private static String[] parts(String handle) {
        try {
            return new String(Base64.getUrlDecoder().decode(handle), UTF_8).split(" ", -1);
        } catch (IllegalArgumentException noBase64) {
            return new String[0];
        }
    }
}
