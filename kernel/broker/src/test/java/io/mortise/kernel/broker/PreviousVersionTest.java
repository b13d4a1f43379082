// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.HostHarness.Client;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.kernel.plugin.EchoBundles;
import io.mortise.kernel.plugin.PluginState;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** When a start falls back to the version before an upgrade, and how an operator returns to it. */
class PreviousVersionTest {
    private static final String FAILURE = PreviousVersionTest.class.getName();
    private static final byte[] FIRST = EchoBundles.echo("echo", "1.0.0").bytes();
    private static final byte[] THIRD = EchoBundles.echo("echo", "3.0.0").bytes();

    /** Waits for a restart, and fails in the way that a system property names. */
    private static final byte[] SECOND =
            EchoBundles.starting(
                            "echo",
                            "2.0.0",
                            """
                            switch (System.getProperty("%s", "")) {
                                case "defect" -> throw new IllegalStateException("no flux");
                                case "setting" -> throw new IllegalArgumentException("too loud");
                                case "port" -> {
                                    var loopback = java.net.InetAddress.getByName("127.0.0.1");
                                    try (var taken = new java.net.ServerSocket(0, 1, loopback)) {
                                        context.listen(
                                                new ListenerSpec("other", taken.getLocalPort(), Detector.ANY, 5),
                                                it -> { });
                                    }
                                }
                                default -> { }
                            }
                            """
                                    .formatted(FAILURE))
                    .upgrade("restart")
                    .bytes();

    @TempDir Path data;
    private HostHarness broker;

    @BeforeEach
    void upgrade() throws IOException {
        broker = new HostHarness(data);
        broker.install(FIRST);
        broker.upgrade(SECOND);
    }

    @AfterEach
    void stop() {
        System.clearProperty(FAILURE);
        broker.close();
    }

    @Test
    void eachStartFallsBackUntilTheUpgradeWorks() throws Exception {
        for (int i = 0; i < 2; i++) {
            restartWith("defect");
            assertThat(servingVersion()).isEqualTo("1.0.0");
            assertThat(broker.host.abandonedVersions()).isEqualTo(Map.of("echo", "2.0.0"));
            assertThat(broker.host.status("echo").note()).contains("no flux");
        }
        restartWith("");
        assertThat(servingVersion()).isEqualTo("2.0.0");
        assertThat(broker.host.abandonedVersions()).isEmpty();
    }

    @Test
    void aVersionThatHasRunIsOnlyRolledBackOnRequest() throws Exception {
        restartWith("");
        assertFailsWith("defect");

        assertThat(broker.host.rollback("echo").note()).isNull();
        assertThat(servingVersion()).isEqualTo("1.0.0");
        assertThatThrownBy(() -> broker.host.rollback("echo"))
                .hasMessageContaining("has no previous version");
        restartWith("defect");
        assertThat(servingVersion()).isEqualTo("1.0.0");
        assertThat(broker.host.abandonedVersions()).isEmpty();
    }

    @Test
    void doesNotFallBackForASettingOrAPort() throws Exception {
        assertFailsWith("setting");
        assertFailsWith("port");
    }

    @Test
    void doesNotFallBackForASignature() throws Exception {
        System.setProperty(FAILURE, "defect");
        broker.close();
        broker = new HostHarness(data, null, true);
        assertThat(broker.host.status("echo").reason()).contains("2.0.0", "is not signed");
        assertThatThrownBy(() -> broker.host.rollback("echo"))
                .hasMessageContaining("is not signed");
    }

    @Test
    void doesNotFallBackAcrossAnUpgradeOfTheBroker() throws Exception {
        Path state = data.resolve("previous-plugins/echo.json");
        Files.writeString(
                state, Files.readString(state).replace("\"broker\":\"", "\"broker\":\"0"));
        assertFailsWith("defect");
    }

    @Test
    void doesNotFallBackWithConnectors() throws Exception {
        var put = new ConnectorPut("c", "default", "echo", List.of(), Map.of(), false);
        broker.metadata.change(_ -> new Change<>(List.of(put), true)).toCompletableFuture().join();
        assertFailsWith("defect");
    }

    @Test
    void anUpgradeThatNeverRanIsNotThePreviousVersion() throws Exception {
        broker.upgrade(THIRD);
        assertThat(broker.host.rollback("echo").version()).isEqualTo("1.0.0");
    }

    @Test
    void aModifiedCopyIsRefusedAndAnUninstallDeletesIt() throws Exception {
        Files.write(data.resolve("previous-plugins/echo.jar"), THIRD);
        assertThatThrownBy(() -> broker.host.rollback("echo"))
                .hasMessageContaining("has been modified");
        broker.host.uninstall("echo");
        assertThat(data.resolve("previous-plugins")).isEmptyDirectory();
    }

    private void restartWith(String failure) throws IOException {
        System.setProperty(FAILURE, failure);
        broker.close();
        broker = new HostHarness(data);
    }

    private void assertFailsWith(String failure) throws IOException {
        restartWith(failure);
        assertThat(broker.host.status("echo").version()).isEqualTo("2.0.0");
        assertThat(broker.host.status("echo").state()).isEqualTo(PluginState.FAILED);
    }

    private String servingVersion() throws IOException {
        try (Client client = broker.connect("echo")) {
            return client.ask('x').replace(":x", "");
        }
    }
}
