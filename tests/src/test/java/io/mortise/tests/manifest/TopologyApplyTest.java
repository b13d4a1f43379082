// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Applying tenants and AMQP's objects. */
final class TopologyApplyTest extends TenantFixture {
    @Test
    void appliedObjectsRouteAndASecondApplyChangesNothing() throws Exception {
        createTenant("routes", TOPOLOGY);
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            // The broker would refuse this if an argument had become text.
            channel.queueDeclare(
                    "work",
                    true,
                    false,
                    false,
                    Map.of("x-max-length", 100, "x-single-active-consumer", true));
            publish(channel, "events", "order.new", Map.of("size", "5", "urgent", true));
            publish(channel, "events", "order.new", Map.of("size", 5, "urgent", true));
            awaitMessages(channel, "work", 2);
            awaitMessages(channel, "matched", 1);
            String audit = broker.run("audit").ok();

            Outcome again =
                    run("apply --prune --delete-data", TOPOLOGY + TENANT + USER + "topics: []");

            assertThat(again.ok()).isEqualTo(NO_CHANGES);
            assertThat(again.err()).isEmpty();
            assertThat(broker.run("audit").ok()).isEqualTo(audit);
            assertThat(channel.messageCount("work")).isEqualTo(2);
            assertThat(broker.run("topic list --tenant routes").ok())
                    .contains("amq.default", "amq.exchange.events", "amq.queue.log");
            assertThat(export()).contains("topics: []");
        }
    }

    @Test
    void impossibleChangesAreRefusedByLineAndFieldBeforeAnythingChanges() throws Exception {
        createTenant("fixed", TOPOLOGY);
        String before = export();
        String text =
                """
                exchanges:
                  - name: events
                    type: direct
                    arguments: {alternate-exchange: lost}
                  - {name: fine}
                  - {name: odd, type: circle}
                  - {name: amq.mine}
                queues:
                  - name: work
                    arguments:
                      x-max-length: '100'
                      x-single-active-consumer: true
                  - {name: private}
                  - {name: bad, arguments: {x-message-ttl: soon}}
                  - {name: %s}
                bindings:
                  - {source: absent, destination: work}
                  - {source: fine, destination: log, arguments: {a: {$binary: '?'}}}
                  - {source: sorted, destination: matched}
                policies:
                  - {name: a, pattern: '(', definition: {max-length: 1}}
                  - {name: b, pattern: b, definition: {max-size: 1}}
                tenants: [{name: $T, quotas: {speed: 1}}, {name: default}]
                """
                        .formatted("q".repeat(256));
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("private", true, true, false, null);
            publish(channel, "", "work", Map.of());

            List<String> problems =
                    run("apply --prune --delete-data", text)
                            .exits(2)
                            .err()
                            .lines()
                            .skip(1)
                            .toList();

            assertThat(problems)
                    .zipSatisfy(
                            List.of(
                                    "line 3: exchanges[0].type: exchange 'events' cannot change"
                                            + " from topic to direct",
                                    "line 6: exchanges[2].type: unknown exchange type",
                                    "line 7: exchanges[3].name: names that begin with 'amq.'",
                                    "line 9: queues[0].arguments.text: queue 'work' cannot change"
                                            + " from '5' to none",
                                    "line 11: queues[0].arguments.x-max-length: queue 'work' cannot"
                                            + " change from 100 to '100'",
                                    "line 13: queues[1].name: queue 'private' belongs to its"
                                            + " clients",
                                    "line 14: queues[2].arguments: invalid arg 'x-message-ttl'",
                                    "line 15: queues[3].name: 'name' has more than 255 bytes",
                                    "line 17: bindings[0].source: there is no exchange 'absent'",
                                    "line 18: bindings[1].destination: queue 'log' is not declared,"
                                            + " and would be pruned",
                                    "line 18: bindings[1].arguments: AMQP cannot store",
                                    "line 19: bindings[2].source: exchange 'sorted' is not"
                                            + " declared",
                                    "line 19: bindings[2].destination: queue 'matched' is not"
                                            + " declared",
                                    "line 21: policies[0].pattern: ",
                                    "line 22: policies[1].definition: 'max-size' is not",
                                    "line 23: tenants[0].quotas.speed: unknown quota",
                                    "line 23: tenants[1].name: the tenant 'default' always exists"),
                            (actual, expected) ->
                                    assertThat(actual).contains("m.yaml " + expected));
            assertThat(export()).isEqualTo(before);
            awaitMessages(channel, "work", 1);
        }
    }

    @Test
    void newLimitFollowsItsDeadLetterRouteAndThePoliciesThatOutrankIt() throws Exception {
        createTenant("limited", "queues: [{name: cut}, {name: spared}]\n");
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            for (String queue : List.of("cut", "cut", "spared", "spared")) {
                publish(channel, "", queue, Map.of());
            }
            String limits =
                    """
                    exchanges: [{name: dead, type: fanout}]
                    queues: [{name: dead}]
                    bindings: [{source: dead, destination: dead}]
                    policies:
                      - {name: all, pattern: 'cut|spared', definition: {max-length: 1, dead-letter-exchange: dead}}
                      - {name: spare, pattern: spared, priority: 1, definition: {max-length: 9}}
                    """;

            assertThat(run("apply --delete-data", limits).ok())
                    .containsSubsequence("+ binding", "+ policy spare", "+ policy all");

            awaitMessages(channel, "dead", 1);
            awaitMessages(channel, "spared", 2);
        }
        assertThat(run("apply --prune", "policies: []").ok())
                .containsSubsequence("- policy all", "- policy spare");
    }

    @Test
    void planNamesTheChangesThatShortenRetention() throws IOException {
        String text =
                """
                topics: [{name: ledger, configs: {%s}}]
                queues: [{name: q}]
                policies: [{name: p, pattern: q, definition: {max-length: %d}}]
                """;
        createTenant("shorter", text.formatted("retention.ms: 30d", 10));

        assertThat(run("diff", text.formatted("retention.ms: -1", 11)).exits(1).err()).isEmpty();
        assertThat(run("apply", text.formatted("", 9)).exits(0).err())
                .contains(
                        "the retention of topic 'ledger' of tenant 'shorter' becomes shorter",
                        "(retention.ms: 2592000000 -> 604800000)",
                        "policy 'p' of tenant 'shorter' can shorten the retention",
                        "(max-length: 9)");
    }

    @Test
    void onlyDeleteDataLowersALimitWhereMessagesAreStored() throws Exception {
        String ledger = "topics: [{name: ledger, configs: {%s}}]\n";
        String policy = "policies: [{name: p, pattern: '%s', definition: {max-length: 1}}]\n";
        createTenant("stored", ledger.formatted("retention.ms: -1") + "queues: [{name: jobs}]\n");
        broker.run("publish ledger precious --tenant stored").ok();
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            publish(channel, "", "jobs", Map.of());
            publish(channel, "", "jobs", Map.of());
            awaitMessages(channel, "jobs", 2);
            run("apply", policy.formatted("^other")).ok();

            for (String text :
                    List.of(
                            ledger.formatted(""),
                            policy.formatted("^jobs$"),
                            policy.formatted("^x?jobs"))) {
                assertThat(run("apply", text).exits(2).err())
                        .contains("nothing was changed", "--delete-data");
                assertThat(run("diff", text).exits(1).err()).contains("--delete-data");
            }
            assertThat(channel.messageCount("jobs")).isEqualTo(2);

            run("apply --delete-data", ledger.formatted("") + policy.formatted("^jobs$")).ok();
            awaitMessages(channel, "jobs", 1);
        }
    }

    @Test
    void anUnsetPatternDoesNotExtendALimitToAllQueues() throws IOException {
        String text = "policies: [{name: %s, pattern: '%s', definition: {max-length: 1}}]\n";
        createTenant("unset-pattern", text.formatted("old", "^shop-"));

        assertThat(run("apply", text.formatted("old", "")).exits(2).err())
                .contains("pattern: is empty");
        assertThat(run("apply", text.formatted("shop-p", "") + "prefix: shop-").exits(2).err())
                .contains("outside the prefix: begin it with '^shop-'");
        run("apply", text.formatted("shop-p", "^shop-(a|b)") + "prefix: shop-").ok();
        run("apply", text.formatted("old", ".*")).ok();
        run("apply", text.formatted("exported", "")).ok();
    }

    @Test
    void planWarnsOfANewTenantThatIsNotDeclared() throws IOException {
        tenant = "DEFAULT";
        assertThat(run("diff", "topics: [{name: a}]").exits(1).err())
                .contains("tenant 'DEFAULT' is new");

        tenant = "declared";
        assertThat(run("apply", TENANT + "topics: [{name: a}]").exits(0).err()).isEmpty();
        assertThat(run("diff", "topics: [{name: b}]").exits(1).err()).isEmpty();
    }

    @Test
    void declaredTopicOfAStreamKeepsItsRetention() throws IOException {
        createTenant("retained", "queues: [{name: log, arguments: {x-queue-type: stream}}]\n");

        assertThat(run("apply", "topics: [{name: amq.queue.log, configs: {durability: OS}}]").ok())
                .contains("durability: default -> OS")
                .doesNotContain("retention");
    }

    @Test
    void newStreamDoesNotReplaceATopicWithMessages() throws IOException {
        createTenant("orphan", "topics: [{name: amq.queue.s, partitions: 1}]\n");
        broker.run("publish amq.queue.s precious --tenant orphan").ok();

        assertThat(
                        run("apply", "queues: [{name: s, arguments: {x-queue-type: stream}}]")
                                .exits(2)
                                .err())
                .contains("queues[0].name: the new stream would replace the topic");
    }

    @Test
    void quotasAndPoliciesChangeInPlaceUnlessTheTenantWasChosen() throws IOException {
        createTenant("limits", TOPOLOGY);
        String quotas = "tenants: [{name: $T, quotas: {connections: 60}}]\n";
        String edited = quotas + TOPOLOGY.replace("priority: -1, ", "").replace("5000", "6000");
        String chosen = "apply --prune --tenant limits";

        assertThat(run(chosen, TENANT + TOPOLOGY).ok()).isEqualTo(NO_CHANGES);
        assertThat(run(chosen, edited).exits(2).err())
                .contains(
                        "tenants[0].quotas: a manifest that is applied to a chosen tenant cannot"
                                + " change its quotas",
                        "cannot change its operator policies");
        assertThat(run(chosen, "operatorPolicies: []").exits(0).err())
                .contains("'cap' is not declared, but stays");
        assertThat(run(chosen, "tenants: [{name: unborn}]").exits(2).err())
                .contains("but the tenant 'limits' was chosen");
        assertThat(
                        broker.run(
                                        "apply --tenant unborn "
                                                + broker.file("tenants: [{name: unborn}]"))
                                .exits(2)
                                .err())
                .contains("cannot create that tenant");
        assertThat(broker.run("tenant list").ok()).doesNotContain("unborn");

        assertThat(run("apply", edited).ok().lines())
                .satisfiesExactlyInAnyOrder(
                        it ->
                                assertThat(it)
                                        .matches(
                                                "~ tenant limits \\(connections: 50 -> 60;"
                                                        + " stored.bytes: \\d+ -> none\\)"),
                        it -> assertThat(it).isEqualTo("~ policy ttl (priority: -1 -> 0)"),
                        it ->
                                assertThat(it)
                                        .isEqualTo(
                                                "~ operator policy cap (definition:"
                                                        + " {\"max-length\":5000} ->"
                                                        + " {\"max-length\":6000})"),
                        it -> assertThat(it).isEqualTo("3 changes applied"));
        run("diff --prune", edited).exits(0);
    }

    @Test
    void stoppedPluginIsNamedAndItsObjectsAndTopicsStay() throws IOException {
        createTenant("stopped", TOPOLOGY);
        String before = export();
        broker.run("plugin stop protocol-amqp").ok();
        try {
            assertUnavailable(broker, "stopped", "the plugin protocol-amqp does not run");
        } finally {
            broker.run("plugin start protocol-amqp").ok();
        }
        assertThat(export()).isEqualTo(before);
    }

    private static void assertUnavailable(SharedBroker target, String tenant, String cause)
            throws IOException {
        String apply = "apply --prune --delete-data --tenant " + tenant + " ";
        assertThat(
                        target.run(apply + target.file("topics: [{name: t}]\nqueues: [{name: q}]"))
                                .exits(2)
                                .err())
                .contains("line 2: queues[0]: cannot apply queues: ", cause);

        Outcome without = target.run(apply + target.file("topics: [{name: t}]\n" + NO_OBJECTS));
        assertThat(without.ok()).startsWith("+ topic t").endsWith("1 change applied\n");
        assertThat(without.err()).contains("not pruned", cause);
        assertThat(target.run(apply + target.file("topics: []")).ok())
                .startsWith("- topic t")
                .endsWith("1 change applied\n");

        Outcome export = target.run("export --tenant " + tenant);
        assertThat(export.ok())
                .startsWith("# AMQP's exchanges")
                .contains(cause)
                .doesNotContain("queues:");
        assertThat(export.err()).contains("not exported", cause);
    }
}
