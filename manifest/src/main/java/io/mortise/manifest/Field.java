// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import java.util.List;

/**
 * A field of a resource.
 *
 * @param choices the allowed values of a text in lower case, or none if any text is allowed
 * @param description the text that editors show
 * @param members the fields of each item of a {@link Type#LIST}
 */
record Field(
        String name,
        Type type,
        boolean required,
        List<String> choices,
        String description,
        List<Field> members) {
    Field(String name, Type type, boolean required, List<String> choices, String description) {
        this(name, type, required, choices, description, List.of());
    }

    /** The types of values. */
    enum Type {
        TEXT,
        /** A text that is never shown, or a reference for the {@link SecretResolver}. */
        SECRET,
        /** A whole number from 1. */
        COUNT,
        /** Any whole number of 64 bits. */
        INTEGER,
        FLAG,
        /** A list of texts. */
        TEXTS,
        /** A mapping of texts. Nested keys are joined with dots, and list items with commas. */
        SETTINGS,
        /** A mapping whose values keep their types; see {@link TypedValues}. */
        TABLE,
        /** A list of mappings with fields of their own. */
        LIST
    }

    static Field required(String name, String description) {
        return new Field(name, Type.TEXT, true, List.of(), description);
    }

    static Field optional(String name, Type type, String description) {
        return new Field(name, type, false, List.of(), description);
    }

    static Field required(String name, Type type, String description) {
        return new Field(name, type, true, List.of(), description);
    }

    static Field list(String name, String description, Field... members) {
        return new Field(name, Type.LIST, false, List.of(), description, List.of(members));
    }

    static Field choice(String name, String description, String... choices) {
        return new Field(name, Type.TEXT, false, List.of(choices), description);
    }
}
