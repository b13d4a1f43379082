// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The {@code publish} command, which publishes messages to a topic. */
@Command(
        name = "publish",
        description = {
            "Publishes to a topic; done when the messages are durable.",
            "Without VALUE and --file, each line of standard input is a message."
        },
        footer = {
            "",
            "  mortise publish factory/line1/temp 21.5",
            "  mortise publish factory --key line1/temp 21.5     # the same message",
            "  mortise publish photos --key cat --file cat.jpg",
            "  mortise publish readings < readings.txt"
        })
final class PublishCommand extends BrokerCommand {
    private static final int MAX_AT_ONCE = 1_000;
    private static final int MAX_BYTES_AT_ONCE = 1 << 20;

    @Parameters(
            index = "0",
            paramLabel = "TOPIC",
            description = "A topic, or an MQTT topic such as factory/line1/temp.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "VALUE", arity = "0..1")
    private @Nullable String value;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "KEY")
    private @Nullable String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "May be given again.")
    private List<String> headers = List.of();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "One message: all that is in the file; - is standard input.")
    private @Nullable Path file;

    @Option(names = "--null", description = "No value: on a compacted topic it deletes the key.")
    private boolean none;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "Default: by the key, as Kafka's clients do.")
    private int partition = -1;

    @Option(
            names = {"-r", "--retain"},
            description = "Kept for MQTT clients that subscribe later.")
    private boolean retain;

    @Option(
            names = {"-q", "--qos"},
            paramLabel = "0|1|2",
            description = "As in MQTT (default: 1).")
    private @Nullable Integer qos;

    @Option(names = "--expiry", paramLabel = "SECONDS", description = "Not delivered after that.")
    private long expirySeconds = -1;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Lines hold a key, this, and a value.")
    private @Nullable String separator;

    @Option(
            names = "--json",
            description = "Lines are objects as 'consume --format json' writes them.")
    private boolean json;

    @Override
    void run(ControlClient broker) {
        int values = (value == null ? 0 : 1) + (file == null ? 0 : 1) + (none ? 1 : 0);
        if (values > 1) {
            throw CommandFailure.misused("give only one of VALUE, --file and --null");
        }
        if (values == 1 && (json || separator != null)) {
            throw CommandFailure.misused(
                    "--json and --key-separator apply only to lines of standard input");
        }
        if (none) {
            publish(broker, message().putNull("value"));
        } else if (value != null) {
            publish(broker, message().put("value", value));
        } else if (file != null) {
            ObjectNode message = message();
            MessageJson.put(message, "value", bytes(file));
            publish(broker, message);
        } else {
            publishLines(broker);
        }
    }

    private ObjectNode message() {
        ObjectNode message = ControlClient.MAPPER.createObjectNode().put("topic", topic);
        if (key != null) {
            message.put("key", key);
        }
        if (partition != -1) {
            message.put("partition", partition);
        }
        if (retain) {
            message.put("retain", true);
        }
        if (qos != null) {
            message.put("qos", qos);
        }
        if (expirySeconds != -1) {
            message.put("expirySeconds", expirySeconds);
        }
        ArrayNode list = message.putArray("headers");
        for (String header : headers) {
            int equals = header.indexOf('=');
            if (equals < 1) {
                throw CommandFailure.misused("--header '" + header + "' is not NAME=VALUE");
            }
            list.addObject()
                    .put("name", header.substring(0, equals))
                    .put("value", header.substring(equals + 1));
        }
        return message;
    }

    private void publish(ControlClient broker, ObjectNode message) {
        JsonNode place = broker.send("POST", "/messages", message).path("messages").path(0);
        out().println(
                        place.path("offset").asLong() < 0
                                ? "sent to '%s'; nothing of it is kept".formatted(topic)
                                : "published to topic '%s' partition %s offset %s"
                                        .formatted(
                                                text(place, "topic"),
                                                text(place, "partition"),
                                                text(place, "offset")));
    }

    private static byte[] bytes(Path file) {
        try {
            return file.toString().equals("-")
                    ? System.in.readAllBytes()
                    : Files.readAllBytes(file);
        } catch (IOException failed) {
            throw CommandFailure.unreadable(file, failed);
        }
    }

    /**
     * Publishes each line of standard input. Lines that are already available are batched;
     * interactive input is sent immediately.
     */
    private void publishLines(ControlClient broker) {
        long count = 0;
        try {
            var lines = new InputLines(System.in);
            ArrayNode waiting = ControlClient.MAPPER.createArrayNode();
            int bytes = 0;
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                waiting.add(ofLine(line));
                bytes += line.length;
                count++;
                if (!lines.hasBuffered()
                        || waiting.size() == MAX_AT_ONCE
                        || bytes > MAX_BYTES_AT_ONCE) {
                    broker.send("POST", "/messages", waiting);
                    waiting.removeAll();
                    bytes = 0;
                }
            }
            if (!waiting.isEmpty()) {
                broker.send("POST", "/messages", waiting);
            }
        } catch (CharacterCodingException malformed) {
            throw CommandFailure.misused(
                    "standard input is not UTF-8 text: convert it, or publish bytes with --file");
        } catch (IOException failed) {
            throw CommandFailure.misused("cannot read standard input: " + failed.getMessage());
        }
        out().println(count == 1 ? "1 message is published" : count + " messages are published");
    }

    private ObjectNode ofLine(byte[] line) {
        ObjectNode message = message();
        if (json) {
            return ofJson(message, line);
        }
        if (separator == null) {
            MessageJson.put(message, "value", line);
            return message;
        }
        byte[] between = separator.getBytes(UTF_8);
        int at = indexOf(line, between);
        if (at < 0) {
            throw CommandFailure.misused(
                    "a line has no '%s' between key and value: %s"
                            .formatted(separator, new String(line, UTF_8)));
        }
        MessageJson.put(message, "key", java.util.Arrays.copyOf(line, at));
        MessageJson.put(
                message,
                "value",
                java.util.Arrays.copyOfRange(line, at + between.length, line.length));
        return message;
    }

    private ObjectNode ofJson(ObjectNode message, byte[] line) {
        JsonNode read;
        try {
            read = ControlClient.MAPPER.readTree(line);
        } catch (JsonProcessingException wrong) {
            throw CommandFailure.misused(
                    "an input line is not valid JSON: " + wrong.getOriginalMessage());
        } catch (IOException impossible) {
            throw new java.io.UncheckedIOException(impossible);
        }
        if (!read.has("value") && !read.has("valueBase64")) {
            throw CommandFailure.misused(
                    "an input line is not a JSON object with a member 'value'");
        }
        for (String member : List.of("key", "keyBase64", "value", "valueBase64")) {
            boolean own = member.startsWith("key") && key != null;
            if (read.has(member) && !own) {
                message.set(member, read.path(member));
            }
        }
        read.path("headers").forEach(message.withArray("headers")::add);
        return message;
    }

    private static int indexOf(byte[] line, byte[] part) {
        for (int i = 0; i + part.length <= line.length; i++) {
            if (java.util.Arrays.equals(line, i, i + part.length, part, 0, part.length)) {
                return i;
            }
        }
        return -1;
    }
}
