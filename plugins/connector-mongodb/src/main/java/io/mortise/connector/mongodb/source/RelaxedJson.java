// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.source;

import org.bson.BsonDbPointer;
import org.bson.BsonDocument;
import org.bson.BsonReader;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriter;
import org.bson.json.JsonWriterSettings;

import java.io.StringWriter;

/**
 * Writes relaxed extended JSON. The driver would write a DBPointer like an ordinary document with
 * the fields $ref and $id, from which its type cannot be read back.
 */
final class RelaxedJson extends JsonWriter {
    private static final JsonWriterSettings RELAXED =
            JsonWriterSettings.builder().outputMode(JsonMode.RELAXED).build();

    private RelaxedJson(StringWriter text) {
        super(text, RELAXED);
    }

    static String of(BsonDocument document) {
        var text = new StringWriter();
        try (var writer = new RelaxedJson(text);
                BsonReader reader = document.asBsonReader()) {
            writer.pipe(reader);
        }
        return text.toString();
    }

    @Override
    public void writeDBPointer(BsonDbPointer pointer) {
        writeStartDocument();
        writeStartDocument("$dbPointer");
        writeString("$ref", pointer.getNamespace());
        writeObjectId("$id", pointer.getId());
        writeEndDocument();
        writeEndDocument();
    }
}
