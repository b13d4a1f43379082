// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.queue;

import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolProvider;

import org.jspecify.annotations.Nullable;

/** A protocol plugin that exposes its context to the benchmark. */
public final class QueuesPlugin implements ProtocolProvider {
    private static volatile @Nullable ProtocolContext given;

    /** Returns the context of the most recently started broker. */
    static ProtocolContext context() {
        ProtocolContext context = given;
        if (context == null) {
            throw new IllegalStateException("no broker is running with this plugin");
        }
        return context;
    }

    @Override
    public Protocol start(ProtocolContext context) {
        given = context;
        return new Protocol() {
            @Override
            public boolean ready() {
                return true;
            }

            @Override
            public void drain(long timeoutNanos) {
                // no connections
            }

            @Override
            public void close() {
                given = null;
            }
        };
    }
}
