// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.CountingClients;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** Follows the procedures of docs/administration/operator.md while clients write. */
@Tag("deep")
@Timeout(1800)
final class OperatorClusterTest {
    private static final String CORE = "/api/v1/namespaces/default/";
    private static final String SET = "/apis/apps/v1/namespaces/default/statefulsets/mortise";
    private static final String CLUSTERS =
            "/apis/mortise.io/v1alpha1/namespaces/default/mortiseclusters";
    private static final String CLUSTER = CLUSTERS + "/mortise";

    private final int kafkaPort = FreePorts.next();
    private final int mqttPort = FreePorts.next();
    private final String definition =
"""
apiVersion: mortise.io/v1alpha1
kind: MortiseCluster
metadata: {name: mortise}
spec:
  image: {repository: mortise, tag: first}
  cluster: {port: %d}
  listeners:
    kafka: {port: %d, advertised: "127.0.0.1:%d"}
    mqtt: {port: %d}
    admin: {port: %d}
  config:
    cluster: {electionTimeoutMillis: 3000}
    plugins: {auth-builtin: {iterations: 10000}}
"""
                    .formatted(
                            FreePorts.range(2), kafkaPort, kafkaPort, mqttPort, FreePorts.next());
    private final Set<RunningPod> everyPod = ConcurrentHashMap.newKeySet();
    private final LocalKubernetes kubernetes;
    private final ApiServer api;
    private final InstalledOperator operator;

    OperatorClusterTest(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        kubernetes = new LocalKubernetes(directory);
        api = kubernetes.api();
        operator = new InstalledOperator(api, directory, "default");
    }

    @Test
    void createsUpgradesGrowsAndShrinksUnderClients() throws Exception {
        try (kubernetes;
                operator) {
            kubernetes.start(5);
            operator.install();
            operator.start();
            create();
            kubernetes.expose(CORE + "services/mortise");
            kubernetes
                    .pod("mortise-0")
                    .container()
                    .exec("mortise topic create " + CountingClients.TOPIC);
            try (var clients = new ServiceClients(kafkaPort, mqttPort, password())) {
                try (var _ = new RepeatedTask(Duration.ofMillis(300), this::checkMajority)) {
                    scaleBrokers(1);
                    clients.check();
                    upgradeWhileTheOperatorIsKilled();
                    clients.check();
                    scaleBrokers(0);
                    resize(5);
                    clients.check();
                    resize(3);
                    clients.check();
                    assertThat(everyPod).as("each once per revision").hasSize(3 + 1 + 3 + 1 + 2);
                    api.patch(CLUSTER, "spec: {replicaCount: 5}");
                    awaitCondition("False VolumeNotEmpty");
                }
                deleteAndCreateAgain();
                clients.check();
            }
        }
    }

    /**
     * At most one member is stopped or has not caught up yet, which leaves a majority of three to
     * five.
     */
    private void checkMajority() throws Exception {
        long before = membersInService();
        int replicas = api.get(SET).at("/spec/replicas").asInt();
        assertThat(Math.max(before, membersInService())).isGreaterThanOrEqualTo(replicas - 1);
        everyPod.addAll(kubernetes.pods());
    }

    private long membersInService() {
        return kubernetes.pods().stream()
                .filter(it -> it.isInService() && name(it).matches("mortise-\\d"))
                .count();
    }

    private void create() throws Exception {
        api.create(CLUSTERS, Helm.YAML.readTree(definition).toString());
        awaitCondition("True");
        assertVoters(3);
        assertThat(InstalledOperator.condition(api.get(CLUSTER), "Available")).startsWith("True");
    }

    private void scaleBrokers(int count) throws Exception {
        api.patch(CLUSTER + "/scale", "spec: {replicas: %d}".formatted(count));
        awaitCondition("True");
        assertThat(api.get(CLUSTER + "/scale").at("/status/replicas").asInt()).isEqualTo(count);
        assertThat(
                        api.get(CORE + "services/mortise")
                                .at("/spec/selector/app.kubernetes.io~1name")
                                .asText())
                .isEqualTo(count == 0 ? "mortise" : "mortise-broker");
    }

    /** Every tag runs this build; RollingUpgradeTest mixes releases. */
    private void upgradeWhileTheOperatorIsKilled() throws Exception {
        int active = api.get(CLUSTER).requiredAt("/status/members/active").asInt();
        api.patch(CLUSTER, "spec: {image: {tag: next}}");
        await("the first restart", () -> membersInService() < 3);
        operator.close();
        operator.start();
        awaitCondition("True");

        List<String> order =
                everyPod.stream()
                        .filter(
                                it ->
                                        it.definition()
                                                .at("/spec/containers/0/image")
                                                .asText()
                                                .equals("mortise:next"))
                        .sorted(
                                Comparator.comparing(
                                        it ->
                                                it.definition()
                                                        .at("/metadata/creationTimestamp")
                                                        .asText()))
                        .map(OperatorClusterTest::name)
                        .toList();
        assertThat(order).hasSize(4).doesNotHaveDuplicates();
        assertThat(order.get(2)).isEqualTo("mortise-" + active);
        assertThat(order.get(3)).startsWith("mortise-brokers-");
    }

    private void resize(int count) throws Exception {
        api.patch(CLUSTER, "spec: {replicaCount: %d}".formatted(count));
        awaitCondition("True");
        assertVoters(count);
    }

    private void deleteAndCreateAgain() throws Exception {
        JsonNode secrets = api.get(CORE + "secrets").get("items");
        api.delete(CLUSTER);
        assertThat(api.exists(CLUSTER)).as("without a finalizer").isFalse();
        await("the end of the pods", () -> api.get(CORE + "pods").get("items").isEmpty());
        assertThat(api.get(CORE + "persistentvolumeclaims").get("items")).hasSize(5);

        create();

        assertThat(api.get(CORE + "secrets").get("items")).hasSize(2).isEqualTo(secrets);
    }

    private void assertVoters(int count) throws Exception {
        String output =
                kubernetes
                        .pod("mortise-0")
                        .container()
                        .exec("mortise cluster status --format json");
        JsonNode status = Helm.YAML.readTree(output.substring(output.indexOf('{')));
        assertThat(status.findValuesAsText("membership")).hasSize(count).containsOnly("voter");
    }

    private String password() throws Exception {
        String encoded = api.get(CORE + "secrets/mortise-admin").at("/data/password").asText();
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    /**
     * Follows the condition {@code Ready}. The time limit applies to each of the operator's steps.
     */
    private void awaitCondition(String start) throws Exception {
        for (String now = ready(); !now.startsWith(start); now = ready()) {
            String step = now;
            await("the end of '" + step + "'", () -> !ready().equals(step));
        }
    }

    private String ready() throws Exception {
        return InstalledOperator.condition(api.get(CLUSTER), "Ready");
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        kubernetes.await(
                what,
                () -> {
                    operator.check();
                    return condition.call();
                });
    }

    private static String name(RunningPod pod) {
        return pod.definition().at("/metadata/name").asText();
    }
}
