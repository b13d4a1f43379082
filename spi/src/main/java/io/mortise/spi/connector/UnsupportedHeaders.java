// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/** Decides what a sink does with a header that its target cannot represent. */
public enum UnsupportedHeaders {
    /** The record is rejected. */
    REJECT,
    /** The record is written without the header. */
    DROP;

    /** The setting, to be included in {@link Connector#settings}. */
    public static final Setting SETTING =
            Setting.text(
                            "headers.unsupported",
                            "If the target cannot represent a header: reject the record, or drop"
                                    + " the header.")
                    .oneOf("reject", "drop")
                    .orElse("reject");

    /** Returns the configured choice. */
    public static UnsupportedHeaders of(Settings settings) {
        return settings.text(SETTING.name()).equals("drop") ? DROP : REJECT;
    }

    /**
     * Handles an unsupported header, and returns normally if the header is to be dropped. The
     * headers that the broker adds to dead letters may always be dropped.
     *
     * @param problem completes the sentence "its header NAME ..."
     * @throws IllegalArgumentException with the reason, if the record must be rejected
     */
    public void handle(String name, String problem) {
        if (this == REJECT && !name.startsWith("__connect.errors.")) {
            throw new IllegalArgumentException(
                    "its header '%s' %s; set %s=drop to omit the header"
                            .formatted(name, problem, SETTING.name()));
        }
    }
}
