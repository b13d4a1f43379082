// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;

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
import java.util.function.Consumer;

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
                List.of(
                        "storage-segment",
                        "storage-tiered",
                        "storage-directory",
                        "storage-memory",
                        "auth-builtin",
                        "admin-http",
                        "protocol-mqtt")) {
            Files.copy(Shipped.bundle(id), bundles.resolve(id + ".jar"));
        }
        String config =
                "remoteStorage: {store: directory}\nplugins: {storage-directory: {path: '%s'}}\n"
                        .formatted(Files.createDirectory(folder.resolve("bucket")));
        cluster = new EmbeddedCluster(folder, config, (_, builder) -> builder.bundles(bundles));
        cluster.withStableLeader().start().awaitInSync();
    }

    @AfterEach
    void stop() {
        System.clearProperty(STARTED);
        cluster.close();
    }

    @Test
    void aVersionThatOneMemberCannotStartServesOnNoNode() throws Exception {
        var auth =
                new DefectiveBuild("auth-builtin", "9.0.0")
                        .throwing("BuiltinAuth", "open", failingFromStart(2));
        var admin =
                new DefectiveBuild("admin-http", "9.0.0")
                        .throwing("AdminHttp", "startPassive", failingFromStart(2));
        var store =
                new DefectiveBuild("storage-directory", "9.0.0")
                        .throwing("DirectoryStoreProvider", "open", failingFromStart(2));
        var tier =
                new DefectiveBuild("storage-tiered", "9.0.0")
                        .throwing("TieredStorageProvider", "open", failingFromStart(2));
        var engine =
                new DefectiveBuild("storage-memory", "9.0.0")
                        .throwing("MemoryStorageProvider", "open", failingFromStart(2));
        for (DefectiveBuild build : List.of(auth, admin, store, tier, engine)) {
            System.clearProperty(STARTED);
            assertThat(upgrade(build))
                    .contains("nothing was changed, because node", DefectiveBuild.DEFECT);
            assertThat(System.getProperty(STARTED))
                    .as("the trials of both passive nodes")
                    .hasSize(2);
        }
        List<String> plugins =
                List.of("auth-builtin", "admin-http", "storage-directory", "storage-tiered");
        for (int id : EmbeddedCluster.NODES) {
            for (String plugin : plugins) {
                assertRunsShipped(cluster.node(id), plugin);
                assertThat(cluster.node(id).plugins().status(plugin).shipped()).isTrue();
            }
        }
        for (String plugin : plugins) {
            assertThat(upgrade(new DefectiveBuild(plugin, "9.0.1"))).contains("9.0.1 is active");
            for (int id : EmbeddedCluster.NODES) {
                assertThat(cluster.node(id).plugins().status(plugin).version()).isEqualTo("9.0.1");
            }
        }
    }

    @Test
    void aMemberThatCannotStartItAfterItsTrialHasItWithdrawn() throws Exception {
        // Two trials and the start on the active node succeed.
        var build =
                new DefectiveBuild("auth-builtin", "9.0.0")
                        .throwing("BuiltinAuth", "open", failingFromStart(4));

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
                                        .untested("MemoryStorageProvider")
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
    void aVersionThatABrokerNodeCannotStartServesOnNoNode() throws Exception {
        // The passive members test the authenticator first.
        var auth =
                new DefectiveBuild("auth-builtin", "9.0.0")
                        .throwing("BuiltinAuth", "open", failingFromStart(3));
        var mqtt =
                new DefectiveBuild("protocol-mqtt", "9.0.0")
                        .throwing("MqttProtocol", "startStateless");
        try (EmbeddedBroker node = cluster.startBrokerNode(10, "");
                var device =
                        ChildProcess.bash(
                                "exec stdbuf -oL mosquitto_sub -d -h 127.0.0.1 -t room/a -p "
                                        + node.port("mqtt"))) {
            device.await("received SUBACK");

            for (DefectiveBuild build : List.of(auth, mqtt)) {
                assertThat(upgrade(build))
                        .contains("nothing was changed, because node 10", DefectiveBuild.DEFECT);
            }

            for (String id : List.of("auth-builtin", "protocol-mqtt")) {
                assertRunsShipped(node, id);
                assertRunsShipped(cluster.active(), id);
            }
            assertThat(upgrade(new DefectiveBuild("protocol-mqtt", "9.0.1")))
                    .contains("9.0.1 is active");
            Await.until(
                    "the upgrade of the broker node",
                    () -> node.plugins().status("protocol-mqtt").version().equals("9.0.1"));
            ChildProcess.run(
                    "mosquitto_pub -h 127.0.0.1 -q 1 -t room/a -m afterwards -p "
                            + node.port("mqtt"));
            device.await("afterwards");
            assertThat(node.plugins().lastHandover("protocol-mqtt").kept()).isOne();
        }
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

    /**
     * Returns a condition that holds from the nth call in this process on. A property counts the
     * calls.
     */
    private static Consumer<CodeBuilder> failingFromStart(int nth) {
        ClassDesc system = ClassDesc.of("java.lang.System");
        MethodTypeDesc ofTwoStrings = MethodTypeDesc.of(CD_String, CD_String, CD_String);
        return code ->
                code.loadConstant(STARTED)
                        .dup()
                        .loadConstant("")
                        .invokestatic(system, "getProperty", ofTwoStrings)
                        .loadConstant("x")
                        .invokevirtual(CD_String, "concat", MethodTypeDesc.of(CD_String, CD_String))
                        .dup_x1()
                        .invokestatic(system, "setProperty", ofTwoStrings)
                        .pop()
                        .invokevirtual(CD_String, "length", MethodTypeDesc.of(CD_int))
                        .loadConstant(nth)
                        .idiv();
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
