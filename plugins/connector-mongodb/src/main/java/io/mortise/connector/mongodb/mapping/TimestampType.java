// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

/** The BSON type of a field that its source declares as a timestamp. */
public enum TimestampType {
    /** A date, truncated to milliseconds. */
    DATE,
    /** ISO 8601 text with all digits. */
    TEXT,
    /** A date if the value has whole milliseconds, and text otherwise. */
    MIXED
}
