// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.Await;
import io.mortise.tests.cluster.PassiveEntry;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.tenants.Account;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Each kind of plugin as the archetype makes it, built outside of this tree against deployed
 * artifacts, and installed into a running broker of shipped bundles. {@code
 * -Dmortise.plugins=DIRECTORY} keeps what was built: {@code .ci/fixture} does so for {@link
 * OlderPluginsTest}.
 */
@Tag("system")
class StrangersPluginsTest {
    /**
     * Only a deep run includes the authenticator and the storage engine. They use stable packages
     * of the SPI, and {@link OlderPluginsTest} installs and uses those of each release.
     */
    private static final boolean ALL_KINDS =
            Boolean.getBoolean("mortise.deep")
                    || !System.getProperty("mortise.plugins", "").isEmpty();

    @TempDir private Path folder;

    @Test
    void areMadeFromTheArchetypeAndInstalledHot() throws Exception {
        var stranger = new Stranger(Files.createDirectory(folder.resolve("outside")));
        Path protocol = stranger.generate("protocol", "my-lines");
        List<Path> jars = new ArrayList<>();
        if (ALL_KINDS) {
            jars.add(stranger.generate("auth", "my-keys"));
            jars.add(stranger.generate("storage", "my-storage"));
        }
        jars.add(stranger.generate("connector", "my-files"));
        jars.add(protocol);
        jars.add(stranger.generate("object-store", "my-objects"));
        stranger.build();
        try (EmbeddedBroker broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .bundles(Shipped.home().resolve("plugins"))
                        .config(
                                "remoteStorage: {store: my-objects}\nplugins: {my-objects: {path: '%s'}}"
                                        .formatted(Files.createDirectory(folder.resolve("bucket"))))
                        .start()) {
            for (Path jar : jars) {
                install(broker, jar);
            }
            assertThat(broker.port("my-lines")).isPositive();
            if (ALL_KINDS) {
                Account.asOwner(
                        broker,
                        200,
                        "POST /rules",
                        "{'principal': 'User:*', 'resource': 'all', 'pattern': '*'}");
                StoredTopic.check(broker, "my-storage");
            }
            Await.until(
                    "a backup in the new store",
                    () -> Files.exists(folder.resolve("bucket/backups")));
        }
        publishThroughAPassiveNode(protocol);
    }

    /** A passive node relays a protocol that it does not run. */
    private void publishThroughAPassiveNode(Path protocol) throws Exception {
        Path bundles = Files.createDirectory(folder.resolve("bundles"));
        Files.copy(protocol, bundles.resolve(protocol.getFileName()));
        try (var shipped =
                Files.newDirectoryStream(
                        Shipped.home().resolve("plugins"), "*-storage-segment-*.jar")) {
            for (Path jar : shipped) {
                Files.copy(jar, bundles.resolve(jar.getFileName()));
            }
        }
        try (EmbeddedBroker active =
                        PassiveEntry.startInCluster(
                                EmbeddedBroker.builder(folder.resolve("member"))
                                        .bundles(bundles)
                                        .config("listeners: {my-lines: {maxConnections: 10}}"));
                var client =
                        new Socket(InetAddress.getLoopbackAddress(), active.port("my-lines"))) {
            client.setSoTimeout(60_000);
            client.getOutputStream().write("LOGIN\nPUB greetings hello\n".getBytes(UTF_8));

            assertThat(client.getInputStream().readNBytes(6)).asString(UTF_8).isEqualTo("OK\nOK\n");
            assertThat(active.broker().topics().find(TenantId.DEFAULT, "greetings")).isNotNull();
        }
    }

    private static void install(EmbeddedBroker broker, Path jar) throws Exception {
        try (InputStream bytes = Files.newInputStream(jar)) {
            BundleFile bundle = broker.plugins().receive(bytes);
            assertThat(broker.plugins().verify(bundle)).isEmpty();
            assertThat(broker.plugins().install(bundle).state()).isEqualTo(PluginState.ACTIVE);
        }
        String keep = System.getProperty("mortise.plugins", "");
        if (!keep.isEmpty()) {
            Files.copy(
                    jar,
                    Files.createDirectories(Path.of(keep))
                            .resolve(
                                    "%s.jar"
                                            .formatted(
                                                    jar.getFileName()
                                                            .toString()
                                                            .replace("-1.0.0.jar", ""))));
        }
    }
}
