// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import java.util.List;
import java.util.Map;

/**
 * A running server as tests of all connectors see it. It has places (tables, streams, queues) with
 * names of small letters, digits and underscores. Values are JSON objects with a number {@code id}
 * and a {@code text}. One thread at a time.
 */
public interface OtherSystem extends AutoCloseable {
    /** States in which a server answers, but takes no writes. */
    enum Mode {
        READ_ONLY,
        FULL
    }

    /** Where it listens on loopback; 0 if it is not reached by the network. */
    int port();

    /** Makes a place for a sink to write to, where the server does not make it by itself. */
    default void prepareSink(String place) throws Exception {}

    /** Makes a place for a source to read, and returns the settings that only this server knows. */
    default Map<String, String> prepareSource(String place) throws Exception {
        return Map.of();
    }

    /**
     * Texts that together hold the {@code text} of every value in a sink's place, repeats included.
     */
    List<String> read(String place) throws Exception;

    /** Adds values to a source's place, and returns when the server has them. */
    default void write(String place, List<String> values) throws Exception {
        throw new UnsupportedOperationException(
                "no source reads from " + getClass().getSimpleName());
    }

    /** Whether {@link #enter} leaves other places alone. */
    default boolean hasModesByPlace() {
        return false;
    }

    /** Refuses writes until the result is closed. */
    default AutoCloseable enter(Mode mode, String place) throws Exception {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " is never " + mode);
    }
}
