// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;

import org.eclipse.paho.mqttv5.client.IMqttToken;
import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.MqttCallback;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.client.MqttDisconnectResponse;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Keeps a session on the remote broker, and acknowledges messages after they are committed. */
final class MqttSourceTask implements SourceTask {
    private static final int MAX_MESSAGES = 1_000;
    private static final int MAX_QUEUED_BYTES = 8 << 20;
    private static final long WAIT_MILLIS = 500;

    /** QoS 2 is not used, because the client would send PUBREC before the message is durable. */
    private static final int QOS = 1;

    private final Settings settings;
    private final Clock clock;
    private final String shareName;
    private final String clientId;
    private final Bridge bridge;
    private final boolean shared;
    private final boolean keepsRetainFlag;
    private final Set<SourceRecord> retained = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Arrived> polled = new ArrayList<>();
    private @Nullable Connection connection;

    private record Arrived(String topic, MqttMessage message, long arrivalMillis) {
        /** Returns the share of the queue's bytes. A larger message takes the whole queue. */
        int bytes() {
            return Math.min(message.getPayload().length, MAX_QUEUED_BYTES);
        }

        long deadline() {
            MqttProperties properties = message.getProperties();
            Long seconds = properties == null ? null : properties.getMessageExpiryInterval();
            // The client library reads the unsigned interval as a signed number.
            return seconds == null
                    ? MessageDeadline.NONE
                    : arrivalMillis
                            + TimeUnit.SECONDS.toMillis(Integer.toUnsignedLong(seconds.intValue()));
        }
    }

    MqttSourceTask(TaskContext context) {
        settings = context.settings();
        clock = context.plugin().clock();
        shareName = Remote.name(context);
        shared = context.count() > 1;
        keepsRetainFlag = settings.has(Remote.RETAIN) ? settings.flag(Remote.RETAIN) : !shared;
        bridge = Bridge.ofSource(context, settings.text("url"));
        clientId = Remote.clientId(context);
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        polled.clear();
        try {
            var opened = new Connection(Remote.client(settings, clientId));
            connection = opened;
            opened.client.setManualAcks(true);
            opened.client.setCallback(opened);
            var options = new MqttConnectionOptions();
            options.setCleanStart(false);
            options.setSessionExpiryInterval(settings.integer(MqttSource.EXPIRY));
            options.setReceiveMaximum(MAX_MESSAGES);
            Remote.connect(opened.client, settings, options);
            String filter = settings.text(Remote.REMOTE) + settings.text(MqttSource.FILTER);
            var subscription =
                    new MqttSubscription(
                            shared ? "$share/" + shareName + "/" + filter : filter, QOS);
            subscription.setNoLocal(!shared); // MQTT 5.0, 3.8.3.1: not for shared ones
            subscription.setRetainHandling(1);
            subscription.setRetainAsPublished(keepsRetainFlag);
            int refusal = Remote.refusal(opened.client.subscribe(subscription));
            if (refusal != 0) {
                throw new MqttException(refusal);
            }
        } catch (MqttException e) {
            throw Remote.explain(e);
        }
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        Connection open = connection;
        if (open == null) {
            throw new IllegalStateException("the task is not started");
        }
        List<SourceRecord> records = new ArrayList<>();
        Arrived first = open.arrived.poll(WAIT_MILLIS, TimeUnit.MILLISECONDS);
        if (first == null) {
            if (open.lost != null) {
                throw new RetriableException("the other MQTT broker: " + open.lost, null);
            }
            return records;
        }
        polled.clear();
        retained.clear();
        polled.add(first);
        open.arrived.drainTo(polled, MAX_MESSAGES - 1);
        open.room.release(polled.stream().mapToInt(Arrived::bytes).sum());
        for (Arrived each : polled) {
            if (!wouldReturn(each)) {
                records.add(record(each));
                if (keepsRetainFlag && each.message().isRetained()) {
                    retained.add(records.getLast());
                }
            }
        }
        if (records.isEmpty()) {
            committed(records);
        }
        return records;
    }

    @Override
    public boolean isRetained(SourceRecord record) {
        return retained.contains(record);
    }

    private boolean wouldReturn(Arrived arrived) {
        return bridge.wouldReturn(
                PropertyMapping.headers(arrived.message().getProperties()), localTopic(arrived));
    }

    private String localTopic(Arrived arrived) {
        String there = arrived.topic();
        String prefix = settings.text(Remote.REMOTE);
        return settings.text(Remote.LOCAL)
                + (there.startsWith(prefix) ? there.substring(prefix.length()) : there);
    }

    private SourceRecord record(Arrived arrived) {
        Address address = Address.of(localTopic(arrived));
        List<Header> headers =
                bridge.mark(
                        PropertyMapping.headers(arrived.message().getProperties()),
                        arrived.topic());
        String key = address.key();
        return new SourceRecord(
                address.topic(),
                -1,
                -1,
                key == null ? null : key.getBytes(UTF_8),
                arrived.message().getPayload(),
                MessageDeadline.with(headers, arrived.deadline()),
                null);
    }

    @Override
    public void committed(List<SourceRecord> records) throws Exception {
        Connection open = connection;
        if (open != null) {
            // Acknowledge in arrival order [MQTT-4.6.0-2], up to the first message that was not
            // committed.
            int left = records.size();
            for (Arrived each : polled) {
                if (!wouldReturn(each) && left-- == 0) {
                    break;
                }
                acknowledge(open, each);
            }
        }
        polled.clear();
    }

    private static void acknowledge(Connection open, Arrived arrived) throws Exception {
        MqttMessage message = arrived.message();
        if (message.getQos() > 0) {
            try {
                open.client.messageArrivedComplete(message.getId(), message.getQos());
            } catch (MqttException e) {
                throw Remote.explain(e);
            }
        }
    }

    @Override
    public void stop() {
        Connection open = connection;
        if (open != null) {
            open.closed = true;
            open.arrived.clear();
            Remote.close(open.client);
            connection = null;
        }
    }

    @Override
    public void close() {
        stop();
    }

    /** One client connection and the messages that it has received but that are not yet polled. */
    private final class Connection implements MqttCallback {
        final MqttAsyncClient client;
        final BlockingQueue<Arrived> arrived = new ArrayBlockingQueue<>(2 * MAX_MESSAGES);
        final Semaphore room = new Semaphore(MAX_QUEUED_BYTES);
        volatile @Nullable String lost;
        volatile boolean closed;

        Connection(MqttAsyncClient client) {
            this.client = client;
        }

        /** Blocks while the queue is full, which applies backpressure to the remote broker. */
        @Override
        public void messageArrived(String topic, MqttMessage message) throws Exception {
            var next = new Arrived(topic, message, clock.wallMillis());
            while (!closed && !room.tryAcquire(next.bytes(), WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                Thread.onSpinWait();
            }
            while (!closed && !arrived.offer(next, WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
                Thread.onSpinWait();
            }
        }

        @Override
        public void disconnected(MqttDisconnectResponse response) {
            lost = Remote.describe(response);
        }

        @Override
        public void mqttErrorOccurred(MqttException exception) {
            lost = exception.getMessage();
        }

        @Override
        public void deliveryComplete(IMqttToken token) {}

        @Override
        public void connectComplete(boolean reconnect, String server) {}

        @Override
        public void authPacketArrived(int reasonCode, MqttProperties properties) {}
    }
}
