// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;

final class PlaceholdersTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    rules: [{effect: deny, principal: 'User:a', pattern: '$SET/#'}]   | 1 | 0
                    rules: [{effect: deny, principal: 'User:a', pattern: '$other/#'}] | 0 | 0
                    users: [{name: a, password: a$SET}]                               | 0 | 0
                    users: [{name: a, password: '${env:SET}'}]                        | 0 | 0
                    users: [{name: a, groups: [b, '${env:SET}']}]                     | 1 | 0
                    rules: [{principal: 'User:${env:A}', pattern: t}]                 | 1 | 0
                    rules: [{effect: deny, principal: 'User:$SET', pattern: t}]       | 1 | 0
                    rules: [{effect: deny, principal: 'User:a', pattern: '${T}/#'}]   | 1 | 0
                    rules: [{effect: deny, principal: 'User:{{ a }}', pattern: t}]    | 1 | 0
                    rules: [{effect: deny, principal: 'User:*', pattern: $SYS}]       | 0 | 0
                    rules: [{effect: deny, principal: 'User:*', pattern: '{user}/#'}] | 0 | 0
                    rules: [{principal: 'User:a', pattern: '${queue.name}'}]          | 0 | 1
                    queues: [{name: '${env:A}'}]                                      | 0 | 1
                    connectors: [{name: a, plugin: b, settings: {c: '${env:A}'}}]     | 0 | 0
                    """)
    void refusesWhatOpensAccessAndWarnsOfTheRest(String text, int problems, int warnings) {
        List<Document> documents =
                Manifest.parse("m", text).byTenant("default").getOrDefault("default", List.of());

        var found = new Placeholders(documents, PlaceholdersTest::resolve);

        assertThat(found.problems()).hasSize(problems);
        assertThat(found.warnings()).hasSize(warnings);
        assertThat(found.problems() + " " + found.warnings()).doesNotContain("hunter2", "SET");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$SET", "$SET ", "$(SET)", "$env:SET", "%SET%", "$hunter2"})
    void aVariableIsNoSecret(String text) {
        assertThatThrownBy(
                        () -> Manifest.parse("m", "users: [{name: a, password: '" + text + "'}]"))
                .hasMessageContaining("looks like a placeholder")
                .hasMessageNotContainingAny("SET", "hunter2");
    }

    private static String resolve(String source, String scheme, String name) throws IOException {
        if (!scheme.equals("env") || !name.equals("SET")) {
            throw new IOException(source + ": " + name + " is not set");
        }
        return "hunter2";
    }
}
