// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** The operator against a real API server, without controllers and pods that run. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
final class OperatorTest {
    private static final String CORE = "/api/v1/namespaces/iot/";
    private static final String SETS = "/apis/apps/v1/namespaces/iot/statefulsets/";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/iot/deployments/";
    private static final String CONFIG_SUFFIX = "-config-[0-9a-f]{10}";
    private static final String CLUSTERS =
            "/apis/mortise.io/v1alpha1/namespaces/iot/mortiseclusters/";

    /** A spec that is also valid as the chart's values. */
    private static final String EVERY_FIELD =
"""
replicaCount: 5
image: {repository: registry.example/mortise, tag: "2", pullPolicy: Always, pullSecrets: [pull]}
cluster: {existingSecret: supplied, port: 9200, antiAffinity: preferred, topologyKey: zone}
brokers: {replicaCount: 2, resources: {limits: {memory: 3Gi}}}
connectors: {replicaCount: 3, resources: {limits: {memory: 5Gi}}, javaOptions: -Xmx4g, existingSecret: supplied}
journal: {groups: [1, 7], replicaCount: 5, resources: {limits: {memory: 4Gi}}, persistence: {size: 1Ti}}
clusterDomain: example.test
auth: {user: root, existingSecret: supplied, usersSecret: supplied}
listeners:
  admin: {port: 8443, tlsSecret: supplied}
  amqp: {port: 5672}
  mqtt: {port: 1883, settings: {maxConnections: 9}}
  kafka: {port: 9092}
  devices: {port: 8883, protocol: mqtt, tlsSecret: supplied, clientCertificates: true, external: true, nodePort: 31883}
  outside: {port: 9094, protocol: kafka, external: true, advertised: "mq.example:9094"}
  rocketmq: {port: 9876}
bind: ["::"]
service: {annotations: {a: b}}
externalService: {annotations: {c: d}, externalTrafficPolicy: Cluster, loadBalancerSourceRanges: [192.0.2.0/24]}
config:
  cluster: {electionTimeoutMillis: 2000, brokerTimeoutSeconds: 20}
  remoteStorage: {store: s3}
  topics: {defaults: {retention.ms: 2592000000}}
logFormat: json
javaOptions: -Xmx1g
persistence: {size: 20Gi, storageClass: fast}
resources: {requests: {cpu: 2, memory: 2Gi}, limits: {memory: 2Gi}}
startupSeconds: 100
terminationGracePeriodSeconds: 30
serviceAccountName: broker
priorityClassName: high
extraEnv:
  - {name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}
  - {name: MORTISE_REMOTE_STORAGE__FLUSH_MILLIS, value: "100"}
  - {name: MORTISE_LISTENERS__DEVICES__MAX_CONNECTIONS, value: "9"}
  - {name: MORTISE_LISTENERS__ADMIN__MAX_CONNECTIONS, value: "50"}
extraVolumes: [{name: more, emptyDir: {}}]
extraVolumeMounts: [{name: more, mountPath: /more}]
podAnnotations: {e: f}
podLabels: {g: h}
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: rack}}]
""";

    private Helm helm;
    private ApiServer api;
    private InstalledOperator operator;

    @BeforeAll
    @Timeout(600)
    void start(@TempDir Path directory) throws Exception {
        helm = new Helm(directory);
        api = new ApiServer(directory);
        operator = new InstalledOperator(api, directory, null);
        api.start();
        operator.install();
        operator.start();
        api.create("/api/v1/namespaces", "{\"metadata\": {\"name\": \"iot\"}}");
        api.create(
                CORE + "secrets",
"""
{"metadata": {"name": "supplied"},
 "stringData": {"cluster.key": "k", "password": "p", "users.yaml": "{}", "tls.crt": "c"}}
""");
    }

    @AfterAll
    void stop() throws InterruptedException {
        operator.close();
        api.close();
    }

    @Nested
    final class Resources extends OperatorResourcesCases {
        Resources() {
            super(api, operator);
        }
    }

    @Nested
    final class Journal extends OperatorJournalCases {
        Journal() {
            super(api, operator);
        }
    }

    @Test
    void rendersWhatTheChartRenders() throws Exception {
        String values = EVERY_FIELD.replace("{port: 9876}", "{port: 9876, enabled: true}");
        JsonNode supplied = api.get(CORE + "secrets/supplied");
        create("shop", EVERY_FIELD);
        assertThat(await("shop", "Accepted")).startsWith("True");
        // The chart's Services lead to the broker nodes at once, and the operator's when one is
        // ready.
        api.patch(
                "/apis/apps/v1/namespaces/iot/deployments/shop-mortise-brokers/status",
                "status: {replicas: 1, readyReplicas: 1}");
        operator.await(
                "the broker nodes",
                () -> api.get(CLUSTERS + "shop").at("/status/brokers/readyReplicas").asInt() == 1);

        assertEqualToChart("shop", values, 21);
        assertThat(api.get(CORE + "secrets/supplied")).isEqualTo(supplied);
        assertThat(api.exists(CORE + "secrets/shop-mortise-key")).isFalse();

        api.patch(
                CLUSTERS + "shop",
                "spec: {listeners: {devices: null, outside: null}, cluster: {maintenance: true}}");
        assertThat(await("shop", "Accepted")).startsWith("True");
        assertThat(api.exists(CORE + "services/shop-mortise-external")).isFalse();
        String changed =
                values.replaceAll("  (devices|outside): .*\n", "")
                        .replace("port: 9200", "port: 9200, maintenance: true");
        assertEqual(requireNonNull(helm.render("shop", changed).get("StatefulSet/shop-mortise")));
    }

    @Test
    void hasTheChartsDefaultsAndGeneratesSecretsThatOutliveIt() throws Exception {
        create("plain", "image: {repository: mortise, tag: '1'}");
        assertThat(await("plain", "Accepted")).startsWith("True");

        assertEqualToChart(
                "plain",
                "{replicaCount: 3, image: {tag: '1'}, cluster: {existingSecret:"
                        + " plain-mortise-key}}",
                5);
        assertThat(secret("plain-mortise-key", "cluster.key"))
                .contains("BEGIN PRIVATE KEY", "BEGIN CERTIFICATE");
        assertThat(secret("plain-mortise-admin", "password")).hasSize(32);
        assertThat(api.get(CORE + "secrets").findValues("ownerReferences")).isEmpty();
        for (String name : List.of("plain-mortise-key", "plain-mortise-admin")) {
            assertThat(api.get(CORE + "secrets/" + name).at("/metadata/annotations").toString())
                    .contains("Prune=false,Delete=false", "IgnoreExtraneous");
        }
        assertThat(api.get(SETS + "plain-mortise").at("/metadata/ownerReferences/0/name").asText())
                .isEqualTo("plain");
        assertThat(api.get(CLUSTERS + "plain").get("metadata").has("finalizers")).isFalse();
        assertThat(await("plain", "Available")).startsWith("False");

        api.patch(CLUSTERS + "plain/scale", "spec: {replicas: 4}");
        assertThat(await("plain", "Accepted")).startsWith("True");
        assertThat(
                        api.get("/apis/apps/v1/namespaces/iot/deployments/plain-mortise-brokers")
                                .at("/spec/replicas")
                                .asInt())
                .isEqualTo(4);
        assertThat(api.get(CLUSTERS + "plain/scale").at("/status/selector").asText())
                .isEqualTo(
                        "app.kubernetes.io/name=mortise-broker,app.kubernetes.io/instance=plain");
    }

    /** The test acts as the Deployment's controller. */
    @Test
    void connectorNodesFollowTheMembersAndLeaveNothingBehind() throws Exception {
        String pool = DEPLOYMENTS + "pool-mortise-connectors";
        create("pool", "image: {repository: mortise, tag: '1'}");
        assertThat(await("pool", "Accepted")).startsWith("True");
        assertThat(api.exists(pool)).isFalse();
        JsonNode members = api.get(SETS + "pool-mortise").get("spec");

        assertThat(change("pool", "connectors: {replicaCount: 2, existingSecret: absent}"))
                .startsWith("False Refused: spec.connectors.existingSecret: there is no Secret");
        assertThat(change("pool", "connectors: {existingSecret: null}")).startsWith("True");
        assertThat(api.get(SETS + "pool-mortise").get("spec")).isEqualTo(members);
        assertThat(api.get(pool).at("/spec/replicas").asInt()).isEqualTo(2);
        assertThat(api.get(pool).at("/spec/paused").asBoolean()).isFalse();

        api.patch(pool + "/status", "status: {replicas: 2, readyReplicas: 1}");
        assertThat(change("pool", "image: {tag: '2'}")).startsWith("True");
        assertThat(api.get(pool).at("/spec/paused").asBoolean()).isTrue();
        assertThat(api.get(CLUSTERS + "pool").at("/status/connectors/readyReplicas").asInt())
                .isOne();
        assertThat(api.get(CORE + "services/pool-mortise").at("/spec/selector"))
                .isEqualTo(members.at("/selector/matchLabels"));

        assertThat(change("pool", "replicaCount: 0")).startsWith("True");
        assertThat(api.get(pool).required("spec").required("replicas").asInt()).isZero();

        String config = configMap(pool);
        assertThat(change("pool", "connectors: {replicaCount: 0}")).startsWith("True");
        markObserved(DEPLOYMENTS + "pool-mortise-brokers");
        operator.await("the deletion of the ConfigMap", () -> !api.exists(config));
        assertThat(api.exists(pool)).isFalse();
        assertThat(api.exists(CORE + "services/pool-mortise-connectors")).isFalse();
        assertThat(
                        api.exists(
                                "/apis/policy/v1/namespaces/iot/poddisruptionbudgets/pool-mortise-connectors"))
                .isFalse();
    }

    @Test
    void refusesAnImpossibleChangeAsAWhole() throws Exception {
        create("fixed", "image: {repository: mortise, tag: '1'}");
        assertThat(await("fixed", "Accepted")).startsWith("True");
        JsonNode set = api.get(SETS + "fixed-mortise").get("spec");
        JsonNode config = api.get(configMap(SETS + "fixed-mortise")).get("data");

        assertThat(
                        change(
                                "fixed",
                                "{image: {tag: '2'}, config: {logs: {}}, persistence: {size:"
                                        + " 1Ti}}"))
                .startsWith(
                        "False Refused: spec.persistence.size: cannot change from '10Gi' to '1Ti'");
        assertThat(change("fixed", "{persistence: null, cluster: {existingSecret: supplied}}"))
                .startsWith(
                        "False Refused: spec.cluster.existingSecret: the Secret supplied has"
                                + " another key");
        assertThat(change("fixed", "{cluster: null, auth: {existingSecret: absent}}"))
                .startsWith("False Refused: spec.auth.existingSecret: there is no Secret absent");
        assertThat(change("fixed", "{auth: null, resources: {requests: {memory: 2Gi}}}"))
                .startsWith("False Refused: spec: Kubernetes refuses the StatefulSet")
                .contains("resources.requests");
        assertThat(change("fixed", "{resources: null, securityContext: {privileges: false}}"))
                .startsWith("False Refused")
                .contains("securityContext.privileges");
        assertThat(api.get(SETS + "fixed-mortise").get("spec")).isEqualTo(set);
        assertThat(api.get(configMap(SETS + "fixed-mortise")).get("data")).isEqualTo(config);

        assertThat(change("fixed", "{securityContext: null}")).startsWith("True");
        assertThat(api.get(SETS + "fixed-mortise").findValuesAsText("image"))
                .containsExactly("mortise:2");
    }

    @Test
    void leavesOtherPeoplesObjectsAlone() throws Exception {
        JsonNode other =
                api.create(
                        CORE + "services",
                        Helm.YAML
                                .readTree(
                                        "{metadata: {name: taken-mortise}, spec: {clusterIP:"
                                                + " None}}")
                                .toString());

        create("taken", "image: {repository: mortise, tag: '1'}");

        assertThat(await("taken", "Accepted"))
                .startsWith("False Refused: metadata.name: the Service taken-mortise exists");
        assertThat(api.get(CORE + "services/taken-mortise")).isEqualTo(other);
        assertThat(api.exists(CORE + "secrets/taken-mortise-key")).isFalse();
    }

    /** The test acts as the StatefulSet's controller. */
    @Test
    void aCorrectedImageReplacesAPodThatNeverStarted() throws Exception {
        create("typo", "image: {repository: mortise, tag: lastest}");
        assertThat(await("typo", "Accepted")).startsWith("True");
        JsonNode set = api.get(SETS + "typo-mortise");
        for (int id = 0; id < 3; id++) {
            api.create(CORE + "pods", InstalledOperator.memberPod(set, id).toString());
        }

        assertThat(change("typo", "image: {tag: latest}")).startsWith("True");
        markObserved(SETS + "typo-mortise");

        operator.await("the replacement", () -> !api.exists(CORE + "pods/typo-mortise-2"));
        operator.await(
                "the next pass", () -> await("typo", "Ready").startsWith("False NoActiveNode"));
        assertThat(api.exists(CORE + "pods/typo-mortise-1"))
                .as("while node 2 has not started")
                .isTrue();
    }

    /** The test acts as the StatefulSet's controller and as the scheduler. */
    @Test
    void aRelaxedAntiAffinityReplacesAllPodsIfNoneServes() throws Exception {
        create("small", "image: {repository: mortise, tag: '1'}");
        assertThat(await("small", "Accepted")).startsWith("True");
        String repelling = createPod("small-mortise", 0);
        assertThat(change("small", "cluster: {antiAffinity: preferred}")).startsWith("True");
        api.patch(
                createPod("small-mortise", 2) + "/status",
                "status: {conditions: [{type: PodScheduled, status: 'False', message: repelled}]}");
        markObserved(SETS + "small-mortise");

        operator.await("the replacement", () -> !api.exists(repelling));
        operator.await(
                "the cause",
                () -> await("small", "Ready").endsWith("node 2 cannot be scheduled: repelled"));
    }

    @Test
    void anOutdatedPodKeepsItsConfiguration() throws Exception {
        create("slip", "image: {repository: mortise, tag: '1'}");
        assertThat(await("slip", "Accepted")).startsWith("True");
        String pod = createPod("slip-mortise", 0);
        JsonNode original = api.get(configMap(pod));

        assertThat(change("slip", "config: {logz: {}}")).startsWith("True");
        String mistaken = configMap(SETS + "slip-mortise");
        assertThat(api.get(mistaken).toString()).contains("logz");
        assertThat(api.get(configMap(pod))).isEqualTo(original);

        api.create(
                CORE + "configmaps",
                "{\"metadata\": {\"name\": \"copy\", \"labels\": %s}}"
                        .formatted(original.at("/metadata/labels")));

        // Without an owner the pod is no member, so the cluster can stop while it remains.
        api.patch(pod, "metadata: {ownerReferences: null}");
        assertThat(change("slip", "{replicaCount: 0, config: {logz: null, logs: {}}}"))
                .startsWith("True");
        markObserved(DEPLOYMENTS + "slip-mortise-brokers");
        operator.await("the deletion of the unused ConfigMap", () -> !api.exists(mistaken));
        operator.await("the stop", () -> await("slip", "Ready").startsWith("False Stopped"));
        assertThat(api.get(configMap(pod))).isEqualTo(original);
        assertThat(api.exists(configMap(SETS + "slip-mortise"))).isTrue();
        assertThat(api.exists(CORE + "configmaps/copy")).isTrue();
    }

    @Test
    void aFieldWithoutAValueDoesNotOpenACluster() throws Exception {
        create("unset", EVERY_FIELD);
        assertThat(await("unset", "Accepted")).startsWith("True");

        for (String spec :
                List.of(
                        "{\"listeners\": {\"devices\": {\"tlsSecret\": null,"
                                + " \"clientCertificates\": false}}}",
                        "{\"externalService\": {\"loadBalancerSourceRanges\": null}}",
                        "{\"config\": {\"topics\": {\"defaults\": {\"retention.ms\": null}}}}")) {
            api.patch(
                    CLUSTERS + "unset",
                    """
                    metadata:
                      annotations:
                        kubectl.kubernetes.io/last-applied-configuration: '{"spec": %s}'
                    spec: %s
                    """
                            .formatted(spec, spec));
            assertThat(await("unset", "Accepted"))
                    .startsWith("False Refused")
                    .contains("has no value in the applied file");
        }
    }

    @Test
    void anOutdatedPodOfTheChartKeepsItsConfiguration() throws Exception {
        upgradeChart("{}");
        String pod = createPod("chart-mortise", 0);
        String original = configMap(pod);
        JsonNode files = api.get(original).get("data");

        upgradeChart("{logz: {}}");
        String mistaken = configMap(SETS + "chart-mortise");
        assertThat(api.get(mistaken).toString()).contains("logz");
        assertThat(api.get(original).get("data")).isEqualTo(files);

        upgradeChart("{logs: {}}");
        assertThat(api.exists(mistaken)).isFalse();
        assertThat(api.get(original).get("data")).isEqualTo(files);

        api.delete(pod);
        upgradeChart("{logs: {}}");
        assertThat(api.exists(original)).isFalse();
    }

    /** The test acts as the garbage collector does for {@code --cascade=orphan}. */
    @Test
    void aRecreatedClusterAdoptsItsOrphans() throws Exception {
        String spec = "{replicaCount: 0, image: {repository: mortise, tag: '1'}}";
        create("again", spec);
        assertThat(await("again", "Accepted")).startsWith("True");
        // A refused spec keeps a concurrent pass from restoring the owner.
        assertThat(change("again", "persistence: {size: 1Ti}")).startsWith("False Refused");
        api.delete(CLUSTERS + "again");
        List<String> orphans =
                List.of(
                        SETS + "again-mortise",
                        DEPLOYMENTS + "again-mortise-brokers",
                        configMap(SETS + "again-mortise"),
                        configMap(DEPLOYMENTS + "again-mortise-brokers"),
                        CORE + "services/again-mortise",
                        CORE + "services/again-mortise-headless",
                        "/apis/policy/v1/namespaces/iot/poddisruptionbudgets/again-mortise",
                        "/apis/policy/v1/namespaces/iot/poddisruptionbudgets/again-mortise-brokers");
        for (String orphan : orphans) {
            api.patch(orphan, "metadata: {ownerReferences: null}");
        }

        create("again", spec);

        assertThat(await("again", "Accepted")).startsWith("True");
        for (String orphan : orphans) {
            assertThat(api.get(orphan).at("/metadata/ownerReferences/0/uid"))
                    .as(orphan)
                    .isEqualTo(api.get(CLUSTERS + "again").at("/metadata/uid"));
        }
    }

    private void upgradeChart(String config) throws Exception {
        helm.run(
                """
                replicaCount: 3
                cluster: {existingSecret: supplied}
                brokers: {replicaCount: 1}
                connectors: {replicaCount: 1}
                config: %s
                """
                        .formatted(config),
                "upgrade",
                "--install",
                "chart",
                Helm.CHART,
                "--namespace=iot");
    }

    /** Creates a pod from a StatefulSet's present template, and returns its path. */
    private String createPod(String set, int id) throws Exception {
        api.create(CORE + "pods", InstalledOperator.memberPod(api.get(SETS + set), id).toString());
        return CORE + "pods/" + set + "-" + id;
    }

    /** Returns the path of the ConfigMap that a pod or a workload's template mounts. */
    private String configMap(String path) throws Exception {
        return CORE
                + "configmaps/"
                + api.get(path).get("spec").findPath("configMap").get("name").asText();
    }

    private void markObserved(String workload) throws Exception {
        api.patch(
                workload + "/status",
                "status: {observedGeneration: %s}"
                        .formatted(api.get(workload).at("/metadata/generation")));
    }

    private void assertEqualToChart(String name, String values, int count) throws Exception {
        Map<String, JsonNode> chart = helm.render(name, values);
        chart.keySet().removeIf(it -> it.startsWith("Secret/"));
        assertThat(chart).hasSize(count);
        for (JsonNode object : chart.values()) {
            assertEqual(object);
        }
    }

    /** Compares an object of the chart with the operator's, each with the API server's defaults. */
    private void assertEqual(JsonNode ofChart) throws Exception {
        String name = ofChart.at("/metadata/name").asText();
        String collection = InstalledOperator.collection(ofChart);
        ObjectNode copy = ofChart.deepCopy();
        copy.withObjectProperty("metadata").put("name", "of-the-chart");
        String workload = name.replaceFirst(CONFIG_SUFFIX, "");
        JsonNode actual =
                api.get(
                        workload.equals(name)
                                ? collection + "/" + name
                                : configMap(
                                        (workload.matches(".*-(brokers|connectors)")
                                                        ? DEPLOYMENTS
                                                        : SETS)
                                                + workload));
        // A second Service cannot have the node port, so this one is compared before the defaults.
        JsonNode asked = ofChart.findPath("nodePort");
        if (!asked.isMissingNode()) {
            assertThat(actual.findValues("nodePort")).contains(asked);
            copy.findParents("nodePort").forEach(it -> ((ObjectNode) it).remove("nodePort"));
        }
        JsonNode expected = api.create(collection + "?dryRun=All", copy.toString());
        assertThat(comparable(actual))
                .as(ofChart.get("kind") + " " + name)
                .isEqualTo(comparable(expected));
    }

    /** Drops what is allocated, what names the tool, and how the pods are replaced. */
    private static JsonNode comparable(JsonNode stored) throws Exception {
        ObjectNode object = stored.deepCopy();
        for (JsonNode source : object.findValues("configMap")) {
            ((ObjectNode) source)
                    .put(
                            "name",
                            source.get("name").asText().replaceFirst(CONFIG_SUFFIX, "-config"));
        }
        object.remove("status");
        object.withObjectProperty("metadata")
                .retain("labels", "annotations")
                .withObjectProperty("annotations");
        for (JsonNode annotations : object.findValues("annotations")) {
            annotations
                    .properties()
                    .removeIf(it -> it.getKey().matches("mortise.io/.*|checksum/config"));
        }
        for (String key :
                List.of(
                        "app.kubernetes.io/managed-by",
                        "app.kubernetes.io/version",
                        "helm.sh/chart",
                        "argocd.argoproj.io/sync-options",
                        "updateStrategy",
                        "paused",
                        "nodePort",
                        "clusterIPs")) {
            object.findParents(key).forEach(it -> ((ObjectNode) it).remove(key));
        }
        if (object.get("spec") instanceof ObjectNode spec
                && !spec.path("clusterIP").asText().equals("None")) {
            spec.remove("clusterIP");
        }
        if (object.get("data") instanceof ObjectNode files) {
            files.set("mortise.yaml", Helm.YAML.readTree(files.get("mortise.yaml").asText()));
        }
        return object;
    }

    private void create(String name, String spec) throws Exception {
        ObjectNode resource =
                Helm.YAML
                        .createObjectNode()
                        .put("apiVersion", "mortise.io/v1alpha1")
                        .put("kind", "MortiseCluster");
        resource.putObject("metadata").put("name", name);
        resource.set("spec", Helm.YAML.readTree(spec));
        api.create(CLUSTERS + "?fieldValidation=Strict", resource.toString());
    }

    /** Patches the spec, and returns the condition {@code Accepted}. */
    private String change(String name, String patch) throws Exception {
        api.patch(CLUSTERS + name, "spec: " + Helm.YAML.readTree(patch));
        return await(name, "Accepted");
    }

    private String await(String name, String type) throws Exception {
        operator.await(
                type + " of " + name,
                () -> !InstalledOperator.condition(api.get(CLUSTERS + name), type).isEmpty());
        return InstalledOperator.condition(api.get(CLUSTERS + name), type);
    }

    private String secret(String name, String key) throws Exception {
        String encoded = api.get(CORE + "secrets/" + name).get("data").get(key).asText();
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }
}
