// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.WriteModel;

import io.mortise.mapping.KeyConflicts;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SinkRecord;

import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Converts Debezium change events to writes. For a table, the primary key object becomes the {@code
 * _id}. For a MongoDB collection, the event contains the document as a JSON string.
 */
final class DebeziumEvents {
    private DebeziumEvents() {}

    /** Converts the fields of a row in place. */
    interface RowConversion {
        void apply(BsonDocument row) throws RecordMappingException;
    }

    /** Returns the write for an event, or null if the event changes no document. */
    static @Nullable WriteModel<BsonDocument> write(
            SinkRecord source,
            FieldTypes rowTypes,
            KeyConflicts conflicts,
            RowConversion conversion)
            throws RecordMappingException {
        if (source.value() == null) {
            return null; // the tombstone that follows a delete event, for log compaction
        }
        BsonDocument event = payload(JsonToBson.document(source.value()));
        if (!(event.get("op") instanceof BsonString op)) {
            throw new RecordMappingException("not a Debezium event: it has no field op");
        }
        return switch (op.getValue()) {
            case "c", "r", "u" -> {
                BsonDocument after = document(event.get("after"));
                BsonValue id = id(source, event);
                if (after == null) {
                    yield ChangeEvents.change(id, description(event));
                }
                if (event.isString("after")) {
                    // The key does not tell a 64-bit _id from a 32-bit one, but the document does.
                    id = after.get(Documents.ID, id);
                }
                Documents.checkOwnId(source, id, after, conflicts);
                boolean partial = TypedValues.removeUnchanged(after, rowTypes);
                conversion.apply(after);
                yield partial ? Documents.updateExisting(id, after) : Documents.replace(id, after);
            }
            case "d" -> new DeleteOneModel<>(Documents.byId(id(source, event)));
            case "m" -> null; // a message in PostgreSQL's log
            default ->
                    throw new RecordMappingException(
                            "the event has the unsupported op '"
                                    + op.getValue()
                                    + "'; the supported operations are c, r, u and d");
        };
    }

    private static BsonDocument payload(BsonDocument message) {
        return message.containsKey("schema")
                        && message.get("payload") instanceof BsonDocument payload
                ? payload
                : message;
    }

    private static BsonValue id(SinkRecord source, BsonDocument event)
            throws RecordMappingException {
        if (source.key() == null) {
            throw new RecordMappingException(
                    "the event has no key; check that the source table has a primary key");
        }
        BsonDocument key = payload(JsonToBson.document(source.key()));
        boolean ofMongo =
                event.get("source") instanceof BsonDocument from
                        && new BsonString("mongodb").equals(from.get("connector"));
        return ofMongo && key.get("id") instanceof BsonString id
                ? JsonToBson.read(id.getValue().getBytes(UTF_8))
                : key;
    }

    private static @Nullable BsonDocument document(@Nullable BsonValue value)
            throws RecordMappingException {
        return switch (value) {
            case BsonDocument document -> document;
            case BsonString text -> JsonToBson.legacyDocument(text.getValue().getBytes(UTF_8));
            case null, default -> null;
        };
    }

    private static @Nullable BsonDocument description(BsonDocument event)
            throws RecordMappingException {
        if (!(event.get("updateDescription") instanceof BsonDocument given)) {
            return null;
        }
        BsonDocument description = given.clone();
        BsonDocument updated = document(given.get("updatedFields"));
        if (updated != null) {
            description.put("updatedFields", updated);
        }
        return description;
    }
}
