// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import io.mortise.protocol.amqp.traffic.Flow;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.spi.queue.QueueCounts;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The metrics of queues, channels and connections, grouped into RabbitMQ's metric families. */
final class Families {
    static final Map<String, List<Metric<QueueState>>> OF_QUEUES = new LinkedHashMap<>();
    static final Map<String, List<Metric<ChannelState>>> OF_CHANNELS = new LinkedHashMap<>();
    static final Map<String, List<Metric<ConnectionState>>> OF_CONNECTIONS = new LinkedHashMap<>();

    private Families() {}

    /** A snapshot of a queue. */
    record QueueState(String virtualHost, String name, QueueCounts counts, Flow flow) {
        List<String> labels() {
            return List.of("vhost", virtualHost, "queue", name);
        }

        private long ready() {
            return counts.ready() + counts.delayed();
        }

        private double readyBytes() {
            return counts.readyBytes() >= 0 ? (double) counts.readyBytes() : bytes(ready());
        }

        private double bytes(long messages) {
            return messages == 0
                    ? 0
                    : counts.meanBytes() < 0 ? Double.NaN : (double) messages * counts.meanBytes();
        }
    }

    /**
     * A snapshot of a channel.
     *
     * @param flow the message counts, indexed by {@link Step}
     */
    record ChannelState(
            String name,
            String virtualHost,
            int consumers,
            int unacknowledged,
            int unconfirmed,
            int uncommitted,
            int acknowledgementsUncommitted,
            int prefetch,
            List<Long> flow) {
        List<String> labels() {
            return List.of("channel", name, "vhost", virtualHost);
        }
    }

    /** A snapshot of a connection. */
    record ConnectionState(
            String name, int channels, long received, long sent, long reads, long writes) {
        List<String> labels() {
            return List.of("connection", name);
        }
    }

    static {
        OF_QUEUES.put(
                "queue_coarse_metrics",
                List.of(
                        Metric.gauge(
                                "queue_messages_ready",
                                "Messages that wait for a consumer",
                                QueueState::ready),
                        Metric.gauge(
                                "queue_messages_unacked",
                                "Messages that consumers have and did not acknowledge",
                                it -> it.counts.inFlight()),
                        Metric.gauge(
                                "queue_messages",
                                "Messages that wait or are with consumers",
                                it -> it.ready() + it.counts.inFlight() + it.counts.dead())));
        Metric<QueueState> consumers =
                Metric.gauge(
                        "queue_consumers", "Consumers of a queue", it -> it.counts.consumers());
        OF_QUEUES.put("queue_consumer_count", List.of(consumers));
        OF_QUEUES.put(
                "queue_metrics",
                List.of(
                        consumers,
                        Metric.gauge(
                                "queue_messages_persistent",
                                "Messages that are on the disk",
                                it -> it.ready() + it.counts.inFlight() + it.counts.dead()),
                        Metric.gauge(
                                "queue_messages_bytes",
                                "Payload bytes of ready and unacknowledged messages",
                                it -> it.readyBytes() + it.bytes(it.counts.inFlight())),
                        Metric.gauge(
                                "queue_messages_ready_bytes",
                                "Payload bytes of ready messages",
                                QueueState::readyBytes),
                        Metric.gauge(
                                "queue_messages_unacked_bytes",
                                "Payload bytes of unacknowledged messages",
                                it -> it.bytes(it.counts.inFlight())),
                        Metric.gauge(
                                "queue_head_message_timestamp",
                                "Timestamp property, or else publish time, of the first ready"
                                        + " message",
                                it ->
                                        it.counts.oldestMillis() < 0
                                                ? Double.NaN
                                                : it.counts.oldestMillis() / 1000.0)));
        arrived("channel_queue_exchange_metrics", "queue_messages_published_total");
        arrived("queue_exchange_metrics", "queue_exchange_messages_published_total");
        OF_QUEUES.put("queue_delivery_metrics", outgoing("queue", it -> it.flow::of));

        OF_CHANNELS.put(
                "channel_metrics",
                List.of(
                        Metric.gauge(
                                "channel_consumers", "Consumers of a channel", it -> it.consumers),
                        Metric.gauge(
                                "channel_messages_unacked",
                                "Messages delivered on a channel and not acknowledged",
                                it -> it.unacknowledged),
                        Metric.gauge(
                                "channel_messages_unconfirmed",
                                "Messages published on a channel and not confirmed",
                                it -> it.unconfirmed),
                        Metric.gauge(
                                "channel_messages_uncommitted",
                                "Messages that wait for tx.commit",
                                it -> it.uncommitted),
                        Metric.gauge(
                                "channel_acks_uncommitted",
                                "Acknowledgements that wait for tx.commit",
                                it -> it.acknowledgementsUncommitted),
                        Metric.gauge(
                                "channel_prefetch",
                                "Prefetch limit of a channel; 0 means unlimited",
                                it -> it.prefetch)));
        OF_CHANNELS.put(
                "channel_exchange_metrics",
                List.of(
                        ofChannel("messages_published_total", "Messages published", Step.PUBLISHED),
                        ofChannel("messages_confirmed_total", "Messages confirmed", Step.CONFIRMED),
                        ofChannel(
                                "messages_unroutable_returned_total",
                                "Unroutable messages returned to the publisher",
                                Step.RETURNED),
                        ofChannel(
                                "messages_unroutable_dropped_total",
                                "Unroutable messages dropped",
                                Step.DROPPED)));
        OF_CHANNELS.put(
                "channel_queue_metrics",
                outgoing("channel", it -> step -> it.flow.get(step.ordinal())));

        OF_CONNECTIONS.put(
                "connection_coarse_metrics",
                List.of(
                        Metric.counter(
                                "connection_incoming_bytes_total",
                                "Bytes received",
                                it -> it.received),
                        Metric.counter(
                                "connection_outgoing_bytes_total", "Bytes sent", it -> it.sent)));
        OF_CONNECTIONS.put(
                "connection_metrics",
                List.of(
                        Metric.counter(
                                "connection_incoming_packets_total",
                                "Socket reads",
                                it -> it.reads),
                        Metric.counter(
                                "connection_outgoing_packets_total",
                                "Socket writes",
                                it -> it.writes),
                        Metric.gauge(
                                "connection_channels",
                                "Channels of a connection",
                                it -> it.channels)));
    }

    /**
     * Adds a family for the messages published to a queue. RabbitMQ has one by channel and exchange
     * and one by exchange; here both report the queue's count.
     */
    private static void arrived(String family, String name) {
        OF_QUEUES.put(
                family,
                List.of(
                        Metric.counter(
                                name, "Messages published to a queue", it -> it.counts.arrived())));
    }

    private static Metric<ChannelState> ofChannel(String name, String help, Step step) {
        return Metric.counter("channel_" + name, help, it -> it.flow.get(step.ordinal()));
    }

    /** Returns the delivery metrics of a queue or a channel. */
    private static <T> List<Metric<T>> outgoing(
            String of, Function<T, ToDoubleFunction<Step>> counts) {
        return List.of(
                outgoing(
                        of,
                        "_get_ack_total",
                        "Messages fetched by basic.get with manual acknowledgement",
                        Step.TAKEN,
                        counts),
                outgoing(
                        of,
                        "_get_total",
                        "Messages fetched by basic.get with automatic acknowledgement",
                        Step.TAKEN_SETTLED,
                        counts),
                outgoing(
                        of,
                        "_messages_delivered_ack_total",
                        "Delivered to consumers that acknowledge",
                        Step.DELIVERED,
                        counts),
                outgoing(
                        of,
                        "_messages_delivered_total",
                        "Delivered to consumers that do not acknowledge",
                        Step.DELIVERED_SETTLED,
                        counts),
                outgoing(
                        of,
                        "_messages_redelivered_total",
                        "Delivered again",
                        Step.REDELIVERED,
                        counts),
                outgoing(of, "_messages_acked_total", "Acknowledged", Step.ACKNOWLEDGED, counts),
                outgoing(
                        of,
                        "_get_empty_total",
                        "basic.get that found nothing",
                        Step.FOUND_EMPTY,
                        counts));
    }

    private static <T> Metric<T> outgoing(
            String of,
            String name,
            String help,
            Step step,
            Function<T, ToDoubleFunction<Step>> counts) {
        return Metric.counter(of + name, help, it -> counts.apply(it).applyAsDouble(step));
    }
}
