// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.packages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The images, unpacked by umoci and started as their configuration says. */
@Tag("deep")
final class ImageTest {
    private static final String PUBLISH =
            "mosquitto_pub -h " + Guest.ADDRESS + " -t factory/a -q 1 -m 21.5";
    private static final String KCAT =
            "kcat -m 120 -b localhost -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=PLAIN"
                    + " -X sasl.username=admin -X sasl.password=";

    /** What {@code docker load} and {@code docker run} of the manual would have. */
    private record Image(Path root, JsonNode config) {
        static Image of(String heading) throws Exception {
            Guest.assumeRoot();
            List<String> manual = Packages.manual(heading);
            Path tar = Packages.namedIn(manual.get(0));
            String name = manual.get(1).substring(manual.get(1).lastIndexOf(' ') + 1);
            return unpack(tar, name);
        }

        static Image unpack(Path tar, String name) throws Exception {
            Path folder = Files.createTempDirectory(Packages.scratch(), "image");
            String config =
                    Command.shell(
                            """
                            cd "$1"; mkdir layout; tar -C layout -xf "$2"
                            umoci unpack --image "layout:${3#*:}" bundle
                            skopeo inspect --config --raw "docker-archive:$2:$3"
                            """,
                            folder,
                            tar,
                            name);
            return new Image(
                    folder.resolve("bundle/rootfs"),
                    new ObjectMapper().readTree(config).path("config"));
        }

        String user() {
            return config.path("User").asText();
        }

        List<String> list(String pointer) {
            List<String> items = new ArrayList<>();
            config.at(pointer).forEach(item -> items.add(item.asText()));
            return items;
        }

        void mount(String path, String text) throws Exception {
            Path file = root.resolve(path.substring(1));
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        }

        Guest run(String... variables) throws Exception {
            List<String> environment = list("/Env");
            environment.addAll(List.of(variables));
            List<String> command = list("/Entrypoint");
            command.addAll(list("/Cmd"));
            return new Guest(
                    root, user(), config.path("WorkingDir").asText(), environment, command);
        }

        Command healthCheck(Guest guest) throws Exception {
            List<String> test = list("/Healthcheck/Test");
            assertThat(test).hasSize(2).startsWith("CMD-SHELL");
            return guest.start(user(), test.get(1));
        }

        long heapMegabytes(Guest guest) throws Exception {
            Command flags = guest.start(user(), "jcmd 1 VM.flags");
            return Long.parseLong(flags.await("MaxHeapSize=([0-9]+) ").group(1)) >> 20;
        }
    }

    @Test
    void aPlainRunIsUsableAndSafe() throws Exception {
        Image image = Image.of("Container");
        assertThat(image.user()).isEqualTo("10001:10001");
        image.mount("/sys/fs/cgroup/memory.max", "max\n");
        String password = "chosen4711";
        try (Guest guest = image.run()) {
            Command broker = guest.first();
            broker.await("Set its password with 'mortise user put admin'");
            broker.await("Mortise is ready");
            guest.start(
                            image.user(),
                            "echo " + password + " | mortise user put admin --password-stdin")
                    .succeeds();

            assertThat(guest.client(PUBLISH).fails()).containsIgnoringCase("refused");
            guest.client(PUBLISH + " -u admin -P " + password).succeeds();
            String login = "{\"user\": \"admin\", \"password\": \"%s\"}".formatted(password);
            assertThat(
                            guest.messagesInConsole(
                                    "http://" + Guest.ADDRESS + ":8080/", login, "factory"))
                    .contains("21.5");
            String amqp =
                    "amqp-publish -u amqp://admin:%s@%s -e amq.topic -r factory.a -b 22"
                            .formatted(password, Guest.ADDRESS);
            // Its time limit for a login is fixed, and too short for a loaded machine.
            guest.client("%1$s || %1$s || %1$s".formatted(amqp)).succeeds();
            image.healthCheck(guest).succeeds();
            assertThat(image.heapMegabytes(guest))
                    .as("sized from the machine")
                    .isBetween(512L, 8192L);
            Guest.assertUsesShippedCache(broker, "/opt/mortise");
            guest.start(image.user(), "mortise plugin install connector-mongodb").succeeds();
            Guest.assertStopsCleanly(broker);
        }
        try (Guest guest = image.run()) {
            guest.first().await("Mortise is ready");

            assertThat(guest.first().output()).doesNotContain(password).doesNotContain("password");
            assertThat(guest.client(KCAT + password + " -C -t factory -e -q").succeeds().lines())
                    .containsExactly("21.5", "22");
        }
    }

    @Test
    void nativeLibrariesLoadAlsoWhereTmpIsReadOnly() throws Exception {
        Image image = Image.of("Container");
        Command.shell("chmod 555 \"$1/tmp\"", image.root());
        try (Guest guest = image.run("MORTISE_ADMIN_PASSWORD=given")) {
            guest.first().await("Mortise is ready");

            guest.start(image.user(), "mortise topic create t --config storage.engine=rocksdb")
                    .succeeds();
            for (String codec : List.of("zstd", "snappy", "lz4")) {
                guest.client("printf '%0999d' 1 | " + KCAT + "given -P -t t -z " + codec)
                        .succeeds();
            }

            assertThat(guest.client(KCAT + "given -C -t t -e -q").succeeds().lines()).hasSize(3);
        }
    }

    @Test
    void theOperatorsFileNamesItsImageWhichStarts() throws Exception {
        Guest.assumeRoot();
        String base = "mortise-operator-" + Packages.VERSION;
        String name = "mortise-operator:" + Packages.VERSION;
        assertThat(Packages.folder().resolve(base + ".yaml"))
                .content()
                .contains("kind: CustomResourceDefinition", "image: " + name + "\n");
        Image image =
                Image.unpack(
                        Packages.folder()
                                .resolve(
                                        base
                                                + "-image-"
                                                + Command.shell("uname -m").strip()
                                                + ".tar"),
                        name);
        assertThat(image.user()).isEqualTo("10001:10001");
        assertThat(image.config().has("Healthcheck")).isFalse();
        assertThat(image.root().resolve("opt/mortise/licenses/THIRD-PARTY.txt"))
                .content()
                .contains("operator-framework-core");
        // The guest has a network of its own, in which nothing listens.
        image.mount(
                "/etc/kubeconfig",
                """
                current-context: test
                contexts: [{name: test, context: {cluster: test}}]
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443"}}]
                """);
        List<String> command = image.list("/Entrypoint");
        command.add("--kubeconfig=/etc/kubeconfig");

        try (var guest = new Guest(image.root(), image.user(), "/", image.list("/Env"), command)) {
            assertThat(guest.first().fails()).contains("mortiseclusters", "ConnectException");
        }
    }

    @Test
    void aVolumeOfAnotherUserIsNamed() throws Exception {
        Image image = Image.of("MQTT only");
        Command.shell("install -d -o 0 -g 0 -m 755 \"$1/var/lib/mortise\"", image.root());
        try (Guest guest = image.run()) {
            assertThat(guest.first().fails()).contains("/var/lib/mortise", "10001");
        }
    }

    @Test
    void theSlimImageFollowsVariablesMountedFilesAndItsLimit() throws Exception {
        Image image = Image.of("MQTT only");
        image.mount("/sys/fs/cgroup/memory.max", (384 << 20) + "\n");
        image.mount("/run/secrets/admin", "from-a-file\n");
        image.mount("/run/secrets/ann", "hers\n");
        image.mount(
                "/etc/mortise/users.yaml",
                """
                users: [{name: ann, password: '${file:/run/secrets/ann}'}]
                rules: [{principal: "User:ann", pattern: factory}]
                """);
        Command.shell(
                "cd \"$1\"; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost"
                        + " -keyout server.key -out server.crt; chown 10001 server.key",
                image.root().resolve("etc/mortise"));
        try (Guest guest =
                image.run(
                        "MORTISE_ADMIN_PASSWORD_FILE=/run/secrets/admin",
                        "MORTISE_LISTENERS__MQTT__PORT=8883",
                        "MORTISE_LISTENERS__MQTT__TLS={certificate: conf/server.crt, key:"
                                + " conf/server.key}",
                        "MORTISE_PLUGINS__PROTOCOL_MQTT__MAX_PACKET_BYTES=2kB",
                        "MORTISE_PORT=tcp://10.0.0.1:1883")) {
            Command broker = guest.first();
            broker.await("Mortise is ready");
            String publish =
                    "mosquitto_pub -p 8883 -t factory/a -q 1 --cafile "
                            + guest.file("/etc/mortise/server.crt");

            guest.client(publish + " -u admin -P from-a-file -m 1").succeeds();
            guest.client(publish + " -u ann -P hers -m 2").succeeds();
            guest.client(publish + " -u ann -P hers -m " + "3".repeat(3_000)).fails();
            assertThat(broker.output()).doesNotContain("from-a-file", "has no effect");
            assertThat(guest.start(image.user(), "mortise plugin list").succeeds())
                    .contains("protocol-mqtt")
                    .doesNotContain("kafka", "amqp", "connector");
            assertThat(image.heapMegabytes(guest)).isEqualTo(192);
            Guest.assertUsesShippedCache(broker, "/opt/mortise");
            image.healthCheck(guest).succeeds();
            Guest.assertStopsCleanly(broker);
        }
        String wrong = "MORTISE_PLUGINS__PROTOCOL_MQTT__MAX_PACKET_BYTES";
        try (Guest guest = image.run(wrong + "=much")) {
            guest.first().await("is not ready");

            assertThat(guest.first().output()).contains(wrong + ": plugins.protocol-mqtt.max");
            image.healthCheck(guest).fails();
        }
        try (Guest guest = image.run("MORTISE_LISTENERS__MQTT__PROT=1")) {
            assertThat(guest.first().fails()).contains("MORTISE_LISTENERS__MQTT__PROT", "'port'");
        }
    }
}
