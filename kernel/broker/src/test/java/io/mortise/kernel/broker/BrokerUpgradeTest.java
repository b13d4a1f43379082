// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataRecord.PluginPut;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.EchoBundles;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.kernel.plugin.PluginVersions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** Tests which version of an installed plugin runs after an upgrade of the broker. */
class BrokerUpgradeTest {
    private static final byte[] OLD = EchoBundles.echo("echo", "1.0.0").bytes();
    private static final byte[] NEW = EchoBundles.echo("echo", "2.0.0").bytes();

    @TempDir Path data;
    @TempDir Path standard;
    private HostHarness broker;

    @BeforeEach
    void start() throws IOException {
        Files.createDirectory(data.resolve("offered"));
        Files.write(optionalJar(), OLD);
        broker = new HostHarness(data, standard);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aPluginInstalledByIdFollowsEachUpgradeWithoutASignature() throws Exception {
        installById();
        upgradeBroker(NEW, true);
        assertThat(servingVersion()).isEqualTo("2.0.0");
        assertThat(status().shipped()).isTrue();
        assertThat(versions()).isEqualTo(new PluginVersions(false, null, "1.0.0"));

        upgradeBroker(EchoBundles.echo("echo", "3.0.0").bytes(), true);
        assertThat(servingVersion()).isEqualTo("3.0.0");
    }

    @Test
    void aStoppedPluginStaysStopped() throws Exception {
        installById();
        broker.host.stop("echo");
        upgradeBroker(NEW, false);
        assertThat(status().version()).isEqualTo("2.0.0");
        assertThat(status().state()).isEqualTo(PluginState.STOPPED);
    }

    @Test
    void theReplacedFileCanBePinnedUntilThePluginIsUpgradedById() throws Exception {
        installById();
        upgradeBroker(NEW, false);
        broker.install(EchoBundles.echo("other", "1.0.0")); // Deletes unused files.
        broker.upgrade(installedJar());
        upgradeBroker(NEW, false);
        assertThat(servingVersion()).isEqualTo("1.0.0");
        assertThat(versions()).isEqualTo(new PluginVersions(true, "2.0.0", null));

        broker.host.upgrade(broker.host.receiveOffered("echo"));
        upgradeBroker(NEW, false);
        assertThat(servingVersion()).isEqualTo("2.0.0");
        assertThat(versions()).isEqualTo(new PluginVersions(false, null, null));
    }

    @Test
    void aStandardPluginThatWasInstalledAgainFollowsToo() throws Exception {
        Files.move(optionalJar(), standard.resolve("echo.jar"));
        restart(true);
        broker.host.uninstall("echo");
        installById();
        Files.write(standard.resolve("echo.jar"), NEW);
        restart(true);
        assertThat(servingVersion()).isEqualTo("2.0.0");
    }

    @Test
    void aCopyAmongTheStandardPluginsIsReportedAsOlder() throws Exception {
        Files.write(standard.resolve("echo.jar"), OLD);
        upgradeBroker(NEW, false);
        assertThat(servingVersion()).isEqualTo("1.0.0");
        assertThat(versions().available()).isEqualTo("2.0.0");
    }

    @Test
    void anotherVendorsPluginIsNeitherReplacedNorTrusted() throws Exception {
        broker.install(EchoBundles.echo("echo", "1.0.0").header("Bundle-SymbolicName", "acme"));
        unpinAsInOlderData();
        upgradeBroker(NEW, false);
        assertThat(servingVersion()).isEqualTo("1.0.0");
        assertThat(status().shipped()).isFalse();

        restart(true);
        assertThat(status().state()).isEqualTo(PluginState.FAILED);
        assertThat(status().reason()).contains("is not signed");
    }

    @Test
    void aSignedPluginIsNotReplaced() throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        Files.writeString(
                Files.createDirectory(data.resolve("keys")).resolve("acme.pem"),
                "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
                        .formatted(
                                Base64.getEncoder().encodeToString(keys.getPublic().getEncoded())));
        Signature signing = Signature.getInstance("Ed25519");
        signing.initSign(keys.getPrivate());
        signing.update(OLD);
        broker.install(OLD, signing.sign());
        unpinAsInOlderData();
        upgradeBroker(NEW, true);
        assertThat(servingVersion()).isEqualTo("1.0.0");
        assertThat(status().signer()).isEqualTo("acme");
    }

    @Test
    void aPluginIsNotDowngraded() throws Exception {
        upgradeBroker(NEW, false);
        installById();
        upgradeBroker(OLD, false);
        assertThat(servingVersion()).isEqualTo("2.0.0");
        assertThat(versions().available()).isNull();
    }

    private void installById() throws IOException {
        broker.host.install(broker.host.receiveOffered("echo"));
    }

    private void unpinAsInOlderData() {
        PluginEntry entry = broker.metadata.image().plugins().find("echo");
        var put =
                new PluginPut("echo", entry.kind(), entry.version(), entry.hash(), "ACTIVE", false);
        broker.metadata.change(_ -> new Change<>(List.of(put), true)).toCompletableFuture().join();
    }

    private void upgradeBroker(byte[] optional, boolean requireSigned) throws IOException {
        broker.close();
        Files.write(optionalJar(), optional);
        broker = new HostHarness(data, standard, requireSigned);
    }

    private void restart(boolean requireSigned) throws IOException {
        broker.close();
        broker = new HostHarness(data, standard, requireSigned);
    }

    /** The name never changes, as in a source tree that is built again. */
    private Path optionalJar() {
        return data.resolve("offered/mortise-echo-0-SNAPSHOT.jar");
    }

    private byte[] installedJar() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("plugins"))) {
            return Files.readAllBytes(
                    files.filter(it -> it.getFileName().toString().startsWith("echo-1.0.0-"))
                            .findFirst()
                            .orElseThrow());
        }
    }

    private String servingVersion() throws IOException {
        try (var client = broker.connect("echo")) {
            return client.ask('x').replace(":x", "");
        }
    }

    private PluginStatus status() {
        return broker.host.status("echo");
    }

    private PluginVersions versions() {
        return broker.host.versions(status());
    }
}
