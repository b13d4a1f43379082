// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A failover must not change who may log in. */
@Tag("system")
@Tag("no-rerun")
class UsersAtFailoverTest {
    @TempDir private Path folder;

    @Test
    void theNextNodeAppliesItsCurrentFileAndIgnoresAnInvalidOne() throws Exception {
        String config =
                """
                security: {anonymous: false, usersFile: authoritative}
                plugins: {auth-builtin: {iterations: 10000}}
                """;
        try (var cluster = new ClusterProcesses(folder, 3, config, "electionTimeoutMillis: 2000")) {
            writeUsers(cluster, "service", "revoked");
            int first = cluster.start().awaitInSync();
            assertThat(canLogIn(cluster, "revoked")).isTrue();
            writeUsers(cluster, "service", "added");
            cluster.node(first).command("user", "delete", "revoked");

            cluster.stop(first);
            assertThat(canLogIn(cluster, "revoked")).isFalse();
            cluster.await("the import of the agreed file", () -> canLogIn(cluster, "added"));

            cluster.restart(first);
            cluster.node(first).command("cluster", "status", "--wait");
            writeUsers(cluster, "[");
            cluster.stop(cluster.awaitInSync());

            assertThat(canLogIn(cluster, "revoked")).isFalse();
            assertThat(canLogIn(cluster, "added")).isTrue();
            assertThat(cluster.node(cluster.awaitActive()).log())
                    .contains("The current users.yaml is not applied");
        }
    }

    private static void writeUsers(ClusterProcesses cluster, String... names) throws IOException {
        String users =
                Stream.of(names)
                        .map("  - {name: %s, password: secret}\n"::formatted)
                        .collect(Collectors.joining());
        for (int id = 0; id < cluster.size(); id++) {
            Files.writeString(
                    cluster.node(id).data().resolveSibling("conf/users.yaml"), "users:\n" + users);
        }
    }

    private static boolean canLogIn(ClusterProcesses cluster, String user)
            throws InterruptedException {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost(ClusterProcesses.HOST)
                        .serverPort(cluster.node(cluster.awaitActive()).mqttPort())
                        .buildBlocking();
        try {
            client.connectWith()
                    .simpleAuth()
                    .username(user)
                    .password("secret".getBytes(UTF_8))
                    .applySimpleAuth()
                    .send();
            client.disconnect();
            return true;
        } catch (Mqtt5ConnAckException refused) {
            return false;
        }
    }
}
