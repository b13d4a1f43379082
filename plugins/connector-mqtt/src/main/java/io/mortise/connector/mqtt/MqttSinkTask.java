// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.PartialWriteException;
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

/** Publishes a batch of records and waits until all of them are acknowledged. */
final class MqttSinkTask implements SinkTask {
    private static final int IN_FLIGHT = 10;

    /** The maximum number of bytes by which the client's Topic Alias can enlarge a packet. */
    private static final int ALIAS_BYTES = 5;

    /**
     * The Reason Codes that reject a record: Not authorized, Topic Name invalid, Packet too large
     * and Payload format invalid.
     */
    private static final Set<Integer> REJECTION_CODES = Set.of(0x87, 0x90, 0x95, 0x99);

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

    private record Outgoing(SinkRecord record, String topic) {}

    MqttSinkTask(TaskContext context) {
        settings = context.settings();
        clock = context.plugin().clock();
        clientId = Remote.clientId(context);
        bridge = Bridge.ofSink(context, settings.text("url"));
        tolerant = settings.text("errors.tolerance").equals("all");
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
        List<RejectedRecord> rejected = new ArrayList<>();
        List<Outgoing> window = new ArrayList<>();
        SinkRecord current = null;
        try {
            for (SinkRecord record : records) {
                current = record;
                String topic = topic(record);
                if (bridge.wouldReturn(record.headers(), topic)
                        || MessageDeadline.of(record.headers()) <= clock.wallMillis()) {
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
                    String why =
                            "the other MQTT broker: " + new MqttException(refusal).getMessage();
                    reject(new RejectedRecord(window.getFirst().record(), why), rejected);
                    refused = true;
                } else if (refusal != 0) {
                    throw new MqttException(refusal);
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
