// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.mortise.spi.connector.Setting;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.io.IOException;
import java.util.List;

/** Changes commands, settings and metrics, and checks the reported breaks. */
final class PlantedBreakTest {
    private static final YAMLMapper YAML = new YAMLMapper();

    private final Inventory before = new Inventory();
    private final Inventory after = new Inventory();

    @Test
    void findsChangedCommandsAndFlags() {
        CommandScanner.add(
                before,
                "tool",
                CommandSpec.create()
                        .addSubcommand("list", CommandSpec.create())
                        .addOption(OptionSpec.builder("-f", "--force").build())
                        .addOption(
                                OptionSpec.builder("--limit")
                                        .type(int.class)
                                        .defaultValue("1")
                                        .build()));
        CommandScanner.add(
                after,
                "tool",
                CommandSpec.create()
                        .addSubcommand(
                                "ls",
                                CommandSpec.create()
                                        .addOption(
                                                OptionSpec.builder("--all").required(true).build()))
                        .addOption(OptionSpec.builder("--force").required(true).build())
                        .addOption(
                                OptionSpec.builder("--limit")
                                        .type(int.class)
                                        .defaultValue("2")
                                        .build())
                        .addOption(OptionSpec.builder("--new").build()));

        assertBreaks("tool list", "tool -f", "tool --limit", "tool requires --force");
    }

    @Test
    void findsChangedSettingsOfTheBroker() throws Exception {
        ConfigScanner.add(before, "node", "clients: {flapping: {banSeconds: 7}}");
        before.add("mortise.yaml clients.flapping.gone");
        before.add("mortise.yaml logs.ringBytes");
        ConfigScanner.add(after, "node", "{}");

        assertBreaks("mortise.yaml clients.flapping.gone", "node.clients.flapping.banSeconds");
    }

    @Test
    void findsChangedSettingsOfAPlugin() throws IOException {
        SettingScanner.addDescriptor(
                before,
                YAML.readTree(
                        "{id: p, config: {a: {}, b: {default: 1}, c: {type: string}, d: {doc:"
                                + " x}}}"));
        SettingScanner.addDescriptor(
                after,
                YAML.readTree(
                        "{id: p, config: {b: {default: 2}, c: {type: integer}, d: {doc: y}, e:"
                                + " {}}}"));

        assertBreaks("plugins.p.a", "plugins.p.b", "plugins.p.c");
    }

    @Test
    void findsChangedSettingsOfAConnector() {
        SettingScanner.addConnector(
                before,
                "sink",
                List.of(Setting.text("url", ""), Setting.flag("batch", "").orElse("false")));
        SettingScanner.addConnector(
                after,
                "sink",
                List.of(Setting.text("uri", ""), Setting.flag("batch", "").orElse("true")));

        assertBreaks("sink url", "sink batch");
    }

    @Test
    void findsAChangedSchema() throws IOException {
        SettingScanner.addSchema(
                before,
                "s",
                YAML.readTree("{required: [a], properties: {a: {items: {enum: [1, 2]}}}}"));
        SettingScanner.addSchema(
                after,
                "s",
                YAML.readTree("{required: [b], properties: {a: {items: {enum: [1, 3]}}}}"));

        assertBreaks("s.a.* accepts 2", "s requires b");
    }

    @ParameterizedTest
    @CsvSource({
        "mortise_live, mortise_other, mortise_live",
        "counter, gauge, mortise_live",
        "engine, store, mortise_live label engine",
        "mortise_lag, mortise_delay, mortise_lag"
    })
    void findsAChangedMetric(String old, String replacement, String subject) {
        String scrape = "# TYPE mortise_live counter\nmortise_live{engine=\"a\"} 1\n";
        String manual = "| `mortise_lag` | gauge | `node` | entries |";
        String source = "metrics.gauge(\"mortise_lag\")";

        Inventory changed =
                MetricScanner.scan(
                        scrape.replace(old, replacement),
                        manual,
                        List.of(source.replace(old, replacement)));

        assertThat(changed.breaksSince(MetricScanner.scan(scrape, manual, List.of(source))))
                .map(Break::subject)
                .contains(subject);
    }

    private void assertBreaks(String... subjects) {
        assertThat(after.breaksSince(Inventory.parse(before.toString())))
                .map(Break::subject)
                .containsExactlyInAnyOrder(subjects);
    }
}
