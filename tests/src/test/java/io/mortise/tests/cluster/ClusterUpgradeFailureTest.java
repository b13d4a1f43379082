// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.lang.constant.ConstantDescs.CD_String;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.PluginStatus;
import io.mortise.spi.testing.Await;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.plugin.DefectiveBuild;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A plugin's new version fails on a node other than the active one. */
@Tag("system")
class ClusterUpgradeFailureTest {
    private static final String SHIPPED = System.getProperty("mortise.version");
    private static final String STARTED = ClusterUpgradeFailureTest.class.getName();

    @TempDir private Path folder;
    private EmbeddedCluster cluster;

    @BeforeEach
    void start() throws Exception {
        Path bundles = Files.createDirectory(folder.resolve("bundles"));
        for (String id :
                List.of("storage-segment", "storage-memory", "auth-builtin", "protocol-mqtt")) {
            Files.copy(Shipped.bundle(id), bundles.resolve(id + ".jar"));
        }
        cluster = new EmbeddedCluster(folder, "", (_, builder) -> builder.bundles(bundles));
        cluster.withStableLeader().start().awaitInSync();
    }

    @AfterEach
    void stop() {
        System.clearProperty(STARTED);
        cluster.close();
    }

    @Test
    void aMemberThatCannotStartItFailsTheCommand() throws Exception {
        var build =
                new DefectiveBuild("auth-builtin", "9.0.0")
                        .throwing(
                                "BuiltinAuth", "open", ClusterUpgradeFailureTest::hasStartedBefore);

        assertThat(upgrade(build)).contains(DefectiveBuild.DEFECT, "the upgrade was withdrawn");

        for (int id : EmbeddedCluster.NODES) {
            assertRunsShipped(cluster.node(id), "auth-builtin");
        }
    }

    @Test
    void anEngineThatFailsAtTheFirstRestartReachesNoOtherNode() throws Exception {
        String id = "storage-memory";
        assertThat(
                        upgrade(
                                new DefectiveBuild(id, "9.0.0")
                                        .throwing("MemoryStorageProvider", "open")))
                .contains("takes effect at restart");
        int first = cluster.passive();
        int second = 3 - first - cluster.awaitActive();

        cluster.restart(first);
        awaitWithdrawal(id);
        assertRunsShipped(cluster.node(first), id);
        assertThat(cluster.node(first).plugins().abandonedVersions()).containsEntry(id, "9.0.0");

        Await.until(
                "the other node", () -> cluster.node(second).plugins().status(id).note() == null);
        cluster.restart(second);
        assertRunsShipped(cluster.node(second), id);
        assertThat(cluster.node(second).plugins().abandonedVersions()).isEmpty();
    }

    @Test
    void aBrokerNodeThatCannotHandOverHasItWithdrawn() throws Exception {
        String id = "protocol-mqtt";
        try (EmbeddedBroker node = cluster.startBrokerNode(10, "");
                var device =
                        ChildProcess.bash(
                                "exec stdbuf -oL mosquitto_sub -d -h 127.0.0.1 -t room/a -p "
                                        + node.port("mqtt"))) {
            device.await("received SUBACK");

            upgrade(new DefectiveBuild(id, "9.0.0").throwing("MqttServer", "adopt"));

            awaitWithdrawal(id);
            assertRunsShipped(cluster.active(), id);
            assertRunsShipped(node, id);
            Await.until("a ready broker node", () -> node.administration().health().ready());
        }
    }

    /** Pushes 0 at the first call in this process, and 1 afterwards. */
    private static void hasStartedBefore(CodeBuilder code) {
        code.loadConstant(STARTED)
                .dup()
                .invokestatic(
                        ClassDesc.of("java.lang.System"),
                        "setProperty",
                        MethodTypeDesc.of(CD_String, CD_String, CD_String))
                .instanceOf(CD_String);
    }

    private String upgrade(DefectiveBuild build) throws Exception {
        return cluster.command(
                cluster.awaitActive(),
                "plugin upgrade " + build.writeTo(folder.resolve("next.jar")));
    }

    private void awaitWithdrawal(String id) {
        Await.until(
                "the withdrawal",
                () ->
                        String.valueOf(cluster.active().plugins().status(id).note())
                                .endsWith("the upgrade was withdrawn"));
    }

    private static void assertRunsShipped(EmbeddedBroker node, String id) {
        PluginStatus status = node.plugins().status(id);
        assertThat(status.version()).isEqualTo(SHIPPED);
        assertThat(status.state()).isEqualTo(PluginState.ACTIVE);
    }
}
