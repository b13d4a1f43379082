// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

/**
 * One reason why a manifest cannot be applied. It never contains a secret.
 *
 * @param source the name under which the manifest was parsed
 * @param line the line, from 1; 0 if the manifest was not parsed from text
 * @param field the path of the field, such as {@code topics[0].partitions}; empty for a document
 */
public record Problem(String source, int line, String field, String message) {
    @Override
    public String toString() {
        return new Place(source, line, field) + ": " + message;
    }
}
