// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * A format of the keys and values in topics. Methods may be called from any thread, with the
 * plugin's class loader as the context class loader.
 */
@ConsumerType
public interface RecordFormat {
    /**
     * Returns the name by which a connector definition selects this format, as in {@code
     * value.format}. It consists of characters from {@code [a-z0-9-]}.
     */
    String name();

    /** Returns a one-sentence description for users who are choosing a format. */
    String description();

    /**
     * Returns the format's settings. Users write their names with the prefix {@code key.format.} or
     * {@code value.format.}.
     */
    List<Setting> settings();

    /**
     * Creates a converter for one task.
     *
     * @throws IllegalArgumentException if a setting is invalid. The message is shown to the user
     */
    Converter converter(Settings settings);

    /**
     * Converts keys or values to and from JSON. It is used by one thread at a time and is never
     * called for tombstones. For data that it cannot convert, it throws an {@link
     * IllegalArgumentException} whose message explains the problem to the user.
     */
    @ConsumerType
    interface Converter {
        /**
         * Converts the bytes stored in a topic to JSON, for a sink. May block. If a service that it
         * needs is unavailable, it throws an unchecked exception whose cause is a {@link
         * RetriableException}. The broker then retries the record instead of rejecting it.
         */
        byte[] toJson(byte[] bytes);

        /** Converts JSON from a source to the bytes to be stored in a topic. */
        byte[] fromJson(byte[] json);
    }
}
