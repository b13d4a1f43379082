// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.client.model.InsertOneModel;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.WriteModel;

import io.mortise.mapping.KeyConflicts;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.SinkRecord;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.bson.BsonUndefined;
import org.bson.BsonValue;

import java.util.List;

/**
 * Builds writes of whole documents. Field names are literal: a dot does not denote a path, and a
 * dollar sign does not denote an operator.
 */
final class Documents {
    static final String ID = "_id";
    private static final ReplaceOptions REPLACE = new ReplaceOptions().upsert(true);
    private static final UpdateOptions UPDATE = new UpdateOptions().upsert(true);

    /** Marks an update that fails if its document does not exist. */
    static final UpdateOptions EXISTING = new UpdateOptions();

    private Documents() {}

    /** Returns a filter that matches only the document with this id. */
    static BsonDocument byId(BsonValue id) throws RecordMappingException {
        if (id instanceof BsonArray
                || id instanceof BsonRegularExpression
                || id instanceof BsonUndefined) {
            throw new RecordMappingException(
                    "its _id would be of type " + id.getBsonType() + ", which MongoDB refuses");
        }
        if (id instanceof BsonDocument document
                && document.keySet().stream().anyMatch(name -> name.startsWith("$"))) {
            throw new RecordMappingException("a field of its _id begins with $");
        }
        return new BsonDocument(ID, id);
    }

    /**
     * Reports a document whose own {@code _id} would be lost. It is not lost if the new id holds
     * it.
     */
    static void checkOwnId(
            SinkRecord source, BsonValue id, BsonDocument document, KeyConflicts conflicts)
            throws RecordMappingException {
        BsonValue own = document.get(ID);
        if (own == null || own.isNull() || holds(id, own)) {
            return;
        }
        conflicts.handle(
                source,
                new RecordMappingException(
                        "the value's _id differs from the _id that the record's key or "
                                + SinkSettings.ID_FIELDS
                                + " gives; rename or exclude the field with ReplaceField, or use it"
                                + " with "
                                + SinkSettings.ID_STRATEGY
                                + "="
                                + SinkSettings.BY_POSITION));
    }

    /**
     * Returns true if an id is the value, its text or its JSON text, or has such a field as
     * Debezium's key has.
     */
    private static boolean holds(BsonValue id, BsonValue value) {
        if (id.equals(value) || comparable(id).equals(comparable(value))) {
            return true;
        }
        if (id instanceof BsonString text) {
            try {
                byte[] json = ("{\"v\":" + text.getValue() + "}").getBytes(UTF_8);
                return holds(JsonToBson.legacyDocument(json).get("v"), value);
            } catch (RecordMappingException notJson) {
                return false;
            }
        }
        return id instanceof BsonDocument parts
                && parts.values().stream().anyMatch(part -> holds(part, value));
    }

    /** Returns a form in which text and the types of whole numbers do not differ. */
    private static Object comparable(BsonValue value) {
        return switch (value.getBsonType()) {
            case STRING -> value.asString().getValue();
            case INT32, INT64 -> Long.toString(value.asNumber().longValue());
            case OBJECT_ID -> value.asObjectId().getValue().toHexString();
            case DOCUMENT ->
                    value.asDocument().entrySet().stream()
                            .map(field -> List.of(field.getKey(), comparable(field.getValue())))
                            .toList();
            default -> value;
        };
    }

    static WriteModel<BsonDocument> insert(BsonValue id, BsonDocument document)
            throws RecordMappingException {
        if (hasZeroTimestamp(document)) {
            throw new RecordMappingException(
                    "it has the timestamp 0 at its top level, which MongoDB would replace with the"
                            + " current time in an insert; use "
                            + SinkSettings.WRITE_MODE
                            + "="
                            + SinkSettings.REPLACE);
        }
        BsonDocument whole = byId(id);
        document.forEach(whole::putIfAbsent);
        return new InsertOneModel<>(whole);
    }

    /** Returns an upsert that replaces the whole document. */
    static WriteModel<BsonDocument> replace(BsonValue id, BsonDocument document)
            throws RecordMappingException {
        BsonDocument filter = byId(id);
        BsonDocument whole = document;
        if (document.containsKey(ID)) {
            whole = document.clone();
            whole.remove(ID);
        }
        if (plain(whole, false) && !hasZeroTimestamp(whole)) {
            return new ReplaceOneModel<>(filter, whole, REPLACE);
        }
        return new UpdateOneModel<>(
                filter,
                List.of(new BsonDocument("$replaceWith", merged(filter, literal(whole)))),
                UPDATE);
    }

    /** Returns an upsert that sets the given fields and keeps all others. */
    static WriteModel<BsonDocument> update(BsonValue id, BsonDocument document)
            throws RecordMappingException {
        return update(id, document, UPDATE);
    }

    private static WriteModel<BsonDocument> update(
            BsonValue id, BsonDocument document, UpdateOptions options)
            throws RecordMappingException {
        BsonDocument filter = byId(id);
        BsonDocument fields = document.clone();
        fields.remove(ID);
        if (plain(fields, true)) {
            return new UpdateOneModel<>(filter, new BsonDocument("$set", fields), options);
        }
        return new UpdateOneModel<>(
                filter,
                List.of(
                        new BsonDocument(
                                "$replaceWith", merged(new BsonString("$$ROOT"), literal(fields)))),
                options);
    }

    /** Updates a document, but does not create it. */
    static WriteModel<BsonDocument> updateExisting(BsonValue id, BsonDocument document)
            throws RecordMappingException {
        return update(id, document, EXISTING);
    }

    /**
     * Returns true if MongoDB would set a field to the current time. It does so in inserts and
     * replacements, but not in updates with operators or a pipeline.
     */
    static boolean hasZeroTimestamp(BsonDocument document) {
        for (var field : document.entrySet()) {
            if (field.getValue() instanceof BsonTimestamp time
                    && time.getValue() == 0
                    && !field.getKey().equals(ID)) {
                return true;
            }
        }
        return false;
    }

    private static boolean plain(BsonDocument document, boolean asPaths) {
        for (String name : document.keySet()) {
            if (name.startsWith("$") || asPaths && (name.isEmpty() || name.indexOf('.') >= 0)) {
                return false;
            }
        }
        return true;
    }

    private static BsonDocument literal(BsonDocument document) {
        return new BsonDocument("$literal", document);
    }

    private static BsonDocument merged(BsonValue below, BsonValue above) {
        return new BsonDocument("$mergeObjects", new BsonArray(List.of(below, above)));
    }
}
