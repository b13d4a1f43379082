// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mortise.manifest.ApplyException;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.Plan;
import io.mortise.manifest.Pruning;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Large manifests against broker processes, through {@code --url}. */
@Tag("deep")
@Tag("no-rerun")
final class LargeApplyTest {
    @TempDir private Path folder;

    private static String manifest(int topics, int users, int rules, int connectors) {
        var text = new StringBuilder("topics:\n");
        for (int i = 0; i < topics; i++) {
            text.append(
                    "  - {name: topic-%d, partitions: 1, configs: {retention.ms: 1d}}\n"
                            .formatted(i));
        }
        text.append("users:\n");
        for (int i = 0; i < users; i++) {
            text.append(
                    "  - {name: user-%d, password: password-%d, groups: [staff], role: reader}\n"
                            .formatted(i, i));
        }
        text.append("rules:\n");
        for (int i = 0; i < rules; i++) {
            text.append(
                    "  - {principal: 'User:user-%d', pattern: topic-%d, operation: write}\n"
                            .formatted(i % users, i));
        }
        text.append("connectors:\n");
        for (int i = 0; i < connectors; i++) {
            text.append(
                    "  - {name: sink-%d, plugin: connector-jdbc, topics: [topic-%d], paused: true, settings: {connection.url: 'jdbc:postgresql://localhost/shop', pk.fields: id}}\n"
                            .formatted(i, i));
        }
        return text.toString();
    }

    private static String url(BrokerProcess node) {
        return "http://127.0.0.1:" + node.adminPort();
    }

    private static Outcome run(BrokerProcess node, String command, Path file) {
        return Outcome.of(
                Map.of("MORTISE_PASSWORD", "hers"),
                command,
                file.toString(),
                "--url",
                url(node),
                "--login",
                "ada");
    }

    private void addAdministrator(BrokerProcess node) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("ada.yaml"),
                        "users: [{name: ada, password: hers, role: administrator}]");
        Outcome.of(Map.of(), "apply", file.toString(), "--data", node.data().toString()).ok();
    }

    /** Prints the times. Each password takes as long as a login. */
    @Test
    void fiveThousandResourcesApplyAndThenMatch() throws Exception {
        Path file = Files.writeString(folder.resolve("m.yaml"), manifest(2_000, 50, 2_940, 10));
        try (var broker = new BrokerProcess(folder).start()) {
            addAdministrator(broker);
            for (String expected : List.of("5000 changes applied\n", "no changes\n")) {
                long start = System.nanoTime();
                Duration cpu = cpuTime(broker);
                assertThat(run(broker, "apply", file).ok()).endsWith(expected);
                System.out.printf(
                        "%.1f s, and %.1f s of the broker's CPU: %s",
                        (System.nanoTime() - start) / 1e9,
                        cpuTime(broker).minus(cpu).toMillis() / 1e3,
                        expected);
            }
        }
    }

    @Test
    void applyThatAFailoverInterruptsCompletesWhenRepeated() throws Exception {
        String text = manifest(100, 40, 100, 2);
        Path file = Files.writeString(folder.resolve("m.yaml"), text);
        try (var cluster = new ClusterProcesses(folder, 3, QuickPasswords.CONFIG).start()) {
            addAdministrator(cluster.node(cluster.awaitInSync()));
            for (String kind : List.of("topic", "user")) {
                int active = cluster.awaitInSync();
                BrokerProcess passive = cluster.node((active + 1) % 3);
                try (var api =
                        new HttpAdminApi(
                                url(passive),
                                null,
                                Login.password("ada", "hers"),
                                HttpAdminApi.USUAL_TIMEOUT)) {
                    Plan plan =
                            Plan.of(
                                    Manifest.parse("m", text),
                                    api,
                                    (_, _, name) -> name,
                                    Pruning.NONE);

                    ApplyException stopped =
                            catchThrowableOfType(
                                    ApplyException.class,
                                    () ->
                                            plan.apply(
                                                    change -> {
                                                        if (change.kind().equals(kind)) {
                                                            kill(cluster, active);
                                                        }
                                                    }));

                    assertThat(stopped.isTemporary()).as(stopped.getMessage()).isTrue();
                    assertThat(stopped.applied())
                            .isNotEmpty()
                            .hasSizeLessThan(plan.changes().size());
                }
                cluster.awaitActive();
                cluster.restart(active);
            }
            BrokerProcess passive = cluster.node((cluster.awaitInSync() + 1) % 3);

            assertThat(run(passive, "apply", file).ok())
                    .contains("+ user", "+ connector")
                    .doesNotContain("+ topic");

            run(passive, "diff", file).exits(0);
        }
    }

    @Test
    void amqpObjectsSurviveAKillAndThePluginStillUnloads() throws Exception {
        var queues = new StringBuilder("exchanges: [{name: events, type: topic}]\nqueues:\n");
        var bindings = new StringBuilder("bindings:\n");
        for (int i = 0; i < 1_000; i++) {
            queues.append("  - {name: q%d, arguments: {x-max-length: %d}}\n".formatted(i, i));
            bindings.append(
                    "  - {source: events, destination: q%d, routingKey: k%d}\n".formatted(i, i));
        }
        Path file = Files.writeString(folder.resolve("m.yaml"), queues.append(bindings));
        Path none =
                Files.writeString(
                        folder.resolve("none.yaml"), "{exchanges: [], queues: [], bindings: []}");
        try (var broker = new BrokerProcess(folder, QuickPasswords.CONFIG).start()) {
            addAdministrator(broker);
            assertThat(run(broker, "apply", file).ok()).endsWith("2001 changes applied\n");
            String export = broker.command("export");

            broker.kill();
            broker.start();

            assertThat(broker.command("export")).isEqualTo(export).contains("name: q999");
            run(broker, "diff", file).exits(0);
            assertThat(broker.command("apply", "--prune", "--delete-data", none.toString()))
                    .endsWith("2001 changes applied\n");
            broker.command("plugin", "stop", "protocol-amqp");
            assertThat(broker.command("plugin", "doctor"))
                    .isEqualTo("nothing is wrong with plugins\n");
        }
    }

    private static Duration cpuTime(BrokerProcess broker) {
        return ProcessHandle.of(broker.pid())
                .flatMap(it -> it.info().totalCpuDuration())
                .orElseThrow();
    }

    private static void kill(ClusterProcesses cluster, int id) {
        try {
            if (cluster.node(id).isAlive()) {
                cluster.kill(id);
            }
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
