// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;

import io.mortise.cli.Main;
import io.mortise.tests.listener.Programs;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Imports files in mosquitto's formats, and connects with what they allow. */
@Tag("system")
class MosquittoImportTest {
    private static final String ACL =
            """
            # Before the first user: clients without a name.
            topic read public/#

            user ann
            topic factory/#
            topic deny factory/secret
            topic write exact
            topic sometimes a/b
            topic read a/#/b

            user bob
            topic read #
            user *
            topic everything/#

            pattern write sensor/%u/data
            pattern readwrite device/%c/#
            pattern read x/id-%c
            """;

    @TempDir private static Path folder;
    private static LoginBroker broker;
    private static String passwords;
    private static String report;

    @BeforeAll
    static void start() throws Exception {
        broker = LoginBroker.start(folder.resolve("data"), "protocol-mqtt");
        Programs.run(folder, "mosquitto_passwd -c -b made ann first");
        Programs.run(folder, "mosquitto_passwd -H sha512 -b made bob second");
        String made = Files.readString(folder.resolve("made"));
        String annsHash = made.lines().findFirst().orElseThrow().substring("ann".length());
        passwords =
                made + "eve:readable\nnonsense\ntwo words" + annsHash + "\nann" + annsHash + "\n";
        report = importFiles(1, passwords, ACL);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String importFiles(int exitCode, String users, String acl, String... more)
            throws IOException {
        List<String> words =
                new ArrayList<>(List.of("import-mosquitto", "--data=" + broker.data()));
        words.add("--passwords=" + Files.writeString(folder.resolve("passwd"), users));
        words.add("--acl=" + Files.writeString(folder.resolve("acl"), acl));
        words.addAll(List.of(more));
        var text = new StringWriter();
        var out = new PrintWriter(text, true);
        assertThat(Main.run(out, out, words.toArray(String[]::new)))
                .as("%s", text)
                .isEqualTo(exitCode);
        return text.toString();
    }

    private static List<String> faultyLines(String output) {
        return Pattern.compile("(passwd|acl) line \\d+")
                .matcher(output)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static MqttUser connect(String clientId, String user, String password) {
        return MqttUser.connect(broker.broker().port("mqtt"), clientId, user, password);
    }

    @Test
    void linesWithoutAnEquivalentAreReportedByNumber() {
        assertThat(faultyLines(report))
                .containsExactly(
                        "passwd line 3",
                        "passwd line 4",
                        "passwd line 5",
                        "passwd line 6",
                        "acl line 8",
                        "acl line 9",
                        "acl line 13",
                        "acl line 14",
                        "acl line 18");
        assertThat(report).contains("users: 2 imported").doesNotContain("readable");
    }

    @Test
    void usersKeepTheirPasswordsAndRights() {
        assertThatThrownBy(() -> connect("", "ann", "second"))
                .isInstanceOf(Mqtt5ConnAckException.class);
        try (MqttUser ann = connect("d1", "ann", "first")) {
            assertThat(List.of("factory/a", "exact", "sensor/ann/data", "device/d1/a"))
                    .allMatch(ann::mayWrite);
            assertThat(
                            List.of(
                                    "factory/secret",
                                    "exact/a",
                                    "sensor/bob/data",
                                    "device/d2/a",
                                    "everything/a"))
                    .noneMatch(ann::mayWrite);
            assertThat(List.of("factory/a", "device/d1")).allMatch(ann::mayRead);
            assertThat(List.of("factory/secret", "exact", "public/a")).noneMatch(ann::mayRead);
        }
        try (MqttUser bob = connect("d1/a", "bob", "second")) {
            assertThat(bob.mayRead("factory/secret")).isTrue();
            assertThat(bob.mayRead("$SYS/broker/version")).isFalse();
            assertThat(bob.mayWrite("device/d1/a/b")).isFalse();
        }
        try (MqttUser nobody =
                MqttUser.connect(MqttUser.builder(broker.broker().port("mqtt"), ""))) {
            assertThat(nobody.mayRead("public/a")).isTrue();
            assertThat(nobody.mayWrite("sensor/ANONYMOUS/data")).isFalse();
        }
        connect("", "ann", "first").close(); // The first login has replaced the hash.
    }

    /** Each case has a tenant of its own, in which the topic {@code mqtt} does not exist yet. */
    @ParameterizedTest
    @CsvSource({
        "slash, slash, topic /home/#, /home/temp",
        "dollar, dollar, topic write $aws/#, $aws/things/a",
        "umlaut, umlaut, topic Grüße/#, Grüße/a",
        "mail, ann@example.org, pattern %u/#, ann@example.org/temp",
        "id, id, pattern %c/#, ab:cd/temp",
        "any, any, topic +/temp, a b/temp"
    })
    void aFirstLevelThatNamesNoTopicCanBeWritten(
            String tenant, String user, String line, String topic) throws Exception {
        importInto(tenant, user, line);

        var withWill =
                MqttUser.builder(broker.broker().port("mqtt"), "ab:cd")
                        .simpleAuth()
                        .username(user)
                        .password("first".getBytes(UTF_8))
                        .applySimpleAuth()
                        .willPublish()
                        .topic(topic)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .applyWillPublish();
        try (MqttUser device = MqttUser.connect(withWill)) {
            assertThat(device.mayWrite(topic)).isTrue();
            assertThat(device.mayWrite("/other/a")).isFalse();
            assertThat(device.mayWrite("mqtt/a")).isFalse();
        }
    }

    @Test
    void onlyWritersWhoseMessagesCanBeDivertedMayCreateTheCatchAllTopic() throws Exception {
        importInto("plain", "plain", "topic a.b/#\ntopic read /home/#\ntopic $SYS/broker/#");
        assertThat(broker.command("acl", "list", "--tenant=plain")).doesNotContain("mqtt");

        importInto("alike", "alike", "topic a.b/#\ntopic a_b/#");
        try (MqttUser device = connect("", "alike", "first")) {
            assertThat(List.of("a.b/1", "a_b/1")).allMatch(device::mayWrite);
        }

        String fleet =
                IntStream.rangeClosed(0, 1_000)
                        .mapToObj(it -> "topic write dev-" + it + "/#\n")
                        .collect(Collectors.joining());
        assertThat(importFiles(0, "", fleet, "--dry-run")).contains("rules: 2003 can be imported");
    }

    /** Imports one user with the password "first". */
    private static void importInto(String tenant, String user, String lines) throws IOException {
        String hash = passwords.lines().findFirst().orElseThrow().substring("ann".length());
        importFiles(0, user + hash + "\n", "user " + user + "\n" + lines, "--tenant=" + tenant);
    }

    @Test
    void aByteOrderMarkAndCrlfGiveTheSameResult() throws Exception {
        String before = broker.command("acl", "list") + broker.command("user", "list");
        String plain = importFiles(1, passwords, ACL);

        String windows = importFiles(1, forWindows(passwords), forWindows(ACL));

        assertThat(windows).isEqualTo(plain).contains("2 existing ones unchanged");
        assertThat(broker.command("acl", "list") + broker.command("user", "list"))
                .isEqualTo(before);
    }

    private static String forWindows(String text) {
        return "\uFEFF" + text.replace("\n", "\r\n");
    }

    @Test
    void nothingIsAllowedInADryRunOrIfADenialIsLost() throws Exception {
        String acl = "user eve\ntopic vault/#\n";
        assertThat(importFiles(0, "", acl, "--dry-run")).contains("rules: 3 can be imported");
        assertThat(faultyLines(importFiles(1, "", acl + "topic deny vault/a+\n")))
                .containsExactly("acl line 3");
        assertThat(faultyLines(importFiles(1, "", acl + "topic deny vault/%u\n")))
                .containsExactly("acl line 3");

        assertThat(broker.command("acl", "list")).doesNotContain("vault");
    }
}
