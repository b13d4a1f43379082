// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.mapping.MessageMapping;
import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.security.Operation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Stores the messages of one connection, in the order of the calls. Used on that connection's loop,
 * where outcomes are told too, perhaps before the call returns.
 */
public final class Sender {
    /** In place of a queue id: the sender chooses, by the message group if there is one. */
    public static final int ANY_QUEUE = -1;

    /** What clients and brokers note on a message's way; a consumer gets this broker's. */
    private static final List<String> TRANSIENT =
            List.of("POP_CK", Properties.CLUSTER, Properties.REGION, Properties.TRACE_ON);

    /** Of features that this broker does not have; to store such a message would mislead. */
    private static final List<String> UNSUPPORTED =
            List.of(
                    "__LITE_TOPIC",
                    "INNER_MULTI_DISPATCH",
                    "TIMER_DEL_UNIQKEY",
                    "_SYS_MSG_PRIORITY_");

    /** Told once how a send went. */
    public interface Outcome {
        /** It is as durable as its topic asks. */
        void sent(Sent sent);

        /** CORRUPT and TOO_LARGE are faults of the message itself. */
        void refused(Refusal refusal);
    }

    private final Services services;
    private final Executor loop;
    private final Runnable unblocked;
    private final Records.Builder builder;
    private final Placement placement = new Placement();
    private final ArrayDeque<Send> waiting = new ArrayDeque<>();
    private boolean blocked;
    private int nextQueue;

    /**
     * @param unblocked runs when {@link #blocked} has become false
     */
    public Sender(Services services, Executor loop, Runnable unblocked) {
        this.services = services;
        this.loop = loop;
        this.unblocked = unblocked;
        this.builder = services.records().builder();
    }

    /**
     * Whether sends wait for a topic to be created or a partition to have room. The connection
     * stops reading meanwhile; what it has read is still taken.
     */
    public boolean blocked() {
        return blocked;
    }

    /**
     * Sends what a producer gave: asks the rules, creates the topic, and holds a delayed message or
     * a half message aside, as its properties say.
     *
     * @param messages taken; one, or a batch of plain ones, which get offsets in a row
     */
    public void send(
            Caller caller,
            String topic,
            int queueId,
            List<RocketMessage> messages,
            Outcome outcome) {
        long dueMillis;
        try {
            dueMillis = check(messages);
        } catch (RefusedException refused) {
            outcome.refused(refused.refusal());
            return;
        }
        submit(new Send(caller, topic, queueId, messages, dueMillis, outcome));
    }

    /**
     * As {@link #send} for a message that was stored before and moves on to a group's retry or
     * dead-letter topic: its properties ask for nothing.
     *
     * @param dueMillis since 1970; 0: at once
     */
    public void forward(
            Caller caller, String topic, RocketMessage message, long dueMillis, Outcome outcome) {
        TRANSIENT.forEach(message.properties()::remove);
        submit(new Send(caller, topic, ANY_QUEUE, List.of(message), dueMillis, outcome));
    }

    /** When they are due: 0, a time, or {@link HeldMessage#UNDECIDED}. */
    private long check(List<RocketMessage> messages) {
        long now = services.clock().wallMillis();
        long bytes = bodyBytes(messages);
        long due = 0;
        for (RocketMessage message : messages) {
            checkProperties(message.properties());
            due = services.delays().dueMillis(message.properties(), now);
            if (message.transactional() && due != 0) {
                throw new RefusedException(Reason.CORRUPT, "a half message cannot be delayed");
            }
            due = message.transactional() ? HeldMessage.UNDECIDED : due;
            if (due != 0 && messages.size() > 1) {
                throw new RefusedException(
                        Reason.CORRUPT, "a batch has no delayed messages and no half messages");
            }
        }
        if (messages.isEmpty()) {
            throw new RefusedException(Reason.CORRUPT, "a batch without a message");
        } else if (bytes > services.settings().maxMessageBytes()) {
            throw new RefusedException(
                    Reason.TOO_LARGE,
                    "a body of %d bytes; the limit is %d (maxMessageSize)"
                            .formatted(bytes, services.settings().maxMessageBytes()));
        }
        return due;
    }

    private static long bodyBytes(List<RocketMessage> messages) {
        long bytes = 0;
        for (RocketMessage message : messages) {
            bytes += message.body().length;
        }
        return bytes;
    }

    private static void checkProperties(Map<String, String> properties) {
        TRANSIENT.forEach(properties::remove);
        long bytes = 0;
        for (Map.Entry<String, String> each : properties.entrySet()) {
            bytes +=
                    ByteBufUtil.utf8Bytes(each.getKey())
                            + ByteBufUtil.utf8Bytes(each.getValue())
                            + 2;
            if (!Properties.expressible(each.getKey(), each.getValue())) {
                throw new RefusedException(
                        Reason.CORRUPT, "a property has no name, or has U+0001 or U+0002 in it");
            } else if (UNSUPPORTED.contains(each.getKey())) {
                throw new RefusedException(
                        Reason.CORRUPT,
                        "the property "
                                + each.getKey()
                                + " asks for a feature that Mortise does not have");
            }
        }
        if (bytes > Properties.MAX_BYTES) {
            throw new RefusedException(
                    Reason.TOO_LARGE,
                    "properties of " + bytes + " bytes; the limit is " + Properties.MAX_BYTES);
        }
    }

    private void submit(Send send) {
        waiting.add(send);
        drain();
    }

    private void drain() {
        while (!blocked && !waiting.isEmpty()) {
            Send send = waiting.remove();
            try {
                send.attempt();
            } catch (RefusedException refused) {
                send.outcome.refused(refused.refusal());
            }
        }
    }

    private void resume() {
        blocked = false;
        drain();
        if (!blocked) {
            unblocked.run();
        }
    }

    private int anyQueue(int queues, RocketMessage message) {
        String group = message.properties().get(Properties.SHARDING_KEY);
        return Math.floorMod(group == null ? nextQueue++ : group.hashCode(), queues);
    }

    private final class Send implements Partition.AppendCallback {
        private final Caller caller;
        private final String name;
        private final long dueMillis;
        private final Outcome outcome;
        private final int count;
        private final long bytes;
        private final long startNanos = services.clock().nanoTime();
        private List<RocketMessage> messages;
        private int queueId;
        private boolean waitedForTopic;
        private @Nullable Sent placed;
        private Tracing.@Nullable Appending span;

        Send(
                Caller caller,
                String name,
                int queueId,
                List<RocketMessage> messages,
                long dueMillis,
                Outcome outcome) {
            this.caller = caller;
            this.name = name;
            this.queueId = queueId;
            this.messages = messages;
            this.count = messages.size();
            this.bytes = bodyBytes(messages);
            this.dueMillis = dueMillis;
            this.outcome = outcome;
        }

        void attempt() {
            Topic topic = services.catalog().find(caller, Operation.WRITE, name);
            if (topic == null) {
                if (waitedForTopic) {
                    throw Catalog.unknown(name);
                }
                String group = Names.groupOf(name);
                if (group != null) {
                    services.groups().admit(caller, group);
                }
                waitFor(services.catalog().createAutomatically(caller, name));
                return;
            }
            TopicSettings settings = services.catalog().settings(topic);
            int writable = settings.writeQueues(topic);
            queueId = queueId < 0 ? anyQueue(writable, messages.getFirst()) : queueId;
            // As in RocketMQ, a producer with an old route may use a queue that is still read.
            Catalog.checkQueue(topic, queueId, Math.max(writable, settings.readQueues(topic)));

            if (!waitedForTopic && topic.partition(queueId) == null) {
                waitFor(topic.opened());
                return;
            }
            long delayMillis = dueMillis == 0 ? Delays.ofTopic(topic) : 0;
            if (delayMillis > 0) {
                hold(topic, services.clock().wallMillis() + delayMillis);
            } else if (dueMillis != 0) {
                hold(topic, dueMillis);
            } else {
                append(topic);
            }
        }

        private void waitFor(CompletionStage<?> topic) {
            waitedForTopic = true;
            blocked = true;
            topic.whenCompleteAsync(
                    (_, failure) -> {
                        if (failure == null) {
                            waiting.addFirst(this);
                        } else {
                            outcome.refused(Refusals.of(failure));
                        }
                        resume();
                    },
                    loop);
        }

        private void hold(Topic topic, long untilMillis) {
            RocketMessage message = messages.getFirst();
            boolean half = untilMillis == HeldMessage.UNDECIDED;
            boolean timer =
                    !half
                            && dueMillis != 0
                            && !message.properties().containsKey(Properties.DELAY_LEVEL)
                            && Names.groupOf(name) == null;
            String messageId = message.properties().get(Properties.UNIQUE_KEY);
            CompletionStage<Long> held =
                    half
                            ? services.halfMessages().prepare(topic, queueId, message)
                            : services.broker()
                                    .heldMessages()
                                    .hold(
                                            Delays.OWNER,
                                            topic,
                                            queueId,
                                            messages.stream()
                                                    .map(it -> MessageMapping.held(it, untilMillis))
                                                    .toList(),
                                            null);
            messages = List.of();
            held.whenCompleteAsync(
                    (id, failure) -> {
                        if (failure == null) {
                            placed =
                                    new Sent(
                                            topic,
                                            queueId,
                                            id,
                                            true,
                                            timer
                                                    ? services.delays()
                                                            .recallHandle(
                                                                    name, dueMillis, id, messageId)
                                                    : null);
                        }
                        completed(failure == null ? null : Refusals.of(failure));
                    },
                    loop);
        }

        private void append(Topic topic) {
            ByteBuf batch =
                    PooledByteBufAllocator.DEFAULT.directBuffer(
                            512 + messages.getFirst().body().length);
            try {
                long now = services.clock().wallMillis();
                builder.begin(batch);
                for (RocketMessage message : messages) {
                    builder.add(
                            now,
                            MessageMapping.key(message),
                            message.body(),
                            MessageMapping.headers(message));
                }
                builder.finish();
                Tracing tracing = services.broker().tracing();
                if (span == null && tracing.active()) {
                    span =
                            tracing.appending(
                                    new Tracing.Peer(
                                            "rocketmq", caller.tenant(), "", caller.host()),
                                    topic.name(),
                                    queueId,
                                    batch);
                }
                Runnable answeredLater =
                        () -> {
                            blocked = false;
                            answered(topic);
                            if (!blocked) {
                                resume();
                            }
                        };
                if (topic.append(
                        queueId,
                        batch,
                        Partition.Origin.BROKER,
                        AckLevel.DURABLE,
                        loop,
                        this,
                        placement,
                        answeredLater)) {
                    answered(topic);
                } else {
                    blocked = true;
                }
            } finally {
                batch.release();
            }
        }

        private void answered(Topic topic) {
            Refusal refusal = placement.refusal();
            if (refusal == null) {
                placed = new Sent(topic, queueId, placement.baseOffset(), false, null);
                messages = List.of();
            } else if (refusal.reason() == Reason.BUSY) {
                blocked = true;
                waiting.addFirst(this);
                topic.onCapacity(queueId, loop, Sender.this::resume);
            } else {
                completed(refusal);
            }
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            Sent sent = refusal == null ? Objects.requireNonNull(placed) : null;
            if (span != null) {
                span.completed(sent == null ? -1 : sent.offset(), refusal);
            }
            if (sent == null) {
                outcome.refused(refusal);
            } else {
                services.statistics().sent(sent.topic(), count, bytes, startNanos);
                outcome.sent(sent);
            }
        }
    }
}
