// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_16;

import io.mortise.kernel.config.UsersFile.NewUser;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

final class UsersFileTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("ANN", "from env\n", "EMPTY", "");

    @TempDir private Path conf;

    private UsersFile read(String text) throws ConfigException {
        return UsersFile.read(conf.resolve("users.yaml"), text, ENVIRONMENT);
    }

    private NewUser withPassword(String password) throws ConfigException {
        return read("users: [{name: ann, password: '" + password + "'}]").users().getFirst();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "pattern: 'secret*'             | rules[0].pattern: pattern 'secret*': only '*'"
                        + " alone",
                "pattern: 'q*', resource: queue | rules[0].pattern: pattern 'q*': only '*' alone",
                "pattern: 'devices/%u/#'        | '%u' does not stand for the client",
                "pattern: t, host: example.org  | rules[0].host: host 'example.org' matches no"
                        + " client"
            })
    void aRuleThatWouldDenyNothingIsRefused(String fields, String message) {
        assertThatThrownBy(
                        () -> read("rules:\n- {effect: deny, principal: 'User:*', " + fields + "}"))
                .hasMessageContainingAll("users.yaml line 2", message);
    }

    @Test
    void aStatedLiteralMayContainAnAsterisk() throws Exception {
        assertThat(
                        read("rules: [{principal: 'User:a', pattern: 'a*', patternType: literal}]")
                                .rules())
                .hasSize(1);
    }

    @Test
    void aUserIsDefinedOncePerTenant() throws Exception {
        String ann = "users:\n- {name: ann, password: one}\n";

        assertThatThrownBy(() -> read(ann + "- {name: ann, password: two}"))
                .hasMessageContainingAll("line 3", "'ann' is already defined in", "line 2");
        assertThat(read(ann + "- {name: ann, password: two, tenant: other}").users()).hasSize(2);
    }

    @Test
    void secretsComeFromVariablesAndFiles() throws Exception {
        Files.writeString(conf.resolve("windows"), "\uFEFFgeheim ü\r\n");
        Files.writeString(conf.resolve("wide"), "geheim ü", UTF_16);

        assertThat(withPassword("${env:ANN}").password()).isEqualTo("from env");
        assertThat(withPassword("${file:windows}").password()).isEqualTo("geheim ü");
        assertThat(withPassword("${file:" + conf.resolve("wide") + "}").password())
                .isEqualTo("geheim ü");
        assertThat(
                        read("users: [{name: a, credential: '${env:ANN}', signingSecret:"
                                        + " '${env:ANN}'}]")
                                .users())
                .singleElement()
                .extracting(NewUser::credential, NewUser::signingSecret)
                .containsOnly("from env");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "${ANN_PASSWORD}    | Write ${env:NAME} or ${file:PATH}",
                "${ANN:-fallback}   | Write ${env:NAME} or ${file:PATH}",
                "{{ ann_password }} | Write ${env:NAME} or ${file:PATH}",
                "x-${env:ANN}       | as the whole value",
                "${env:MISSING}     | the environment variable MISSING is not set",
                "${env:EMPTY}       | ${env:EMPTY} is empty",
                "${file:missing}    | /missing"
            })
    void aReferenceNeverBecomesThePassword(String password, String message) {
        assertThatThrownBy(() -> withPassword(password))
                .hasMessageContainingAll("line 1: users[0].password", message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"$6$salt$hash", "$ecret!", "pa$word", "a${b}c", "${", "{}"})
    void otherPasswordsStayAsTheyAre(String password) throws Exception {
        assertThat(withPassword(password).password()).isEqualTo(password);
    }

    @Test
    void aSigningSecretMustDifferFromThePassword() {
        assertThatThrownBy(() -> read("users: [{name: a, password: b, signingSecret: b}]"))
                .hasMessageContaining("must differ from the password");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "password: *Sec3t",
                "password:Sec3t",
                "password: a,Sec3t",
                "password: \"a\\USec3tabc\"",
                "password: !Sec3t!a b"
            })
    void aMistakeInAPasswordIsReportedWithoutThePassword(String member) {
        assertThatThrownBy(() -> read("users: [{name: a, " + member + "}]"))
                .isInstanceOf(ConfigException.class)
                .hasMessageNotContaining("Sec3t");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'User:a', pattern: \u00a0s",
                "'User:a', pattern: s\u200b",
                "'User:\u00a0a', pattern: s"
            })
    void aPastedRuleWithAnInvisibleCharacterIsRefused(String members) {
        assertThatThrownBy(() -> read("rules: [{effect: deny, principal: " + members + "}]"))
                .hasMessageContaining("invisible character");
    }
}
