// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.manifest.Manifest;
import io.mortise.manifest.Plan;
import io.mortise.manifest.Pruning;
import io.mortise.manifest.client.HttpAdminApi;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests that pruning deletes only undeclared, unused resources within its scope. */
final class PruningTest extends TenantFixture {
    @Test
    void pruneStaysWithinItsScopeAndKeepsMessagesAndObjectsOfClients() throws Exception {
        String all =
                """
                exchanges: [{name: a-old}, {name: a-shared}, {name: a-watched}, {name: a-history, type: x-recent-history}, {name: b-other}]
                queues: [{name: a-old}, {name: a-log, arguments: {x-queue-type: stream}}, {name: b-other}]
                bindings:
                  - {source: a-old, destination: a-old, routingKey: k}
                  - {source: a-history, destination: a-old}
                  - {source: a-shared, destination: b-other}
                policies: [{name: a-old, pattern: x, definition: {max-length: 1}}, {name: b-other, pattern: x, definition: {max-length: 1}}]
                """;
        createTenant("neighbour", all);
        String neighbour = export();
        createTenant("pruned", all);
        String others = broker.run("export --tenant pruned --prefix b-").ok();
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("a-exclusive", true, true, false, null);
            channel.queueDeclare("a-auto", true, false, true, null);
            channel.queueDeclare("a-transient", false, false, false, null);
            String named = channel.queueDeclare("", true, false, false, null).getQueue();
            channel.exchangeDeclare("a-auto", "fanout", true, true, null);
            channel.queueBind("a-exclusive", "a-watched", "k");
            channel.queueBind(named, "amq.direct", "k");
            channel.queueBind("a-auto", "a-auto", "");
            publish(channel, "a-old", "k", Map.of());
            String none = "prefix: a\ntopics: []\ntenants: []\n" + NO_OBJECTS;

            assertThat(run("apply", none).ok()).isEqualTo(NO_CHANGES);
            Outcome pruned = run("apply --prune", none);

            assertThat(pruned.ok().lines())
                    .containsExactly(
                            "- binding a-old -> queue a-old (routingKey: k)",
                            "- exchange a-old",
                            "2 changes applied");
            assertThat(pruned.err())
                    .contains(
                            "queue 'a-old' of",
                            "queue 'a-log' of",
                            "exchange 'a-history' of",
                            "queue 'b-other' is bound",
                            "queue 'a-exclusive' is bound")
                    .doesNotContain("amq.");
            awaitMessages(channel, "a-old", 1);

            assertThat(run("apply --prune --delete-data", none).ok().lines())
                    .containsExactlyInAnyOrder(
                            "- binding a-history -> queue a-old",
                            "- exchange a-history",
                            "- queue a-old",
                            "- queue a-log",
                            "- policy a-old",
                            "5 changes applied");
            assertThat(export())
                    .doesNotContain(
                            "a-old",
                            "a-log",
                            "a-history",
                            "a-auto",
                            "a-exclusive",
                            "a-transient",
                            "amq.");
            publish(channel, "a-watched", "k", Map.of());
            publish(channel, "amq.direct", "k", Map.of());
            publish(channel, "a-auto", "", Map.of());
            publish(channel, "", "a-transient", Map.of());
            List.of("a-exclusive", named, "a-auto", "a-transient")
                    .forEach(queue -> awaitMessages(channel, queue, 1));
        }
        assertThat(broker.run("export --tenant pruned --prefix b-").ok())
                .isEqualTo(others)
                .contains("destination: b-other");
        assertThat(broker.run("export --tenant neighbour").ok()).isEqualTo(neighbour);
        assertThat(broker.run("apply --prune --delete-data " + broker.file("tenants: []")).ok())
                .isEqualTo(NO_CHANGES);
    }

    @Test
    void pruneDiscardsNoMessageThatArrivedAfterItsPlan() throws Exception {
        createTenant("late", "topics: [{name: old, partitions: 1}]\nqueues: [{name: idle}]\n");
        try (HttpAdminApi api = api("app@late");
                Connection connection = connect()) {
            Channel channel = connection.createChannel();
            JsonNode message = JSON.createObjectNode().put("topic", "old").put("value", "x");
            api.send("POST", "/messages", message);
            publish(channel, "", "idle", Map.of());
            Plan topics = pruning(api, "topics: []");
            Plan queues = pruning(api, "queues: []");
            api.send("POST", "/messages", message);
            publish(channel, "", "idle", Map.of());

            assertThat(topics.warnings().toString()).contains("topic 'old' has 1 messages");
            assertThatThrownBy(() -> topics.apply(_ -> {})).hasMessageContaining("has 2 messages");
            assertThatThrownBy(() -> queues.apply(_ -> {})).hasMessageContaining("has 2 messages");
            assertThat(pruning(api, "topics: []\nqueues: []").apply(_ -> {})).hasSize(2);
        }
    }

    private static Plan pruning(HttpAdminApi api, String text) {
        return Plan.of(
                Manifest.parse("late", text), api, (_, _, name) -> name, new Pruning(true, true));
    }

    @Test
    void pruneKeepsWhatStoredMessagesNeed() throws IOException {
        String low =
                "{name: low, pattern: q, definition: {max-length: 1, dead-letter-exchange:"
                        + " by-policy}}";
        createTenant(
                "needed",
                """
                exchanges: [{name: by-queue}, {name: by-policy}, {name: next}, {name: history, type: x-recent-history}]
                queues: [{name: q, arguments: {x-dead-letter-exchange: by-queue}}, {name: dead}]
                bindings:
                  - {source: by-queue, destination: next, destinationType: exchange}
                  - {source: next, destination: dead}
                  - {source: history, destination: q}
                policies: [{name: high, pattern: q, priority: 1, definition: {max-length: 9}}, %s]
                """
                        .formatted(low));

        Outcome hidesLimit = run("apply --prune", "policies: [" + low + "]");

        assertThat(hidesLimit.ok()).isEqualTo(NO_CHANGES);
        assertThat(hidesLimit.err()).contains("policy 'high' of");
        assertThat(run("apply --prune", NO_OBJECTS).ok()).isEqualTo(NO_CHANGES);
        assertThat(run("diff --prune", "bindings: []").exits(1).out()).doesNotContain("history");
        assertThat(run("apply --prune --delete-data", NO_OBJECTS).ok())
                .endsWith("11 changes applied\n");
    }

    @Test
    void pruneKeepsTheAlternateExchangesOfThoseThatStay() throws Exception {
        String kept =
                """
                queues: [{name: rest}]
                policies: [{name: p, pattern: '^plain$', applyTo: exchanges, definition: {alternate-exchange: by-policy}}]
                exchanges:
                  - {name: events, arguments: {alternate-exchange: first}}
                  - {name: plain}
                """;
        createTenant(
                "alternate",
                kept
                        + """
                          - {name: first, arguments: {alternate-exchange: second}}
                          - {name: second, type: fanout}
                          - {name: by-policy, type: fanout}
                          - {name: of-new}
                          - {name: old, arguments: {alternate-exchange: of-old}}
                          - {name: of-old}
                        bindings: [{source: second, destination: rest}, {source: by-policy, destination: rest}]
                        """);
        String added = "  - {name: new, arguments: {alternate-exchange: of-new}}\n";

        Outcome pruned = run("apply --prune", kept + added + "bindings: []");

        assertThat(pruned.ok().lines().filter(it -> it.startsWith("-")))
                .containsExactlyInAnyOrder("- exchange old", "- exchange of-old");
        assertThat(pruned.err()).contains("'first' of", "'second' of", "'by-policy' of");
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            publish(channel, "events", "unbound", Map.of());
            publish(channel, "plain", "unbound", Map.of());
            awaitMessages(channel, "rest", 2);
        }
    }

    @Test
    void emptyPrefixCannotPrune() throws IOException {
        createTenant("unset", "topics: [{name: bank}]\n");
        String text = "topics: [{name: shop}]\nprefix: ''";

        assertThat(run("apply --prune --delete-data", text).exits(2).err())
                .contains("line 2: prefix: is empty");

        assertThat(run("apply", text).ok()).isEqualTo("+ topic shop\n1 change applied\n");
        assertThat(export()).contains("name: bank");
    }

    @Test
    void exportWithAnEmptyPrefixCannotPrune() throws IOException {
        createTenant("blank", "topics: [{name: shop}]\n");
        Outcome blank = broker.run("export --tenant blank --keep-passwords --prefix=").exits(0);
        Path whole = broker.file(broker.run("export --tenant blank --keep-passwords").ok());
        run("apply", "topics: [{name: bank}]").ok();

        assertThat(blank.err()).contains("warning: the prefix is empty");
        assertThat(blank.out()).contains("tenant: blank\nprefix: ''\n", "name: shop");
        Path file = broker.file(blank.out());
        assertThat(broker.run("apply --prune --delete-data " + file).exits(2).err())
                .contains("prefix: is empty");
        assertThat(broker.run("apply " + file).ok()).isEqualTo(NO_CHANGES);
        assertThat(export()).contains("name: bank");

        assertThat(broker.run("apply --prune --delete-data " + whole).ok())
                .contains("- topic bank");
    }

    @Test
    void directoryCannotPruneWhatItsSubdirectoriesDeclare(@TempDir Path git) throws IOException {
        createTenant("nested", "topics: [{name: shop}, {name: bank}, {name: old}]\n");
        Path teams = Files.createDirectories(git.resolve("teams/eu"));
        Files.writeString(git.resolve("shop.yaml"), "topics: [{name: shop}]");
        Files.writeString(teams.resolve("bank.yaml"), "\uFEFFtopics:\r\n  - name: bank\r\n");
        Files.writeString(git.resolve("teams/pipeline.yaml"), "steps: []");
        Files.writeString(Files.createDirectory(git.resolve(".git")).resolve("a.yaml"), "[");
        Files.createSymbolicLink(teams.resolve("loop"), git);
        String prune = "apply --prune --delete-data --tenant nested " + git;

        assertThat(broker.run(prune).exits(2).err())
                .contains("bank.yaml: subdirectories are not read")
                .doesNotContain("pipeline.yaml");

        assertThat(broker.run("apply --tenant nested " + git).ok()).isEqualTo(NO_CHANGES);
        assertThat(broker.run(prune + " " + teams).ok())
                .isEqualTo("- topic old in tenant nested\n1 change applied\n");
    }
}
