// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_LIVE;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_ONCE;
import static io.mortise.tests.cluster.History.Guarantee.STORED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.STORED_ONCE;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttClientTransportConfig;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.lifecycle.MqttClientDisconnectedContext;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubRecException;

import io.mortise.tests.cluster.ClientLoop.Client;
import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.Recorder.Call;
import io.mortise.tests.process.BrokerProcess;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** The workloads of HiveMQ's MQTT 5.0 client. All clients have persistent sessions. */
final class MqttWorkloads {
    private static final int KEEP_ALIVE_SECONDS = 2;
    private static final int CONNECT_TIMEOUT_SECONDS = 4;
    private static final int RECONNECT_DELAY_MILLIS = 100;
    private static final int SESSION_EXPIRY_SECONDS = 3_600;

    private final List<Integer> ports;
    private final Topics topics;

    MqttWorkloads(ClusterProcesses cluster, Topics topics) {
        this.ports = cluster.ports(BrokerProcess::mqttPort);
        this.topics = topics;
    }

    Workload atLeastOnce() throws ExecutionException, InterruptedException {
        String topic = topics.create("mqtt-qos1", 1);
        return new Workload(
                topic,
                publisher(topic, MqttQos.AT_LEAST_ONCE, /* retain= */ false),
                subscriber(topic, MqttQos.AT_LEAST_ONCE),
                STORED_IN_ORDER,
                DELIVERED_IN_ORDER,
                DELIVERED_LIVE);
    }

    Workload exactlyOnce() throws ExecutionException, InterruptedException {
        String topic = topics.create("mqtt-qos2", 1);
        return new Workload(
                topic,
                publisher(topic, MqttQos.EXACTLY_ONCE, /* retain= */ false),
                subscriber(topic, MqttQos.EXACTLY_ONCE),
                STORED_IN_ORDER,
                STORED_ONCE,
                DELIVERED_IN_ORDER,
                DELIVERED_ONCE,
                DELIVERED_LIVE);
    }

    /** The subscriber starts after the publisher has ended, so it gets only retained messages. */
    Workload retained() throws ExecutionException, InterruptedException {
        String topic = topics.create("mqtt-retained", 1);
        return new Workload(
                topic,
                publisher(topic, MqttQos.AT_LEAST_ONCE, /* retain= */ true),
                retainedSubscriber(topic),
                STORED_IN_ORDER);
    }

    private Client publisher(String topic, MqttQos qos, boolean retain) {
        return (loop, recorder) -> {
            try (var session = new Session(topic + "-publisher", recorder)) {
                session.connect();
                loop.repeat(() -> publish(session.client, topic, qos, retain, recorder));
            }
        };
    }

    /** Does not throw on a failure, because a new client would lack the state of the session. */
    private static void publish(
            Mqtt5AsyncClient client, String topic, MqttQos qos, boolean retain, Recorder recorder)
            throws InterruptedException {
        Call call = recorder.begin();
        try {
            client.publishWith()
                    // A retained message has its own Topic Name, so that none replaces a lost one.
                    .topic(topic + "/" + (retain ? call.number() : 0))
                    .contentType(call.padding())
                    .qos(qos)
                    .retain(retain)
                    .payload(call.value().getBytes(UTF_8))
                    .send()
                    .get()
                    .getError()
                    .ifPresentOrElse(
                            error -> fail(call, error, recorder), () -> call.end(Outcome.DONE));
        } catch (ExecutionException e) {
            fail(call, e.getCause(), recorder);
        }
    }

    private static void fail(Call call, Throwable error, Recorder recorder) {
        recorder.failed(error);
        if (error instanceof Mqtt5PubAckException || error instanceof Mqtt5PubRecException) {
            call.end(Outcome.REFUSED);
        }
    }

    private Client subscriber(String topic, MqttQos qos) {
        return (loop, recorder) -> {
            try (var session = new Session(topic + "-subscriber", recorder)) {
                session.client.publishes(
                        MqttGlobalPublishFilter.ALL,
                        message ->
                                recorder.delivered(new String(message.getPayloadAsBytes(), UTF_8)));
                session.connect();
                session.client.subscribeWith().topicFilter(topic + "/#").qos(qos).send().get();
                loop.idle();
            }
        };
    }

    /**
     * Subscribes on each connection. A busy machine may cause an election, and retained messages
     * that are unsent when a connection ends are sent only for a new SUBSCRIBE.
     */
    private Client retainedSubscriber(String topic) {
        return (loop, recorder) -> {
            try (var session = new Session(topic + "-subscriber", recorder)) {
                session.client.publishes(
                        MqttGlobalPublishFilter.ALL,
                        message ->
                                recorder.delivered(new String(message.getPayloadAsBytes(), UTF_8)));
                session.onConnected =
                        () ->
                                session.client
                                        .subscribeWith()
                                        .topicFilter(topic + "/#")
                                        .qos(MqttQos.AT_LEAST_ONCE)
                                        .send();
                session.connect();
                loop.idle();
            }
        };
    }

    /** A client that resumes its session on the next node whenever it is disconnected. */
    private final class Session implements AutoCloseable {
        private final Mqtt5AsyncClient client;
        private final Recorder recorder;
        private volatile Runnable onConnected = () -> {};
        private volatile boolean closed;

        Session(String clientId, Recorder recorder) {
            this.recorder = recorder;
            this.client =
                    Mqtt5Client.builder()
                            .identifier(clientId)
                            .transportConfig(transport(ports.getFirst()))
                            .addConnectedListener(_ -> onConnected.run())
                            .addDisconnectedListener(this::reconnect)
                            .buildAsync();
        }

        void connect() throws ExecutionException, InterruptedException {
            client.connectWith()
                    .cleanStart(false)
                    .sessionExpiryInterval(SESSION_EXPIRY_SECONDS)
                    .keepAlive(KEEP_ALIVE_SECONDS)
                    .send()
                    .get();
        }

        private void reconnect(MqttClientDisconnectedContext context) {
            if (closed) {
                return;
            }
            recorder.failed(context.getCause());
            int port = context.getReconnector().getTransportConfig().getServerAddress().getPort();
            context.getReconnector()
                    .reconnect(true)
                    // A lost subscription must show as a consumer without progress.
                    .resubscribeIfSessionExpired(false)
                    .delay(RECONNECT_DELAY_MILLIS, TimeUnit.MILLISECONDS)
                    .transportConfig(
                            transport(ports.get((ports.indexOf(port) + 1) % ports.size())));
        }

        @Override
        public void close() {
            closed = true;
            client.disconnect();
        }
    }

    private static MqttClientTransportConfig transport(int port) {
        return MqttClientTransportConfig.builder()
                .serverHost(ClusterProcesses.HOST)
                .serverPort(port)
                .socketConnectTimeout(CONNECT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .mqttConnectTimeout(CONNECT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }
}
