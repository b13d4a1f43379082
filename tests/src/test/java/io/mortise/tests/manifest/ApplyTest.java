// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.manifest.ApplyException;
import io.mortise.manifest.Change;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.Plan;
import io.mortise.manifest.Pruning;
import io.mortise.manifest.SecretResolver;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.MqttUser;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/** {@code export}, {@code diff} and {@code apply}. Each test has its own tenant on one broker. */
@SuppressWarnings("NullAway.Init")
@Tag("system")
final class ApplyTest {
    private static final String NO_CHANGES = "no changes\n";

    /** Has every kind of resource and every kind of secret. {@code $T} is the tenant. */
    private static final String EVERYTHING =
            """
            topics:
              - {name: orders, partitions: 2, configs: {retention.ms: 7d, cleanup.policy: [compact, delete]}}
              - name: no
              - name: 010
            users:
              - {name: shop@$T, password: hunter2-shop, groups: [staff]}
              - {name: boss@$T, password: hunter2-boss, role: administrator}
              - {name: trader@$T, signingSecret: hunter2-trader}
            rules:
              - {principal: 'Group:staff', resource: all, pattern: '*'}
              - {effect: deny, principal: 'User:*', pattern: 'orders/+/größe', operation: write, host: 10.0.0.0/8}
              - {principal: 'User:shop@$T', patternType: literal, pattern: 'a*b', resource: queue}
            connectors:
              - name: sink-$T
                plugin: connector-jdbc
                topics: [orders]
                paused: true
                settings:
                  connection.url: jdbc:postgresql://localhost/shop
                  connection.password: hunter2-db
                  pk.fields: id
                  batch.linger.ms: 1s
            """;

    @TempDir private static Path folder;
    private static SharedBroker broker;

    private String tenant = "";

    @BeforeAll
    static void start() throws Exception {
        broker = new SharedBroker(folder, "", "protocol-amqp");
        broker.run(
                        "apply "
                                + broker.file(
                                        "users: [{name: ada, password: hers, role:"
                                                + " administrator}]"))
                .ok();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private void createTenant(String name) {
        tenant = name;
        broker.run("tenant create " + name).ok();
    }

    /** Returns a file for this test's tenant. Its lines have the numbers of the text's. */
    private Path file(String text) throws IOException {
        return broker.file(text.replace("$T", tenant) + "\ntenant: " + tenant);
    }

    private Outcome run(String command, String text) throws IOException {
        Outcome outcome = broker.run(command + " " + file(text));
        assertThat(outcome.out() + outcome.err()).doesNotContain("hunter2");
        return new Outcome(
                outcome.exitCode(),
                outcome.out().replace(" in tenant " + tenant, ""),
                outcome.err());
    }

    private String export() {
        return broker.run("export --tenant " + tenant).ok();
    }

    private static String url() {
        return "http://127.0.0.1:" + broker.port("admin");
    }

    private static Map<String, String> login(String user, String password) {
        return Map.of("MORTISE_URL", url(), "MORTISE_LOGIN", user, "MORTISE_PASSWORD", password);
    }

    private Outcome runAs(String user, String password, String command, String text)
            throws IOException {
        return Outcome.of(login(user, password), (command + " " + file(text)).split(" ", -1));
    }

    @Test
    void diffExitsWithOneForDifferencesZeroForNoneAndTwoForAnError() throws IOException {
        createTenant("codes");
        String topic = "topics: [{name: a, partitions: 2}]";

        assertThat(run("diff", topic).exits(1).out()).isEqualTo("+ topic a (partitions: 2)\n");
        assertThat(run("apply", topic).ok())
                .isEqualTo("+ topic a (partitions: 2)\n1 change applied\n");
        assertThat(run("diff", topic).ok()).isEmpty();
        assertThat(run("diff", "topics: [").exits(2).err()).contains("invalid YAML");
        assertThat(broker.run("diff " + folder.resolve("absent.yaml")).exits(2).err())
                .contains("there is no file");
        assertThat(runAs("ada", "wrong", "diff", topic).exits(2).err())
                .contains("refused the login");
        assertThat(
                        Outcome.of(
                                        Map.of(),
                                        "diff",
                                        file(topic).toString(),
                                        "--data",
                                        folder.toString())
                                .exits(2)
                                .err())
                .contains("no broker runs");
    }

    @Test
    void secondApplyChangesNothingAndDisconnectsNoClient() throws IOException {
        createTenant("twice");
        run("diff", EVERYTHING).exits(1);
        run("apply", EVERYTHING).ok();
        try (var shop =
                MqttUser.connect(broker.port("mqtt"), "shop", "shop@twice", "hunter2-shop")) {
            String audit = broker.run("audit").ok();

            assertThat(run("apply --prune --delete-data", EVERYTHING).ok()).isEqualTo(NO_CHANGES);

            assertThat(broker.run("audit").ok()).isEqualTo(audit).doesNotContain("hunter2");
            assertThat(run("apply", EVERYTHING.replace("[staff]}", "[staff, night]}")).ok())
                    .startsWith("~ user shop@twice (groups: [staff] -> [night, staff])\n1 change");
            assertThat(shop.mayWrite("orders/1")).isTrue();
            assertThat(run("apply", EVERYTHING.replace("hunter2-shop", "hunter2-new")).ok())
                    .contains("~ user shop@twice (password; groups");
            Await.until("the end of the connection", () -> !shop.client().getState().isConnected());
        }
    }

    @Test
    void changesAreMadeInPlace() throws IOException {
        createTenant("edits");
        run("apply", EVERYTHING).ok();
        String edited =
                EVERYTHING
                        .replace("partitions: 2", "partitions: 3")
                        .replace("7d, cleanup.policy: [compact, delete]", "1d")
                        .replace("role: administrator", "role: reader")
                        .replace("hunter2-trader", "hunter2-other")
                        .replace("hunter2-db", "hunter2-rotated")
                        .replace("batch.linger.ms: 1s", "")
                        .replace("[orders]", "[orders, no]");

        assertThat(run("apply", edited).ok().lines())
                .containsExactlyInAnyOrder(
                        "~ topic orders (partitions: 2 -> 3; cleanup.policy: compact,delete ->"
                                + " default; retention.ms: 604800000 -> 86400000)",
                        "~ user boss@edits (role: administrator -> reader)",
                        "~ user trader@edits (signingSecret)",
                        "~ connector sink-edits (topics: [orders] -> [orders, no]; batch.linger.ms"
                                + " removed; connection.password changed)",
                        "4 changes applied");
        run("diff --prune --delete-data", edited).exits(0);
    }

    @Test
    void connectorIsPausedAndResumed() throws IOException {
        createTenant("pauses");
        String text =
                """
                topics: [{name: in}, {name: out}]
                connectors: [{name: copy-$T, plugin: connector-copy, topics: [in], settings: {output.topic: out}, paused: %s}]
                """;
        run("apply", text.formatted(false)).ok();

        assertThat(run("apply", text.formatted(true)).ok()).contains("copy-pauses (paused)");
        assertThat(export()).contains("paused: true");
        assertThat(run("apply", text.formatted(false)).ok()).contains("copy-pauses (resumed)");
        assertThat(export()).doesNotContain("paused");
    }

    @Test
    void everyProblemIsReportedByLineAndFieldBeforeAnythingChanges() throws IOException {
        createTenant("whole");
        run("apply", EVERYTHING).ok();
        String before = export();
        String text =
                """
                topics:
                  - name: fine
                  - name: orders
                    partitions: 1
                  - name: bad name
                  - name: a.b
                    configs:
                      retention.ms: soon
                  - name: a_b
                users:
                  - {name: new@$T}
                  - {name: env@$T, password: '${env:NOT_SET}'}
                  - {name: ada, password: hunter2}
                rules:
                  - {principal: 'User:a', pattern: 'team-*'}
                connectors:
                  - {name: sink-$T, plugin: connector-copy}
                  - {name: absent-$T, plugin: connector-absent}
                  - name: copy-$T
                    plugin: connector-copy
                    topics: [orders]
                    settings: {output.topic: fine,
                      tasks.max: many}
                """;

        assertThat(run("apply", text).exits(2).err().lines().skip(1))
                .zipSatisfy(
                        List.of(
                                "line 4: topics[1].partitions: topic 'orders' has 2 partitions",
                                "line 5: topics[2].name: topic name 'bad name' is not",
                                "line 8: topics[3].configs.retention.ms: ",
                                "line 9: topics[4].name: topic 'a_b' collides with 'a.b'",
                                "line 11: users[0].name: there is no user 'new@whole'; a new one"
                                        + " needs a password",
                                "line 12: users[1].password: the environment variable NOT_SET is"
                                        + " not set",
                                "line 13: users[2].name: another tenant has a user 'ada'",
                                "line 15: rules[0]: pattern 'team-*'",
                                "line 17: connectors[0].plugin: cannot change from"
                                        + " 'connector-jdbc'",
                                "line 18: connectors[1].plugin: ",
                                "line 23: connectors[2].settings.tasks.max: "),
                        (actual, expected) -> assertThat(actual).contains("m.yaml " + expected));
        assertThat(export()).isEqualTo(before);
    }

    @Test
    void pruneStaysWithinTenantPrefixAndSectionsAndKeepsData() throws IOException {
        String all =
                """
                topics: [{name: a-kept}, {name: a-old}, {name: b-other}]
                users: [{name: a-old@$T, password: p, role: reader}, {name: b-other@$T, password: p}]
                rules: [{principal: 'User:a-old@$T', pattern: x}, {principal: 'User:b-other@$T', pattern: a-old}]
                connectors:
                  - {name: a-$T, plugin: connector-copy, topics: [a-kept], settings: {output.topic: a-old}, paused: true}
                  - {name: b-$T, plugin: connector-copy, topics: [a-kept], settings: {output.topic: a-old}, paused: true}
                """;
        createTenant("neighbour");
        run("apply", all).ok();
        String neighbour = export();
        createTenant("pruned");
        run("apply", all).ok();
        String others = broker.run("export --tenant pruned --prefix b-").ok();
        broker.run("publish a-old precious --tenant pruned").ok();
        String few = "prefix: a-\ntopics: [{name: a-kept}]\nusers: []\nrules: []\nconnectors: []";

        assertThat(run("apply", few).ok()).isEqualTo(NO_CHANGES);
        assertThat(run("apply --prune", "prefix: a-\ntopics: []").ok()).isEqualTo(NO_CHANGES);
        assertThat(run("apply --delete-data", few).ok()).isEqualTo(NO_CHANGES);
        Outcome pruned = run("apply --prune", few);

        assertThat(pruned.ok().lines())
                .containsExactly(
                        "- connector a-pruned",
                        "- user a-old@pruned",
                        "- rule allow User:a-old@pruned all topic literal x",
                        "3 changes applied");
        assertThat(pruned.err()).contains("topic 'a-old'", "stays");
        assertThat(broker.run("acl list --tenant pruned").ok()).doesNotContain("User:a-old");
        assertThat(broker.run("consume a-old --last 1 --tenant pruned").ok()).contains("precious");
        assertThat(run("apply --prune --delete-data", few).ok())
                .isEqualTo("- topic a-old\n1 change applied\n");
        assertThat(broker.run("export --tenant pruned --prefix b-").ok())
                .isEqualTo(others)
                .contains("b-other");
        assertThat(broker.run("export --tenant neighbour").ok()).isEqualTo(neighbour);
    }

    @Test
    void denialsAreAddedFirstAndRemovedLast() throws IOException {
        createTenant("order");
        String text =
                """
                users: [{name: u@$T, password: p}]
                rules: [{principal: 'User:u@$T', pattern: a}, {effect: deny, principal: 'User:*', pattern: a/secret}]
                """;

        assertThat(run("apply", text).ok())
                .containsSubsequence("+ rule deny", "+ rule allow", "+ user");
        assertThat(run("apply --prune", "users: []\nrules: []").ok())
                .containsSubsequence("- user", "- rule allow", "- rule deny");
    }

    @Test
    void declaredRuleSurvivesTheRemovalOfARoleThatIncludesIt() throws IOException {
        createTenant("roles");
        String text =
                "users: [{name: u@$T, password: p%s}]\n"
                        + "rules: [{principal: 'User:u@$T', pattern: '*'}]";
        run("apply", text.formatted(", role: operator")).ok();

        assertThat(run("apply", text.formatted("")).ok())
                .startsWith("~ user u@roles (role: operator -> none)\n1 change");

        run("diff --prune", text.formatted("")).exits(0);
        assertThat(export()).contains("resource: topic").doesNotContain("role:", "resource: queue");
    }

    @Test
    void callerKeepsItsAccessAndChangesItsOwnPasswordLast() throws IOException {
        createTenant("self");
        run(
                        "apply",
                        "users: [{name: me@$T, password: old, role: administrator}, {name:"
                                + " other@$T, password: p}]")
                .ok();

        assertThat(runAs("me@self", "old", "apply", "users: [{name: me@$T}]").exits(2).err())
                .contains("users[0].role: the caller would lose its role");
        Outcome pruned = runAs("me@self", "old", "apply --prune", "users: []\nrules: []");
        assertThat(pruned.ok()).isEqualTo("- user other@self in tenant self\n1 change applied\n");
        assertThat(pruned.err()).contains("stays because it is the caller");
        String rotated =
                "users: [{name: me@$T, password: new, role: administrator}, {name: third@$T,"
                        + " password: p}]";
        assertThat(runAs("me@self", "old", "apply", rotated).ok())
                .containsSubsequence("+ user third", "~ user me");
        runAs("me@self", "new", "diff", rotated).exits(0);
    }

    @Test
    void directoryOfWindowsFilesWithSeveralDocumentsIsOneManifest() throws IOException {
        createTenant("files");
        Path directory = Files.createDirectory(folder.resolve("windows"));
        Files.writeString(directory.resolve("password.txt"), "hunter2\r\n");
        Files.writeString(
                directory.resolve("b.yml"),
                "topics: [{name: wide}]\r\n",
                java.nio.charset.StandardCharsets.UTF_16);
        Files.writeString(
                directory.resolve("a.yaml"),
                """
                \uFEFFx-two: &two {partitions: 2}
                topics: [{name: no, <<: *two}]
                ---
                topics: [{name: 010}]
                users: [{name: u@files, password: '${file:password.txt}'}]
                """
                        .replace("\n", "\r\n"));
        String command = "apply --prune --delete-data --tenant files " + directory;

        assertThat(broker.run(command).ok())
                .contains("topic no in tenant files (partitions: 2)", "topic 010 ", "topic wide ");

        assertThat(broker.run(command).ok()).isEqualTo(NO_CHANGES);
        MqttUser.connect(broker.port("mqtt"), "u", "u@files", "hunter2").close();
    }

    @Test
    void aSecretFileThatEveryUserCanReadIsRefused(@TempDir Path open) throws IOException {
        createTenant("modes");
        Path password = Files.writeString(open.resolve("password"), "hunter2");
        Path manifest =
                Files.writeString(
                        open.resolve("users.yaml"),
                        "users: [{name: u@modes, password: '${file:password}'}]");
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-r--r--"));
        String command = "apply --tenant modes " + manifest;

        assertThat(broker.run(command).exits(2).err()).contains("chmod o-rwx " + password);

        Files.setPosixFilePermissions(password, PosixFilePermissions.fromString("rw-r-----"));
        broker.run(command).ok();
        MqttUser.connect(broker.port("mqtt"), "u", "u@modes", "hunter2").close();
    }

    @Test
    void exportOfAUserWithFewerRightsSaysSoAndHasNoEmptySectionForWhatIsHidden()
            throws IOException {
        createTenant("partial");
        run("apply", EVERYTHING).ok();

        for (String user : List.of("boss", "shop")) {
            Outcome export = exportAs(user + "@partial", "hunter2-" + user, "s");

            assertThat(export.exits(0).err()).contains("connectors that user '" + user);
            assertThat(export.out())
                    .contains("# this export has only")
                    .doesNotContain("connectors:", "users: []", "rules: []");
        }
    }

    @Test
    void partialExportCannotPruneWhatItsUserCouldNotSee() throws IOException {
        createTenant("hidden");
        String resources =
                """
                topics: [{name: t-seen}, {name: t-unseen}]
                users: [{name: shop@$T, password: hunter2}]
                rules:
                  - {principal: 'User:shop@$T', resource: all, pattern: '*'}
                  - {effect: deny, principal: 'User:shop@$T', pattern: t-unseen}
                """;
        run("apply", resources).ok();
        String export = exportAs("shop@hidden", "hunter2", "t-").exits(0).out();
        assertThat(export).contains("t-seen").doesNotContain("t-unseen");
        Path file = broker.file(export);

        assertThat(broker.run("apply --prune --delete-data " + file).exits(2).err())
                .contains("partial: true");

        assertThat(broker.run("apply " + file).ok()).isEqualTo(NO_CHANGES);
        assertThat(export()).contains("t-unseen").doesNotContain("partial");
    }

    private static Outcome exportAs(String user, String password, String prefix) {
        return Outcome.of(login(user, password), "export", "--prefix", prefix);
    }

    @Test
    void exportReplacesASettingWithAPasswordInsideIt() throws IOException {
        createTenant("inside");
        String connector =
                "  - {name: %s, plugin: connector-jdbc, topics: [t], paused: true, settings:"
                        + " {pk.fields: id, connection.url: 'jdbc:postgresql://%s'}}\n";
        run(
                        "apply",
                        "connectors:\n"
                                + connector.formatted("query", "localhost/db?password=hunter2")
                                + connector.formatted("login", "ann:hunter2@localhost/db")
                                + connector.formatted("plain", "localhost:5432/db?user=a@b"))
                .ok();

        assertThat(export())
                .doesNotContain("hunter2")
                .contains(
                        "${env:MORTISE_SECRET_QUERY_CONNECTION_URL}", "localhost:5432/db?user=a@b");
    }

    @Test
    void exportHasReferencesAndGivesTheSameExportOnAnEmptyBroker(@TempDir Path other)
            throws Exception {
        tenant = "trip";
        run("apply", EVERYTHING + TenantFixture.TENANT + TenantFixture.TOPOLOGY).ok();
        String export = export();
        Path file = broker.file(export);
        Map<String, String> secrets =
                Map.of(
                        "PASSWORD_SHOP_TRIP",
                        "a",
                        "PASSWORD_BOSS_TRIP",
                        "b",
                        "SIGNING_SECRET_TRADER_TRIP",
                        "c");

        assertThat(export)
                .doesNotContain("hunter2", "***")
                .contains("name: 'no'", "name: '010'", "role: administrator")
                .contains(
                        "stored.bytes: ",
                        "x-max-length: 100\n",
                        "text: '5'",
                        "priority: -1",
                        "name: cap",
                        "destinationType: exchange");
        assertThat(ManifestSchemaTest.accepts(export)).isTrue();
        try (var empty = new BrokerProcess(other, QuickPasswords.CONFIG)) {
            empty.under("env", "MORTISE_SECRET_SINK_TRIP_CONNECTION_PASSWORD=d").start();

            String[] apply = {"apply", file.toString(), "--data", empty.data().toString()};

            assertThat(Outcome.of(secrets, apply).exits(0).err())
                    .contains("the broker has no user and no rule");

            assertThat(empty.launcher("export", "--tenant", "trip"))
                    .isEqualToIgnoringNewLines(export);
            assertThat(Outcome.of(secrets, apply).ok()).isEqualTo(NO_CHANGES);
            Path none = file("users: []\nrules: []");
            assertThat(
                            Outcome.of(
                                            Map.of(),
                                            "apply",
                                            none.toString(),
                                            "--prune",
                                            "--data",
                                            empty.data().toString())
                                    .exits(2)
                                    .err())
                    .contains("last user and rule");
        }
    }

    @Test
    void programAppliesATreeWithItsOwnSecretsAndResumesAfterAFailure() throws IOException {
        createTenant("program");
        Manifest manifest =
                Manifest.of(
                                "spec",
                                new ObjectMapper()
                                        .readTree(
                                                """
                                                {"topics": [{"name": "t"}], "users": [{"name": "u@program", "password": "${secret:shop/key}"}]}
                                                """))
                        .inTenant("program");
        SecretResolver secrets = (source, scheme, name) -> source + scheme + name;
        var lost =
                new HttpAdminApi(
                        url(),
                        null,
                        Login.token(broker.token().strip()),
                        HttpAdminApi.USUAL_TIMEOUT);
        Plan plan = Plan.of(manifest, lost, secrets, Pruning.NONE);

        ApplyException stopped =
                catchThrowableOfType(ApplyException.class, () -> plan.apply(_ -> lost.close()));

        assertThat(stopped.isTemporary()).isTrue();
        assertThat(stopped.applied()).extracting(Change::name).containsExactly("t");
        try (var api =
                new HttpAdminApi(
                        url(),
                        null,
                        Login.token(broker.token().strip()),
                        HttpAdminApi.USUAL_TIMEOUT)) {
            assertThat(Plan.of(manifest, api, secrets, Pruning.NONE).apply(_ -> {}))
                    .containsExactly(
                            new Change(
                                    Change.Action.CREATE,
                                    "program",
                                    "user",
                                    "u@program",
                                    List.of("password")));
        }
        MqttUser.connect(broker.port("mqtt"), "p", "u@program", "specsecretshop/key").close();
    }
}
