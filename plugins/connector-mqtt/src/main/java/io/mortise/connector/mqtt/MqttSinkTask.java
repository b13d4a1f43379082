// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RecordTarget;
import io.mortise.spi.connector.RecordWriter;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.runtime.Clock;

import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.MqttPublish;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Publishes a batch of records and waits until all of them are acknowledged. After a refusal that
 * could also mean an outage, a {@link RecordWriter} publishes the next batch and finds its cause.
 */
final class MqttSinkTask implements SinkTask {
    private static final int IN_FLIGHT = 10;
    private static final byte[] NO_BYTES = {};

    /** The maximum number of bytes by which the client's Topic Alias can enlarge a packet. */
    private static final int ALIAS_BYTES = 5;

    /**
     * The Reason Codes that reject a record: Not authorized, Topic Name invalid, Packet too large
     * and Payload format invalid.
     */
    private static final Set<Integer> REJECTION_CODES = Set.of(0x87, 0x90, 0x95, 0x99);

    /** Quota exceeded, which passes whatever the message is. */
    private static final int QUOTA_EXCEEDED = 0x97;

    private static final long MAX_EXPIRY_SECONDS = Integer.MAX_VALUE;

    private final Settings settings;
    private final Clock clock;
    private final String clientId;
    private final boolean tolerant;
    private final Bridge bridge;
    private @Nullable MqttAsyncClient client;
    private int windowSize;
    private long maxPacketBytes;
    private boolean retainAvailable;

    /**
     * True if the last batch failed. The next batch is then sent one message at a time, so that no
     * refusal is missed.
     */
    private boolean failed;

    /** True from a refusal with an unknown cause until a batch has been written. */
    private boolean hasSuspect;

    private final RecordWriter writer;

    private record Outgoing(SinkRecord record, String topic) {}

    MqttSinkTask(TaskContext context) {
        settings = context.settings();
        clock = context.plugin().clock();
        clientId = Remote.clientId(context);
        bridge = Bridge.ofSink(context, settings.text("url"));
        tolerant = settings.text("errors.tolerance").equals("all");
        writer = new RecordWriter(settings, new SingleMessages());
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
        try {
            connect();
            return Map.of();
        } catch (MqttException e) {
            throw Remote.explain(e);
        }
    }

    private void connect() throws MqttException {
        stop();
        client = Remote.client(settings, clientId);
        MqttProperties limits = Remote.connect(client, settings, new MqttConnectionOptions());
        windowSize =
                Math.min(
                        IN_FLIGHT,
                        Objects.requireNonNullElse(limits.getReceiveMaximum(), IN_FLIGHT));
        retainAvailable = limits.isRetainAvailable();
        maxPacketBytes = Objects.requireNonNullElse(limits.getMaximumPacketSize(), Long.MAX_VALUE);
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        if (hasSuspect) {
            writer.write(
                    records.stream().filter(it -> !isSkipped(it, topic(it))).toList(), rejections);
            hasSuspect = false;
        } else {
            putInWindows(records, rejections);
        }
    }

    private boolean isSkipped(SinkRecord record, String topic) {
        return bridge.wouldReturn(record.headers(), topic)
                || MessageDeadline.of(record.headers()) <= clock.wallMillis();
    }

    private void putInWindows(List<SinkRecord> records, Rejections rejections) throws Exception {
        List<RejectedRecord> rejected = new ArrayList<>();
        List<Outgoing> window = new ArrayList<>();
        SinkRecord current = null;
        try {
            for (SinkRecord record : records) {
                current = record;
                String topic = topic(record);
                if (isSkipped(record, topic)) {
                    continue;
                }
                String why = fault(record, topic);
                if (why != null || failed || window.size() >= windowSize) {
                    publish(window, rejected);
                }
                if (why == null) {
                    window.add(new Outgoing(record, topic));
                } else {
                    reject(new RejectedRecord(record, why), rejected);
                }
            }
            publish(window, rejected);
            failed = false;
        } catch (MqttException e) {
            failed = true;
            Exception failure = Remote.explain(e);
            SinkRecord unwritten = window.isEmpty() ? current : window.getFirst().record();
            if (!(failure instanceof RetriableException)
                    || unwritten == null
                    || unwritten.equals(records.getFirst())) {
                throw failure;
            }
            report(rejected, rejections);
            throw new PartialWriteException(unwritten, failure);
        }
        report(rejected, rejections);
    }

    private static void report(List<RejectedRecord> rejected, Rejections rejections) {
        if (!rejected.isEmpty()) {
            rejections.add(rejected);
        }
    }

    private void reject(RejectedRecord record, List<RejectedRecord> rejected)
            throws RejectedRecordException {
        if (!tolerant) {
            throw new RejectedRecordException(record);
        }
        rejected.add(record);
    }

    /** Publishes the window until each of its messages is acknowledged or rejected. */
    private void publish(List<Outgoing> window, List<RejectedRecord> rejected)
            throws MqttException, RejectedRecordException {
        while (!window.isEmpty()) {
            List<IMqttToken> tokens = new ArrayList<>();
            for (Outgoing each : window) {
                tokens.add(client.publish(each.topic(), message(each.record())));
            }
            if (awaitRefusals(tokens, window, rejected)) {
                connect(); // some brokers close the connection after a refusal
            }
        }
    }

    /**
     * Waits for responses and removes the answered messages from the window. Returns true if any
     * was rejected.
     */
    private boolean awaitRefusals(
            List<IMqttToken> tokens, List<Outgoing> window, List<RejectedRecord> rejected)
            throws MqttException, RejectedRecordException {
        boolean refused = false;
        try {
            for (IMqttToken token : tokens) {
                int refusal = Remote.refusal(token);
                if (REJECTION_CODES.contains(refusal)) {
                    reject(
                            new RejectedRecord(window.getFirst().record(), answer(refusal)),
                            rejected);
                    refused = true;
                } else if (refusal != 0) {
                    hasSuspect = refusal != QUOTA_EXCEEDED;
                    throw new MqttException(refusal);
                } else {
                    writer.accepted(new RecordTarget.Part(window.getFirst().record(), NO_BYTES));
                }
                window.removeFirst();
            }
        } catch (MqttException e) {
            if (!refused) {
                throw e;
            }
        }
        return refused;
    }

    private static String answer(int reasonCode) {
        return "the other MQTT broker: " + new MqttException(reasonCode).getMessage();
    }

    /** Publishes one message at a time. */
    private final class SingleMessages implements RecordTarget {
        private boolean wasRefused;

        @Override
        public byte[] encode(SinkRecord record) {
            return NO_BYTES;
        }

        @Override
        public boolean isFull(long bytes) {
            return true;
        }

        /** QoS 2 asks for no duplicates. */
        @Override
        public boolean allowsProbes() {
            return !settings.text(Remote.QOS).equals("2");
        }

        @Override
        public @Nullable Refusal send(List<Part> parts) throws Exception {
            SinkRecord record = parts.getFirst().record();
            String topic = topic(record);
            try {
                String why = fault(record, topic);
                if (why != null) {
                    return new Refusal(why, true);
                }
                int code = publish(topic, record);
                if (code == 0) {
                    return null;
                }
                if (code == QUOTA_EXCEEDED) {
                    throw new MqttException(code);
                }
                return new Refusal(answer(code), REJECTION_CODES.contains(code));
            } catch (MqttException e) {
                throw Remote.explain(e);
            }
        }

        /** Returns the Reason Code of a refusal, or 0. */
        private int publish(String topic, SinkRecord record) throws MqttException {
            boolean mayBeClosed = wasRefused; // Some brokers close the connection after a refusal.
            wasRefused = false;
            try {
                int code = Remote.refusal(client.publish(topic, message(record)));
                wasRefused = code != 0;
                return code;
            } catch (MqttException e) {
                if (!mayBeClosed) {
                    throw e;
                }
                connect();
                return publish(topic, record);
            }
        }
    }

    private String topic(SinkRecord record) {
        String here = Address.mqttTopic(record.origin(), record.key());
        String prefix = settings.text(Remote.LOCAL);
        return settings.text(Remote.REMOTE)
                + (here.startsWith(prefix) ? here.substring(prefix.length()) : here);
    }

    private @Nullable String fault(SinkRecord record, String topic) throws MqttException {
        if (!MqttStrings.isTopicName(topic)
                || (record.key() != null && MqttStrings.decode(record.key()) == null)) {
            return "has a key that cannot be converted to an MQTT topic";
        }
        MqttMessage message;
        try {
            message = message(record);
        } catch (IllegalArgumentException e) {
            return e.getMessage();
        }
        if (maxPacketBytes == Long.MAX_VALUE) {
            return null;
        }

        var packet = new MqttPublish(topic, message, message.getProperties());
        long bytes = (long) packet.getHeader().length + message.getPayload().length + ALIAS_BYTES;
        return bytes > maxPacketBytes
                ? "exceeds the other broker's Maximum Packet Size of " + maxPacketBytes
                : null;
    }

    private MqttMessage message(SinkRecord record) {
        var message = new MqttMessage(record.value() == null ? new byte[0] : record.value());
        message.setQos(Integer.parseInt(settings.text(Remote.QOS)));
        List<Header> headers = MessageDeadline.without(record.headers());
        boolean retained =
                settings.flag(Remote.RETAIN)
                        && headers.removeIf(it -> it.name().equals(HeaderNames.RETAINED));
        message.setRetained(retained && retainAvailable);
        headers = bridge.mark(headers, Address.mqttTopic(record.topic(), record.key()));
        message.setProperties(PropertyMapping.properties(headers, UnsupportedHeaders.of(settings)));
        long deadline = MessageDeadline.of(record.headers());
        if (deadline != MessageDeadline.NONE) {
            long seconds = Math.ceilDiv(deadline - clock.wallMillis(), 1_000L);
            message.getProperties()
                    .setMessageExpiryInterval(Math.clamp(seconds, 1L, MAX_EXPIRY_SECONDS));
        }
        return message;
    }

    @Override
    public void stop() {
        if (client != null) {
            Remote.close(client);
            client = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
