// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.mortise.spi.Registration;

import java.util.ArrayList;
import java.util.List;

/** What a protocol has started, to be closed in reverse order. One thread at a time. */
public final class StartedParts implements Registration {
    private final List<Registration> parts = new ArrayList<>();

    /** Takes a part that has just started, and returns it. */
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
