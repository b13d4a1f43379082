// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.tests.login.QuickPasswords;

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
import java.util.Map;

/** Tests that a node of every role profiles itself, checks the caller, and audits the request. */
@Timeout(300)
@Tag("system")
class ProfileRolesTest {
    private static final String STORE = "remoteStorage: {store: directory}\n";
    private static final String PASSWORD = "a long password";

    @TempDir private Path folder;

    @Test
    void theAddressedNodeIsProfiled() throws Exception {
        try (var cluster =
                        new EmbeddedCluster(
                                        folder,
                                        STORE + QuickPasswords.CONFIG,
                                        ProfileRolesTest::addPlugins)
                                .withStableLeader()
                                .start();
                var group = cluster.startGroup(1, "", ProfileRolesTest::addPlugins);
                var broker = cluster.startBrokerNode(7, QuickPasswords.CONFIG)) {
            int active = cluster.awaitActive();
            int passive = cluster.passive();
            cluster.command(active, "tenant create acme");
            addUser(cluster, "default", "rita", "reader");
            addUser(cluster, "default", "otto", "operator");
            addUser(cluster, "acme", "ann@acme", "administrator");
            addUser(cluster, "default", "root", "administrator");

            check(cluster.active(), cluster.data(active), "node " + active + " (active)");
            check(cluster.node(passive), cluster.data(passive), "node " + passive + " (passive)");
            check(broker, cluster.data(7), "node " + broker.broker().self().id() + " (broker)");
            check(group.node(1), group.data(1), "node 1 (journal)");
            for (EmbeddedBroker node : List.of(cluster.active(), cluster.node(passive), broker)) {
                assertThat(profileAs("root", node)).contains("RUNNING JAVA CODE");
                assertThat(profileAs("rita", node)).contains("needs the right to alter");
                assertThat(profileAs("otto", node)).contains("needs the right to alter");
                assertThat(profileAs("ann@acme", node)).contains("concerns the whole broker");
            }
            assertThat(profileAs("rita", group.node(1))).contains("refused the login");
        }
    }

    private static void addPlugins(int id, EmbeddedBroker.Builder node) {
        node.plugins(
                "storage-segment",
                "storage-tiered",
                "storage-directory",
                "auth-builtin",
                "protocol-mqtt",
                "admin-http");
    }

    private static void addUser(EmbeddedCluster cluster, String tenant, String name, String role) {
        byte[] body =
                "{\"password\": \"%s\", \"role\": \"%s\"}"
                        .formatted(PASSWORD, role)
                        .getBytes(UTF_8);
        var request =
                new Request("PUT", "/api/v1/users/" + name, Map.of("tenant", tenant), null, body);
        assertThat(
                        cluster.active()
                                .administration()
                                .handle(request)
                                .toCompletableFuture()
                                .join()
                                .status())
                .isEqualTo(200);
    }

    private void check(EmbeddedBroker node, Path data, String expected) throws IOException {
        String token = Files.readString(data.resolve("admin.token"));
        assertThat(profile(Map.of(), "--data=" + data)).startsWith(expected);
        assertThat(profile(Map.of("MORTISE_TOKEN", token), url(node))).startsWith(expected);
        assertThat(Files.readAllLines(data.resolve("audit/0000000000000001.jsonl")))
                .filteredOn(it -> it.contains("/profile"))
                .hasSize(2);
    }

    private String profileAs(String user, EmbeddedBroker node) {
        return profile(Map.of("MORTISE_LOGIN", user, "MORTISE_PASSWORD", PASSWORD), url(node));
    }

    private static String url(EmbeddedBroker node) {
        return "--url=http://127.0.0.1:" + node.port("admin");
    }

    private String profile(Map<String, String> environment, String target) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        Main.run(environment, writer, writer, "profile", "--seconds=1", target, folder.toString());
        return output.toString();
    }
}
