// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The union of the kernel's {@code openapi.yaml} and the fragments of its modules. A fragment adds
 * to the objects and arrays that it repeats. Thread-safe.
 */
public final class OpenApiDocument {
    private static final String FILE = "openapi.yaml";

    private final List<Class<?>> owners;

    /**
     * Creates the document without reading it.
     *
     * @param owners the classes whose packages may have a fragment
     */
    public OpenApiDocument(List<Class<?>> owners) {
        this.owners = List.copyOf(owners);
    }

    /** Parses the files anew, so that the tree does not stay on the heap. Blocks. */
    public JsonNode read() {
        var yaml = new YAMLMapper();
        try (InputStream kernel = OpenApiDocument.class.getResourceAsStream(FILE)) {
            JsonNode document = yaml.readTree(kernel);
            for (Class<?> owner : owners) {
                try (InputStream fragment = owner.getResourceAsStream(FILE)) {
                    if (fragment != null) {
                        document = yaml.readerForUpdating(document).readTree(fragment);
                    }
                }
            }
            return document;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
