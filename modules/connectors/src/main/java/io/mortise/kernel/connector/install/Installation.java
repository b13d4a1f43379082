// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.install;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.metadata.MetadataImage;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An installed entry as the metadata stores it. It does not refer to the catalogue, because the
 * nodes of a cluster may run releases with different ones.
 *
 * @param folders the folders of the data directory that get a list of the jars
 * @param jars the SHA-256 of each jar, in class path order
 */
record Installation(List<String> folders, List<String> jars) {
    /** The owner of the definitions, whose names are those of the entries. */
    static final String OWNER = "$libraries";

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns the installed entries by name. */
    static Map<String, Installation> all(MetadataImage image) {
        Map<String, Installation> all = new TreeMap<>();
        image.definitions()
                .forEach(
                        (key, text) -> {
                            if (key.plugin().equals(OWNER)) {
                                all.put(key.name(), parse(text));
                            }
                        });
        return all;
    }

    private static Installation parse(String text) {
        try {
            return JSON.readValue(text, Installation.class);
        } catch (JsonProcessingException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    String text() {
        return JSON.valueToTree(this).toString();
    }
}
