// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.enrich;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/**
 * Maps a record to its request, and a response to the output record. Methods throw {@link
 * IllegalArgumentException} to reject the record.
 */
final class Enrichment {
    private final RequestTemplate template;
    private final String topic;
    private final String path;
    private final String field;

    Enrichment(Settings settings) {
        this.template = new RequestTemplate(settings.text("request.template"));
        this.topic = settings.text("output.topic");
        this.path = settings.text("response.path");
        this.field = settings.text("response.field");
    }

    byte[] request(SinkRecord record) {
        if (!field.isEmpty()) {
            object(record); // Saves a call whose result could not be stored.
        }
        return template.render(record);
    }

    SourceRecord result(SinkRecord record, byte[] response) {
        JsonNode result = Json.select("the response", Json.read("the response", response), path);
        if (field.isEmpty()) {
            return output(
                    record,
                    Json.write(result),
                    record.headers().stream()
                            .filter(it -> !it.name().equals(FieldTypes.HEADER))
                            .filter(it -> !it.name().equalsIgnoreCase("content-type"))
                            .toList());
        }
        return output(
                record,
                Json.write(object(record).set(field, result)),
                record.headers().stream().map(this::withoutReplacedType).toList());
    }

    private Header withoutReplacedType(Header header) {
        return header.name().equals(FieldTypes.HEADER)
                ? new FieldTypes.Reader()
                        .read(List.of(header))
                        .move(it -> it.getFirst().equals(field) ? List.of() : it)
                        .toHeader()
                : header;
    }

    SourceRecord tombstone(SinkRecord record) {
        return output(record, null, record.headers());
    }

    private SourceRecord output(SinkRecord record, byte @Nullable [] value, List<Header> headers) {
        return new SourceRecord(
                topic, -1, record.timestampMillis(), record.key(), value, headers, null);
    }

    private static ObjectNode object(SinkRecord record) {
        if (Json.read("the value", Objects.requireNonNull(record.value()))
                instanceof ObjectNode object) {
            return object;
        }
        throw new IllegalArgumentException("response.field needs a value that is a JSON object");
    }
}
