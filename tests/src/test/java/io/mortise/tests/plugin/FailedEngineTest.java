// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.process.ChildProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A storage plugin that topics use fails at the broker's start. */
@Tag("system")
@Timeout(120)
class FailedEngineTest {
    private static final String ID = "storage-memory";

    @TempDir private Path folder;
    private Path bundles;
    private EmbeddedBroker broker;

    @BeforeEach
    void start() throws Exception {
        bundles = Files.createDirectory(folder.resolve("bundles"));
        for (String id : List.of("storage-segment", ID, "protocol-mqtt")) {
            Files.copy(Shipped.bundle(id), bundles.resolve(id + ".jar"));
        }
        broker = EmbeddedBroker.builder(folder.resolve("data")).bundles(bundles).start();
        command("topic create orders --config storage.engine=memory --config durability=MEMORY");
        publish();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void theStartFallsBackWithAnAlarmThatARollbackEnds() throws Exception {
        assertThat(command("plugin upgrade " + defective().writeTo(folder.resolve("next.jar"))))
                .contains("version 9.0.0 takes effect at restart");
        restart();

        publish();
        assertThat(broker.administration().health().ready()).isTrue();
        assertThat(alarms()).containsExactly("plugin-failed");
        assertThat(command("plugin list")).contains(DefectiveBuild.DEFECT);

        assertThat(command("plugin rollback " + ID)).endsWith(" is active\n");
        assertThat(alarms()).isEmpty();
        restart();
        publish();
        assertThat(alarms()).isEmpty();
    }

    @Test
    void aFailedEngineIsNotUninstalledButTakesAnotherJarAtOnce() throws Exception {
        Path shipped = bundles.resolve(ID + ".jar");
        // The second build cannot even name its engine.
        for (DefectiveBuild build :
                List.of(defective(), defective().without("MemoryStorageProvider"))) {
            broker.close();
            build.writeTo(shipped);
            restart();
            assertThat(broker.plugins().status(ID).state()).isEqualTo(PluginState.FAILED);
            assertThatThrownBy(() -> broker.plugins().uninstall(ID))
                    .hasMessageContaining("needed by topic 'orders'");
        }

        assertThat(command("plugin upgrade " + Shipped.bundle(ID))).endsWith(" is active\n");
        publish();
    }

    private static DefectiveBuild defective() throws IOException {
        return new DefectiveBuild(ID, "9.0.0")
                .untested("MemoryStorageProvider")
                .throwing("MemoryStorageProvider", "open");
    }

    private void restart() throws Exception {
        broker.close();
        broker = EmbeddedBroker.builder(folder.resolve("data")).bundles(bundles).start();
    }

    private List<String> alarms() {
        return broker.administration().health().alarms().stream().map(Alarm::name).toList();
    }

    private void publish() throws Exception {
        List<String> output =
                ChildProcess.run(
                        "mosquitto_pub -d -V 5 -h 127.0.0.1 -q 1 -t orders/1 -m x -p "
                                + broker.port("mqtt"));
        assertThat(String.join(" ", output)).containsPattern("received PUBACK .*RC:(0|16)\\)");
    }

    private String command(String line) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        assertThat(Main.run(out, out, (line + " --data=" + folder.resolve("data")).split(" ")))
                .as("%s", printed)
                .isZero();
        return printed.toString();
    }
}
