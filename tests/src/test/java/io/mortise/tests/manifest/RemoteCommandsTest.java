// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.listener.Certificates;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** {@code --url}, against a listener whose certificate a private authority has signed. */
@SuppressWarnings("NullAway.Init")
final class RemoteCommandsTest {
    @TempDir private static Path folder;
    private static SharedBroker broker;
    private static String url;
    private static Map<String, String> ada;

    @BeforeAll
    static void start() throws Exception {
        new Certificates(folder).issue("server", Certificates.EC, 1);
        broker =
                new SharedBroker(
                        folder,
                        "listeners: {admin: {port: %d, tls: {certificate: '%s', key: '%s'}}}\n"
                                .formatted(
                                        FreePorts.next(),
                                        folder.resolve("server.crt"),
                                        folder.resolve("server.key")));
        url = "https://localhost:" + broker.port("admin");
        broker.run(
                        "apply "
                                + broker.file(
                                        """
                                        users:
                                          - {name: ada, password: 'pä:ss', role: administrator}
                                          - {name: rita, password: hers, role: reader}
                                        """))
                .ok();
        ada =
                Map.of(
                        "MORTISE_URL",
                        url,
                        "MORTISE_CA",
                        ca(),
                        "MORTISE_LOGIN",
                        "ada",
                        "MORTISE_PASSWORD",
                        "pä:ss");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String ca() {
        return folder.resolve("ca.crt").toString();
    }

    /** Runs a command as ada, with some variables changed; an empty one counts as not set. */
    private static Outcome run(String command, String... namesAndValues) {
        Map<String, String> environment = new HashMap<>(ada);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            environment.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return Outcome.of(environment, command.split(" ", -1));
    }

    @Test
    void optionsSelectTheBrokerTheAuthorityAndTheUser() {
        String options = " --url " + url + "/ --ca " + ca() + " --login ada";
        Map<String, String> password = Map.of("MORTISE_PASSWORD", "pä:ss");

        Outcome.of(password, ("topic create remote" + options).split(" ", -1)).ok();

        assertThat(Outcome.of(password, ("topic list" + options).split(" ", -1)).ok())
                .contains("remote");
        assertThat(broker.run("audit --user ada").ok()).contains("/topics");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "session list",
                "ban list",
                "trace list",
                "group list",
                "queue list",
                "retained list",
                "delayed list",
                "transaction list",
                "plugin list",
                "tenant list",
                "user list",
                "acl list",
                "connector list",
                "connector types",
                "export"
            })
    void commandPrintsTheSameAsOverTheControlSocket(String command) {
        assertThat(run(command).ok()).isEqualTo(broker.run(command).ok());
    }

    @Test
    void messagesArePublishedAndConsumed() {
        run("publish plant/line1 21.5").ok();

        assertThat(run("consume plant --last 1").ok()).contains("21.5");
    }

    @Test
    void fileIsUploaded() throws IOException {
        String command =
                "plugin verify " + Files.write(folder.resolve("no.jar"), new byte[300_000]);

        assertThat(run(command).exits(1)).isEqualTo(broker.run(command));
    }

    @Test
    void backupIsWrittenOnTheMachineOfTheBroker() {
        assertThat(run("backup create relative.backup").exits(1).err())
                .contains("absolute path on the broker's machine");
        run("backup create " + folder.resolve("remote.backup")).ok();

        assertThat(folder.resolve("remote.backup")).isNotEmptyFile();
    }

    @Test
    void adminTokenLogsInAsTheOwner() throws IOException {
        assertThat(run("user list", "MORTISE_LOGIN", "", "MORTISE_TOKEN", broker.token()).ok())
                .contains("rita");
    }

    @Test
    void dataDirectoryOverridesTheEnvironment() {
        assertThat(broker.run(Map.of("MORTISE_URL", "no URL"), "user list").ok()).contains("ada");
    }

    @Test
    void rulesApplyToTheUser() {
        assertThat(
                        run("topic create refused --login rita", "MORTISE_PASSWORD", "hers")
                                .exits(1)
                                .err())
                .contains("user 'rita' needs the right to create");
    }

    @Test
    void readerCannotTestPasswordsWithDiff() throws IOException {
        Path guess = broker.file("users: [{name: ada, password: guess, role: administrator}]");

        Outcome outcome = run("diff --login rita " + guess, "MORTISE_PASSWORD", "hers").exits(2);

        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err())
                .contains("line 1: users[0]: user 'rita' needs the right to alter the user 'ada'");
    }

    @Test
    void failuresNameTheirCause() {
        assertThat(run("status", "MORTISE_PASSWORD", "wrong").exits(1).err())
                .contains("refused the login")
                .doesNotContain("wrong");
        assertThat(run("status", "MORTISE_CA", "").exits(1).err()).contains("is not trusted");
        assertThat(run("status --url " + url.replace("https", "http")).exits(1).err())
                .contains("needs https://");
        assertThat(run("status --url https://localhost:" + FreePorts.next()).exits(1).err())
                .contains("cannot connect");
        assertThat(run("status --url " + url + "/elsewhere").exits(1).err()).contains("/elsewhere");
    }

    @Test
    void mistakesInTheOptionsAreUsageErrors() {
        assertThat(run("status --url localhost:8080").exits(2).err()).contains("https://HOST:PORT");
        assertThat(run("status --url https://ada:hunter2@localhost").exits(2).err())
                .contains("must not contain")
                .doesNotContain("hunter2");
        assertThat(run("status --url " + url + " --data x").exits(2).err()).contains("not both");
        assertThat(run("status --login ada --data x").exits(2).err()).contains("need --url");
        assertThat(run("status --ca " + folder.resolve("server.key")).exits(2).err())
                .contains("PEM");
        assertThat(run("status", "MORTISE_LOGIN", "").exits(2).err()).contains("needs a login");
        assertThat(run("status", "MORTISE_PASSWORD", "").exits(2).err())
                .contains("set MORTISE_PASSWORD");
    }

    @Test
    void urlVariableWithoutALoginDoesNotFallBackToTheLocalBroker() {
        String[] local = {"MORTISE_LOGIN", "", "MORTISE_DATA", folder.resolve("data").toString()};

        assertThat(run("topic delete orders", local).exits(2).err()).contains("needs a login");
        assertThat(run("apply --prune shop.yaml", local).exits(2).err()).contains("needs a login");
        assertThat(run("topic list --url " + url, local).exits(2).err()).contains("needs a login");
        assertThat(run("topic list", "MORTISE_DATA", "absent").exits(0).err()).isEmpty();
    }
}
