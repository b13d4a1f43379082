// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The commands that check a connector before it runs: {@code connector validate}, {@code test} and
 * {@code try}.
 */
final class ConnectorTrials {
    /** The placeholder name of a connector that is only checked, not created. */
    private static final String NAMELESS = "new";

    private ConnectorTrials() {}

    @Command(
            name = "validate",
            description =
                    "Says what is wrong with a connector's settings; creates nothing, and does not"
                            + " ask the other system.")
    static final class Validate extends BrokerCommand {
        @Mixin private ConnectorInput input = new ConnectorInput();

        @Override
        void run(ControlClient broker) {
            JsonNode answer = broker.send("POST", "/connectors/validate", input.body(NAMELESS));
            List<String> errors = new ArrayList<>();
            for (JsonNode error : answer.path("errors")) {
                String setting = text(error, "setting");
                errors.add((setting.isEmpty() ? "" : setting + ": ") + text(error, "message"));
            }
            if (!errors.isEmpty()) {
                throw CommandFailure.refused(String.join("\nmortise: ", errors));
            }
            out().println("nothing is wrong with the settings; see also 'connector test'");
        }
    }

    @Command(
            name = "test",
            description =
                    "Has a connector reach its other system, within 30 s: one that exists, or one"
                            + " that is described as for create.")
    static final class Test extends BrokerCommand {
        @Mixin private ConnectorInput input = new ConnectorInput();

        @Override
        void run(ControlClient broker) {
            JsonNode answer =
                    input.describes()
                            ? broker.send("POST", "/connectors/test", input.body(NAMELESS))
                            : broker.send(
                                    "POST", "/connectors/" + encoded(input.name()) + "/test", null);
            if (!answer.path("ok").asBoolean()) {
                throw CommandFailure.refused("the test failed: " + text(answer, "message"));
            }
            out().println(
                            answer.path("external").asBoolean(true)
                                    ? "the connector reaches the other system and can do its work"
                                            + " there"
                                    : "the settings are valid, and there is no other system to"
                                            + " reach");
            answer.path("warnings").forEach(it -> out().println("warning: " + it.asText()));
        }
    }

    @Command(
            name = "try",
            description =
                    "Shows what a sink would write for a sample or the latest stored records, and"
                            + " writes nothing. The sink exists, or is described as for create.")
    static final class Try extends BrokerCommand {
        @Mixin private ConnectorInput input = new ConnectorInput();
        @Mixin private OutputFormat output = new OutputFormat();

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "The number of stored records; 5 by default.")
        private @Nullable Integer limit;

        @Option(
                names = "--sample",
                paramLabel = "VALUE",
                description = "A value to use instead of stored records.")
        private @Nullable String value;

        @Option(
                names = "--sample-topic",
                paramLabel = "TOPIC",
                description = "The sample's topic, or its whole MQTT topic.")
        private @Nullable String topic;

        @Option(names = "--key", paramLabel = "KEY", description = "The sample's key.")
        private @Nullable String key;

        @Option(
                names = "--header",
                paramLabel = "NAME=VALUE",
                description = "A header of the sample; may be given again.")
        private Map<String, String> headers = new LinkedHashMap<>();

        @Option(names = "--retain", description = "The sample has MQTT's retain flag.")
        private boolean retain;

        @Override
        void run(ControlClient broker) {
            ObjectNode body =
                    input.describes()
                            ? input.body(NAMELESS)
                            : ControlClient.MAPPER.createObjectNode();
            body.put("limit", limit);
            if (value != null) {
                ObjectNode sample =
                        body.putObject("sample")
                                .put("topic", topic)
                                .put("key", key)
                                .put("value", value)
                                .put("retain", retain);
                ArrayNode list = sample.putArray("headers");
                headers.forEach(
                        (name, text) -> list.addObject().put("name", name).put("value", text));
            } else if (topic != null || key != null || retain || !headers.isEmpty()) {
                throw CommandFailure.misused("missing: --sample VALUE");
            }
            String path =
                    input.describes()
                            ? "/connectors/try"
                            : "/connectors/" + encoded(input.name()) + "/try";
            JsonNode answer = broker.send("POST", path, body);
            if (!output.printed(plainOut(), answer)) {
                answer.path("notes").forEach(note -> out().println(note.asText()));
                answer.path("records").forEach(this::print);
                out().println("nothing was written");
            }
            if (answer.path("records").findValuesAsText("action").contains("reject")) {
                throw CommandFailure.refused("the connector would reject a record");
            }
        }

        private void print(JsonNode record) {
            String place =
                    value != null
                            ? "sample"
                            : "%s-%s offset %s"
                                    .formatted(
                                            text(record, "topic"),
                                            text(record, "partition"),
                                            text(record, "offset"));
            out().println(
                            (place + ": " + text(record, "action") + " " + text(record, "target"))
                                    .strip());
            for (String part : List.of("content", "note")) {
                text(record, part).lines().forEach(line -> out().println("  " + line));
            }
        }
    }
}
