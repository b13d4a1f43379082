// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;

import io.mortise.mapping.StrictUtf8;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RecordPreview;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/** Converts records to bulk actions according to the settings. */
public final class ActionMapper {
    private static final JsonFactory JSON = new JsonFactory();
    private static final String TIME = "@timestamp";
    private static final int MAX_ID_BYTES = 512;

    /** The prefix of the headers that hold a dead letter's original position. */
    private static final String ORIGIN_PREFIX = "__connect.errors.";

    private final UnaryOperator<String> qualifiedTopic;
    private final IndexPattern index;
    private final boolean byKey;
    private final String method;
    private final boolean deletes;
    private final boolean keepsMissingFields;
    private final FieldTypes.Reader types = new FieldTypes.Reader();

    public ActionMapper(Settings settings, UnaryOperator<String> qualifiedTopic) {
        this.qualifiedTopic = qualifiedTopic;
        this.index = new IndexPattern(settings.text(SinkSettings.INDEX));
        this.byKey = SinkSettings.byKey(settings);
        this.method = settings.text(SinkSettings.METHOD);
        this.keepsMissingFields = settings.text(SinkSettings.MISSING_FIELDS).equals("keep");
        this.deletes = settings.flag(SinkSettings.DELETES);
    }

    /** Returns true if the cluster keeps the newest document regardless of the order of writes. */
    public boolean versioned() {
        return !method.equals(SinkSettings.UPSERT);
    }

    /** Converts a record. For an invalid record, returns an action with the rejection reason. */
    public Action map(SinkRecord source) {
        var action = new Action(source, new byte[0], null);
        if (byKey && source.key() == null) {
            return action.refused("the record has no key, which is required as the document's _id");
        }
        if (byKey && !isId(source.key())) {
            return action.refused(
                    "the key is not a valid _id, which must be 1 to "
                            + MAX_ID_BYTES
                            + " bytes of UTF-8");
        }
        if (source.value() == null && !deletes) {
            return action.refused(
                    "the record has no value; "
                            + SinkSettings.DELETES
                            + "=true deletes the document of its key");
        }
        List<String> unchanged = types.read(source.headers()).unchanged();
        if (byKey && versioned() && !unchanged.isEmpty()) {
            return action.refused(
                    "the update does not contain the unchanged values of "
                            + unchanged
                            + "; set "
                            + SinkSettings.METHOD
                            + "=upsert, or REPLICA IDENTITY FULL on the source table");
        }
        try {
            var lines = new ByteArrayOutputStream();
            head(source, lines);
            if (source.value() != null) {
                body(source, lines);
            }
            return new Action(source, lines.toByteArray(), null);
        } catch (JsonProcessingException e) {
            return action.refused("not JSON: " + e.getOriginalMessage());
        } catch (IOException | NumberFormatException e) {
            return action.refused(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns true if a key is a valid document ID. An ID of invalid length fails the whole
     * request, and different keys that are not UTF-8 could map to the same ID.
     */
    private static boolean isId(byte[] key) {
        return key.length > 0
                && key.length <= MAX_ID_BYTES
                && Arrays.equals(key, new String(key, UTF_8).getBytes(UTF_8));
    }

    /** Returns the index and the id of the document that a record would replace, or null. */
    public @Nullable List<String> documentOf(SinkRecord source) {
        return byKey && source.key() != null && isId(source.key())
                ? List.of(index.of(source), id(source))
                : null;
    }

    /** Shows the lines that a bulk request would have for a record. */
    public RecordPreview preview(SinkRecord source) {
        Action action = map(source);
        return action.rejectionReason() != null
                ? RecordPreview.rejected(action.rejectionReason())
                : new RecordPreview(
                        operation(source),
                        index.of(source),
                        new String(action.lines(), UTF_8).strip(),
                        "");
    }

    private String operation(SinkRecord source) {
        return source.value() == null
                ? "delete"
                : switch (method) {
                    case SinkSettings.UPSERT -> isUpdate(source) ? "update" : "index";
                    case SinkSettings.DATA_STREAM -> "create";
                    default -> "index";
                };
    }

    /** Returns true if a record is merged into its document instead of replacing it. */
    private boolean isUpdate(SinkRecord source) {
        FieldTypes declared = types.read(source.headers());
        return method.equals(SinkSettings.UPSERT)
                && (keepsMissingFields || !declared.whole() || !declared.unchanged().isEmpty());
    }

    private void head(SinkRecord source, ByteArrayOutputStream lines) throws IOException {
        boolean update = isUpdate(source);

        try (JsonGenerator out = generator(lines)) {
            out.writeStartObject();
            out.writeObjectFieldStart(operation(source));
            out.writeStringField("_index", index.of(source));
            out.writeStringField("_id", id(source));
            if (update && source.value() != null) {
                out.writeNumberField("retry_on_conflict", 3);
            } else if (versioned() && !method.equals(SinkSettings.DATA_STREAM)) {
                out.writeNumberField("version", version(source));
                out.writeStringField("version_type", "external_gte");
            }
            out.writeEndObject();
            out.writeEndObject();
        }
        lines.write('\n');
    }

    private String id(SinkRecord source) {
        byte[] key = source.key();
        return byKey && key != null
                ? new String(key, UTF_8)
                : qualifiedTopic.apply(source.topic())
                        + "#"
                        + source.partition()
                        + "#"
                        + source.offset();
    }

    /** Returns a version that grows with each record of a partition. */
    private long version(SinkRecord source) {
        long offset = Long.parseLong(original(source, "offset", source.offset()));
        // Connectors from release 0.4.0 have unqualified topics, and keep their plain versions.
        if (!byKey || qualifiedTopic.apply(source.topic()).equals(source.topic())) {
            return offset;
        }
        return Versions.of(
                original(source, "topic", source.topic()),
                Integer.parseInt(original(source, "partition", source.partition())),
                offset);
    }

    /**
     * Returns a part of a dead letter's original position, or {@code current} for other records.
     */
    private static String original(SinkRecord source, String part, Object current) {
        if (!source.origin().equals(source.topic())) {
            for (Header header : source.headers()) {
                if (header.name().equals(ORIGIN_PREFIX + part)) {
                    return new String(header.value(), UTF_8);
                }
            }
        }
        return current.toString();
    }

    /** Writes the document on one line, without losing digits of numbers. */
    private void body(SinkRecord source, ByteArrayOutputStream lines) throws IOException {
        boolean update = isUpdate(source);
        try (JsonParser in = StrictUtf8.parser(JSON, source.value());
                JsonGenerator out = generator(lines)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("the value is not a JSON object");
            }
            out.writeStartObject();
            if (update) {
                out.writeBooleanField("doc_as_upsert", true);
                out.writeObjectFieldStart("doc");
            }
            boolean timed = !method.equals(SinkSettings.DATA_STREAM);
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                timed |= in.currentName().equals(TIME);
                out.copyCurrentEvent(in);
                copyValue(in, out, update);
            }
            if (update) {
                for (String name : types.read(source.headers()).removed()) {
                    out.writeNullField(name);
                }
            }
            if (!timed) {
                out.writeStringField(
                        TIME, Instant.ofEpochMilli(source.timestampMillis()).toString());
            }
            if (update) {
                out.writeEndObject();
            }
            out.writeEndObject();
            if (in.nextToken() != null) {
                throw new IOException("the value contains more than one JSON value");
            }
        }
        lines.write('\n');
    }

    /** Copies the value of the current top-level field. Numbers keep their text. */
    private static void copyValue(JsonParser in, JsonGenerator out, boolean update)
            throws IOException {
        int depth = 0;
        do {
            JsonToken token = in.nextToken();
            if (token == JsonToken.VALUE_NUMBER_FLOAT && update) {
                requireDouble(in.getText());
            }
            if (token.isNumeric()) {
                out.writeNumber(in.getText());
            } else {
                out.copyCurrentEvent(in);
            }
            if (token.isStructStart() || token.isStructEnd()) {
                depth += token.isStructStart() ? 1 : -1;
            }
        } while (depth > 0);
    }

    /** The cluster parses an update, and stores each of its fractions as the nearest double. */
    private static void requireDouble(String number) throws IOException {
        var exact = new BigDecimal(number);
        double nearest = exact.doubleValue();
        if (!Double.isFinite(nearest)
                || (BigDecimal.valueOf(nearest).compareTo(exact) != 0
                        && new BigDecimal(nearest, new MathContext(exact.precision()))
                                        .compareTo(exact)
                                != 0)) {
            throw new IOException(
                    "an upsert would round "
                            + number
                            + "; cast the field to a string, or set "
                            + SinkSettings.METHOD
                            + "=insert");
        }
    }

    private static JsonGenerator generator(ByteArrayOutputStream lines) throws IOException {
        return JSON.createGenerator(lines).disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
    }
}
