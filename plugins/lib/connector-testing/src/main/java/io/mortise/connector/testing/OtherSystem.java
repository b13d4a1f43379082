// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import java.util.List;
import java.util.Map;

/**
 * A running external server, as seen by the tests that all connectors share. It has places (tables,
 * streams or queues) whose names consist of lowercase letters, digits and underscores. Values are
 * JSON objects with a numeric {@code id} and a {@code text}. Not thread-safe.
 */
public interface OtherSystem extends AutoCloseable {
    /** States in which a server responds but rejects writes. */
    enum Mode {
        READ_ONLY,
        FULL
    }

    /** Returns the server's loopback port, or 0 if it is not accessed over the network. */
    int port();

    /** Creates a place for a sink to write to, unless the server creates it automatically. */
    default void prepareSink(String place) throws Exception {}

    /** Returns the server-specific settings of a sink. */
    default Map<String, String> sinkSettings() {
        return Map.of();
    }

    /** Creates a place for a source to read, and returns the server-specific source settings. */
    default Map<String, String> prepareSource(String place) throws Exception {
        return Map.of();
    }

    /**
     * Returns strings that together contain the {@code text} of every value in a sink's place,
     * including duplicates.
     */
    List<String> read(String place) throws Exception;

    /** Adds values to a source's place, and returns when the server has them. */
    default void write(String place, List<String> values) throws Exception {
        throw new UnsupportedOperationException(
                "no source reads from " + getClass().getSimpleName());
    }

    /** Returns true if {@link #enter} affects only the given place. */
    default boolean hasModesByPlace() {
        return false;
    }

    /** Makes the server reject writes until the returned object is closed. */
    default AutoCloseable enter(Mode mode, String place) throws Exception {
        throw new UnsupportedOperationException(
                getClass().getSimpleName() + " does not support the mode " + mode);
    }
}
