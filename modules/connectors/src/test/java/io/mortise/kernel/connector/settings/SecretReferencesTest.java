// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.connector.settings.SecretReferences.Resolved;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class SecretReferencesTest {
    private static final Map<String, String> VARIABLES =
            Map.of("MORTISE_SECRET_PIN", "4711", "HOME", "/root");

    @TempDir private Path directory;
    private SecretReferences references =
            new SecretReferences(new ConfinedFiles(List.of()), List.of(), VARIABLES::get);

    @BeforeEach
    void write() throws IOException {
        Files.writeString(
                directory.resolve("db.properties"), "\uFEFF# shop\r\npassword = a:b=c\r\n");
        Files.writeString(directory.resolve("db.json"), "{\"db\": {\"pin\": 12}, \"a.b\": \"x\"}");
        Files.writeString(directory.resolve("token"), " t0ken\n\r\n");
        references =
                new SecretReferences(
                        new ConfinedFiles(List.of(directory)),
                        List.of("MORTISE_SECRET_"),
                        VARIABLES::get);
    }

    private String resolved(String value) {
        Resolved resolved = references.resolve(Map.of("s", value));
        assertThat(resolved.faults()).isEmpty();
        return resolved.values().getOrDefault("s", "");
    }

    private String fault(String value) {
        Resolved resolved = references.resolve(Map.of("s", value));
        assertThat(resolved.values()).isEmpty();
        assertThat(resolved.faults()).hasSize(1);
        return resolved.faults().getFirst().message();
    }

    @Test
    void findsValuesInFilesAndVariables() {
        assertThat(resolved("${file:db.properties:password}")).isEqualTo("a:b=c");
        assertThat(resolved("${file:db.json:db.pin}")).isEqualTo("12");
        assertThat(resolved("${file:db.json:a.b}")).isEqualTo("x");
        assertThat(resolved("${file:token}")).isEqualTo(" t0ken\n");
        assertThat(resolved("u=${env:MORTISE_SECRET_PIN}&p=${file:db.json:a.b}!"))
                .isEqualTo("u=4711&p=x!");
    }

    @Test
    void leavesWhatTheConnectorKnows() {
        assertThat(resolved("${topic}-${date:yyyy}")).isEqualTo("${topic}-${date:yyyy}");
        assertThat(references.resolve(Map.of("s", "${topic}")).concealed()).isEmpty();
    }

    @Test
    void saysWhichSettingOfTheBrokerOpensWhatIsClosed() {
        assertThat(fault("${env:HOME}"))
                .contains("'HOME'", "MORTISE_SECRET_", "connectors.secretVariables")
                .doesNotContain("/root");
        assertThat(fault("${env:MORTISE_SECRET_NONE}")).contains("which is not set for the broker");
        assertThat(fault("${file:../x:key}"))
                .contains("lies outside", "connectors.secretDirectories");
        assertThat(fault("${file:none}")).contains("there is no file none");
    }

    @Test
    void namesAKeyThatIsNotThereAndNoSecret() throws IOException {
        assertThat(fault("${file:db.properties:pasword}"))
                .contains("no key 'pasword'; did you mean 'password'?")
                .doesNotContain("a:b=c");
        Files.writeString(directory.resolve("half.json"), "{\"pin\": 4711");
        assertThat(fault("${file:half.json:pin}")).contains("line 1").doesNotContain("4711");
        Files.write(
                directory.resolve("wide"), "\uFEFFpin=4711".getBytes(StandardCharsets.UTF_16BE));
        assertThat(references.resolve(Map.of("a", "${file:wide:pin}")).values())
                .containsEntry("a", "4711");
        Files.writeString(directory.resolve("latin"), "pin=ä", StandardCharsets.ISO_8859_1);
        assertThat(fault("${file:latin:pin}")).contains("save it as UTF-8");
    }

    @Test
    void takesSecretsOutOfMessages() {
        Resolved resolved =
                references.resolve(
                        Map.of(
                                "a", "${file:db.properties:password}",
                                "b", "${env:MORTISE_SECRET_PIN}"));
        var redaction = new Redaction(resolved.references());
        var failure = new IllegalStateException("cannot close");
        failure.addSuppressed(new IllegalStateException("a:b=c"));
        assertThat(redaction.apply(failure)).hasNoSuppressedExceptions();
        assertThat(redaction.apply("user=x&password=a%3Ab%3Dc: 'a:b=c' is wrong, 14711, 4711"))
                .isEqualTo(
                        "user=x&password=${file:db.properties:password}:"
                                + " '${file:db.properties:password}' is wrong, 14711,"
                                + " ${env:MORTISE_SECRET_PIN}");
    }
}
