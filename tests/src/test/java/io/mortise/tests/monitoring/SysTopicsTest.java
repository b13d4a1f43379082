// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.monitoring;

import static io.mortise.tests.process.ChildProcess.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ServerProcess;
import io.mortise.connector.testing.TestTools;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** {@code $SYS}, as mosquitto's clients see it here and at a real mosquitto. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
class SysTopicsTest {
    private static final String SYS = "$SYS/broker/";
    private static final String USERS =
            """
            users:
              - {name: plant, password: secret}
              - {name: clock, password: secret}
            rules:
              - {principal: "User:ANONYMOUS", resource: all, pattern: "*"}
              - {principal: "User:plant", pattern: factory}
              - {principal: "User:clock", pattern: "$SYS/broker/uptime", operation: read}
            """;

    /** Of mosquitto's store of messages, which a log is not. */
    private static final Set<String> LEFT_OUT =
            Set.of("messages/stored", "store/messages/count", "store/messages/bytes");

    private WatchedBroker broker;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker =
                new WatchedBroker(builder(data).users(UsersFile.read("users.yaml", USERS)).start());
    }

    private static EmbeddedBroker.Builder builder(Path data) {
        return EmbeddedBroker.builder(data)
                .config(
                        "monitoring: {sysIntervalSeconds: 1}\n"
                                + "plugins: {auth-builtin: {iterations: 10000}}")
                .plugins("protocol-mqtt", "storage-segment", "auth-builtin");
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    private static ServerProcess mosquitto(Path folder, int port, String more) throws Exception {
        Files.writeString(
                folder.resolve("conf"),
                "listener " + port + " 127.0.0.1\nallow_anonymous true\nsys_interval 1\n" + more);
        String program = TestTools.program("mosquitto", "mosquitto").toString();
        return ServerProcess.start(folder, port, List.of(program, "-c", "conf"));
    }

    /** The same clients for either broker; the last one watches. */
    private static ChildProcess useAndWatch(String at) throws Exception {
        run("mosquitto_sub" + at + "-c -E -q 1 -i away -t a/1 -t a/2");
        run("mosquitto_pub" + at + "-q 1 -i one -t b/1 -m hello");
        run("mosquitto_pub" + at + "-q 2 -i two -t b/2 -m 'hello again' -r");
        return ChildProcess.bash("mosquitto_sub" + at + "-i watcher -t '$SYS/#' -F '%t=%p'");
    }

    private static Map<String, String> newest(ChildProcess watcher) {
        Map<String, String> values = new HashMap<>();
        for (String line : watcher.lines()) {
            assertThat(line).startsWith(SYS);
            values.put(
                    line.substring(SYS.length(), line.indexOf('=')),
                    line.substring(line.indexOf('=') + 1));
        }
        return values;
    }

    /** The values after an update that began when the watcher was there and counted. */
    private static Map<String, String> settled(ChildProcess watcher) {
        for (int i = 0; i < 2; i++) {
            long seen = uptimes(watcher);
            Await.until("another uptime", () -> uptimes(watcher) > Math.max(1, seen));
        }
        return newest(watcher);
    }

    private static long uptimes(ChildProcess watcher) {
        return watcher.lines().stream().filter(it -> it.startsWith(SYS + "uptime")).count();
    }

    /** What is left of a value without its size: "0 seconds", "0.00". */
    private static String format(String value) {
        return value.replaceFirst("^\\d+", "0")
                .replaceAll("\\d", "0")
                .replaceFirst("^\\w+ version .+", "version");
    }

    @Test
    void namesFormatsAndCountsAreThoseOfMosquitto(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        try (var _ = mosquitto(folder, port, "");
                var fresh = new WatchedBroker(builder(folder.resolve("data")).start());
                var _ =
                        new Socket(
                                InetAddress.getLoopbackAddress(),
                                fresh.embedded().port("mqtt")); // no client yet
                var watchingTheirs = useAndWatch(" -h 127.0.0.1 -p " + port + " ");
                var watchingOurs = useAndWatch(fresh.mqtt())) {
            Map<String, String> ours = settled(watchingOurs);
            Map<String, String> theirs = settled(watchingTheirs);

            Set<String> expected = new TreeSet<>(theirs.keySet());
            expected.removeAll(LEFT_OUT);
            assertThat(ours.keySet()).containsExactlyInAnyOrderElementsOf(expected);
            ours.forEach(
                    (name, value) ->
                            assertThat(format(value))
                                    .as(name)
                                    .isEqualTo(format(theirs.getOrDefault(name, ""))));
            for (String name :
                    List.of(
                            "clients/total",
                            "clients/connected",
                            "clients/disconnected",
                            "clients/expired",
                            "subscriptions/count",
                            "shared_subscriptions/count",
                            "messages/received",
                            "bytes/received",
                            "publish/messages/dropped",
                            "publish/bytes/received")) {
                assertThat(ours.get(name)).as(name).isEqualTo(theirs.get(name));
            }
            // Mosquitto counts its own among the retained ones, and 2.0.11 misses one of the
            // publishes.
            assertThat(ours)
                    .containsEntry("retained messages/count", "1")
                    .containsEntry("publish/messages/received", "2");

            String page =
                    Files.readString(
                            Path.of(
                                    System.getProperty("mortise.root"),
                                    "docs/administration/monitoring.md"));
            assertThat(theirs.keySet())
                    .allSatisfy(
                            name ->
                                    assertThat(page)
                                            .contains(
                                                    "`"
                                                            + name.replaceFirst("/\\d+min$", "/+")
                                                            + "`"));
        }
    }

    @Test
    void retainedAtOnceThenAsTheyChangeAndInNoLog() throws Exception {
        double appends = broker.metric("mortise_partition_appends_total");
        String sub =
                "mosquitto_sub" + broker.mqtt() + "-V 5 -q 1 -t '$SYS/+/uptime' -C 3 -F '%r %q' ";
        try (var asPublished = ChildProcess.bash(sub + "--retain-as-published")) {
            assertThat(run(sub)).containsExactlyInAnyOrder("1 0", "0 0", "0 0");
            Await.until("three messages", () -> asPublished.lines().size() == 3);
            assertThat(asPublished.lines()).containsOnly("1 0");
        }
        assertThat(broker.metric("mortise_partition_appends_total")).isEqualTo(appends);
    }

    @Test
    void wildcardsAndRulesKeepThemFromOthers() throws Exception {
        String sub = "mosquitto_sub" + broker.mqtt() + "-F %t -t factory/end ";
        run("mosquitto_pub" + broker.mqtt() + "-q 1 -r -t factory/end -m 1");
        try (var all = ChildProcess.bash(sub + "-t '#' -t '+/broker/#'");
                var plant = ChildProcess.bash(sub + "-u plant -P secret -t '$SYS/#'")) {
            Await.until(
                    "both are subscribed",
                    () -> !all.lines().isEmpty() && !plant.lines().isEmpty());
            assertThat(
                            run(
                                    "mosquitto_sub"
                                            + broker.mqtt()
                                            + "-u clock -P secret -t '$SYS/#' -F %t -C 3"))
                    .containsOnly(SYS + "uptime");
            assertThat(all.lines()).containsOnly("factory/end");
            assertThat(plant.lines()).containsOnly("factory/end");
        }
    }

    @Test
    void clientsCannotForgeThemButKeepTheRestOfSys() throws Exception {
        String pub = "mosquitto_pub" + broker.mqtt() + "-V 5 -m forged ";
        String version = "'" + SYS + "version'";
        try (var watcher =
                ChildProcess.bash(
                        "mosquitto_sub"
                                + broker.mqtt()
                                + "-F '%t %p' -t '$SYS/mine' -t "
                                + version)) {
            Await.until("it is subscribed", () -> !watcher.lines().isEmpty());
            double refused = broker.metric("mortise_mqtt_publishes_refused_total");
            run(pub + "-r -t " + version);
            assertThat(run(pub + "-q 1 -t " + version).toString()).contains("Not authorized");
            assertThat(run(pub + "-t x --will-topic " + version + " || true").toString())
                    .contains("Not authorized");
            String body = "{\"topic\": \"" + SYS + "version\", \"value\": \"forged\"}";
            assertThat(broker.ask("POST", "/messages", Map.of(), body).status()).isEqualTo(403);
            broker.await("mortise_mqtt_publishes_refused_total", (long) refused + 2);

            run(pub + "-t '$SYS/mine'");
            Await.until("the last one", () -> watcher.lines().contains("$SYS/mine forged"));
            assertThat(watcher.lines()).hasSize(2).first().asString().contains("mortise version");
        }
    }

    @Test
    void aBridgeOfMosquittoTellsItsState(@TempDir Path folder) throws Exception {
        String bridge =
                "connection up\naddress 127.0.0.1:"
                        + broker.embedded().port("mqtt")
                        + "\n"
                        + "remote_clientid edge\n"
                        + "cleansession true\n"
                        + "try_private false\n"
                        + "topic up/# out\n";
        try (var watcher =
                ChildProcess.bash(
                        "mosquitto_sub"
                                + broker.mqtt()
                                + "-v -t '$SYS/broker/connection/+/state' -t"
                                + " '$SYS/broker/version'")) {
            Await.until("it is subscribed", () -> !watcher.lines().isEmpty());
            try (var edge = mosquitto(folder, FreePorts.next(), bridge)) {
                Await.until(
                        "it is there",
                        () -> watcher.lines().contains(SYS + "connection/edge/state 1"));
                edge.kill();
                Await.until(
                        "its will",
                        () -> watcher.lines().contains(SYS + "connection/edge/state 0"));
                broker.await("mortise_session_states_in_memory", 0); // its last write to a log
            }
        }
    }
}
