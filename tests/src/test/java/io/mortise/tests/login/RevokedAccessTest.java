// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5PubAckException;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.plugin.Tokens;
import io.mortise.tests.smoke.LogLines;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Access that the operator takes away is gone, as MQTT clients see it. */
final class RevokedAccessTest {
    private static final String AUTHORITATIVE = "security: {usersFile: authoritative}\n";
    private static final String USERS =
            """
            users:
              - {name: ann, password: '${env:ANN_PASSWORD}'}
              - {name: bob, password: bob-secret, role: administrator}
            rules:
              - {principal: "User:*", pattern: factory}
              - {principal: "User:ann", pattern: hr}
              - {principal: "User:bob", pattern: hr}
            """;
    private static final String FEWER_USERS =
            """
            users:
              - {name: ann, password: '${env:ANN_PASSWORD}'}
            rules:
              - {principal: "User:*", pattern: factory}
            """;

    private final LogLines log = new LogLines("io.mortise.kernel.security.UsersImport");
    private final Map<String, String> environment = new HashMap<>(Map.of("ANN_PASSWORD", "old"));

    @TempDir private Path folder;
    private @Nullable EmbeddedBroker broker;
    private int port;

    @AfterEach
    void stop() {
        log.close();
        if (broker != null) {
            broker.close();
        }
    }

    private void restart(String config, String users) throws Exception {
        if (broker != null) {
            broker.close();
            broker = null;
        }
        Files.writeString(
                folder.resolve("mortise.yaml"),
                config.startsWith("plugins:") ? config : QuickPasswords.CONFIG + config);
        Files.writeString(folder.resolve("users.yaml"), users);
        var conf = new ConfigDirectory(folder, environment);
        UsersFile file = conf.users();
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .plugins("storage-segment", "auth-builtin", "auth-jwt", "protocol-mqtt")
                        .config(conf)
                        .users(file)
                        .start();
        port = broker.port("mqtt");
    }

    private String command(String line) {
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        String[] words = (line + " --data " + folder.resolve("data")).split(" +");
        assertThat(io.mortise.cli.Main.run(out, out, words)).as("%s: %s", line, text).isZero();
        return text.toString();
    }

    /**
     * @param login {@code NAME:PASSWORD}, or empty for a client without credentials
     */
    private String publish(String login, String topic) {
        var builder = Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port);
        if (!login.isEmpty()) {
            String[] parts = login.split(":");
            builder =
                    builder.simpleAuth()
                            .username(parts[0])
                            .password(parts[1].getBytes(StandardCharsets.UTF_8))
                            .applySimpleAuth();
        }
        Mqtt5BlockingClient client = builder.buildBlocking();
        try {
            client.connect();
        } catch (Mqtt5ConnAckException refused) {
            return "login refused";
        }
        try {
            client.publishWith().topic(topic).qos(MqttQos.AT_LEAST_ONCE).send();
            return "published";
        } catch (Mqtt5PubAckException refused) {
            return "publish refused";
        } finally {
            client.disconnect();
        }
    }

    private String idOfRule(String pattern) {
        return command("acl list")
                .lines()
                .filter(line -> line.contains(" " + pattern + " "))
                .findFirst()
                .orElseThrow()
                .split(" ")[0];
    }

    @Test
    void anAuthoritativeFileRemovesAndResetsWhatDiffers() throws Exception {
        restart(AUTHORITATIVE, USERS);
        assertThat(publish("ann:old", "hr/a")).isEqualTo("published");
        assertThat(publish("bob:bob-secret", "hr/a")).isEqualTo("published");
        assertThat(command("acl add --user ann extra"))
                .contains("warning: users.yaml is authoritative");
        assertThat(command("user put eve --generate")).contains("the next start undoes it");

        environment.put("ANN_PASSWORD", "new");
        restart(AUTHORITATIVE, FEWER_USERS);

        assertThat(publish("ann:old", "factory/a")).isEqualTo("login refused");
        assertThat(publish("ann:new", "factory/a")).isEqualTo("published");
        assertThat(publish("ann:new", "hr/a")).isEqualTo("publish refused");
        assertThat(publish("bob:bob-secret", "factory/a")).isEqualTo("login refused");
        assertThat(command("user list")).doesNotContain("bob", "eve");
        assertThat(command("acl list")).hasLineCount(2);
        log.await("Set the secrets of user 'ann'");
        log.await("Removed user 'bob'");
        log.await("(allow User:ann all on topic 'hr'), which is not in users.yaml");
    }

    @Test
    void theAdministratorOfTheEnvironmentOutlivesAnAuthoritativeFile() throws Exception {
        environment.put("MORTISE_ADMIN_USER", "root");
        environment.put("MORTISE_ADMIN_PASSWORD", "root-secret");
        restart(AUTHORITATIVE, FEWER_USERS);
        environment.remove("MORTISE_ADMIN_PASSWORD");

        restart(AUTHORITATIVE, FEWER_USERS);

        assertThat(command("user list")).containsPattern("root +administrator");
    }

    @Test
    void aGeneratedPasswordIsNotLogged() throws Exception {
        environment.put("MORTISE_ADMIN_USER", "root");
        try (var all = new CapturedLog()) {
            restart("", "");

            assertThat(all.text())
                    .contains("Set its password with 'mortise user put root'")
                    .doesNotContain("with the password");
        }
        assertThat(command("user list")).containsPattern("root +administrator");
    }

    @Test
    void anEmptyAuthoritativeFileDoesNotOpenTheBroker() throws Exception {
        restart(AUTHORITATIVE, FEWER_USERS);

        assertThatThrownBy(() -> restart(AUTHORITATIVE, "# nothing\n"))
                .hasMessageContaining("users.yaml is missing or has no user and no rule");

        restart("", "");
        assertThat(publish("", "other/a")).isEqualTo("publish refused");
    }

    @Test
    void editsOfTheFileApplyAtTheNextStart() throws Exception {
        restart("", USERS);
        command("user put root --generate --role administrator");
        command("acl add --user bob payroll");

        environment.put("ANN_PASSWORD", "new");
        restart("", FEWER_USERS);

        assertThat(publish("ann:old", "factory/a")).isEqualTo("login refused");
        assertThat(publish("ann:new", "factory/a")).isEqualTo("published");
        assertThat(publish("ann:new", "hr/a")).isEqualTo("publish refused");
        assertThat(command("user list")).contains("root").doesNotContain("bob");
        assertThat(command("acl list")).doesNotContain("User:bob");
    }

    @Test
    void aPasswordFromAFileOfWindowsLogsIn() throws Exception {
        restart("", USERS);
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream("sésame\r\n".getBytes(StandardCharsets.UTF_16)));
        try {
            command("user put ann --password-stdin");
        } finally {
            System.setIn(original);
        }

        assertThat(publish("ann:sésame", "hr/a")).isEqualTo("published");
    }

    @Test
    void aLaterCommandStandsUntilTheFileChangesTheSameThing() throws Exception {
        restart("", USERS);
        String password = command("user put ann --generate").split("secret: ")[1].split(" ")[0];
        assertThat(command("user delete bob")).doesNotContain("warning");
        command("acl delete " + idOfRule("hr"));

        String edited = USERS + "  - {principal: 'User:ann', pattern: news}\n";
        for (String users : List.of(USERS, "", edited)) {
            restart("", users);
            assertThat(publish("ann:" + password, "hr/a")).isEqualTo("publish refused");
            assertThat(command("user list")).doesNotContain("bob");
        }
        assertThat(publish("ann:" + password, "news/a")).isEqualTo("published");

        environment.put("ANN_PASSWORD", "new");
        restart("", edited);
        assertThat(publish("ann:" + password, "news/a")).isEqualTo("login refused");
        assertThat(publish("ann:new", "news/a")).isEqualTo("published");
    }

    @Test
    void theFileRemovesItsLastAdministratorOnlyOnceThereIsAnother() throws Exception {
        restart("", USERS);

        restart("", FEWER_USERS);
        log.await("removes the last administrator, 'bob'");
        assertThat(command("user list")).containsPattern("bob +administrator");

        command("user put root --generate --role administrator");
        restart("", FEWER_USERS);
        assertThat(command("user list")).doesNotContain("bob");
    }

    @Test
    void withoutARecordOfTheFileTheStartOnlyListsTheDifferences() throws Exception {
        restart(AUTHORITATIVE, USERS);

        environment.put("ANN_PASSWORD", "new");
        restart("", FEWER_USERS);
        log.await("The password or signing secret of user 'ann' differs");
        log.await("Stored, but not in users.yaml: user 'bob'");
        log.await("(allow User:ann all on topic 'hr')");
        assertThat(publish("ann:old", "hr/a")).isEqualTo("published");

        environment.put("ANN_PASSWORD", "newer");
        restart("", FEWER_USERS);
        assertThat(publish("ann:newer", "hr/a")).isEqualTo("published");
    }

    @Test
    void aVariableThatNothingHasReplacedIsNoSecret() throws Exception {
        for (String text : List.of("$ADA", "$(ADA)", "${ADA}", "%ADA%", "x${env:ADA}")) {
            assertThatThrownBy(() -> restart("", "users: [{name: ada, password: '" + text + "'}]"))
                    .hasMessageContaining("looks like a placeholder");
        }
        environment.put("ANN_PASSWORD", "$real");
        restart("", USERS);
        assertThat(publish("ann:$real", "hr/a")).isEqualTo("published");
    }

    @Test
    void aSecretThatConnectorsCanReadIsRefused() throws Exception {
        environment.put("MORTISE_SECRET_ADA", "ada-secret");
        Files.writeString(Files.createDirectory(folder.resolve("secrets")).resolve("ada"), "x");
        for (String text : List.of("${env:MORTISE_SECRET_ADA}", "${file:secrets/ada}")) {
            assertThatThrownBy(() -> restart("", "users: [{name: ada, password: '" + text + "'}]"))
                    .hasMessageContaining("which connectors can read too");
        }
    }

    @Test
    void theLogNamesAFilterThatAnEarlierReleaseStoredAsALiteral() throws Exception {
        // What 0.3.0 made of the rule below. The validator refuses such a rule today.
        var literal =
                AccessRule.of(
                        TenantId.DEFAULT,
                        AccessRule.Effect.ALLOW,
                        "User:*",
                        "*",
                        ResourceType.TOPIC,
                        AccessRule.PatternType.LITERAL,
                        "plant/#",
                        Operation.ALL);
        broker =
                EmbeddedBroker.builder(folder.resolve("data"))
                        .plugins("storage-segment")
                        .users(new UsersFile(List.of(), List.of(literal)))
                        .start();

        restart(
                "",
                "rules: [{principal: 'User:*', pattern: 'new/#'}, {principal: 'User:*', pattern:"
                        + " 'plant/#'}]");

        assertThat(log.await("takes effect now")).contains("on topic 'plant/#'", "0.3.0");
        command("topic create plant");
        assertThat(publish("", "plant/a")).isEqualTo("published");
    }

    @Test
    void aDenyRuleForAnonymousAppliesInAnyCase() throws Exception {
        restart("", "rules: [{principal: 'User:*', pattern: hr}]");
        assertThat(publish("", "hr/a")).isEqualTo("published");

        command("acl add --deny --user anonymous hr");
        command("acl add --user anonymous open");

        assertThat(publish("", "hr/a")).isEqualTo("publish refused");
        assertThat(publish("", "open/a")).isEqualTo("publish refused");
    }

    @Test
    void theFirstExampleOfTheManualWorksOnANewBroker() throws Exception {
        restart("", "");
        Path page =
                Path.of(
                        System.getProperty("mortise.root"),
                        "docs/administration/users-and-rules.md");
        String password = "";
        for (String line : Files.readString(page).split("```\n")[1].split("\n")) {
            String words = line.replaceAll("^./mortise | +#.*|'", "");
            if (words.startsWith("user put")) {
                password = command(words + " --generate").split("secret: ")[1].split(" ")[0];
            } else if (!words.contains("ID...")) {
                command(words);
            }
        }

        assertThat(publish("ann:" + password, "factory/line1/temp")).isEqualTo("published");
    }

    @Test
    void aPasswordNeverBecomesTheUnhashedSigningSecret() throws Exception {
        restart("", FEWER_USERS);
        assertThat(putAnn("{'signingSecret': 'old'}")).isEqualTo(400);
        assertThat(putAnn("{'signingSecret': 'new', 'password': 'new'}")).isEqualTo(400);
        assertThat(putAnn("{'signingSecret': 'signs'}")).isEqualTo(200);
        assertThat(putAnn("{'password': 'signs'}")).isEqualTo(400);
        String hashOfSigns =
                "rabbit_password_hashing_sha256$c2FsdOzhcYaujTAsd50A+jdeVptteOpOoky4h0NG3Bl4oJgN";
        assertThat(putAnn("{'credential': '" + hashOfSigns + "'}")).isEqualTo(400);
        assertThat(publish("ann:old", "factory/a")).isEqualTo("published");
        assertThat(putAnn("{'password': 'signs', 'signingSecret': null}")).isEqualTo(200);

        String users =
                "users: [{name: eve, credential: '%s', signingSecret: signs}]"
                        .formatted(hashOfSigns);
        assertThatThrownBy(() -> restart("", users))
                .hasMessageContaining("'eve' must differ from the password");
    }

    @Test
    void anExternalLoginAllowsNothingWithoutARule() throws Exception {
        restart("plugins: {auth-jwt: {secret: '%s'}}".formatted(Tokens.SECRET), "users: []");
        String login = "eve:" + Tokens.token("eve", 3_600);
        assertThat(publish(login, "hr/a")).isEqualTo("publish refused");
        assertThat(publish("", "hr/a")).isEqualTo("publish refused");
        assertThat(publish("eve:no-token", "hr/a")).isEqualTo("login refused");

        command("acl add --user eve hr");
        assertThat(publish(login, "hr/a")).isEqualTo("published");
    }

    private int putAnn(String body) {
        byte[] json = body.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        var request = new Request("PUT", "/api/v1/users/ann", Map.of(), "application/json", json);
        return Objects.requireNonNull(broker)
                .administration()
                .handle(request)
                .toCompletableFuture()
                .join()
                .status();
    }
}
