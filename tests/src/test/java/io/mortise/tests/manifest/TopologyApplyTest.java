// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Manifests with tenants and AMQP's objects. Each test has its own tenant on one broker. */
@SuppressWarnings("NullAway.Init")
final class TopologyApplyTest {
    /** {@code $T} is the tenant. */
    static final String TENANT =
            "tenants: [{name: $T, quotas: {stored.bytes: 1GB, connections: 50}}]\n";

    static final String TOPOLOGY =
            """
            exchanges:
              - {name: events, type: topic, arguments: {alternate-exchange: lost}}
              - {name: lost, type: fanout, internal: true}
              - {name: sorted, type: headers}
            queues:
              - name: work
                arguments: {x-max-length: 100, x-single-active-consumer: true, text: '5'}
              - {name: log, arguments: {x-queue-type: stream}}
              - {name: matched, arguments: {own: {ratio: 0.5, list: [1, 'true', no, null, {a: false}]}}}
            bindings:
              - {source: events, destination: work, routingKey: 'order.#'}
              - {source: events, destination: sorted, destinationType: exchange, routingKey: '#'}
              - {source: sorted, destination: matched, arguments: {x-match: all, size: 5, urgent: true}}
              - {source: amq.fanout, destination: log}
            policies:
              - {name: ttl, pattern: '^work$', applyTo: queues, priority: -1, definition: {message-ttl: 3600000}}
            operatorPolicies:
              - {name: cap, pattern: '.*', applyTo: classic_queues, definition: {max-length: 5000}}
            """;

    private static final String USER =
            "users: [{name: app@$T, password: secret, role: administrator}]\n";
    private static final String NO_CHANGES = "no changes\n";
    private static final String NO_OBJECTS =
            "exchanges: []\nqueues: []\nbindings: []\npolicies: []\n";
    private static final String TOKEN_KEY = "k".repeat(40);
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir private static Path folder;
    private static SharedBroker broker;

    private String tenant = "";

    @BeforeAll
    static void start() throws Exception {
        broker =
                new SharedBroker(
                        folder,
                        EmbeddedBroker.builder(folder.resolve("data"))
                                .config(
                                        "plugins: {%s, auth-jwt: {secret: %s, groupsClaim: groups}}"
                                                .formatted(QuickPasswords.SETTING, TOKEN_KEY)),
                        "protocol-amqp",
                        "auth-jwt");
        broker.run(
                        "apply "
                                + broker.file(
                                        "users: [{name: ada, password: secret, role:"
                                                + " administrator}]"))
                .ok();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** Creates the tenant and its administrator in the same run as the given resources. */
    private void createTenant(String name, String text) throws IOException {
        tenant = name;
        run("apply", text + TENANT + USER).ok();
    }

    private Path file(String text) throws IOException {
        return broker.file(text.replace("$T", tenant) + "\ntenant: " + tenant);
    }

    private Outcome run(String command, String text) throws IOException {
        Outcome outcome = broker.run(command + " " + file(text));
        return new Outcome(
                outcome.exitCode(),
                outcome.out().replace(" in tenant " + tenant, ""),
                outcome.err());
    }

    private static String url() {
        return "http://127.0.0.1:" + broker.port("admin");
    }

    private Outcome runAs(String user, String command) {
        return Outcome.of(
                Map.of(
                        "MORTISE_URL",
                        url(),
                        "MORTISE_LOGIN",
                        user.replace("$T", tenant),
                        "MORTISE_PASSWORD",
                        "secret"),
                command.split(" ", -1));
    }

    private String export() {
        return broker.run("export --tenant " + tenant).ok();
    }

    private Connection connect() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(broker.port("amqp"));
        factory.setVirtualHost(tenant);
        factory.setUsername("app@" + tenant);
        factory.setPassword("secret");
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private static void publish(
            Channel channel, String exchange, String key, Map<String, Object> headers)
            throws Exception {
        channel.confirmSelect();
        channel.basicPublish(
                exchange,
                key,
                new AMQP.BasicProperties.Builder().headers(headers).build(),
                new byte[] {1});
        channel.waitForConfirmsOrDie(60_000);
    }

    private static void awaitMessages(Channel channel, String queue, int count) {
        Await.until(
                count + " messages in " + queue,
                () -> {
                    try {
                        return channel.messageCount(queue) == count;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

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
    void argumentsOfAClientKeepTheirTypesThroughAnExport() throws Exception {
        createTenant("types", "");
        Map<String, Object> arguments =
                new HashMap<>(
                        Map.of(
                                "int",
                                7,
                                "long",
                                Long.MIN_VALUE,
                                "flag",
                                false,
                                "real",
                                1e21,
                                "texts",
                                List.of("7", "true", "1e3", "null", "", "010"),
                                "table",
                                Map.of("b", List.of(1.5f, (short) 2), "a", Map.of()),
                                "time",
                                Date.from(Instant.ofEpochSecond(5)),
                                "price",
                                new BigDecimal("1.50"),
                                "bytes",
                                new byte[] {-1, 0},
                                "nan",
                                Double.NaN));
        arguments.put("void", null);
        try (Connection connection = connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, arguments);
            channel.queueBind("q", "amq.headers", "", arguments);
        }
        String export = export();
        JsonNode exported = new YAMLMapper().readTree(export);

        assertThat(exported.at("/queues/0/arguments"))
                .isEqualTo(exported.at("/bindings/0/arguments"))
                .isEqualTo(
                        JSON.readTree(
                                """
                                {"int": 7, "long": -9223372036854775808, "flag": false, "real": 1e21, "void": null,
                                 "texts": ["7", "true", "1e3", "null", "", "010"], "table": {"a": {}, "b": [1.5, 2]},
                                 "time": {"$timestamp": 5}, "price": {"$decimal": "1.50"}, "bytes": {"$binary": "/wA="},
                                 "nan": {"$double": "NaN"}}
                                """));
        String apply = "apply --prune --delete-data " + broker.file(export);
        Map<String, String> secrets = Map.of("PASSWORD_APP_TYPES", "secret");
        assertThat(broker.run(secrets, apply).ok()).isEqualTo(NO_CHANGES);
        // The client's binding has other widths of numbers than the file's.
        assertThat(run("apply --prune", "bindings: []").ok()).endsWith("1 change applied\n");
        assertThat(export()).contains("bindings: []");
        run("apply --prune --delete-data", "queues: []").ok();
        assertThat(broker.run(secrets, apply).ok()).endsWith("2 changes applied\n");
        assertThat(export()).isEqualTo(export);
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

            assertThat(run("apply", limits).ok())
                    .containsSubsequence("+ binding", "+ policy spare", "+ policy all");

            awaitMessages(channel, "dead", 1);
            awaitMessages(channel, "spared", 2);
        }
        assertThat(run("apply --prune", "policies: []").ok())
                .containsSubsequence("- policy all", "- policy spare");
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
    void exportThatIsCutOffAtAnyLineIsRefused() throws IOException {
        createTenant("truncated", "topics: [{name: ledger, configs: {retention.ms: -1}}]\n");
        String export = export();
        Map<String, String> secrets = Map.of("PASSWORD_APP_TRUNCATED", "secret");

        for (int end = export.indexOf('\n');
                end < export.length() - 1;
                end = export.indexOf('\n', end + 1)) {
            Path cut = broker.file(export.substring(0, end + 1));

            assertThat(broker.run(secrets, "apply " + cut).exits(2).err()).contains("is cut off");
        }
        assertThat(broker.run(secrets, "apply " + broker.file(export)).ok()).isEqualTo(NO_CHANGES);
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
    void emptyPrefixCannotPrune() throws IOException {
        createTenant("unset", "topics: [{name: bank}]\n");
        String text = "topics: [{name: shop}]\nprefix: ''";

        assertThat(run("apply --prune --delete-data", text).exits(2).err())
                .contains("line 2: prefix: is empty");

        assertThat(run("apply", text).ok()).isEqualTo("+ topic shop\n1 change applied\n");
        assertThat(export()).contains("name: bank");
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

    @Test
    void passwordThatNamesAVariableIsRefusedIfThatIsSet() throws IOException {
        createTenant("variable", "");
        String apply = "apply " + file("users: [{name: web@$T, password: $WEB}]");

        assertThat(broker.run(Map.of("WEB", "secret"), apply).exits(2).err())
                .contains("users[0].password: names an environment variable");

        assertThat(export()).doesNotContain("web@");
        assertThat(broker.run(apply).exits(0).err()).contains("looks like a variable");
    }

    @Test
    void rightsAreRevokedBeforeAUserCouldGainThemAndGrantedAfterOneLosesThem() throws IOException {
        createTenant("between", "rules: [{principal: 'Group:old', pattern: payroll}]\n");
        run(
                        "apply",
                        "users: [{name: u-leaver@$T, password: p, groups: [staff]}, {name:"
                                + " u-joiner@$T, password: p}]")
                .ok();
        String text =
                """
                users: [{name: u-joiner@$T, groups: [old]}, {name: app@$T, role: administrator}]
                rules: [{principal: 'Group:staff', pattern: payroll}]
                """;

        assertThat(run("apply --prune", text).ok())
                .containsSubsequence(
                        "- rule allow Group:old",
                        "~ user u-joiner",
                        "- user u-leaver",
                        "+ rule allow Group:staff");
    }

    @Test
    void tenantIsNeverWithoutBothUsersAndRulesDuringAnApply() throws IOException {
        createTenant("closed", "");

        assertThat(
                        run(
                                        "apply --prune",
                                        "users: []\nrules: [{principal: 'User:*', pattern: t}]")
                                .ok())
                .containsSubsequence("+ rule", "- user");
        assertThat(run("apply --prune", USER + "rules: []").ok())
                .containsSubsequence("+ user", "- rule");
    }

    @Test
    void denialThatWouldLockTheCallerOutIsRefused() throws IOException {
        createTenant(
                "locked", "rules: [{effect: deny, principal: 'Group:guests', pattern: '*'}]\n");
        String text = "topics: [{name: orders}]\nrules: [{effect: deny, %s}]";

        for (String denial :
                List.of(
                        "principal: 'User:*', resource: all, pattern: '*'",
                        "principal: 'User:app@$T', pattern: 'orders/#'",
                        "principal: 'User:*', resource: user, pattern: '*', operation: alter")) {
            assertThat(runAs("app@$T", "apply " + file(text.formatted(denial))).exits(2).err())
                    .contains("line 2: rules[0]: ", "would lock the caller out");
        }
        String joins =
                "topics: [{name: orders}]\n"
                        + "users: [{name: app@$T, role: administrator, groups: [guests]}]";
        assertThat(runAs("app@$T", "apply " + file(joins)).exits(2).err())
                .contains("users[0].groups: ", "would lock the caller out");

        for (String denial :
                List.of(
                        "principal: 'User:*', pattern: orders, operation: delete",
                        "principal: 'User:*', pattern: 'orders/+/secret'",
                        "principal: 'User:other', resource: all, pattern: '*'")) {
            assertThat(runAs("app@$T", "apply " + file(text.formatted(denial))).exits(0).err())
                    .isEmpty();
        }
        String remote = text.formatted("principal: 'User:*', pattern: '*', host: 10.0.0.0/8");
        assertThat(runAs("app@$T", "apply " + file(remote)).exits(0).err())
                .contains("also applies to the caller");
    }

    @Test
    void pruneKeepsTheRulesOfAGroupThatATokenGivesTheCaller() throws Exception {
        tenant = "default";
        run(
                        "apply",
                        """
                        rules:
                          - {principal: 'Group:ci-admins', resource: user, pattern: '*'}
                          - {principal: 'Group:ci-others', resource: user, pattern: '*'}
                        """)
                .ok();
        Map<String, String> login =
                Map.of("MORTISE_URL", url(), "MORTISE_TOKEN", token("ci", "ci-admins"));
        String[] prune = {"apply", "--prune", broker.file("prefix: ci-\nrules: []").toString()};

        Outcome pruned = Outcome.of(login, prune);

        assertThat(pruned.ok())
                .isEqualTo("- rule allow Group:ci-others all user literal *\n1 change applied\n");
        assertThat(pruned.err()).contains("Group:ci-admins", "applies to the caller");
    }

    private static String token(String user, String group) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims =
                "{\"sub\": \"%s\", \"groups\": [\"%s\"], \"exp\": 4102444800}"
                        .formatted(user, group);
        String content =
                base64.encodeToString("{\"alg\": \"HS256\"}".getBytes(UTF_8))
                        + "."
                        + base64.encodeToString(claims.getBytes(UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(TOKEN_KEY.getBytes(UTF_8), "HmacSHA256"));
        return content + "." + base64.encodeToString(mac.doFinal(content.getBytes(UTF_8)));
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
    void callersHaveTheirRightsInTheTenantAndAreAudited() throws Exception {
        createTenant(
                "rights",
                TOPOLOGY
                        + "rules: [{principal: 'User:dev@$T', resource: queue, patternType: prefix,"
                        + " pattern: dev-}]\n");
        run(
                        "apply",
                        "users: [{name: dev@$T, password: secret}, {name: eye@$T, password: secret,"
                                + " role: reader}]")
                .ok();

        String fresh = "{tenant: fresh, tenants: [{name: fresh}], queues: [{name: q}]}";

        runAs("eye@$T", "diff " + file(TOPOLOGY + TENANT)).exits(0);
        runAs(
                        "app@$T",
                        "apply "
                                + file(
                                        "policies: [{name: own, pattern: x, definition:"
                                                + " {max-length: 1}}]"))
                .ok();
        assertThat(
                        runAs(
                                        "app@$T",
                                        "apply "
                                                + file(
                                                        TOPOLOGY.replace("5000", "6000")
                                                                + "tenants: [{name: $T}, {name:"
                                                                + " routes}]"))
                                .exits(2)
                                .err())
                .contains(
                        "operatorPolicies[0]: the request concerns the whole broker",
                        "tenants[0].name: the request concerns the whole broker",
                        "tenants[1].name: user 'app@rights' can only use its own tenant");
        assertThat(
                        runAs(
                                        "dev@$T",
                                        "apply "
                                                + file(
                                                        "queues: [{name: dev-a, arguments:"
                                                            + " {x-dead-letter-exchange: lost}},"
                                                            + " {name: work}]"))
                                .exits(2)
                                .err())
                .contains("write the exchange 'lost'", "configure the queue 'work'")
                .doesNotContain("100");
        assertThat(runAs("ada", "apply " + broker.file(fresh)).exits(2).err())
                .contains("apply the section 'tenants' first");
        try (HttpAdminApi dev = api("dev@rights");
                HttpAdminApi eye = api("eye@rights");
                HttpAdminApi ada = api("ada");
                HttpAdminApi app = api("app@rights")) {
            JsonNode own =
                    JSON.readTree("{\"name\": \"dev-a\", \"arguments\": {\"x-max-length\": 3}}");
            JsonNode work = JSON.readTree("{\"name\": \"work\"}");
            assertThat(dev.send("PUT", "/topology/queues", own).path("changed").asBoolean())
                    .isTrue();
            assertThat(dev.send("PUT", "/topology/queues", own).path("changed").asBoolean())
                    .isFalse();
            assertThat(dev.send("GET", "/topology/queues", null).path("objects"))
                    .containsExactly(own);
            assertRefused(403, dev, "POST /topology/queues/delete", work);
            assertRefused(403, ada, "POST /topology/queues/delete?tenant=rights", work);
            assertRefused(
                    403,
                    dev,
                    "PUT /topology/bindings",
                    JSON.readTree("{\"source\": \"events\", \"destination\": \"dev-a\"}"));
            assertRefused(
                    403,
                    eye,
                    "POST /topology/policies/delete",
                    JSON.readTree("{\"name\": \"ttl\"}"));
            assertRefused(
                    403,
                    app,
                    "POST /topology/operatorPolicies/delete",
                    JSON.readTree("{\"name\": \"cap\"}"));
            assertRefused(409, app, "PUT /topology/queues", work);
            JsonNode page = eye.send("GET", "/topology/bindings?limit=3", null);
            assertThat(page.path("objects")).hasSize(3);
            String next =
                    AdminApi.withParameter(
                            "/topology/bindings", "after", page.path("next").asText());
            assertThat(eye.send("GET", next, null).path("objects").findValuesAsText("source"))
                    .containsExactly("sorted");
            assertThat(dev.send("POST", "/topology/queues/delete", own).path("changed").asBoolean())
                    .isTrue();

            assertThat(
                            ada.send("GET", "/audit?user=dev@rights", null)
                                    .path("events")
                                    .valueStream()
                                    .map(JsonNode::toString)
                                    .filter(it -> it.contains("/topology/queues")))
                    .hasSize(4)
                    .anySatisfy(it -> assertThat(it).contains("PUT", "dev-a", "x-max-length"))
                    .anySatisfy(it -> assertThat(it).contains("/delete", "dev-a"))
                    .anySatisfy(it -> assertThat(it).contains("/delete", "work", "403"));
        }
    }

    private static HttpAdminApi api(String user) {
        return new HttpAdminApi(
                url(), null, Login.password(user, "secret"), HttpAdminApi.USUAL_TIMEOUT);
    }

    private static void assertRefused(int status, HttpAdminApi api, String request, JsonNode body) {
        String[] words = request.split(" ", -1);
        assertThatThrownBy(() -> api.send(words[0], words[1], body))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        it -> assertThat(it.status()).as("%s: %s", request, it).isEqualTo(status));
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

    @Test
    void pluginOfAnEarlierReleaseIsNamed(@TempDir Path other) throws Exception {
        byte[] jar =
                TestBundle.of("protocol-amqp")
                        .version("0.6.0")
                        .kind("protocol", "io.mortise.spi.protocol.ProtocolProvider")
                        .spiRange("[0.1,0.2)")
                        .provider("made.Earlier")
                        .source(
                                "made.Earlier",
                                """
                                package made;
                                import io.mortise.spi.protocol.*;
                                public class Earlier implements ProtocolProvider, Protocol {
                                    public Protocol start(ProtocolContext context) { return this; }
                                    public boolean ready() { return true; }
                                    public void drain(long timeoutNanos) {}
                                    public void close() {}
                                }
                                """)
                        .bytes();
        try (var earlier = new SharedBroker(other, "")) {
            earlier.run("plugin install " + Files.write(other.resolve("amqp.jar"), jar)).ok();

            assertUnavailable(earlier, "default", "protocol-amqp is of a release before 0.7.0");
        }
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
