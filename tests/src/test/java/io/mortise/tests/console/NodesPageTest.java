// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.cluster.PacedProducer;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests the console in a cluster: plugins, members, and the roles and alarms as nodes fail. */
@Timeout(600)
@Tag("system")
class NodesPageTest {
    private static final String PASSWORD = "a long password";

    @Test
    void theRolesAndAlarmsFollowTheCluster(@TempDir Path folder) throws Exception {
        try (var cluster =
                new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 3000").start()) {
            int active = cluster.awaitInSync();
            int killed = (active + 1) % 3;
            BrokerProcess survivor = cluster.node((active + 2) % 3);
            cluster.await("a ready passive node", survivor::ready);
            new AdminClient(survivor).call("PUT", "/users/watcher", Map.of("password", PASSWORD));
            survivor.command(
                    "acl add --user watcher --resource cluster --operation describe broker"
                            .split(" "));
            int broker = cluster.addBrokerNode();
            cluster.start();
            try (var browser = new Browser(cluster.node(active))) {
                browser.step("logInByLink", Browser.token(cluster.node(active).command("console")));
                browser.step("aClusterInSync", active);
                browser.step("aBrokerNode");
            }
            cluster.stop(broker);
            try (var browser = new Browser(survivor)) {
                browser.step("logInByLink", Browser.token(survivor.command("console")));
                browser.step("aClusterInSync", active);
                browser.step("pagesNameTheirNode", active);
                String token = Files.readString(survivor.data().resolve("admin.token"));
                browser.step("recordProfile", "(passive)", token.strip());
                browser.step("plugin", ExamplePlugin.JAR, ExamplePlugin.nextVersion(folder));
                browser.step("anEngineIsRemovedButNotStopped");
                cluster.kill(killed);
                browser.step("aNodeIsDown", killed);
                browser.step("aMemberIsRemoved", (active + 2) % 3, killed);
                browser.step(
                        "theActiveNodeDies",
                        cluster.node(active).pid(),
                        (active + 2) % 3,
                        token.strip(),
                        "watcher",
                        PASSWORD);
            }
            cluster.kill(active);
            cluster.await("the alarm", () -> status(survivor).contains("[no-leader]"));
            assertThat(status(survivor)).contains("ready     no", "[member-down]");
        }
    }

    @Test
    void theLayersShowTheirTraffic(@TempDir Path folder) throws Exception {
        String store =
                "remoteStorage: {store: directory}\nplugins: {storage-directory: {path: '%s'}}\n"
                        .formatted(Files.createDirectory(folder.resolve("bucket")));
        try (var cluster = new ClusterProcesses(folder, 3, store, "electionTimeoutMillis: 3000")) {
            cluster.addBrokerNode();
            cluster.addGroup(1);
            cluster.start().awaitGroups(1);
            BrokerProcess active = cluster.node(cluster.awaitActive());
            active.command(
                    "topic create t --config remote.storage.enable=true --config write.path=journal"
                            .split(" "));
            try (var _ = new PacedProducer(cluster.kafkaBootstrap(), Map.of(), "t", 4_000, 10);
                    var browser = new Browser(active)) {
                browser.step("logInByLink", Browser.token(active.command("console")));
                browser.step("theLayersShowTheirTraffic");
            }
        }
    }

    @Test
    void thePagesShowWhereTasksRun(@TempDir Path folder) throws Exception {
        try (var postgres = new PostgresServer();
                var cluster = new ClusterProcesses(folder, 3, "", "electionTimeoutMillis: 3000")) {
            postgres.execute("CREATE TABLE orders (id INT)");
            int pooled = cluster.addBrokerNode();
            cluster.reconfigure(pooled, "roles: \\[broker]", "roles: [connectors]");
            BrokerProcess active = cluster.node(cluster.start().awaitActive());
            active.command("topic", "create", "orders");
            active.command(
                    "connector create sink --plugin connector-jdbc --topics orders --set insert.mode=insert --set connection.url=%s --set connection.user=%s"
                            .formatted(postgres.url(), postgres.user())
                            .split(" "));
            try (var browser = new Browser(active)) {
                browser.step("logInByLink", Browser.token(active.command("console")));
                browser.step("aTaskRunsInThePool");
                cluster.stop(pooled);
                browser.step("aConnectorWaitsForThePool");
                active.command("connector", "pool", "--fall-back", "true");
                browser.step("aTaskFallsBack");
            }
        }
    }

    private static String status(BrokerProcess node) {
        try {
            return node.command("status");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
