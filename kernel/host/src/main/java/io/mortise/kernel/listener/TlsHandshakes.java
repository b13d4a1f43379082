// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.runtime.BackgroundThreads;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;

import java.util.concurrent.Executor;

/**
 * Runs the key exchanges, signatures and certificate checks of TLS handshakes on low-priority
 * threads, so that a burst of new clients delays no connected one. A connection has at most one
 * waiting task.
 */
final class TlsHandshakes {
    private static final Executor THREADS = new BackgroundThreads("mortise-handshake").pooled();

    private TlsHandshakes() {}

    /** Returns the handler for a new connection. */
    static SslHandler newHandler(SslContext context, Channel channel) {
        return context.newHandler(
                channel.alloc(),
                task ->
                        THREADS.execute(
                                () -> {
                                    // Clients that have given up must not delay their own retries.
                                    if (channel.isActive()) {
                                        task.run();
                                    }
                                }));
    }
}
