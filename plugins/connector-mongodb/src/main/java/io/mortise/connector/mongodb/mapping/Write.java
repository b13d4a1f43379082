// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.WriteModel;

import io.mortise.spi.connector.SinkRecord;

import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The write operation that a record is mapped to.
 *
 * @param collection the target collection
 * @param model the operation, or null if there is nothing to write
 * @param again the fallback if an inserted document already exists, or null if that is an error
 * @param rejectionReason the reason why the record is rejected, or null if it is not
 */
public record Write(
        SinkRecord source,
        String collection,
        @Nullable WriteModel<BsonDocument> model,
        @Nullable WriteModel<BsonDocument> again,
        @Nullable String rejectionReason) {
    /** Returns a copy with the given operation. */
    Write with(@Nullable WriteModel<BsonDocument> how) {
        return new Write(source, collection, how, null, null);
    }

    /** Returns a copy that is rejected for the given reason. */
    public Write refused(String why) {
        return new Write(source, collection, null, null, why);
    }

    /** Returns a copy with nothing to write. */
    public Write done() {
        return new Write(source, collection, null, null, null);
    }

    /** Returns the fallback for a document that already exists, or this write if it has none. */
    public Write repeated() {
        return again == null ? this : new Write(source, collection, again, null, null);
    }

    /** Returns true for an update that lacks unchanged values, and so needs the stored document. */
    public boolean needsDocument() {
        return model instanceof UpdateOneModel<BsonDocument> update
                && update.getOptions().equals(Documents.EXISTING);
    }

    /**
     * Returns a key for the document that is replaced, updated or deleted, or null for other
     * writes.
     */
    public @Nullable Object target() {
        return switch (model) {
            case ReplaceOneModel<BsonDocument> it -> List.of(collection, it.getFilter());
            case UpdateOneModel<BsonDocument> it -> List.of(collection, it.getFilter());
            case DeleteOneModel<BsonDocument> it -> List.of(collection, it.getFilter());
            case null, default -> null;
        };
    }
}
