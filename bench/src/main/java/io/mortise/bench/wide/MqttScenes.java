// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** The features of MQTT. An operation is a delivery unless the scene's name says otherwise. */
final class MqttScenes {
    /** mosquitto's default limit of messages in flight. */
    private static final int WINDOW = 20;

    private static final int PAYLOAD_BYTES = 64;
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    private MqttScenes() {}

    static List<Scene> all() {
        return List.of(
                new Scene("MQTT, QoS 1", "addresses", 1_000, it -> pair(it, "mqtt", 1, false)),
                new Scene(
                        "MQTT, QoS 1, persistent",
                        "addresses",
                        1_000,
                        it -> pair(it, "mqtt", 1, true)),
                new Scene("MQTT, QoS 2", "addresses", 1_000, it -> pair(it, "mqtt", 2, false)),
                new Scene(
                        "MQTT, QoS 2, persistent",
                        "addresses",
                        1_000,
                        it -> pair(it, "mqtt", 2, true)),
                new Scene(
                        "MQTT, WebSocket",
                        "addresses",
                        1_000,
                        it -> pair(it, "websocket", 1, false)),
                new Scene("MQTT, a KB of large messages", "KB each", 26, MqttScenes::large),
                new Scene("MQTT, shared subscription", "members", 4, MqttScenes::shared),
                new Scene("MQTT, fan-out", "subscribers", 50, MqttScenes::fanOut),
                new Scene("MQTT, among idle clients", "clients", 80, MqttScenes::amongClients),
                new Scene("MQTT, retained", "retained", 2_000, MqttScenes::retained),
                new Scene("MQTT, a session's backlog", "messages", 200, MqttScenes::backlog));
    }

    private static MqttWire client(Stage stage, String id) throws IOException {
        return stage.own(new MqttWire(stage.server, stage.name + id, false));
    }

    private static List<String> addresses(Stage stage, int count) {
        return IntStream.range(0, count).mapToObj(_ -> stage.name + "/" + stage.any()).toList();
    }

    private static void pair(Stage stage, String listener, int qos, boolean persistent)
            throws IOException {
        int port = stage.server.port(listener);
        boolean webSocket = listener.equals("websocket");
        var reader = stage.own(new MqttWire(port, webSocket, stage.name + "r", persistent));
        var writer = stage.own(new MqttWire(port, webSocket, stage.name + "w", persistent));
        reader.subscribe(stage.name + "/#", qos);
        byte[] payload = stage.payload(PAYLOAD_BYTES);
        stage.time(
                "",
                () -> {
                    writer.publish(addresses(stage, WINDOW), payload, qos, false);
                    reader.take(WINDOW);
                    return WINDOW;
                });
    }

    private static void large(Stage stage) throws IOException {
        MqttWire reader = client(stage, "r").subscribe(stage.name + "/#", 1);
        MqttWire writer = client(stage, "w");
        byte[] payload = stage.payload(stage.size << 10);
        stage.time(
                "",
                () -> {
                    writer.publish(addresses(stage, 2), payload, 1, false);
                    reader.take(2);
                    return 2L * stage.size;
                });
    }

    private static List<MqttWire> subscribers(Stage stage, String filter) throws IOException {
        List<MqttWire> all = new ArrayList<>();
        for (int i = 0; i < stage.size; i++) {
            all.add(client(stage, "s" + i).subscribe(filter.formatted(stage.name, i), 1));
        }
        return all;
    }

    private static void shared(Stage stage) throws IOException {
        List<MqttWire> members = subscribers(stage, "$share/g/%s/#");
        MqttWire writer = client(stage, "w");
        byte[] payload = stage.payload(PAYLOAD_BYTES);
        stage.time(
                "",
                () -> {
                    writer.publish(addresses(stage, WINDOW), payload, 1, false);
                    for (int left = WINDOW; left > 0; LockSupport.parkNanos(POLL_NANOS)) {
                        for (MqttWire member : members) {
                            left -= member.takeArrived();
                        }
                    }
                    return WINDOW;
                });
    }

    private static void fanOut(Stage stage) throws IOException {
        List<MqttWire> readers = subscribers(stage, "%s/#");
        MqttWire writer = client(stage, "w");
        byte[] payload = stage.payload(PAYLOAD_BYTES);
        stage.time(
                "",
                () -> {
                    writer.publish(addresses(stage, 1), payload, 1, false);
                    for (MqttWire reader : readers) {
                        reader.take(1);
                    }
                    return stage.size;
                });
    }

    private static void amongClients(Stage stage) throws IOException {
        List<MqttWire> readers = subscribers(stage, "%s/%d/#");
        MqttWire writer = client(stage, "w");
        byte[] payload = stage.payload(PAYLOAD_BYTES);
        stage.time(
                "a message",
                () -> {
                    int[] chosen = IntStream.generate(stage::any).limit(WINDOW).toArray();
                    writer.publish(
                            IntStream.of(chosen).mapToObj(it -> stage.name + "/" + it).toList(),
                            payload,
                            1,
                            false);
                    for (int index : chosen) {
                        readers.get(index).take(1);
                    }
                    return WINDOW;
                });
        stage.time(
                "subscribe and unsubscribe",
                () -> {
                    String filter = stage.name + "/+/" + stage.any();
                    writer.subscribe(filter, 1).unsubscribe(filter);
                    return 1;
                });
        stage.time(
                "connect, subscribe and disconnect",
                () -> {
                    new MqttWire(stage.server, stage.name + "c", false)
                            .subscribe(stage.name + "/c", 1)
                            .close();
                    return 1;
                });
    }

    private static void retained(Stage stage) throws IOException {
        MqttWire client = client(stage, "w");
        byte[] payload = stage.payload(PAYLOAD_BYTES);
        for (int i = 0; i < stage.size; i++) {
            client.publish(List.of(stage.name + "/" + i), payload, 1, true);
        }
        stage.time(
                "replace one",
                () -> {
                    client.publish(addresses(stage, WINDOW), payload, 1, true);
                    return WINDOW;
                });
        stage.time("subscribe to one", () -> read(client, stage.name + "/" + stage.any(), 1));
        stage.time("each of all", () -> read(client, stage.name + "/#", stage.size));
    }

    private static int read(MqttWire client, String filter, int count) throws IOException {
        client.subscribe(filter, 0).take(count);
        client.unsubscribe(filter);
        return count;
    }

    private static void backlog(Stage stage) throws IOException {
        String id = stage.name + "r";
        new MqttWire(stage.server, id, true).subscribe(stage.name + "/#", 1).close();
        MqttWire writer = client(stage, "w");
        byte[] payload = stage.payload(PAYLOAD_BYTES);
        int windows = Math.ceilDiv(stage.size, WINDOW);
        stage.time(
                "",
                () -> {
                    for (int i = 0; i < windows; i++) {
                        writer.publish(
                                Collections.nCopies(WINDOW, stage.name + "/a"), payload, 1, false);
                    }
                    try (var reader = new MqttWire(stage.server, id, true)) {
                        reader.take(windows * WINDOW);
                    }
                    return (long) windows * WINDOW;
                });
    }
}
