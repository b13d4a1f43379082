// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

final class ManifestTest {
    private static List<String> resources(Manifest manifest) {
        List<String> all = new ArrayList<>();
        manifest.byTenant("default")
                .forEach(
                        (tenant, documents) -> {
                            for (Document document : documents) {
                                for (Kind kind : Kinds.ALL) {
                                    document.resources(kind)
                                            .forEach(
                                                    it ->
                                                            all.add(
                                                                    tenant
                                                                            + " "
                                                                            + it.toJson()
                                                                                    .toString()
                                                                                    .replace(
                                                                                            '"',
                                                                                            '\'')));
                                }
                            }
                        });
        return all;
    }

    private static List<String> parse(String text) {
        return resources(Manifest.parse("m.yaml", text));
    }

    private static String problems(String text) {
        return String.valueOf(
                catchThrowableOfType(InvalidManifestException.class, () -> parse(text))
                        .getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "010", "1.10", "1e3", "0x1F", "true", "2026-01-01", "1_000"})
    void nameStaysAsItIsWritten(String name) {
        assertThat(parse("topics: [{name: " + name + "}]"))
                .containsExactly("default {'name':'" + name + "'}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"<no value>", "${{ secrets.A }}", "${A} ", "{{ a }}\\n"})
    void refusesATemplateAsAPassword(String text) {
        assertThat(problems("users: [{name: a, password: \"" + text + "\"}]"))
                .contains("looks like a placeholder");
    }

    @Test
    void refusesSectionsThatAreSeparatedFromTheirTenant() {
        assertThat(problems("tenant: acme\n---\nusers: []")).contains("the tenant before '---'");
        assertThat(parse("tenant: acme\n---\ntenant: b\ntopics: [{name: t}]")).hasSize(1);
        assertThat(parse("tenant: acme\ntopics: []\n---\ntopics: [{name: t}]")).hasSize(1);
    }

    @Test
    void sectionsThatAreSeparatedFromTheirPrefixCannotPrune() {
        assertThat(Manifest.parse("m", "prefix: a\n---\ntopics: []").pruningProblems())
                .singleElement()
                .asString()
                .contains("the prefix before '---'");
        assertThat(Manifest.parse("m", "prefix: a\n---\nprefix: b\ntopics: []").pruningProblems())
                .isEmpty();
    }

    @Test
    void byteOrderMarkAndCarriageReturnsChangeNeitherValuesNorLines() {
        assertThat(parse("\uFEFFtopics:\r\n  - name: a\r\n    partitions: 2\r\n"))
                .containsExactly("default {'name':'a','partitions':2}");
        assertThat(problems("\uFEFFtopics:\r\n  - name: a\r\n    partitions: x\r\n"))
                .startsWith("m.yaml line 3: topics[0].partitions: must be a whole number");
    }

    @Test
    void pastingMistakesAreNamedWithTheirLine() {
        assertThat(problems("topics:\n  - name:\u00A0a\n    partitions: 2\n"))
                .contains("line 3", "non-breaking space"); // where the parser notices it
        assertThat(problems("topics:\n  - name: a\n    partitions:\u00A02\n"))
                .contains("line 3", "non-breaking space");
        assertThat(problems("```yaml\ntopics: []\n```\n")).contains("line 1", "``` lines");
        assertThat(problems("topics: []\n```\n")).contains("line 2", "``` lines");
        assertThat(problems("{\n  // ours\n  \"topics\": []\n}")).contains("begin with #");
        assertThat(problems("/* ours */\n{\"topics\": []}")).contains("begin with #");
        assertThat(problems("topics: [{name: ' // a', b: http://c} # // d")).contains("'quotes'");
    }

    @Test
    void eachDocumentHasItsOwnTenantAndEmptyOnesAreSkipped() {
        String text =
                """
                ---
                tenant: a
                topics: [{name: x}]
                ---
                # none
                ---
                topics: [{name: y}]
                ...
                """;

        assertThat(parse(text)).containsExactly("a {'name':'x'}", "default {'name':'y'}");
    }

    @Test
    void anchorsAndMergeKeysAreResolved() {
        String text =
                """
                x-week: &week {retention.ms: 7d}
                x-large: &large {partitions: 8, configs: *week}
                topics:
                  - {name: a, <<: *large}
                  - {partitions: 2, <<: [*large], name: b}
                """;

        assertThat(parse(text))
                .containsExactly(
                        "default {'name':'a','partitions':8,'configs':{'retention.ms':'7d'}}",
                        "default {'name':'b','partitions':2,'configs':{'retention.ms':'7d'}}");
    }

    @Test
    void nestedSettingsAndListsAreFlattened() {
        assertThat(
                        parse(
                                "connectors: [{name: c, plugin: p, settings: {window: {size: 1m},"
                                        + " keys: [a, 01]}}]"))
                .containsExactly(
                        "default"
                            + " {'name':'c','plugin':'p','settings':{'window.size':'1m','keys':'a,01'}}");
    }

    @Test
    void jsonTextAndJsonTreeGiveTheSameResources() throws IOException {
        String json = "{\n\t\"topics\": [\n\t\t{\"name\": \"a\", \"partitions\": 2}\n\t]\n}";

        assertThat(resources(Manifest.parse("m.json", json)))
                .containsExactly("default {'name':'a','partitions':2}")
                .isEqualTo(resources(Manifest.of("spec", new ObjectMapper().readTree(json))));
    }

    @Test
    void problemOfATreeNamesItsField() throws IOException {
        JsonNode tree =
                new ObjectMapper().readTree("{\"topics\": [{\"name\": \"a\", \"partitions\": 0}]}");

        assertThatThrownBy(() -> Manifest.of("spec", tree))
                .hasMessageStartingWith("spec: topics[0].partitions: must be");
    }

    @Test
    void typedValuesThatWouldBeMisreadAreRefused() {
        assertThatThrownBy(
                        () ->
                                Manifest.parse(
                                        "m.yaml",
                                        "queues: [{name: q, arguments: {a: [9223372036854775808],"
                                                + " b:5}}]"))
                .hasMessageContaining("queues[0].arguments.a[0]: does not fit into 64 bits")
                .hasMessageContaining("':' needs a space after it");
    }

    @Test
    void allProblemsOfFormAreReportedWithTheirLines() {
        String text =
                """
                prefix: shop-
                topic: []
                topics:
                  - {name: shop-a, partitions: 010}
                  - {partitions: 1}
                  - name: other
                  - name: null
                users:
                  - {name: shop-u, role: boss, password: '${PASSWORD}', groups: staff}
                rules:
                connectors: [{name: shop-c, plugin: p, paused: no}]
                """;

        assertThat(problems(text).lines())
                .zipSatisfy(
                        List.of(
                                "line 2: unknown field 'topic'; known: tenant, prefix, partial,"
                                        + " tenants, topics",
                                "line 4: topics[0].partitions: must be a whole number from 1,"
                                        + " without leading zeros",
                                "line 5: topics[1]: 'name' is missing",
                                "line 6: topics[2]: 'other' does not begin with the document's"
                                        + " prefix 'shop-'",
                                "line 7: topics[3].name: has no value",
                                "line 9: users[0].password: looks like a placeholder",
                                "line 9: users[0].role: must be one of reader, operator,"
                                        + " administrator",
                                "line 9: users[0].groups: must be a list",
                                "line 10: rules: must be a list; write [] for none",
                                "line 11: connectors[0].paused: must be true or false"),
                        (actual, expected) -> assertThat(actual).startsWith("m.yaml " + expected));
    }

    @Test
    void syntaxErrorsNameTheirCause() {
        assertThat(problems("# nothing\n")).isEqualTo("m.yaml: is empty");
        assertThat(problems("topics:\n\t- name: a")).contains("line 2: found a tab");
        assertThat(problems("topics:\n\u00A0 - name: a")).contains("line 2", "U+00A0");
        assertThat(problems("topics: []\n---\n\uFEFFusers: []")).contains("line 3", "U+FEFF");
        assertThat(problems("topics: []\nusers: []\ntopics: []"))
                .contains("line 3", "twice, first on line 1");
        assertThat(problems("topics:\n  - {name: a\n  - {name: b}"))
                .contains("line 3: invalid YAML", "line 2");
        assertThat(problems("x-a: &a [*a]")).contains("no earlier anchor");
        assertThat(problems("rules: [{principal: User:a, pattern: *}]"))
                .contains("line 1", "'quotes'");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "password: *hunter2",
                "password: !hunter2",
                "password: !hunter2!x",
                "password: @hunter2",
                "password: a,hunter2",
                "password:hunter2",
                "password: 'hunter2",
                "password: [hunter2]",
                "password: \"\\uhunter2\"",
                "password: &hunter2",
                "password: {{hunter2}}",
                "password: '${hunter2}'",
                "pasword: hunter2",
                "password: ${env:hunter2}"
            })
    void malformedPasswordIsNotRepeated(String field) {
        assertThat(problems("users: [{name: ann, " + field + " }]"))
                .contains("line 1")
                .doesNotContain("hunt");
    }

    @Test
    void aliasesNestingAndLengthAreLimited() {
        var doubling = new StringBuilder("x-0: &a0 [a, a]\n");
        for (int i = 1; i < 40; i++) {
            doubling.append("x-%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }

        assertThat(problems(doubling.toString())).contains("more than 1000000 values");
        assertThat(problems("x-a: " + "[".repeat(100) + "]".repeat(100))).contains("nested");
        assertThat(problems("#".repeat(Manifest.MAX_LENGTH + 1))).contains("split it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n"})
    void exportIsRefusedWhereverItIsCutOff(String lineEnd) {
        String export =
                ("\uFEFF"
                                + EndMark.around(
                                        """
                                        rules:
                                          - principal: User:a
                                            pattern: ledger
                                            operation: read
                                        """))
                        .replace("\n", lineEnd);

        for (int length = 0; length < export.stripTrailing().length(); length++) {
            assertThat(problems(export.substring(0, length)))
                    .containsAnyOf("line 1: this export is cut off", "is empty");
        }
        assertThat(parse(export.stripTrailing())).hasSize(1);
    }

    @Test
    void exportsCanBeExtendedAndJoinedButEachNeedsItsEnd() {
        String first = EndMark.around("topics:\n  - name: a\n");
        String second = "---\n" + EndMark.around("topics:\n  - name: b\n");

        assertThat(parse(first + "  - name: added\n" + second)).hasSize(3);
        assertThat(problems(first.replace("# end of export\n", "") + second))
                .contains("line 1: this export is cut off");
        assertThat(problems(first + second.replace("# end of export\n", "")))
                .contains("line 6: this export is cut off");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    topics: []                   | topics: [{name: t}]                        | true
                    topics: [{name: t}]          | topics: [{name: t, partitions: 2}]         | false
                    users: []                    | topics: [{name: t}]                        | false
                    {prefix: a, topics: []}      | topics: [{name: t}]                        | false
                    {tenant: a, topics: []}      | {tenant: b, topics: [{name: t}]}           | false
                    {tenant: a, topics: []}      | topics: [{name: t}]                        | true
                    topics: []                   | {tenant: b, topics: [{name: t}]}           | true
                    {prefix: a, rules: []}       | rules: [{principal: 'User:a', pattern: t}] | true
                    tenants: []                  | tenants: [{name: t}]                       | false
                    topics: []                   | topics: [{nmae: t}]                        | true
                    topics: []                   | topics: [{name: t}                         | true
                    topics: []                   | {kind: Pipeline, steps: []}                | false
                    """)
    void findsWhetherPruningReachesAnotherText(String own, String other, boolean expected) {
        assertThat(Manifest.parse("own", own).mayPrune("other", other)).isEqualTo(expected);
    }

    @Test
    void chosenTenantMustAgreeWithTheDocuments() {
        assertThat(resources(Manifest.parse("m", "topics: [{name: a}]").inTenant("t")))
                .containsExactly("t {'name':'a'}");
        assertThatThrownBy(() -> Manifest.parse("m", "topics: []\ntenant: a").inTenant("b"))
                .hasMessage("m line 2: tenant: is 'a', but the tenant 'b' was chosen");
    }
}
