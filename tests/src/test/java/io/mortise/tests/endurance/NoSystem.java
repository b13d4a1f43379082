// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import io.mortise.connector.testing.OtherSystem;

import java.util.List;

/** Takes the place of the server for a processor that needs none. */
final class NoSystem implements OtherSystem {
    @Override
    public int port() {
        return 0;
    }

    @Override
    public List<String> read(String place) {
        throw new UnsupportedOperationException("a processor's output is read from the broker");
    }

    @Override
    public void close() {}
}
