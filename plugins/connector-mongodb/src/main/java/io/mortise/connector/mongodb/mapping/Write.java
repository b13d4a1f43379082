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
 * What becomes of one record.
 *
 * @param collection where it goes
 * @param model null: there is nothing to write
 * @param again what to write instead if the document of an insert is there already; null: that is a
 *     fault
 * @param unfit why it can never be written; null: it may be
 */
public record Write(
        SinkRecord source,
        String collection,
        @Nullable WriteModel<BsonDocument> model,
        @Nullable WriteModel<BsonDocument> again,
        @Nullable String unfit) {
    /** So it is written. */
    Write with(@Nullable WriteModel<BsonDocument> how) {
        return new Write(source, collection, how, null, null);
    }

    /** It has been found to be refused by the server. */
    public Write refused(String why) {
        return new Write(source, collection, null, null, why);
    }

    /** There is nothing to do for it. */
    public Write done() {
        return new Write(source, collection, null, null, null);
    }

    /** For a document that is there already. */
    public Write repeated() {
        return again == null ? this : new Write(source, collection, again, null, null);
    }

    /** Returns true for an update that lacks unchanged values, and so needs the stored document. */
    public boolean needsDocument() {
        return model instanceof UpdateOneModel<BsonDocument> update
                && update.getOptions().equals(Documents.EXISTING);
    }

    /** Identifies the document that it replaces, updates or deletes. Returns null otherwise. */
    public @Nullable Object target() {
        return switch (model) {
            case ReplaceOneModel<BsonDocument> it -> List.of(collection, it.getFilter());
            case UpdateOneModel<BsonDocument> it -> List.of(collection, it.getFilter());
            case DeleteOneModel<BsonDocument> it -> List.of(collection, it.getFilter());
            case null, default -> null;
        };
    }
}
