// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.WriteModel;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SinkRecord;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

import java.util.List;

/** Converts MongoDB change stream events to writes. */
final class ChangeEvents {
    private static final List<String> OF_COLLECTIONS =
            List.of(
                    "drop",
                    "rename",
                    "dropDatabase",
                    "invalidate",
                    "create",
                    "createIndexes",
                    "dropIndexes",
                    "modify",
                    "shardCollection",
                    "reshardCollection",
                    "refineCollectionShardKey");

    private ChangeEvents() {}

    /** Returns the write for an event, or null if the event changes no document. */
    static @Nullable WriteModel<BsonDocument> write(
            SinkRecord source, FieldTypes types, TypedValues typedValues)
            throws RecordMappingException {
        if (source.value() == null) {
            return null; // the tombstone that follows a delete event, for log compaction
        }
        BsonDocument event = JsonToBson.document(source.value());
        typedValues.apply(event, types);
        String operation =
                event.get("operationType") instanceof BsonString type ? type.getValue() : "";
        if (OF_COLLECTIONS.contains(operation)) {
            return null;
        }
        if (!(event.get("documentKey") instanceof BsonDocument key)
                || !key.containsKey(Documents.ID)) {
            throw new RecordMappingException(
                    "not an event of a change stream: it has no operationType or no"
                            + " documentKey._id");
        }
        BsonValue id = key.get(Documents.ID);
        return switch (operation) {
            case "delete" -> new DeleteOneModel<>(Documents.byId(id));
            case "insert", "replace", "update" ->
                    event.get("fullDocument") instanceof BsonDocument document
                            ? Documents.replace(id, document)
                            : change(id, event.get("updateDescription"));
            default ->
                    throw new RecordMappingException(
                            "the event has the unknown operationType '" + operation + "'");
        };
    }

    /**
     * Returns an update of the fields that an event names by path, or null if nothing changed.
     *
     * @param description the event's updateDescription, with updatedFields, removedFields and
     *     truncatedArrays
     */
    static @Nullable WriteModel<BsonDocument> change(BsonValue id, @Nullable BsonValue description)
            throws RecordMappingException {
        if (!(description instanceof BsonDocument what)) {
            throw new RecordMappingException(
                    "the event has neither the full document nor an updateDescription");
        }
        List<BsonDocument> pipeline = PathUpdates.pipeline(what);
        if (!pipeline.isEmpty()) {
            return new UpdateOneModel<>(Documents.byId(id), pipeline);
        }
        var change = new BsonDocument();
        if (what.get("updatedFields") instanceof BsonDocument set && !set.isEmpty()) {
            change.put("$set", set);
        }
        if (what.get("removedFields") instanceof BsonArray removed && !removed.isEmpty()) {
            var unset = new BsonDocument();
            removed.forEach(name -> unset.put(name.asString().getValue(), new BsonInt32(1)));
            change.put("$unset", unset);
        }
        if (what.get("truncatedArrays") instanceof BsonArray arrays && !arrays.isEmpty()) {
            change.put("$push", truncated(arrays, change));
        }
        return change.isEmpty() ? null : new UpdateOneModel<>(Documents.byId(id), change);
    }

    private static BsonDocument truncated(BsonArray arrays, BsonDocument change)
            throws RecordMappingException {
        var push = new BsonDocument();
        for (BsonValue array : arrays) {
            BsonDocument one = array.asDocument();
            String path = one.getString("field").getValue();
            for (BsonValue operator : change.values()) {
                if (operator.asDocument().keySet().stream()
                        .anyMatch(it -> it.startsWith(path + "."))) {
                    throw new RecordMappingException(
                            "array '"
                                    + path
                                    + "' was both truncated and modified, which MongoDB cannot"
                                    + " apply in one update; configure the source to send"
                                    + " whole documents"
                                    + " (change.stream.full.document=updateLookup)");
                }
            }
            push.put(
                    path,
                    new BsonDocument("$each", new BsonArray())
                            .append("$slice", one.get("newSize")));
        }
        return push;
    }
}
