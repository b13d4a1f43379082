// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.manifest.Export;
import io.mortise.tests.login.MqttUser;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;

/**
 * {@code MortiseResources} against a real broker. {@link OperatorTest} runs these tests, so that
 * they share its API server and operator. Each has its own namespace, and all passwords contain
 * "hunter2".
 */
@SuppressWarnings("NullAway.Init")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OperatorResourcesCases {
    private static final String APPLIED = "True Applied";

    private final ApiServer api;
    private final InstalledOperator operator;
    private ManagedBroker broker;
    private RecordingProxy proxy;
    private String namespace;

    OperatorResourcesCases(ApiServer api, InstalledOperator operator) {
        this.api = api;
        this.operator = operator;
    }

    @BeforeAll
    void startBroker(@TempDir Path directory) throws Exception {
        broker = new ManagedBroker(directory);
    }

    @AfterAll
    void stopBroker() {
        broker.close();
    }

    @BeforeEach
    void prepare() throws Exception {
        proxy = broker.newProxy();
        enterNewNamespace();
    }

    @AfterEach
    void checkThatNoSecretWasShown() throws Exception {
        String all = "/apis/mortise.io/v1alpha1/mortiseresources";
        JsonNode resources = api.get(all);
        for (JsonNode resource : resources.get("items")) {
            api.delete(
                    InstalledOperator.collection(resource).replaceFirst("s$", "/")
                            + resource.at("/metadata/name").asText());
        }
        proxy.close();
        assertThat(resources.findValues("status") + operator.output() + api.get("/api/v1/events"))
                .doesNotContain("hunter2");
    }

    @Test
    void anUnchangedResourceWritesNothingAndHashesNoPassword() throws Exception {
        secret("web", "password: \"hunter2-web\\n\"");
        create(
                "calm",
                """
                topics: [{name: calm, partitions: 2, configs: {retention.ms: 7d}}]
                users: [{name: calm, password: '${secret:web:password}'}]
                rules: [{effect: allow, operation: all, principal: 'User:calm', pattern: calm}]
                """);
        await("calm", APPLIED);
        assertThat(InstalledOperator.condition(get("calm"), "Accepted")).startsWith("True");
        assertThat(broker.topic("calm").path("partitions").asInt()).isEqualTo(2);

        try (MqttUser client =
                MqttUser.connect(broker.port("mqtt"), "calm", "calm", "hunter2-web")) {
            int before = proxy.requests().size();
            awaitWholePass("calm");
            JsonNode settled = get("calm");
            long statusWrites = statusWrites();
            awaitWholePass("calm");

            assertThat(proxy.requests().stream().skip(before))
                    .anyMatch(it -> it.path().equals("/users/validate"))
                    .noneMatch(RecordingProxy.Request::writes)
                    .noneMatch(it -> it.body().findValue("password") != null);
            assertThat(get("calm").get("status")).isEqualTo(settled.get("status"));
            assertThat(statusWrites()).isPositive().isEqualTo(statusWrites);
            assertThat(client.mayWrite("calm")).isTrue();
        }
    }

    @Test
    void aPassRepairsDriftAndFollowsASecret() throws Exception {
        repairsDrift("touched", true);
    }

    /** Waits for the interval of the poll. */
    @Test
    @Tag("deep")
    void thePollRepairsDriftAndFollowsASecret() throws Exception {
        repairsDrift("polled", false);
    }

    private void repairsDrift(String name, boolean touch) throws Exception {
        secret("keys", "{a: hunter2-a, b: hunter2-b}");
        create(
                name,
                """
                topics: [{name: NAME, configs: {retention.ms: 1000000}}]
                users:
                  - {name: NAME-rotated, password: '${secret:keys:a}'}
                  - {name: NAME-reset, password: '${secret:keys:b}'}
                  - {name: NAME-deleted, password: '${secret:keys:b}'}
                """
                        .replace("NAME", name));
        await(name, APPLIED);
        if (!touch) {
            awaitWholePass(name); // A new status is followed by an early pass.
        }

        long start = System.nanoTime();
        broker.send("PATCH", "/topics/" + name, "configs: {retention.ms: '5000'}");
        broker.send("PUT", "/users/" + name + "-reset", "password: hunter2-other");
        broker.admin().send("DELETE", "/users/" + name + "-deleted", null);
        api.patch(core("secrets/keys"), "stringData: {a: hunter2-new}");
        if (touch) {
            touch(name);
        }

        // Logins wait for the writes, because the broker delays repeated failures.
        operator.await(
                "the writes",
                () ->
                        proxy.requests().stream()
                                        .filter(
                                                it ->
                                                        it.writes()
                                                                && it.path().startsWith("/users/"))
                                        .count()
                                >= 6);
        operator.await(
                "their effect",
                () ->
                        broker.logsIn(name + "-rotated", "hunter2-new")
                                && broker.logsIn(name + "-reset", "hunter2-b")
                                && broker.logsIn(name + "-deleted", "hunter2-b")
                                && broker.topic(name).at("/configs/retention.ms").asInt()
                                        == 1_000_000);
        System.out.printf(
                "Drift (%s) was repaired after %.1f s%n", name, (System.nanoTime() - start) / 1e9);
        assertThat(broker.logsIn(name + "-rotated", "hunter2-a")).isFalse();
    }

    @Test
    void passesEverySectionThrough() throws Exception {
        create(
                "all",
                """
                tenants: [{name: acme, quotas: {connections: 5}}]
                exchanges: [{name: events, type: topic}]
                queues: [{name: billing, arguments: {x-max-length: 5}}]
                bindings: [{source: events, destination: billing, routingKey: 'order.#'}]
                policies: [{name: short, pattern: '^billing', definition: {message-ttl: 1000}}]
                """);

        await("all", APPLIED);

        JsonNode exported = Export.of(broker.admin(), null, "").toJson();
        assertThat(broker.names("tenants")).contains("acme");
        assertThat(exported.at("/queues/0/arguments/x-max-length").intValue()).isEqualTo(5);
        assertThat(exported.at("/bindings/0/routingKey").asText()).isEqualTo("order.#");
        assertThat(exported.at("/policies/0/name").asText()).isEqualTo("short");
    }

    @Test
    void pruningAndDeletingDataAreSeparateChoicesAndDeletingTheResourceIsNeither()
            throws Exception {
        broker.send("POST", "/topics", "name: p-old");
        broker.send("POST", "/topics", "name: outside");
        broker.send("PUT", "/users/p-old", "password: hunter2-old");
        create("prune", "{prefix: p-, topics: [{name: p-new}], users: []}");
        await("prune", APPLIED);
        assertThat(broker.names("users")).contains("p-old");

        change("prune", "deleteData: true", APPLIED);
        assertThat(broker.names("topics")).contains("p-old");
        change("prune", "{prune: true, deleteData: null}", APPLIED);
        assertThat(broker.names("users")).doesNotContain("p-old");
        assertThat(broker.names("topics")).contains("p-old");
        assertThat(get("prune").at("/status/warnings/0").asText()).contains("topic 'p-old'");

        change("prune", "deleteData: true", APPLIED);
        assertThat(broker.names("topics")).contains("p-new", "outside").doesNotContain("p-old");
        assertThat(get("prune").at("/status/warnings")).isEmpty();

        api.delete(resources() + "prune");
        assertThat(api.exists(resources() + "prune")).as("without a finalizer").isFalse();
        create("later", "topics: [{name: later}]");
        await("later", APPLIED);
        assertThat(broker.names("topics")).contains("p-new");
    }

    @Test
    void reportsEachProblemByFieldAndChangesNothing() throws Exception {
        create(
                "wrong",
                """
                prnue: true
                topics: [{name: wrong, partitons: 2}, {name: 8}]
                users:
                  - {name: a, password: '${env:PATH}'}
                  - {name: b, password: '${file:operator.kubeconfig}'}
                  - {name: c, password: '${secret:elsewhere/login:password}'}
                  - {name: d, password: hunter2-literal}
                """);
        api.patch(resources() + "wrong", "{rules: [], spec: {broker: {namespace: elsewhere}}}");
        await("wrong", "False Refused");
        assertThat(problems("wrong"))
                .containsExactlyInAnyOrder(
                        "rules",
                        "spec",
                        "spec.broker",
                        "spec.topics[0]",
                        "spec.topics[1].name",
                        "spec.users[0].password",
                        "spec.users[1].password",
                        "spec.users[2].password",
                        "spec.users[3].password");
        assertThat(get("wrong").get("status").toString())
                .contains("'prnue'", "'partitons'", "'namespace'");
        assertThat(InstalledOperator.condition(get("wrong"), "Accepted"))
                .startsWith("False Refused");

        secret("foreign", "password: hunter2-foreign");
        enterNewNamespace();
        broker.send("POST", "/topics", "{name: wide, partitions: 2}");
        create(
                "refused",
                """
                topics: [{name: valid}, {name: wide, partitions: 1}]
                users:
                  - {name: a, password: '${secret:foreign:password}'}
                  - {name: b, password: '${secret:login:password}', credential: '${secret:login:password}'}
                """);
        await("refused", "False Refused");
        assertThat(problems("refused"))
                .containsExactlyInAnyOrder(
                        "spec.topics[1].partitions",
                        "spec.users[0].password",
                        "spec.users[1].credential");
        assertThat(change("refused", "broker: {secret: foreign}", "False Refused"))
                .contains("spec.broker.secret: this namespace has no Secret foreign");
        assertThat(proxy.requests()).noneMatch(RecordingProxy.Request::writes);
    }

    @Test
    void aUrlNeedsTheCaAndTheLoginOfItsSecret() throws Exception {
        secret("direct", "{username: root, password: hunter2-wrong}");
        create(
                "tls",
                "{broker: {url: '" + broker.url() + "', secret: direct}, topics: [{name: tls}]}");
        assertThat(await("tls", "False BrokerUnavailable")).contains("is not trusted");

        api.patch(
                core("secrets/direct"),
                "stringData: {ca.crt: " + quoted(broker.certificate()) + "}");
        touch("tls");
        await("tls", "False LoginRefused");

        api.patch(core("secrets/direct"), "stringData: {password: hunter2-root}");
        touch("tls");
        await("tls", APPLIED);
        assertThat(broker.names("topics")).contains("tls");
    }

    /** The test acts as the controller and the kubelet. Each pod stands for the same broker. */
    @Test
    void findsAReadyMemberOfItsClusterAndKeepsTheAdministrator() throws Exception {
        secret(
                "own",
                "{password: hunter2-root, other: hunter2-other, tls.crt: "
                        + quoted(broker.certificate())
                        + "}");
        createObject(
                "MortiseCluster",
                "mortiseclusters",
                "mq",
                Helm.YAML.readTree(
                        """
                        image: {repository: mortise, tag: '1'}
                        auth: {user: root, existingSecret: own}
                        listeners: {admin: {port: %d, tlsSecret: own}}
                        """
                                .formatted(broker.port("admin"))));
        String set = "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/mq-mortise";
        operator.await("the StatefulSet", () -> api.exists(set));
        broker.send("PUT", "/users/root-old", "password: hunter2-old");
        create("member", "{broker: {cluster: mq}, prune: true, prefix: root, users: []}");
        assertThat(await("member", "False BrokerUnavailable")).contains("no member's pod is ready");

        startPod(api.get(set), 0);
        touch("member");
        await("member", APPLIED);
        assertThat(broker.names("users")).contains("root").doesNotContain("root-old");

        api.patch(
                core("pods/mq-mortise-0/status"),
                "status: {conditions: [{type: Ready, status: 'False'}]}");
        touch("member");
        await("member", "False BrokerUnavailable");
        assertThat(InstalledOperator.condition(get("member"), "Accepted")).startsWith("True");
        startPod(api.get(set), 1);
        assertThat(
                        change(
                                "member",
                                "users: [{name: root, role: administrator, password:"
                                        + " '${secret:own:other}'}]",
                                "False Refused"))
                .contains("spec.users[0]: the operator logs in as this user");

        enterNewNamespace();
        create("stranger", "{broker: {cluster: mq}, topics: [{name: stranger}]}");
        assertThat(await("stranger", "False BrokerUnavailable"))
                .contains("this namespace has no MortiseCluster mq");
    }

    @Test
    void completesAnApplyThatTheBrokerInterrupted() throws Exception {
        proxy.refuse(it -> it.writes() && it.path().equals("/rules"));
        create(
                "half",
                "{topics: [{name: half}], rules: [{effect: allow, operation: all, principal:"
                        + " 'User:half', pattern: half}]}");
        assertThat(await("half", "False BrokerUnavailable")).contains("cannot create rule");

        proxy.refuse(_ -> false);

        await("half", APPLIED);
        assertThat(broker.names("topics")).contains("half");
        assertThat(broker.admin().send("GET", "/rules", null).findValuesAsText("principal"))
                .contains("User:half");
    }

    @Test
    void aSlowBrokerHoldsUpOnlyItsOwnResources() throws Exception {
        proxy.hold();
        for (int i = 0; i < 6; i++) {
            create("slow" + i, "topics: [{name: slow" + i + "}]");
        }
        operator.await(
                "the slow requests",
                () ->
                        proxy.requests().stream().filter(it -> it.method().equals("POST")).count()
                                >= 4);

        try (var other = broker.newProxy()) {
            create(
                    "quick",
                    "{broker: {url: '"
                            + other.url()
                            + "', secret: login}, topics: [{name: quick}]}");
            await("quick", APPLIED);
        }
        assertThat(api.get(resources()).findValues("status"))
                .as("the others still wait")
                .hasSize(1);

        proxy.release();
        for (int i = 0; i < 6; i++) {
            await("slow" + i, APPLIED);
        }
    }

    @Test
    void theYoungerOfTwoResourcesInANamespaceYields() throws Exception {
        create("first", "topics: [{name: both, configs: {retention.ms: 1000000}}]");
        await("first", APPLIED);

        create("second", "topics: [{name: both, configs: {retention.ms: 2000000}}]");
        assertThat(await("second", "False Conflict"))
                .contains("spec.topics[0]: the older MortiseResources first");
        assertThat(
                        change(
                                "second",
                                "{topics: [], prefix: bo, prune: true, deleteData: true}",
                                "False Conflict"))
                .contains(
                        "spec.topics: pruning would delete what the MortiseResources first"
                                + " declares");

        assertThat(broker.topic("both").at("/configs/retention.ms").asInt()).isEqualTo(1_000_000);
        assertThat(proxy.requests()).filteredOn(RecordingProxy.Request::writes).hasSize(1);
    }

    @Test
    void pruningSparesWhatAnotherNamespaceDeclares() throws Exception {
        create("owner", "topics: [{name: spared-theirs}]");
        await("owner", APPLIED);
        String owner = namespace + "/owner";
        enterNewNamespace();

        create(
                "pruner",
                "{prefix: spared, prune: true, deleteData: true, topics: [{name: spared-own}]}");

        assertThat(await("pruner", "False Conflict")).contains(owner);
        assertThat(broker.names("topics")).contains("spared-theirs", "spared-own");
        assertThat(proxy.requests()).noneMatch(it -> it.method().equals("DELETE"));
    }

    @Test
    void aWiderScopePrunesNothingUntilItIsConfirmed() throws Exception {
        broker.send("POST", "/topics", "name: scope-bank");
        create("scope", "{prefix: scope-shop-, prune: true, deleteData: true, topics: []}");
        await("scope", APPLIED);

        assertThat(change("scope", "tenant: other", "False Unconfirmed"))
                .contains("Nothing is applied, because the tenant has changed");
        assertThat(change("scope", "{tenant: null, prefix: null}", "False Unconfirmed"))
                .contains("the prefix has changed from 'scope-shop-' to ''");
        change("scope", "{prefix: scope-, topics: [{name: scope-new}]}", "False Unconfirmed");

        assertThat(broker.names("topics")).contains("scope-bank", "scope-new");
        assertThat(get("scope").at("/status/warnings/0").asText())
                .isEqualTo("pruning would delete the topic 'scope-bank'");
        assertThat(proxy.requests()).noneMatch(it -> it.method().equals("DELETE"));

        api.patch(
                resources() + "scope",
                "metadata: {annotations: {mortise.io/confirm-scope: %s}}"
                        .formatted(get("scope").at("/status/scope/confirmation")));
        await("scope", APPLIED);
        assertThat(broker.names("topics")).doesNotContain("scope-bank");
    }

    /** A client-side {@code helm upgrade} sends such a merge patch. */
    @Test
    void aRequiredFieldThatAPatchDropsIsRefused() throws Exception {
        String rules =
                "rules: [{effect: %s, operation: all, principal: 'User:guarded', pattern:"
                        + " guarded}]";
        create("guarded", rules.formatted("deny"));
        await("guarded", APPLIED);

        assertThat(change("guarded", rules.formatted("null"), "False Refused"))
                .contains("spec.rules[0].effect: is missing or has no value");

        assertThat(proxy.requests()).filteredOn(RecordingProxy.Request::writes).hasSize(1);
    }

    /** A second proxy stands for the other broker. */
    @Test
    void anotherBrokerIsNotPrunedUntilItIsConfirmed() throws Exception {
        create("moved", "{prefix: moved-, prune: true, deleteData: true, topics: []}");
        await("moved", APPLIED);

        try (var other = broker.newProxy()) {
            assertThat(change("moved", "broker: {url: '" + other.url() + "'}", "False Unconfirmed"))
                    .contains("the broker has changed from '" + proxy.url());
            broker.send("POST", "/topics", "name: moved-theirs");
            change("moved", "topics: [{name: moved-own}]", "False Unconfirmed");

            assertThat(broker.names("topics")).contains("moved-theirs", "moved-own");
            assertThat(get("moved").at("/status/warnings/0").asText())
                    .isEqualTo("pruning would delete the topic 'moved-theirs'");

            api.patch(
                    resources() + "moved",
                    "metadata: {annotations: {mortise.io/confirm-scope: %s}}"
                            .formatted(get("moved").at("/status/scope/confirmation")));
            await("moved", APPLIED);
            assertThat(broker.names("topics")).contains("moved-own").doesNotContain("moved-theirs");
            assertThat(get("moved").at("/status/scope/broker").asText()).isEqualTo(other.url());
        }
    }

    @Test
    void deletingTheOtherSideOfAConflictDeletesNothing() throws Exception {
        create("eu", "{prefix: left-eu-, topics: [{name: left-eu-orders}]}");
        await("eu", APPLIED);
        create("all", "{prefix: left-, prune: true, deleteData: true, topics: []}");
        await("all", "False Conflict");

        api.delete(resources() + "eu");
        touch("all");

        assertThat(await("all", "False Unconfirmed")).contains(namespace + "/eu");
        change("all", "topics: [{name: left-eu-orders}]", APPLIED);
        assertThat(get("all").at("/status/scope/overlaps")).isEmpty();
        assertThat(proxy.requests()).noneMatch(it -> it.method().equals("DELETE"));
    }

    @Test
    void aFightBetweenNamespacesIsReported() throws Exception {
        create("rival", "topics: [{name: fought, configs: {retention.ms: 1000000}}]");
        await("rival", APPLIED);
        String first = resources() + "rival";
        enterNewNamespace();
        create("rival", "topics: [{name: fought, configs: {retention.ms: 2000000}}]");
        List<String> rivals = List.of(first, resources() + "rival");

        operator.await(
                "one to give way",
                () -> {
                    for (String rival : rivals) {
                        touchPath(rival);
                        if (InstalledOperator.condition(api.get(rival), "Ready")
                                .startsWith(
                                        "False Contested: Something else keeps changing the topic"
                                                + " 'fought'")) {
                            return true;
                        }
                    }
                    return false;
                });
    }

    private void enterNewNamespace() throws Exception {
        namespace =
                api.create("/api/v1/namespaces", "{\"metadata\": {\"generateName\": \"apps-\"}}")
                        .at("/metadata/name")
                        .asText();
        secret("login", "{username: root, password: hunter2-root}");
    }

    private void secret(String name, String entries) throws Exception {
        api.create(
                core("secrets"),
                "{\"metadata\": {\"name\": \"%s\"}, \"stringData\": %s}"
                        .formatted(name, Helm.YAML.readTree(entries)));
    }

    private void startPod(JsonNode set, int id) throws Exception {
        api.create(core("pods"), InstalledOperator.memberPod(set, id).toString());
        api.patch(
                core("pods/mq-mortise-" + id + "/status"),
                "status: {podIP: 127.0.0.1, podIPs: [{ip: 127.0.0.1}], conditions: [{type: Ready,"
                        + " status: 'True'}]}");
    }

    /** Creates a resource, which reaches the broker through the proxy unless it names one. */
    private void create(String name, String spec) throws Exception {
        ObjectNode json = (ObjectNode) Helm.YAML.readTree(spec);
        if (!json.has("broker")) {
            json.putObject("broker").put("url", proxy.url()).put("secret", "login");
        }
        createObject("MortiseResources", "mortiseresources", name, json);
    }

    private void createObject(String kind, String plural, String name, JsonNode spec)
            throws Exception {
        api.create(
                "/apis/mortise.io/v1alpha1/namespaces/" + namespace + "/" + plural,
                """
                {"apiVersion": "mortise.io/v1alpha1", "kind": "%s", "metadata": {"name": "%s"}, "spec": %s}
                """
                        .formatted(kind, name, spec));
    }

    /** Patches the spec, and then acts as {@link #await}. */
    private String change(String name, String patch, String expected) throws Exception {
        api.patch(resources() + name, "spec: " + Helm.YAML.readTree(patch));
        return await(name, expected);
    }

    /** Returns the condition {@code Ready} once it begins with a text. */
    private String await(String name, String expected) throws Exception {
        String[] seen = {""};
        operator.await(
                expected + " of " + name,
                () -> {
                    seen[0] = InstalledOperator.condition(get(name), "Ready");
                    return seen[0].startsWith(expected);
                });
        return seen[0];
    }

    /** Passes run one after the other, so one has ended once the next reads the users. */
    private void awaitWholePass(String name) throws Exception {
        Callable<Long> passes =
                () -> proxy.requests().stream().filter(it -> it.path().equals("/users")).count();
        long before = passes.call();
        operator.await(
                "two passes",
                () -> {
                    touch(name);
                    return passes.call() >= before + 2;
                });
    }

    /** Starts a pass without waiting for the poll. */
    private void touch(String name) throws Exception {
        touchPath(resources() + name);
    }

    private void touchPath(String path) throws Exception {
        api.patch(path, "metadata: {annotations: {touched: '" + UUID.randomUUID() + "'}}");
    }

    /** Returns the API server's count, which includes writes that changed nothing. */
    private long statusWrites() throws Exception {
        return api.send("GET", "/metrics", "")
                .body()
                .lines()
                .filter(
                        it ->
                                it.startsWith("apiserver_request_total")
                                        && it.contains("resource=\"mortiseresources\"")
                                        && it.contains("subresource=\"status\"")
                                        && it.contains("code=\"200\""))
                .mapToLong(it -> Long.parseLong(it.substring(it.lastIndexOf(' ') + 1)))
                .sum();
    }

    private JsonNode get(String name) throws Exception {
        return api.get(resources() + name);
    }

    private List<String> problems(String name) throws Exception {
        return get(name).at("/status/problems").findValuesAsText("field");
    }

    private String resources() {
        return "/apis/mortise.io/v1alpha1/namespaces/" + namespace + "/mortiseresources/";
    }

    private String core(String path) {
        return "/api/v1/namespaces/" + namespace + "/" + path;
    }

    private static String quoted(String text) {
        return Helm.YAML.getNodeFactory().textNode(text).toString();
    }
}
