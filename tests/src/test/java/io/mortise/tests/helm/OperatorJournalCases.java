// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static io.mortise.tests.helm.ScriptedMembers.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import org.junit.jupiter.api.Test;

/**
 * The cases of {@link OperatorTest} for journal groups. They act as the controllers, the kubelet
 * and the members.
 */
abstract class OperatorJournalCases {
    private static final String CORE = "/api/v1/namespaces/iot/";
    private static final String SETS = "/apis/apps/v1/namespaces/iot/statefulsets/";
    private static final String BUDGETS = "/apis/policy/v1/namespaces/iot/poddisruptionbudgets/";
    private static final String CLUSTERS =
            "/apis/mortise.io/v1alpha1/namespaces/iot/mortiseclusters/";

    private final ApiServer api;
    private final InstalledOperator operator;

    OperatorJournalCases(ApiServer api, InstalledOperator operator) {
        this.api = api;
        this.operator = operator;
    }

    @Test
    void aGroupIsDrainedBeforeItsPodsStop() throws Exception {
        String first = "drain-mortise-journal-1";
        try (var members = new ScriptedMembers()) {
            create("drain", members.port(), "{groups: [1, 2]}");
            members.list(group(1, "ready"), group(2, "ready"));
            startPods("drain-mortise", first, "drain-mortise-journal-2");

            api.patch(CLUSTERS + "drain", "spec: {journal: {groups: [2]}}");
            await("drain", "Ready", "False Draining: Journal group 1: Beginning its drain");
            members.list(group(1, "draining").replace("null", "a transaction"), group(2, "ready"));
            await("drain", "Ready", "to reach the object store: a transaction");
            assertThat(api.get(SETS + first).at("/spec/replicas").asInt()).isEqualTo(3);

            members.list(group(2, "ready"));
            await("drain", "Ready", "Journal group 1: Waiting for the pods to stop");
            assertThat(api.get(SETS + first).at("/spec/replicas").asInt()).isZero();
            markObserved(first);
            for (int id = 0; id < 3; id++) {
                api.delete(CORE + "pods/" + first + "-" + id);
            }
            operator.await("the deletion", () -> !api.exists(SETS + first));

            assertThat(api.exists(CORE + "services/" + first)).isFalse();
            assertThat(api.exists(BUDGETS + first)).isFalse();
            assertThat(api.exists(SETS + "drain-mortise-journal-2")).isTrue();
            assertThat(members.changes()).containsOnly("DELETE /api/v1/cluster/groups/1");
            api.delete(CLUSTERS + "drain");
        }
    }

    @Test
    void anUpdateRestartsOneFollowerOfOneGroup() throws Exception {
        String first = "roll-mortise-journal-1";
        String second = "roll-mortise-journal-2";
        try (var members = new ScriptedMembers()) {
            create("roll", members.port(), "{groups: [1, 2]}");
            members.list(
                    group(1, "ready").replaceFirst("true", "false").replaceFirst("true", "false"),
                    group(2, "ready"));
            startPods("roll-mortise", first, second);
            allowOneDisruption(first);
            allowOneDisruption(second);

            api.patch(CLUSTERS + "roll", "spec: {journal: {resources: {limits: {memory: 2Gi}}}}");
            await("roll", "Accepted", "True");
            markObserved(first);
            markObserved(second);
            await("roll", "Ready", "Updating: Journal group 1: Waiting for the nodes [0, 1]");

            members.list(group(1, "ready"), group(2, "ready"));
            await("roll", "Ready", "Updating: Journal group 1: Waiting for the nodes [1]");
            assertThat(
                            api.get(CORE + "pods")
                                    .get("items")
                                    .valueStream()
                                    .map(it -> it.at("/metadata/name").asText()))
                    .filteredOn(it -> it.startsWith("roll-"))
                    .hasSize(8)
                    .doesNotContain(first + "-1");
            api.delete(CLUSTERS + "roll");
        }
    }

    @Test
    void removingAllGroupsNeedsAConfirmation() throws Exception {
        create("none", 1, "{groups: [1, 2], replicaCount: 5, persistence: {size: 1Ti}}");
        JsonNode set = api.get(SETS + "none-mortise-journal-1").get("spec");

        api.patch(CLUSTERS + "none", "spec: {journal: {replicaCount: 3}}");
        await("none", "Accepted", "False Refused: spec.journal.replicaCount: cannot change");
        api.patch(
                CLUSTERS + "none",
                "metadata: {annotations: {mortise.io/remove-journal-groups: '1'}}");
        for (String journal : new String[] {"{groups: []}", "null"}) {
            api.patch(CLUSTERS + "none", "spec: {journal: " + journal + "}");
            await("none", "Accepted", "mortisecluster/none mortise.io/remove-journal-groups=1,2");
        }

        api.patch(
                CLUSTERS + "none",
                "metadata: {annotations: {mortise.io/remove-journal-groups: '1,2'}}");
        await("none", "Accepted", "True");
        assertThat(api.get(SETS + "none-mortise-journal-1").get("spec"))
                .as("while no member answers")
                .isEqualTo(set);
        api.delete(CLUSTERS + "none");
    }

    private void create(String name, int adminPort, String journal) throws Exception {
        String resource =
"""
apiVersion: mortise.io/v1alpha1
kind: MortiseCluster
metadata: {name: %s}
spec:
  image: {repository: mortise, tag: '1'}
  listeners: {admin: {port: %d}}
  config: {remoteStorage: {store: s3}}
  journal: %s
"""
                        .formatted(name, adminPort, journal);
        api.create(CLUSTERS + "?fieldValidation=Strict", Helm.YAML.readTree(resource).toString());
        await(name, "Accepted", "True");
    }

    private void startPods(String... sets) throws Exception {
        for (String set : sets) {
            markObserved(set);
            for (int id = 0; id < 3; id++) {
                api.create(
                        CORE + "pods",
                        InstalledOperator.memberPod(api.get(SETS + set), id).toString());
                api.patch(
                        CORE + "pods/" + set + "-" + id + "/status",
                        "status: {phase: Running, podIP: 127.0.0.1, conditions: [{type: Ready,"
                                + " status: 'True'}]}");
            }
        }
    }

    private void allowOneDisruption(String budget) throws Exception {
        api.patch(
                BUDGETS + budget + "/status",
                "status: {observedGeneration: %s, disruptionsAllowed: 1, currentHealthy: 3, desiredHealthy: 2, expectedPods: 3}"
                        .formatted(api.get(BUDGETS + budget).at("/metadata/generation")));
    }

    private void markObserved(String set) throws Exception {
        api.patch(
                SETS + set + "/status",
                "status: {observedGeneration: %s}"
                        .formatted(api.get(SETS + set).at("/metadata/generation")));
    }

    private void await(String name, String type, String text) throws Exception {
        operator.await(
                text,
                () -> InstalledOperator.condition(api.get(CLUSTERS + name), type).contains(text));
    }
}
