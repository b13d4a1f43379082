// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests what the chart renders for a cluster, and what it refuses. */
final class ClusterChartTest {
    private static final String THREE = "replicaCount: 3\ncluster: {existingSecret: key}\n";
    private static final String SET = "StatefulSet/shop-mortise";
    private static final String POOL = "Deployment/shop-mortise-connectors";
    private static final String BUDGET = "PodDisruptionBudget/shop-mortise";
    private static final String CONTAINER = "/spec/template/spec/containers/0";

    private final Helm helm;

    ClusterChartTest(@TempDir Path directory) {
        helm = new Helm(directory);
    }

    @Test
    void nodesFindEachOtherBeforeTheyAreReady() throws Exception {
        helm.run(THREE, "lint", "--strict", Helm.CHART);
        Map<String, JsonNode> objects =
                helm.render(
"""
replicaCount: 5
cluster: {existingSecret: key, port: 7000}
clusterDomain: example
javaOptions: -Xmx2g
""");
        Map<String, JsonNode> variables = new HashMap<>();
        objects.get(SET)
                .at(CONTAINER + "/env")
                .forEach(it -> variables.put(it.get("name").asText(), it));

        assertThat(
                        Helm.YAML.readTree(
                                variables.get("MORTISE_CLUSTER__PEERS").get("value").asText()))
                .map(JsonNode::asText)
                .hasSize(5)
                .endsWith("4@shop-mortise-4.shop-mortise-headless.iot.svc.example:7000");
        assertThat(variables.get("MORTISE_NODE_ID").toString())
                .contains("apps.kubernetes.io/pod-index");
        assertThat(variables.get("MORTISE_JAVA_OPTS").get("value").asText())
                .contains("dns.properties")
                .endsWith(" -Xmx2g");
        JsonNode headless = objects.get("Service/shop-mortise-headless").get("spec");
        assertThat(headless.path("publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(headless.findValuesAsText("port")).contains("7000", "7001");
        assertThat(objects.get("Service/shop-mortise").toString())
                .doesNotContain("7000", "publishNotReadyAddresses");
        assertThat(objects.get(BUDGET).at("/spec/selector"))
                .isEqualTo(objects.get(SET).at("/spec/selector"));
    }

    @Test
    void aStandbyListsTheOtherSiteAndKeepsItsIdWhenItGrows() throws Exception {
        String site = "auth: {existingSecret: login}\ncluster: {existingSecret: key, site: 1";
        String standby = site + ", standbyOf: ['0@first.example:9100']}\n";
        String own = "10@shop-mortise-0.shop-mortise-headless.iot.svc.cluster.local:9100";

        assertThat(variables(helm.render(standby).get(SET)))
                .containsEntry("MORTISE_ROLES", "[standby]")
                .containsEntry("MORTISE_NODE_ID", "1$(POD_INDEX)")
                .containsEntry(
                        "MORTISE_CLUSTER__PEERS", "[\"0@first.example:9100\",\"" + own + "\"]");
        Map<String, JsonNode> grown =
                helm.render(
                        site
                                + "}\nreplicaCount: 3\njournal: {groups: [1]}\n"
                                + "config: {remoteStorage: {store: s3}}");
        assertThat(variables(grown.get(SET))).doesNotContainKey("MORTISE_ROLES");
        assertThat(variables(grown.get(SET)).get("MORTISE_CLUSTER__PEERS")).contains(own, "12@");
        Map<String, String> group = variables(grown.get(SET + "-journal-1"));
        assertThat(group.get("MORTISE_CLUSTER__META")).contains(own);
        assertThat(group.get("MORTISE_CLUSTER__PEERS")).startsWith("[\"0@");
        assertThat(helm.attempt(standby + "replicaCount: 3", "template", Helm.CHART).said())
                .contains("cluster.standbyOf needs replicaCount 1");
    }

    private static Map<String, String> variables(JsonNode workload) {
        Map<String, String> values = new HashMap<>();
        workload.at(CONTAINER + "/env")
                .forEach(it -> values.put(it.get("name").asText(), it.path("value").asText()));
        return values;
    }

    @Test
    void probesTolerateAnElectionAndTheReopeningOfTheLogs() throws Exception {
        JsonNode container = helm.render(THREE).get(SET).at(CONTAINER);

        assertThat(container.at("/readinessProbe/httpGet/path").asText())
                .isEqualTo("/health/in-sync");
        assertThat(toleratedSeconds(container.get("readinessProbe"))).isEqualTo(15);
        assertThat(toleratedSeconds(container.get("livenessProbe"))).isEqualTo(590);
    }

    @Test
    void brokerNodesTakeTheClientsAndStayOutOfTheMembersBudget() throws Exception {
        Map<String, JsonNode> objects = helm.render(THREE + "brokers: {replicaCount: 2}");
        JsonNode brokers = objects.get("Deployment/shop-mortise-brokers");
        assertThat(objects.get(SET)).isEqualTo(helm.render(THREE).get(SET));
        assertThat(brokers.at("/spec/replicas").asInt()).isEqualTo(2);
        assertThat(brokers.at("/spec/selector/matchLabels"))
                .isEqualTo(objects.get("Service/shop-mortise").at("/spec/selector"))
                .isNotEqualTo(objects.get(BUDGET).at("/spec/selector/matchLabels"));
        assertThat(brokers.toString())
                .contains("MORTISE_CLUSTER__META", "/health/ready")
                .doesNotContain("MORTISE_NODE_ID", "password", "Claim");

        Map<String, JsonNode> scaled =
                helm.render(THREE + "brokers: {autoscaling: {enabled: true}}");
        assertThat(scaled.get("Deployment/shop-mortise-brokers").get("spec").has("replicas"))
                .isFalse();
        assertThat(
                        scaled.get("HorizontalPodAutoscaler/shop-mortise-brokers")
                                .at("/spec/scaleTargetRef/name")
                                .asText())
                .isEqualTo("shop-mortise-brokers");
    }

    @Test
    void connectorNodesHaveTheirOwnSizeAndGetNoClients() throws Exception {
        String others = THREE + "javaOptions: -Xmx1g\nbrokers: {replicaCount: 1}\n";
        String values =
                others
                        + "connectors: {replicaCount: 2, javaOptions: -Xmx3g, resources: {limits:"
                        + " {memory: 4Gi}}}";
        helm.run(values, "lint", "--strict", Helm.CHART);
        Map<String, JsonNode> objects = helm.render(values);
        Map<String, JsonNode> without = helm.render(others + "connectors: null");
        JsonNode pool = objects.get(POOL);

        assertThat(without).doesNotContainKey(POOL);
        without.keySet().removeIf(it -> it.startsWith("Secret/"));
        assertThat(objects).containsAllEntriesOf(without);
        assertThat(pool.at("/spec/replicas").asInt()).isEqualTo(2);
        assertThat(pool.at("/spec/selector/matchLabels"))
                .isEqualTo(objects.get("Service/shop-mortise-connectors").at("/spec/selector"))
                .isNotEqualTo(objects.get("Service/shop-mortise").at("/spec/selector"))
                .isNotEqualTo(objects.get(BUDGET).at("/spec/selector/matchLabels"));
        assertThat(pool.at(CONTAINER + "/ports").findValuesAsText("name")).containsExactly("admin");
        assertThat(pool.toString())
                .contains("[connectors]", "MORTISE_CLUSTER__META", "/health/ready", "-Xmx3g", "4Gi")
                .doesNotContain("MORTISE_NODE_ID", "password", "Claim", "-Xmx1g");
        assertThat(helm.render(values.replace("replicaCount: 3", "replicaCount: 0")))
                .doesNotContainKey(POOL);
    }

    @Test
    void onlyNodesThatRunConnectorsGetTheirSecret() throws Exception {
        String values =
"""
brokers: {replicaCount: 1}
journal: {groups: [1]}
config: {remoteStorage: {store: s3}}
connectors: {replicaCount: 1, existingSecret: databases}
""";

        assertThat(helm.render(THREE + values).entrySet())
                .filteredOn(it -> it.getValue().toString().contains("databases"))
                .map(Map.Entry::getKey)
                .containsExactlyInAnyOrder(SET, POOL);
        assertThat(helm.render("connectors: {existingSecret: databases}").get(SET).toString())
                .contains("databases", "/etc/mortise/secrets");
    }

    private static int toleratedSeconds(JsonNode probe) {
        return probe.get("periodSeconds").asInt() * (probe.get("failureThreshold").asInt() - 1);
    }

    /** With --reuse-values, a release of an older chart has no defaults for {@code cluster}. */
    @Test
    void anOlderReleaseGrowsWithoutChangingAnImmutableField() throws Exception {
        Map<String, JsonNode> one = helm.render("cluster: null");
        JsonNode three =
                helm.render(
"""
replicaCount: 3
cluster: {existingSecret: key, port: null, antiAffinity: null, topologyKey: null, maintenance: null}
""")
                        .get(SET);

        assertThat(one).doesNotContainKey(BUDGET);
        assertThat(one.get(SET).toString())
                .doesNotContain("MORTISE_CLUSTER", "in-sync", "affinity");
        assertThat(three).isEqualTo(helm.render(THREE).get(SET));
        for (String field :
                List.of("selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates")) {
            assertThat(three.requiredAt("/spec/" + field))
                    .isEqualTo(one.get(SET).at("/spec/" + field));
        }
    }

    @ParameterizedTest
    @CsvSource({"required", "preferred"})
    void antiAffinityIsAddedToTheGivenRules(String mode) throws Exception {
        String values =
"""
replicaCount: 3
cluster: {existingSecret: key, antiAffinity: %s, topologyKey: zone}
affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}}
"""
                        .formatted(mode);
        JsonNode set = helm.render(values).get(SET);
        JsonNode rules = set.at("/spec/template/spec/affinity/podAntiAffinity");

        assertThat(rules.findValuesAsText("topologyKey")).containsExactlyInAnyOrder("rack", "zone");
        assertThat(
                        rules.get(mode + "DuringSchedulingIgnoredDuringExecution")
                                .findValues("labelSelector"))
                .containsExactly(set.at("/spec/selector"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--set=persistence.enabled=false|needs persistence.enabled",
                "--set=persistence.existingClaim=old|a volume of its own",
                "--set=replicaCount=1,brokers.replicaCount=2|brokers need a cluster",
                "--set=replicaCount=1,connectors.replicaCount=2|connectors.replicaCount needs a"
                        + " cluster",
                "--set=brokers.replicaCount=59,connectors.replicaCount=2|add up to 61",
                "--set=brokers.autoscaling.enabled=true,connectors.replicaCount=51|add up to 61",
                "--set=connectors.existingSecret=s,config.connectors.secretDirectories={/run}|must"
                        + " include",
                "--set=config.nodeId=7|the chart sets them",
                "--set=config.cluster.key=other|the chart sets them",
                "--set=extraEnv[0].name=MORTISE_JAVA_OPTS|to javaOptions",
                "--set=cluster.port=9091|kafka collides with the port cluster-link",
                "--kube-version=1.27.3|Kubernetes 1.28 or later"
            })
    void refusesAClusterThatWouldNotWork(String option, String message) throws Exception {
        Helm.Outcome outcome = helm.attempt(THREE, "template", Helm.CHART, option);

        assertThat(outcome.code()).isOne();
        assertThat(outcome.said()).contains(message);
    }
}
