// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.sink;

import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.InsertOneModel;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.UpdateOneModel;

import io.mortise.connector.mongodb.mapping.Write;
import io.mortise.spi.connector.RecordPreview;

import org.bson.BsonDocument;
import org.bson.conversions.Bson;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Shows writes as relaxed Extended JSON. */
final class WritePreviews {
    private WritePreviews() {}

    static RecordPreview of(Write write) {
        if (write.rejectionReason() != null) {
            return RecordPreview.rejected(write.rejectionReason());
        }
        String collection = write.collection();
        return switch (write.model()) {
            case null -> RecordPreview.skipped("the event changes no document");
            case InsertOneModel<BsonDocument> it ->
                    new RecordPreview("insert", collection, json(it.getDocument()), "");
            case ReplaceOneModel<BsonDocument> it ->
                    new RecordPreview(
                            "replace",
                            collection,
                            json(it.getReplacement()),
                            "where " + json(it.getFilter()));
            case UpdateOneModel<BsonDocument> it ->
                    new RecordPreview(
                            "update", collection, changes(it), "where " + json(it.getFilter()));
            case DeleteOneModel<BsonDocument> it ->
                    new RecordPreview("delete", collection, json(it.getFilter()), "");
            default -> new RecordPreview("write", collection, write.model().toString(), "");
        };
    }

    private static String changes(UpdateOneModel<BsonDocument> update) {
        List<? extends Bson> pipeline = update.getUpdatePipeline();
        return pipeline == null
                ? json(Objects.requireNonNull(update.getUpdate()))
                : pipeline.stream()
                        .map(WritePreviews::json)
                        .collect(Collectors.joining(", ", "[", "]"));
    }

    private static String json(Bson document) {
        return document.toBsonDocument().toJson();
    }
}
