// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

/** A position in a manifest. The components are those of {@link Problem}. */
record Place(String source, int line, String field) {
    /** Returns the place of a field of the mapping at this place. */
    Place member(String name, int memberLine) {
        return new Place(source, memberLine, field.isEmpty() ? name : field + "." + name);
    }

    /** Returns the place of an item of the list at this place. */
    Place item(int index, int itemLine) {
        return new Place(source, itemLine, field + "[" + index + "]");
    }

    Problem problem(String message) {
        return new Problem(source, line, field, message);
    }

    @Override
    public String toString() {
        return source + (line > 0 ? " line " + line : "") + (field.isEmpty() ? "" : ": " + field);
    }
}
