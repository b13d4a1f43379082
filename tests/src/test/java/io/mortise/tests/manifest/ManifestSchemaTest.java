// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;

import io.mortise.kernel.config.Role;
import io.mortise.manifest.InvalidManifestException;
import io.mortise.manifest.Manifest;
import io.mortise.manifest.ManifestSchema;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

final class ManifestSchemaTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final Path FILE =
            ROOT.resolve("distribution/src/main/schemas/manifest.schema.json");
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns true if the shipped schema accepts a document. */
    static boolean accepts(String yaml) throws IOException {
        Schema schema =
                SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
                        .getSchema(Files.readString(FILE));
        return schema.validate(new YAMLMapper().readTree(yaml)).isEmpty();
    }

    @Test
    void shippedSchemaHasTheFieldsOfTheParser() throws IOException {
        Path current = ROOT.resolve("tests/target/manifest.schema.json");
        Files.writeString(current, ManifestSchema.toJson().toPrettyString() + "\n");

        assertThat(JSON.readTree(FILE.toFile()))
                .as("copy %s to %s", current, FILE)
                .isEqualTo(ManifestSchema.toJson());
    }

    @Test
    void choicesAreThoseOfTheBroker() {
        assertThat(choices("users", "role")).isEqualTo(names(Role.values()));
        assertThat(choices("rules", "effect")).isEqualTo(names(AccessRule.Effect.values()));
        assertThat(choices("rules", "patternType"))
                .isEqualTo(names(AccessRule.PatternType.values()));
        assertThat(choices("rules", "operation")).isEqualTo(names(Operation.values()));
        Set<String> resources = names(ResourceType.values());
        resources.add("all");
        assertThat(choices("rules", "resource")).isEqualTo(resources);
    }

    private static Set<String> choices(String section, String field) {
        return ManifestSchema.toJson()
                .at("/properties/" + section + "/items/properties/" + field + "/enum")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
    }

    private static Set<String> names(Enum<?>[] values) {
        return Stream.of(values)
                .map(it -> it.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.toCollection(HashSet::new));
    }

    @Test
    void schemaAndParserAcceptTheExamplesOfTheManual() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/administration/manifests.md"));
        List<String> examples =
                Pattern.compile("(?s)```yaml\n(.*?)```")
                        .matcher(page)
                        .results()
                        .map(it -> it.group(1))
                        .toList();

        assertThat(examples).isNotEmpty();
        for (String example : examples) {
            Manifest.parse("example", example);
            assertThat(accepts(example)).as(example).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topic: []",
                "topics: {name: a}",
                "queues: [{name: a, arguments: [b]}]",
                "bindings: [{source: a, destination: b, destinationType: topic}]",
                "policies: [{name: a, pattern: b}]",
                "policies: [{name: a, pattern: b, priority: high, definition: {}}]",
                "topics: [{partitions: 1}]",
                "topics: [{name: a, partitions: 0}]",
                "topics: [{name: a, configs: {b: null}}]",
                "users: [{name: a, role: boss}]",
                "users: [{name: a, groups: b}]",
                "rules: [{principal: 'User:a'}]",
                "connectors: [{name: a, plugin: b, config: {}}]"
            })
    void schemaAndParserRefuseTheSameMistakes(String document) throws IOException {
        assertThat(accepts(document)).isFalse();
        assertThatThrownBy(() -> Manifest.parse("m", document))
                .isInstanceOf(InvalidManifestException.class);
    }
}
