// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.mortise.operator.resources.ResourcesStatus.FieldProblem;
import io.mortise.operator.resources.ScopeCheck.Hold;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** The checks that need no broker, and the limits. */
final class ResourcesChecksTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    broker: {}                                                        | spec.broker: must have either
                    broker: {cluster: a, url: 'http://a', secret: s}                  | spec.broker: must have either
                    broker: {cluster: other/a}                                        | spec.broker.cluster: must be the name
                    broker: {url: 'http://a', secret: ../s}                           | spec.broker.secret: must be the name
                    tenant: false                                                     | spec.tenant: needs quotes
                    users: [{name: a, groups: [8]}]                                   | spec.users[0].groups: needs quotes
                    users: [{name: a, signingSecret: '${env:A}'}]                     | spec.users[0].signingSecret: must have the form
                    connectors: [{name: a, plugin: b, settings: {c: '${secret:d:e}'}}] | spec.connectors[0].settings: the broker resolves
                    """)
    void refuses(String spec, String message) {
        assertThatThrownBy(() -> ResourcesSpec.parse(resource("a", spec)))
                .hasMessageStartingWith(message);
    }

    @Test
    void limitsTheReferencesToSecrets() {
        String users =
                "{name: a, password: '${secret:s:k}'},"
                        .repeat(ResourcesSpec.MAX_SECRET_REFERENCES + 1);

        assertThatThrownBy(() -> ResourcesSpec.parse(resource("a", "users: [" + users + "]")))
                .hasMessageStartingWith("spec.users: has more than 500 references");
    }

    @Test
    void limitsTheStatus() {
        Outcome outcome =
                Outcome.of(
                        Outcome.Reason.REFUSED,
                        Collections.nCopies(99, new FieldProblem("spec", "x\n".repeat(5_000))));

        assertThat(outcome.problems()).hasSize(Outcome.MAX_ENTRIES);
        assertThat(outcome.message()).hasSize(Outcome.MAX_TEXT_LENGTH).doesNotContain("\n");
    }

    @Test
    void limitsThePassesOfEachBroker() {
        var slots = new BrokerSlots();
        for (int i = 0; i < BrokerSlots.MAX_PASSES; i++) {
            assertThat(slots.tryAcquire("slow")).isTrue();
        }

        assertThat(slots.tryAcquire("slow")).isFalse();
        assertThat(slots.tryAcquire("other")).isTrue();
        slots.release("slow");
        assertThat(slots.tryAcquire("slow")).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    topics: [{name: t}]                  | topics: [{name: t, partitions: 2}]                         | younger
                    topics: [{name: t}]                  | topics: [{name: t}]                                        | none
                    topics: [{name: t}]                  | {tenant: b, topics: [{name: t, partitions: 2}]}            | none
                    topics: [{name: t}]                  | {broker: {cluster: b}, topics: [{name: t, partitions: 2}]} | none
                    {prune: true, topics: []}            | topics: [{name: t}]                                        | older
                    {prune: true, topics: []}            | {broker: {clutser: a}, topics: [{name: t}]}                | older
                    {prune: true, topics: [{name: t}]}   | topics: [{name: t}]                                        | none
                    {prune: true, users: []}             | topics: [{name: t}]                                        | none
                    {prune: true, prefix: a, topics: []} | topics: [{name: t}]                                        | none
                    {prune: true, tenants: []}           | tenants: [{name: t}]                                       | none
                    {prune: true, prefix: a, bindings: []} | bindings: [{source: a, destination: b}]                  | none
                    {prune: true, prefix: b, bindings: []} | bindings: [{source: a, destination: b}]                  | older
                    {prune: true, prefix: a, rules: []}  | rules: [{effect: allow, operation: all, principal: 'User:ann', pattern: t}]               | older
                    {prune: true, prefix: a, rules: []}  | rules: [{effect: allow, operation: all, principal: 'User:bob', pattern: a}]               | none
                    """)
    void findsWhoYields(String olderSpec, String youngerSpec, String expected) throws IOException {
        MortiseResources older = resource("older", olderSpec);
        MortiseResources younger = resource("a-younger", youngerSpec);
        younger.getMetadata().setCreationTimestamp("2026-01-02T00:00:00Z");
        List<MortiseResources> both = List.of(younger, older);

        assertThat(Conflicts.of(older, both)).hasSize(expected.equals("older") ? 1 : 0);
        assertThat(Conflicts.of(younger, both)).hasSize(expected.equals("younger") ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {url: 'http://a-mortise.apps:8080', secret: s}                           | 1
                    {url: 'https://a-mortise-0.a-mortise-headless.apps.svc.lab/', secret: s} | 1
                    {url: 'http://a-mortise.apps-2:8080', secret: s}                         | 0
                    {cluster: a}                                                             | 0
                    {clutser: a}                                                             | 0
                    """)
    void findsWhatAnotherNamespaceDeclaresInTheSameBroker(String broker, int problems)
            throws IOException {
        MortiseResources own = resource("a", "{prune: true, topics: [{name: own}]}");
        MortiseResources foreign =
                resource("a", "{broker: " + broker + ", prune: true, topics: [{name: t}]}");
        foreign.getMetadata().setNamespace("team");
        List<MortiseResources> both = List.of(own, foreign);

        assertThat(Conflicts.withOtherNamespaces(own, both)).hasSize(problems);
        assertThat(Conflicts.withOtherNamespaces(foreign, both)).hasSize(problems);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {prune: true, prefix: shop-} | {prune: true}                   | OTHER_PREFIX
                    {prune: true, prefix: shop-} | {prune: true, prefix: shop}     | OTHER_PREFIX
                    {prune: true, prefix: shop-} | {prune: true, prefix: bank-}    | OTHER_PREFIX
                    {prefix: shop-}              | {prune: true}                   | OTHER_PREFIX
                    {prune: true, prefix: shop-} | {prune: true, prefix: shop-eu-} | NONE
                    {prefix: shop-}              | {}                              | NONE
                    {prune: true, tenant: acme}  | {prune: true}                   | OTHER_TENANT
                    {prune: true, tenant: acme}  | {prune: true, tenant: other}    | OTHER_TENANT
                    {tenant: acme}               | {}                              | OTHER_TENANT
                    {tenant: acme}               | {tenant: other}                 | NONE
                    {prune: true}                | {prune: true, tenant: default}  | NONE
                    """)
    void holdsASpecThatLeavesItsScope(String first, String second, Hold expected)
            throws IOException {
        MortiseResources resource = resource("a", first);
        assertThat(pass(resource)).isEqualTo(Hold.NONE);

        update(resource, second);

        assertThat(pass(resource)).isEqualTo(expected);
        assertThat(pass(resource)).as("in the next pass").isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {cluster: a}                 | {cluster: b}                  | OTHER_BROKER
                    {cluster: a}                 | {url: 'http://a', secret: s}  | OTHER_BROKER
                    {url: 'http://a', secret: s} | {url: 'http://b', secret: s}  | OTHER_BROKER
                    {url: 'http://a', secret: s} | {url: 'http://a/', secret: t} | NONE
                    """)
    void holdsPruningOnAnotherBroker(String first, String second, Hold expected)
            throws IOException {
        MortiseResources resource = resource("a", "{prune: true, broker: " + first + "}");
        pass(resource);

        update(resource, "{prune: true, broker: " + second + "}");
        assertThat(pass(resource)).isEqualTo(expected);
        assertThat(pass(resource)).as("in the next pass").isEqualTo(expected);

        update(resource, "{prune: true, broker: " + first + "}");
        assertThat(pass(resource)).as("after a return").isEqualTo(Hold.NONE);
    }

    @Test
    void brokerThatChangesWithoutPruningIsConfirmedWhenPruningResumes() throws IOException {
        MortiseResources resource = resource("a", "{prune: true}");
        pass(resource);
        update(resource, "{broker: {cluster: b}}");
        assertThat(pass(resource)).isEqualTo(Hold.NONE);

        update(resource, "{broker: {cluster: b}, prune: true}");
        assertThat(pass(resource)).isEqualTo(Hold.OTHER_BROKER);

        confirm(resource);
        assertThat(pass(resource)).isEqualTo(Hold.NONE);
        assertThat(pass(resource)).isEqualTo(Hold.NONE);
    }

    @Test
    void scopeWithoutABrokerAdoptsThatOfTheSpec() throws IOException {
        MortiseResources resource = resource("a", "{prune: true}");
        pass(resource);
        resource.updateStatus(
                resource.getStatus(), new Scope(null, "default", "", List.of(), null));
        assertThat(pass(resource)).isEqualTo(Hold.NONE);

        update(resource, "{broker: {cluster: b}, prune: true}");

        assertThat(pass(resource)).isEqualTo(Hold.OTHER_BROKER);
    }

    @Test
    void messageNamesEveryChangeAndNoLogin() throws IOException {
        MortiseResources resource = resource("a", "{prune: true, prefix: shop-}");
        pass(resource);

        update(resource, "{prune: true, broker: {url: 'http://root:hunter2@b', secret: s}}");

        assertThat(ScopeCheck.of(resource, List.of()).message(resource))
                .startsWith(
                        "Nothing is pruned, because the broker has changed from 'apps/a' to"
                                + " 'http://b', and the prefix has changed from 'shop-' to ''.");
    }

    @Test
    void confirmationCountsForOneSpecAndOnlyOnce() throws IOException {
        MortiseResources resource = resource("a", "{prune: true, prefix: shop-}");
        pass(resource);
        update(resource, "{prune: true, prefix: shop}");
        pass(resource);
        confirm(resource);
        update(resource, "{prune: true}");
        assertThat(pass(resource)).isEqualTo(Hold.OTHER_PREFIX);
        assertThat(pass(resource)).isEqualTo(Hold.OTHER_PREFIX);

        confirm(resource);
        assertThat(pass(resource)).isEqualTo(Hold.NONE);

        assertThat(pass(resource, "apps/other")).isEqualTo(Hold.NONE);
        assertThat(pass(resource)).isEqualTo(Hold.FORMER_OVERLAP);
        assertThat(pass(resource)).isEqualTo(Hold.FORMER_OVERLAP);
        confirm(resource);
        assertThat(pass(resource)).isEqualTo(Hold.NONE);
        assertThat(pass(resource)).isEqualTo(Hold.NONE);
    }

    @Test
    void restoringTheScopeNeedsNoConfirmation() throws IOException {
        MortiseResources resource = resource("a", "{prune: true, prefix: shop-}");
        pass(resource);
        update(resource, "{prune: true}");
        pass(resource, "apps/other");

        update(resource, "{prune: true, prefix: shop-}");

        assertThat(pass(resource)).isEqualTo(Hold.NONE);
    }

    @Test
    void refusesToPruneIfKubectlHasDroppedAField() throws IOException {
        MortiseResources resource = resource("a", "{prune: true, tenant: acme, topics: []}");
        resource.getMetadata()
                .getAnnotations()
                .put(
                        "kubectl.kubernetes.io/last-applied-configuration",
                        "{\"spec\": {\"tenant\": null, \"prefix\": null}}");

        assertThatThrownBy(() -> ResourcesSpec.parse(resource))
                .hasMessageStartingWith("spec.prefix: has no value");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {tenant: ~, users: []}                                   | spec.tenant
                    rules: [{effect: ~, principal: 'User:a', pattern: t}]    | spec.rules[0].effect
                    rules: [{operation: ~, principal: 'User:a', pattern: t}] | spec.rules[0].operation
                    topics: [{name: t, configs: {retention.ms: ~,}}]         | spec.topics[0].configs.retention.ms
                    """)
    void refusesADroppedFieldWithoutPruning(String file, String field) {
        assertThatThrownBy(() -> ResourcesSpec.parse(appliedByKubectl(file)))
                .hasMessageStartingWith(field + ": has no value in the applied file");
    }

    @Test
    void refusesARuleWithoutARequiredField() throws IOException {
        String rules =
                "rules: [{effect: deny, principal: 'User:a', pattern: t, operation: read}]\n";
        ResourcesSpec.parse(resource("a", rules));
        ResourcesSpec.parse(resource("a", rules + "requiredRuleFields: [operation]"));

        assertThatThrownBy(
                        () ->
                                ResourcesSpec.parse(
                                        resource("a", rules.replace("effect: deny, ", ""))))
                .hasMessageStartingWith("spec.rules[0].effect: is missing or has no value");
        assertThatThrownBy(
                        () ->
                                ResourcesSpec.parse(
                                        resource("a", rules.replace(", operation: read", ""))))
                .hasMessageStartingWith("spec.rules[0].operation: is missing or has no value");
        assertThatThrownBy(
                        () ->
                                ResourcesSpec.parse(
                                        resource("a", rules + "requiredRuleFields: [host]")))
                .hasMessageStartingWith("spec.rules[0].host: is missing or has no value");
        assertThatThrownBy(
                        () ->
                                ResourcesSpec.parse(
                                        resource("a", rules + "requiredRuleFields: [efect]")))
                .hasMessageStartingWith("spec.requiredRuleFields: must be a list with some of");
    }

    @Test
    void requiredRuleFieldsCauseNoConflict() throws IOException {
        MortiseResources pruning = resource("a", "{prune: true, requiredRuleFields: [effect]}");
        MortiseResources other = resource("b", "requiredRuleFields: [host]");

        assertThat(Conflicts.of(pruning, List.of(pruning, other))).isEmpty();
    }

    @Test
    void acceptsDroppedFieldsThatChangeNothing() throws IOException {
        String file = "{prefix: ~, users: ~, x-a: [{b: ~,}], topics: [{partitions: ~, name: t}]}";

        assertThat(ResourcesSpec.parse(appliedByKubectl(file)).users()).isEmpty();
    }

    /** Drops each {@code FIELD: ~,} and keeps the file in the annotation. */
    private static MortiseResources appliedByKubectl(String file) throws IOException {
        MortiseResources resource = resource("a", file.replaceAll("[\\w.]+: ~,", ""));
        resource.getMetadata()
                .getAnnotations()
                .put(
                        "kubectl.kubernetes.io/last-applied-configuration",
                        "{\"spec\": " + new YAMLMapper().readTree(file) + "}");
        return resource;
    }

    @Test
    void switchingPruningOffAndOnConfirmsNothing() throws IOException {
        MortiseResources resource = resource("a", "{prune: true, prefix: shop-}");
        pass(resource);
        update(resource, "{}");
        assertThat(pass(resource)).isEqualTo(Hold.NONE);

        update(resource, "{prune: true}");

        assertThat(pass(resource)).isEqualTo(Hold.OTHER_PREFIX);
    }

    @Test
    void scopeIsStoredInTheStatusBesideTheReport() throws IOException {
        var serialization = new KubernetesSerialization();
        MortiseResources resource = resource("a", "{prune: true, prefix: shop-}");
        assertThat(serialization.clone(resource).getStatus()).isNull();
        pass(resource, "apps/other");

        JsonNode json = serialization.convertValue(resource, JsonNode.class);
        MortiseResources read = serialization.unmarshal(json.toString(), MortiseResources.class);

        assertThat(json.at("/status/scope/prefix").asText()).isEqualTo("shop-");
        assertThat(json.at("/status/observedGeneration").asInt()).isEqualTo(1);
        assertThat(read.scope()).isEqualTo(resource.scope());
        assertThat(read.getStatus()).isEqualTo(resource.getStatus());
        assertThat(read.unknownFields()).isEmpty();
    }

    /** Checks the scope and stores it in the status, as the reconciler does. */
    private static Hold pass(MortiseResources resource, String... overlaps) {
        ScopeCheck check = ScopeCheck.of(resource, List.of(overlaps));
        ObjectMeta metadata = resource.getMetadata();
        resource.updateStatus(
                new ResourcesStatus(metadata.getGeneration(), List.of(), List.of(), List.of()),
                check.scope());
        metadata.setResourceVersion(metadata.getResourceVersion() + "1");
        return check.hold();
    }

    private static void update(MortiseResources resource, String yaml) throws IOException {
        resource.setSpec(resource("a", yaml).getSpec());
        resource.getMetadata().setGeneration(resource.getMetadata().getGeneration() + 1);
    }

    private static void confirm(MortiseResources resource) {
        resource.getMetadata()
                .getAnnotations()
                .put(
                        ScopeCheck.ANNOTATION,
                        Objects.requireNonNull(resource.scope()).confirmation());
    }

    private static MortiseResources resource(String name, String yaml) throws IOException {
        ObjectNode spec = (ObjectNode) new YAMLMapper().readTree(yaml);
        if (!spec.has("broker")) {
            spec.putObject("broker").put("cluster", "a");
        }
        var resource = new MortiseResources();
        resource.setMetadata(
                new ObjectMetaBuilder()
                        .withNamespace("apps")
                        .withName(name)
                        .withGeneration(1L)
                        .withResourceVersion("1")
                        .withCreationTimestamp("2026-01-01T00:00:00Z")
                        .build());
        resource.setSpec(spec);
        return resource;
    }
}
