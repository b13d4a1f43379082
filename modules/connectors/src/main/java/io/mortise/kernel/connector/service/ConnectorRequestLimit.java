// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Limits the requests that wait for one connector, so that a connector that hangs cannot occupy all
 * request slots or control connections. Thread-safe.
 */
final class ConnectorRequestLimit {
    private static final int MAX_PER_CONNECTOR = 16;

    private final Map<String, Integer> waiting = new ConcurrentHashMap<>();

    /** Runs a request, or refuses it as {@code BUSY}. */
    Object run(String connector, Supplier<Object> request) {
        try {
            if (waiting.merge(connector, 1, Integer::sum) > MAX_PER_CONNECTOR) {
                throw new RefusedException(
                        Reason.BUSY,
                        MAX_PER_CONNECTOR
                                + " requests are already waiting for connector "
                                + connector);
            }
            return request.get();
        } finally {
            waiting.computeIfPresent(connector, (_, count) -> count == 1 ? null : count - 1);
        }
    }
}
