// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/**
 * Describes what a sink would do with one record.
 *
 * @param action a verb in lower case, such as {@code insert}, {@code delete} or {@code reject}
 * @param target the table, collection or index; may be empty
 * @param content the row or document as text, preferably JSON; may be empty
 * @param note the reason for a rejection, or anything else that the user should know; may be empty
 */
public record RecordPreview(String action, String target, String content, String note) {
    /** Creates the preview of a record that cannot be written. */
    public static RecordPreview rejected(String reason) {
        return new RecordPreview("reject", "", "", reason);
    }

    /** Creates the preview of a record that is skipped intentionally. */
    public static RecordPreview skipped(String reason) {
        return new RecordPreview("skip", "", "", reason);
    }
}
