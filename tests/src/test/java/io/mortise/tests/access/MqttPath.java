// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.mqtt.codec.Acknowledgement;
import io.mortise.protocol.mqtt.codec.ConnAck;
import io.mortise.protocol.mqtt.codec.Connect;
import io.mortise.protocol.mqtt.codec.Packet;
import io.mortise.protocol.mqtt.codec.PacketType;
import io.mortise.protocol.mqtt.codec.Properties;
import io.mortise.protocol.mqtt.codec.ProtocolVersion;
import io.mortise.protocol.mqtt.codec.Publish;
import io.mortise.protocol.mqtt.codec.ReasonCode;
import io.mortise.protocol.mqtt.codec.SubAck;
import io.mortise.protocol.mqtt.codec.Subscribe;
import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.tests.access.Message.Publisher;
import io.mortise.tests.mqtt.CodecClient;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** MQTT 5.0: live, shared and replaying subscriptions, retained messages, and publishes. */
final class MqttPath implements AccessPath {
    private static final String PATH = "MQTT";

    private final Stage stage;
    private final User user;
    private final List<Session> sessions = new ArrayList<>();
    private final Map<String, Session> live = new LinkedHashMap<>();
    private final Map<String, Session> shared = new LinkedHashMap<>();

    MqttPath(Stage stage, User user) {
        this.stage = stage;
        this.user = user;
    }

    @Override
    public void subscribe() throws IOException {
        for (String filter : stage.sample(Topology.FILTERS)) {
            live.put(filter, new Session().subscribe(filter));
        }
        String filter = stage.pick(Topology.FILTERS);
        shared.put(filter, new Session().subscribe("$share/" + user.id() + "/" + filter));
    }

    @Override
    public void read() throws Exception {
        for (var entry : live.entrySet()) {
            check(
                    entry.getKey(),
                    stage.topology().subscribedBy(entry.getKey()),
                    true,
                    entry.getValue());
        }
        for (var entry : shared.entrySet()) {
            // A member of a group needs the right to its whole filter.
            String filter = entry.getKey();
            check(
                    "$share/" + filter,
                    stage.topology().subscribedBy(filter),
                    !Names.hasWildcard(filter),
                    entry.getValue());
        }
        for (String filter : stage.sample(Topology.FILTERS)) {
            List<Message> selected = stage.topology().subscribedBy(filter);
            if (stage.random().nextBoolean()) {
                String replay = "$replay/earliest/" + filter;
                check(replay, selected, true, new Session().subscribe(replay));
            } else {
                List<Message> retained =
                        selected.stream()
                                .filter(
                                        it ->
                                                it.publisher() == Publisher.HTTP
                                                        && it.origin() == null)
                                .toList();
                check("retained " + filter, retained, true, new Session().subscribe(filter));
            }
        }
        close();
    }

    private void check(String what, List<Message> selected, boolean required, Session session)
            throws Exception {
        stage.probes()
                .read(
                        PATH,
                        user,
                        what,
                        selected,
                        it -> stage.model().readAddress(user, it).requiredIf(required),
                        session::marks);
    }

    @Override
    public void write() throws Exception {
        var session = new Session();
        for (String address : stage.sample(stage.topology().targets())) {
            stage.probes()
                    .write(
                            PATH,
                            user,
                            address,
                            address,
                            stage.model().write(user, address),
                            it -> session.publish(address, it));
        }
    }

    @Override
    public void close() throws IOException {
        for (Session session : sessions) {
            session.client.close();
        }
    }

    /** A connection that collects the payloads that it receives. */
    private final class Session {
        private final CodecClient client = CodecClient.connectV5(stage.broker().port("mqtt"));
        private final String id = user.id() + "-" + sessions.size();
        private final List<String> payloads = new ArrayList<>();

        Session() throws IOException {
            sessions.add(this);
            client.send(
                    new Connect(
                            ProtocolVersion.V5,
                            true,
                            0,
                            id,
                            Properties.EMPTY,
                            null,
                            user.name(),
                            user.account().secret().getBytes(UTF_8)));
            assertThat(await(ConnAck.class).reason()).isEqualTo(ReasonCode.SUCCESS);
            subscribe("sync/" + id);
        }

        Session subscribe(String filter) throws IOException {
            client.send(new Subscribe(1, Properties.EMPTY, List.of(new Subscription(filter, 1))));
            assertThat(await(SubAck.class).reasons().getFirst())
                    .as(filter)
                    .isIn(ReasonCode.GRANTED_QOS_1, ReasonCode.NOT_AUTHORIZED);
            return this;
        }

        boolean publish(String address, String text) throws IOException {
            client.publish(address, 1, 1, text.getBytes(UTF_8));
            ReasonCode reason = await(Acknowledgement.class).reason();
            assertThat(reason)
                    .as(address)
                    .isIn(
                            ReasonCode.SUCCESS,
                            ReasonCode.NO_MATCHING_SUBSCRIBERS,
                            ReasonCode.NOT_AUTHORIZED);
            return reason != ReasonCode.NOT_AUTHORIZED;
        }

        /** Returns the marks that arrive before a message which the session sends to itself. */
        Set<String> marks() throws IOException {
            String barrier = id + " after " + payloads.size();
            assertThat(publish("sync/" + id, barrier)).isTrue();
            while (!payloads.contains(barrier)) {
                receive();
            }
            return Message.marksIn(payloads.toString());
        }

        private <T extends Packet> T await(Class<T> type) throws IOException {
            Packet packet = receive();
            while (packet instanceof Publish) {
                packet = receive();
            }
            return type.cast(packet);
        }

        private Packet receive() throws IOException {
            Packet packet = client.receive();
            if (packet instanceof Publish publish) {
                payloads.add(CodecClient.text(publish));
                if (publish.qos() > 0) {
                    client.acknowledge(PacketType.PUBACK, publish.packetId());
                }
            }
            return packet;
        }
    }
}
