// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3ConnAckException;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.tenants.Account;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Plugins that were compiled against an older release go on working: a jar of each kind, as the
 * archetype of that release made it, lies in {@code src/test/plugins}. {@code .ci/fixture} adds a
 * release's.
 */
@Timeout(300)
class OlderPluginsTest {
    private static final Path KEPT = Path.of("src", "test", "plugins");

    /** The SHA-256 of {@code secret}. */
    private static final String SETTINGS =
            "plugins:\n  my-keys:\n    keys: \"meter:"
                    + "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b\"\n";

    @TempDir private Path folder;

    static List<Path> releases() throws IOException {
        try (Stream<Path> directories = Files.list(KEPT)) {
            return directories
                    .filter(Files::isDirectory)
                    .sorted(Comparator.naturalOrder())
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void areInstalledAndServe(Path release) throws Exception {
        String storeSettings =
                "  my-objects: {path: '%s'}\nremoteStorage: {store: my-objects}\n"
                        .formatted(Files.createDirectory(folder.resolve("bucket")));
        try (EmbeddedBroker broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .bundles(Shipped.home().resolve("plugins"))
                        .config(SETTINGS + storeSettings)
                        .start()) {
            for (String plugin :
                    List.of("my-storage", "my-files", "my-lines", "my-keys", "my-objects")) {
                install(broker, release.resolve(plugin + ".jar"));
            }
            allowEveryone(broker);
            Await.until(
                    "a backup in the store", () -> Files.exists(folder.resolve("bucket/backups")));
            StoredTopic.check(broker, "my-storage");
            carriesToAFile(broker);
            speaksLines(broker);
            letsInByKey(broker);
        }
    }

    @Test
    void unloadablePluginsKeepTheirDataUntilTheyAreUpgraded() throws Exception {
        Path release = releases().getLast();
        List<String> ids = List.of("my-storage", "my-files", "my-keys");
        Path bundles = Files.createDirectory(folder.resolve("plugins"));
        try (var shipped =
                Files.newDirectoryStream(
                        Shipped.home().resolve("plugins"),
                        "*-{segment,kafka,mqtt,builtin}-*.jar")) {
            for (Path jar : shipped) {
                Files.copy(jar, bundles.resolve(jar.getFileName()));
            }
        }
        for (String id : ids) {
            Files.copy(release.resolve(id + ".jar"), bundles.resolve(id + ".jar"));
        }
        var builder =
                EmbeddedBroker.builder(folder.resolve("data")).bundles(bundles).config(SETTINGS);
        try (EmbeddedBroker broker = builder.start()) {
            allowEveryone(broker);
            StoredTopic.check(broker, "my-storage");
            carriesToAFile(broker);
        }
        Path file = folder.resolve("kept.txt");
        String carried = text(file);
        for (String id : ids) {
            requireRemovedSpi(bundles.resolve(id + ".jar"));
        }

        try (var log = new CapturedLog();
                EmbeddedBroker broker = builder.start()) {
            for (String id : ids) {
                assertThat(broker.plugins().status(id).state()).isEqualTo(PluginState.FAILED);
                assertThat(log.text()).containsPattern(id + ".*install a newer build");
            }
            assertThatThrownBy(() -> connect(broker, "secret"))
                    .isInstanceOf(Mqtt3ConnAckException.class);
            assertThatThrownBy(() -> connect(broker, "guessed"))
                    .isInstanceOf(Mqtt3ConnAckException.class);

            for (String id : ids) {
                try (InputStream jar = Files.newInputStream(release.resolve(id + ".jar"))) {
                    assertThat(broker.plugins().upgrade(broker.plugins().receive(jar)).state())
                            .isEqualTo(PluginState.ACTIVE);
                }
            }

            letsInByKey(broker);
            StoredTopic.checkAgain(broker, "later");
            Await.until("the next record in the file", () -> text(file).endsWith("later\n"));
            assertThat(text(file)).isEqualTo(carried + "later\n");
        }
    }

    /** An authenticator of a third party ends open access. */
    private static void allowEveryone(EmbeddedBroker broker) {
        Account.asOwner(
                broker,
                200,
                "POST /rules",
                "{'principal': 'User:*', 'resource': 'all', 'pattern': '*'}");
    }

    /** Makes a plugin require a version of the SPI that the broker does not offer. */
    private static void requireRemovedSpi(Path plugin) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(plugin)) {
            Path descriptor = jar.getPath("META-INF/mortise/plugin.json");
            Files.writeString(
                    descriptor,
                    Files.readString(descriptor).replaceAll("\\[1\\.\\d+,2\\)", "[0.1,0.2)"));
        }
    }

    private static void install(EmbeddedBroker broker, Path file) throws Exception {
        try (InputStream jar = Files.newInputStream(file)) {
            assertThat(broker.plugins().install(broker.plugins().receive(jar)).state())
                    .isEqualTo(PluginState.ACTIVE);
        }
    }

    private void carriesToAFile(EmbeddedBroker broker) {
        Path file = folder.resolve("kept.txt");
        String connector =
                """
                {"name": "files", "plugin": "my-files", "topics": ["kept"],
                 "settings": {"file": "%s"}}
                """
                        .formatted(file);
        var request =
                new Administration.Request(
                        "POST",
                        "/api/v1/connectors",
                        Map.of(),
                        "application/json",
                        connector.getBytes(UTF_8));
        assertThat(broker.administration().handle(request).toCompletableFuture().join().status())
                .isEqualTo(200);
        Await.until("the last record in the file", () -> text(file).contains("\nrecord 99\n"));
    }

    private static String text(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void speaksLines(EmbeddedBroker broker) throws IOException {
        try (var socket = new Socket("127.0.0.1", broker.port("my-lines"))) {
            socket.setSoTimeout(20_000);
            var answers = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            for (String line : List.of("LOGIN", "PUB room/kitchen 21.5")) {
                socket.getOutputStream().write((line + "\n").getBytes(UTF_8));
                assertThat(answers.readLine()).isEqualTo("OK");
            }
        }
    }

    private static void letsInByKey(EmbeddedBroker broker) {
        assertThatThrownBy(() -> connect(broker, "guessed"))
                .isInstanceOf(Mqtt3ConnAckException.class);
        connect(broker, "secret");
    }

    private static void connect(EmbeddedBroker broker, String key) {
        var client =
                Mqtt3Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .simpleAuth()
                        .username("meter")
                        .password(key.getBytes(UTF_8))
                        .applySimpleAuth()
                        .buildBlocking();
        client.connect();
        client.disconnect();
    }
}
