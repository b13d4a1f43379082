// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Registration;

import java.util.Map;

/** See {@link ClientSupervision#none}. */
enum NoSupervision implements ClientSupervision {
    INSTANCE;

    @Override
    public boolean isBanned(Client client) {
        return false;
    }

    @Override
    public boolean admitConnect(Client client) {
        return true;
    }

    @Override
    public Registration onBan(Runnable listener) {
        return () -> {};
    }

    @Override
    public boolean recordsEvents() {
        return false;
    }

    @Override
    public void recordEvent(Client client, String event, Map<String, Object> details) {
        // Nothing is recorded.
    }

    @Override
    public boolean mayTrace(String clientId) {
        return false;
    }

    @Override
    public void trace(Client client, TracedPacket packet) {
        // Nothing is traced.
    }
}
