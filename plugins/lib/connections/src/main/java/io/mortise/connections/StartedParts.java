// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.Registration;

import java.util.ArrayList;
import java.util.List;

/**
 * The components that a protocol has started, which are closed in reverse order. Not thread-safe.
 */
public final class StartedParts implements Registration {
    private final List<Registration> parts = new ArrayList<>();

    /** Registers a component that has just started, and returns it. */
    public <T extends Registration> T add(T started) {
        parts.add(started);
        return started;
    }

    @Override
    public void close() {
        while (!parts.isEmpty()) {
            parts.removeLast().close();
        }
    }
}
