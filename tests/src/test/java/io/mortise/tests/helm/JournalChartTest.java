// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests what the chart renders for journal groups, and what it refuses. */
final class JournalChartTest {
    private static final String CLUSTER =
"""
replicaCount: 3
cluster: {existingSecret: key}
serviceMonitor: {enabled: true, secret: scrape}
listeners:
  devices: {port: 1884, protocol: mqtt, external: true}
config:
  cluster: {electionTimeoutMillis: 2000, brokerTimeoutSeconds: 20}
  topics: {defaults: {retention.ms: 30d}}
  remoteStorage: {store: directory}
  plugins: {storage-directory: {path: /var/lib/mortise-store}}
extraEnv:
  - {name: MORTISE_TOPICS__DEFAULTS__RETENTION_MS, value: 12h}
  - {name: MORTISE_REMOTE_STORAGE__FLUSH_MILLIS, value: "100"}
  - {name: MORTISE_LISTENERS__DEVICES__MAX_CONNECTIONS, value: "9"}
  - {name: MORTISE_LISTENERS__ADMIN__MAX_CONNECTIONS, value: "50"}
""";
    private static final String GROUPS = CLUSTER + "journal: {groups: [1, 2]}";
    private static final String FIRST = "StatefulSet/shop-mortise-journal-1";
    private static final String SECOND = "StatefulSet/shop-mortise-journal-2";
    private static final String CONTAINER = "/spec/template/spec/containers/0";

    private final Path directory;
    private final Helm helm;

    JournalChartTest(@TempDir Path directory) {
        this.directory = directory;
        helm = new Helm(directory);
    }

    /** With --reuse-values, a release of an older chart has no defaults for {@code journal}. */
    @Test
    void groupsChangeNoOtherObject() throws Exception {
        helm.run(GROUPS, "lint", "--strict", Helm.CHART);
        Map<String, JsonNode> without = helm.render(CLUSTER + "journal: null");
        without.keySet().removeIf(it -> it.startsWith("Secret/"));
        Map<String, JsonNode> with =
                helm.render(
                        CLUSTER
                                + "journal: {groups: [1, 2], replicaCount: null, persistence:"
                                + " null}");

        assertThat(with).containsAllEntriesOf(without).hasSize(without.size() + 1 + 2 * 4);
        assertThat(with.get(FIRST).at("/spec/replicas").asInt()).isEqualTo(3);
        assertThat(with.get(FIRST).findValuesAsText("storage")).containsExactly("10Gi");
    }

    @Test
    void onlyAGroupsOwnObjectsSelectItsPods() throws Exception {
        Map<String, JsonNode> objects = helm.render(GROUPS);
        JsonNode set = objects.get(FIRST);
        JsonNode labels = set.at("/spec/template/metadata/labels");

        assertThat(objects.keySet())
                .filteredOn(it -> selects(objects.get(it), labels))
                .containsExactlyInAnyOrder(
                        FIRST,
                        "Service/shop-mortise-journal-1",
                        "PodDisruptionBudget/shop-mortise-journal-1");
        assertThat(set.at("/spec/template/spec/affinity").findValues("labelSelector"))
                .containsExactly(set.at("/spec/selector"));
        JsonNode service = objects.get("Service/" + set.at("/spec/serviceName").asText());
        assertThat(service.at("/spec/publishNotReadyAddresses").asBoolean()).isTrue();
        assertThat(service.findValuesAsText("port"))
                .containsExactlyInAnyOrder("8080", "9100", "9101");
        assertThat(
                        selects(
                                objects.get("ServiceMonitor/shop-mortise"),
                                service.at("/metadata/labels")))
                .isTrue();
    }

    private static boolean selects(JsonNode object, JsonNode labels) {
        JsonNode selector = object.at("/spec/selector");
        return !selector.isMissingNode()
                && (selector.has("matchLabels") ? selector.get("matchLabels") : selector)
                        .propertyStream()
                        .allMatch(it -> it.getValue().equals(labels.get(it.getKey())));
    }

    @Test
    void aGroupListsEveryPossibleMemberAndIgnoresTheirTopics() throws Exception {
        JsonNode three = helm.render(GROUPS).get(FIRST);
        Map<String, JsonNode> five =
                helm.render(
                        GROUPS.replace("replicaCount: 3", "replicaCount: 5").replace("30d", "7d"));

        assertThat(five.get(FIRST)).isEqualTo(three);
        assertThat(variables(three).get("MORTISE_CLUSTER__META"))
                .isEqualTo(
                        variables(five.get("StatefulSet/shop-mortise"))
                                .get("MORTISE_CLUSTER__PEERS"));
    }

    @Test
    void groupsHaveTheirOwnSizeAndKeepTheirVolumes() throws Exception {
        JsonNode set =
                helm.render(
                                CLUSTER
                                        + """
                                        journal:
                                          groups: [2]
                                          replicaCount: 5
                                          resources: {limits: {memory: 4Gi}}
                                          persistence: {size: 1Ti, storageClass: fast}
                                        """)
                        .get(SECOND);

        assertThat(set.at("/spec/replicas").asInt()).isEqualTo(5);
        assertThat(variables(set).get("MORTISE_CLUSTER__PEERS"))
                .contains(
                        "4@shop-mortise-journal-2-4.shop-mortise-journal-2.iot.svc.cluster.local:9100");
        assertThat(set.at(CONTAINER + "/resources").findValuesAsText("memory"))
                .containsExactly("4Gi");
        assertThat(set.at("/spec/volumeClaimTemplates").toString()).contains("1Ti", "fast");
        assertThat(set.get("spec").has("persistentVolumeClaimRetentionPolicy")).isFalse();
        assertThat(helm.render(GROUPS.replace("replicaCount: 3", "replicaCount: 0")).keySet())
                .noneMatch(it -> it.contains("journal"));
    }

    @Test
    @Tag("system")
    void aJournalNodeAcceptsItsConfiguration() throws Exception {
        Map<String, JsonNode> objects = helm.render(GROUPS);
        for (String name : List.of(FIRST, SECOND)) {
            JsonNode set = objects.get(name);
            var container = new LoopbackContainer(directory.resolve(name));
            variables(set).forEach(container::setVariable);
            container.setVariable("MORTISE_NODE_ID", "2");
            JsonNode files =
                    objects.get("ConfigMap/" + set.findPath("configMap").get("name").asText());
            for (var file : files.get("data").properties()) {
                container.writeConfig("/etc/mortise/" + file.getKey(), file.getValue().asText());
            }
            Files.writeString(container.path("/etc/mortise-admin/password"), "long enough");
            container.exec("mortise cluster key cluster.key");
            Files.move(
                    container.path("/cluster.key"),
                    container.path("/etc/mortise-cluster/cluster.key"));

            container.exec("mortise config check");
            assertThat(variables(set)).containsKey("MORTISE_LISTENERS__ADMIN__MAX_CONNECTIONS");
        }
    }

    private static Map<String, String> variables(JsonNode set) {
        Map<String, String> variables = new HashMap<>();
        for (JsonNode variable : set.at(CONTAINER + "/env")) {
            variables.put(variable.get("name").asText(), variable.path("value").asText());
        }
        return variables;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicaCount=1|journal.groups need a cluster",
                "config.remoteStorage=null,extraEnv=null|need an object store",
                "journal.groups={1,1}|groups",
                "journal.groups={0}|groups",
                "journal.replicaCount=4|replicaCount",
                "fullnameOverride=a-name-that-leaves-no-room-for-the-group-number|52 characters"
            })
    void refusesGroupsThatWouldNotWork(String values, String message) throws Exception {
        Helm.Outcome outcome = helm.attempt(GROUPS, "template", Helm.CHART, "--set=" + values);

        assertThat(outcome.code()).isOne();
        assertThat(outcome.said()).contains(message);
    }
}
