// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The keys in {@code epochs/} by which this broker has claimed its object store.
 *
 * @param keys oldest first: the newest that is known to be in the store, and all later ones
 * @param shared true once every voter of a cluster has seen one of the keys
 * @param takeOverEpoch the epoch with which the store was last taken over, or 0
 * @param takeOverMillis the time of that
 */
public record RemoteClaims(
        List<String> keys, boolean shared, long takeOverEpoch, long takeOverMillis) {
    /** It is not a valid plugin id, so no plugin sees the definition. */
    static final String OWNER = "$remote";

    private static final String NAME = "claims";
    private static final ObjectMapper JSON = new ObjectMapper();

    public RemoteClaims {
        keys = List.copyOf(keys);
    }

    public static RemoteClaims of(MetadataImage image) {
        return read(image, NAME, RemoteClaims.class, new RemoteClaims(List.of(), false, 0, 0));
    }

    public static <T> T read(MetadataImage image, String name, Class<T> type, T absent) {
        String text = image.definitions().find(new DefinitionKey(OWNER, name));
        try {
            return text == null ? absent : JSON.readValue(text, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public MetadataRecord toRecord() {
        return write(NAME, this);
    }

    public static MetadataRecord write(String name, Object value) {
        return new DefinitionPut(OWNER, name, JSON.valueToTree(value).toString());
    }
}
