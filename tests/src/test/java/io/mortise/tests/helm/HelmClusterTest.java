// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.CountingClients;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/** Follows the procedures of docs/administration/kubernetes.md while clients write. */
@Tag("deep")
@Timeout(1800)
final class HelmClusterTest {
    private static final String PASSWORD = "a-long-password";
    private static final String CORE = "/api/v1/namespaces/default/";
    private static final String SET = "/apis/apps/v1/namespaces/default/statefulsets/mortise";
    private static final String BROKERS =
            "/apis/apps/v1/namespaces/default/deployments/mortise-brokers";
    private static final String AUTOSCALER =
            "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/mortise-brokers";
    private static final String BUDGET =
            "/apis/policy/v1/namespaces/default/poddisruptionbudgets/mortise";

    private final int kafkaPort = FreePorts.next();
    private final int mqttPort = FreePorts.next();
    private final Helm helm;
    private final LocalKubernetes kubernetes;
    private final ApiServer api;

    HelmClusterTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        helm = new Helm(directory);
        kubernetes = new LocalKubernetes(directory);
        api = kubernetes.api();
    }

    @Test
    void growsUpgradesReplacesAVolumeAndRecovers() throws Exception {
        try (kubernetes) {
            kubernetes.start(3);
            install();
            try (var clients = new ServiceClients(kafkaPort, mqttPort, PASSWORD)) {
                clients.check();
                grow();
                clients.check();
                upgradeImage();
                clients.check();
                loseActiveNodesVolume();
                clients.check();
                recover();
                clients.check();
            }
        }
    }

    @Test
    void brokerNodesScaleAndAreReplaced() throws Exception {
        try (kubernetes) {
            kubernetes.start(3);
            install();
            grow();
            rollOutBrokers("brokers.replicaCount=2");
            try (var clients = new ServiceClients(kafkaPort, mqttPort, PASSWORD)) {
                clients.check();
                assertThat(awaitVoters().get("brokers").findValues("connections"))
                        .hasSize(2)
                        .anyMatch(it -> it.asInt() > 0);
                rollOutBrokers("brokers.replicaCount=1,brokers.resources.limits.memory=1500Mi");
                clients.check();
                rollOutBrokers("brokers.autoscaling.enabled=true");
                String target = api.get(AUTOSCALER).at("/spec/scaleTargetRef/name").asText();
                assertThat(BROKERS).endsWith("/" + target);
                clients.check();
            }
        }
    }

    @Test
    void connectorNodesRunTheTasksUntilThePoolIsRemoved() throws Exception {
        try (kubernetes;
                var postgres = new PostgresServer()) {
            postgres.execute("CREATE TABLE orders (id INT)");
            kubernetes.start(3);
            api.create(
                    CORE + "secrets",
"""
{"metadata": {"name": "db"}, "stringData": {"user": "%s"}}
"""
                            .formatted(postgres.user()));
            install();
            grow();
            rollOut("connectors.replicaCount=1,connectors.existingSecret=db");
            kubernetes.awaitRollout(BROKERS.replace("brokers", "connectors"));
            exec(0, "mortise topic create orders");
            exec(
                    0,
                    "mortise connector create sink --plugin connector-jdbc --topics orders --set insert.mode=insert --set 'connection.url=%s' --set 'connection.user=${file:user}'"
                            .formatted(postgres.url()));
            awaitOutput("mortise connector pool", "sink (1)");
            awaitOutput("mortise connector status sink -o json", "RUNNING");

            rollOut("connectors.replicaCount=0");
            awaitOutput("mortise connector pool", "connector 'sink' waits");
            exec(0, "mortise connector pool --remove");
            awaitOutput("mortise connector status sink -o json", "RUNNING");
        }
    }

    private void awaitOutput(String line, String text) throws Exception {
        kubernetes.await("'" + text + "' from " + line, () -> exec(0, line).contains(text));
    }

    private void rollOutBrokers(String settings) throws Exception {
        rollOut(settings);
        kubernetes.awaitRollout(BROKERS);
    }

    private void install() throws Exception {
        String values =
"""
auth: {password: %s}
cluster: {port: %d}
listeners:
  kafka: {port: %d, advertised: "127.0.0.1:%d"}
  mqtt: {port: %d}
  amqp: {port: %d}
  admin: {port: %d}
config:
  plugins: {auth-builtin: {iterations: 10000}}
"""
                        .formatted(
                                PASSWORD,
                                FreePorts.range(2),
                                kafkaPort,
                                kafkaPort,
                                mqttPort,
                                FreePorts.next(),
                                FreePorts.next());
        helm.run(values, "install", "mortise", Helm.CHART);
        kubernetes.awaitRollout(SET);
        kubernetes.expose(CORE + "services/mortise");
        exec(0, "mortise topic create " + CountingClients.TOPIC);
    }

    private void grow() throws Exception {
        exec(0, "mortise cluster key cluster.key");
        api.create(
                CORE + "secrets",
"""
{"metadata": {"name": "key"}, "data": {"cluster.key": "%s"}}
"""
                        .formatted(exec(0, "base64 -w0 cluster.key")));
        rollOut("replicaCount=3,cluster.existingSecret=key");
        awaitVoters();
        assertThat(kubernetes.pods())
                .map(it -> it.definition().at("/spec/nodeName").asText())
                .doesNotHaveDuplicates();
        assertThat(upgrade("replicaCount=1").said()).contains("a member does not start alone");
    }

    /** Every tag runs this build; RollingUpgradeTest mixes releases. */
    private void upgradeImage() throws Exception {
        rollOut("image.tag=next");
        assertThat(kubernetes.pods())
                .map(it -> it.definition().at("/spec/containers/0/image").asText())
                .containsOnly("mortise:next");
    }

    private void loseActiveNodesVolume() throws Exception {
        JsonNode before = awaitVoters();
        int id = before.get("active").asInt();
        RunningPod lost = kubernetes.pod("mortise-" + id);
        awaitAllowedDisruptions(1);
        lost.close();
        awaitAllowedDisruptions(0);
        deleteClaim(id);
        delete("pods/mortise-" + id);
        kubernetes.await("the end of the pod", () -> !kubernetes.pods().contains(lost));
        kubernetes.awaitRollout(SET);
        String directoryId = "/members/" + id + "/directoryId";
        assertThat(awaitVoters().at(directoryId)).isNotEqualTo(before.at(directoryId));
    }

    /** Keeps only the volume with the newest Raft log, so nothing acknowledged may be lost. */
    private void recover() throws Exception {
        rollOut("replicaCount=0");
        rollOut("replicaCount=3,cluster.maintenance=true");
        List<long[]> ends = List.of(logEnd(0), logEnd(1), logEnd(2));
        int newest = ends.indexOf(Collections.max(ends, Arrays::compare));
        exec(newest, "mortise cluster recover --force");
        rollOut("replicaCount=0,cluster.maintenance=false");
        deleteClaim((newest + 1) % 3);
        deleteClaim((newest + 2) % 3);
        kubernetes.await(
                "the deletion of the claims",
                () -> api.get(CORE + "persistentvolumeclaims").get("items").size() == 1);
        rollOut("replicaCount=3");
        awaitVoters();
    }

    /** Returns the last term and index of a stopped member. */
    private long[] logEnd(int id) throws Exception {
        String output = exec(id, "! mortise cluster recover");
        var end = Pattern.compile("term (\\d+)\\D+index (\\d+)").matcher(output);
        assertThat(end.find()).as(output).isTrue();
        return new long[] {Long.parseLong(end.group(1)), Long.parseLong(end.group(2))};
    }

    private JsonNode awaitVoters() throws Exception {
        String output = exec(0, "mortise cluster status --wait --format json");
        JsonNode status = Helm.YAML.readTree(output.substring(output.indexOf('{')));
        assertThat(status.findValuesAsText("membership"))
                .containsExactly("voter", "voter", "voter");
        return status;
    }

    private void awaitAllowedDisruptions(int count) throws Exception {
        kubernetes.await(
                "a budget of " + count,
                () -> api.get(BUDGET).at("/status/disruptionsAllowed").asInt() == count);
    }

    private Helm.Outcome upgrade(String settings) throws Exception {
        return helm.attempt(
                "", "upgrade", "mortise", Helm.CHART, "--reuse-values", "--set", settings);
    }

    private void rollOut(String settings) throws Exception {
        Helm.Outcome outcome = upgrade(settings);
        assertThat(outcome.code()).as(outcome.said()).isZero();
        kubernetes.awaitRollout(SET);
    }

    private String exec(int id, String line) throws Exception {
        return kubernetes.pod("mortise-" + id).container().exec(line);
    }

    private void deleteClaim(int id) throws Exception {
        delete("persistentvolumeclaims/data-mortise-" + id);
    }

    private void delete(String resource) throws Exception {
        api.delete(CORE + resource);
    }
}
