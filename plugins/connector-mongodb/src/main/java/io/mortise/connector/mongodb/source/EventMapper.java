// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.client.model.changestream.FullDocument;

import io.mortise.mapping.bson.DocumentTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.bson.BsonArray;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Converts change stream events to source records. */
final class EventMapper {
    private static final Pattern NOT_IN_A_TOPIC = Pattern.compile("[^a-zA-Z0-9._-]");
    private static final Pattern AT_AN_END = Pattern.compile("^[.]+|[.]+$");

    private static final JsonWriterSettings CANONICAL =
            JsonWriterSettings.builder().outputMode(JsonMode.EXTENDED).build();
    private static final JsonWriterSettings SIMPLIFIED = simplified();
    private static final BsonDocumentCodec CODEC = new BsonDocumentCodec();
    private static final char REPLACEMENT_CHARACTER = 0xfffd;

    private final Settings settings;
    private final boolean documentOnly;
    private final boolean needsPostImages;
    private final Function<BsonDocument, String> json;
    private final boolean relaxed;

    EventMapper(Settings settings) {
        this.settings = settings;
        this.relaxed = settings.text(SourceSettings.FORMAT).equals("relaxed");
        this.documentOnly = settings.flag(SourceSettings.DOCUMENT_ONLY);
        this.needsPostImages = SourceSettings.fullDocument(settings) == FullDocument.WHEN_AVAILABLE;
        this.json =
                switch (settings.text(SourceSettings.FORMAT)) {
                    case "extended" -> it -> it.toJson(CANONICAL);
                    case "simplified" -> it -> it.toJson(SIMPLIFIED);
                    default -> RelaxedJson::of;
                };
    }

    private static JsonWriterSettings simplified() {
        return JsonWriterSettings.builder()
                .outputMode(JsonMode.RELAXED)
                .objectIdConverter((id, out) -> out.writeString(id.toHexString()))
                .dateTimeConverter(
                        (millis, out) -> out.writeString(Instant.ofEpochMilli(millis).toString()))
                .decimal128Converter((number, out) -> out.writeString(number.toString()))
                .binaryConverter(
                        (bytes, out) ->
                                out.writeString(
                                        Base64.getEncoder().encodeToString(bytes.getData())))
                .timestampConverter(
                        (at, out) ->
                                out.writeString(Instant.ofEpochSecond(at.getTime()).toString()))
                .build();
    }

    /**
     * The record for an event.
     *
     * @param fault the reason to reject the record, or null if it is exact
     */
    record Mapped(SourceRecord record, @Nullable String fault) {}

    /** Returns the record for an event, or null if the event is skipped. */
    @Nullable Mapped map(BsonDocument event, SourcePosition position) {
        BsonDocument content = null;
        String fault = null;
        if (!documentOnly) {
            content = event;
        } else if (event.get("fullDocument") instanceof BsonDocument document) {
            content = document;
        } else if (needsPostImages && new BsonString("update").equals(event.get("operationType"))) {
            content = event; // for the dead letter
            fault =
                    "was updated, but MongoDB has no post-image of it. Enable"
                        + " changeStreamPreAndPostImages on the collection for future updates, and"
                        + " set change.stream.full.document to updateLookup to read this one";
        } else if (!new BsonString("delete").equals(event.get("operationType"))) {
            return null; // the updated document was deleted since, or the event has no document
        }
        byte[] value = null;
        List<Header> headers = List.of();
        if (content != null) {
            boolean replaces =
                    documentOnly && new BsonString("replace").equals(event.get("operationType"));
            var types =
                    new DocumentTypes(
                            content, documentOnly ? removedFields(event) : List.of(), replaces);
            headers = types.headers();
            String text =
                    relaxed && !types.complete() ? content.toJson(CANONICAL) : json.apply(content);
            if (text.indexOf(REPLACEMENT_CHARACTER) >= 0 && !decodesExactly(content)) {
                fault = "has text that is not valid UTF-8";
            }
            value = text.getBytes(UTF_8);
        }
        var record =
                new SourceRecord(
                        topic(event), -1, timestamp(event), key(event), value, headers, position);
        return new Mapped(
                record,
                fault == null
                        ? null
                        : "the document "
                                + event.get("documentKey")
                                + " of "
                                + event.get("ns")
                                + " "
                                + fault);
    }

    /** MongoDB stores invalid UTF-8, and the driver decodes it as the replacement character. */
    private static boolean decodesExactly(BsonValue value) {
        if (value instanceof RawBsonDocument raw) {
            var encodedAgain = new RawBsonDocument(raw.decode(CODEC), CODEC);
            return raw.getByteBuffer().asNIO().equals(encodedAgain.getByteBuffer().asNIO());
        }
        return !(value instanceof BsonDocument document)
                || document.values().stream().allMatch(EventMapper::decodesExactly);
    }

    private static List<String> removedFields(BsonDocument event) {
        return event.get("updateDescription") instanceof BsonDocument update
                        && update.get("removedFields") instanceof BsonArray names
                ? names.stream().map(it -> it.asString().getValue()).toList()
                : List.of();
    }

    private String topic(BsonDocument event) {
        String database = settings.text(SourceSettings.DATABASE);
        String collection = settings.text(SourceSettings.COLLECTION);
        if (event.get("ns") instanceof BsonDocument namespace) {
            database = namespace.getString("db").getValue();
            collection = namespace.getString("coll", new BsonString("")).getValue();
        }
        String topic =
                settings.text(SourceSettings.TOPIC)
                        .replace("${database}", database)
                        .replace("${collection}", collection);
        return AT_AN_END.matcher(NOT_IN_A_TOPIC.matcher(topic).replaceAll("_")).replaceAll("");
    }

    /**
     * Returns the record key. All events of a document have the same key, so they stay in order.
     */
    private byte @Nullable [] key(BsonDocument event) {
        BsonValue id = event.get("documentKey") instanceof BsonDocument key ? key.get("_id") : null;
        return id == null ? null : json.apply(new BsonDocument("_id", id)).getBytes(UTF_8);
    }

    private static long timestamp(BsonDocument event) {
        return event.get("wallTime") instanceof BsonDateTime at ? at.getValue() : -1;
    }
}
