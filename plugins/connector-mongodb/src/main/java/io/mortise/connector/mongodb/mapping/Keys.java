// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.SinkRecord;

import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Derives document ids from record keys. */
final class Keys {
    private Keys() {}

    /**
     * Returns the document id for a record. If the key is a JSON object, the id is its {@code _id}
     * field (as in keys of the MongoDB source), or the whole object if it has none. Any other key
     * is used as text.
     */
    static BsonValue id(SinkRecord source) throws RecordMappingException {
        byte[] key = source.key();
        if (key == null) {
            throw new RecordMappingException("the record has no key to use as the document's _id");
        }
        if (key.length > 0 && key[0] == '{') {
            BsonValue read = JsonToBson.read(key);
            return read instanceof BsonDocument object
                    ? object.getOrDefault(Documents.ID, object)
                    : read;
        }
        try {
            return new BsonString(
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(key)).toString());
        } catch (CharacterCodingException e) {
            throw new RecordMappingException("its key is not UTF-8");
        }
    }
}
