// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.mortise.kernel.runtime.BackgroundThreads;
import io.netty.channel.Channel;
import io.netty.handler.ssl.OpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a burst of TLS handshakes from delaying connected clients. The JDK's key exchanges,
 * signatures and certificate checks run on low-priority threads. BoringSSL computes them on the
 * event loop, which therefore begins one handshake for each round of I/O.
 */
final class TlsHandshakes {
    /** The most input that is buffered for a connection while its handshake waits. */
    static final int MAX_BUFFERED_BYTES = 128 << 10;

    private static final Executor THREADS = new BackgroundThreads("mortise-handshake").pooled();

    /** The handshakes that wait for the current event loop. The first one is scheduled. */
    private static final FastThreadLocal<Queue<Runnable>> WAITING =
            new FastThreadLocal<>() {
                @Override
                protected Queue<Runnable> initialValue() {
                    return new ArrayDeque<>();
                }
            };

    private TlsHandshakes() {}

    /** Returns the handler for a new connection. */
    static SslHandler newHandler(SslContext context, Channel channel) {
        return context instanceof OpenSslContext
                ? context.newHandler(channel.alloc())
                : new JdkTlsHandler(context, channel, THREADS);
    }

    /**
     * Returns a future that gets the result when the loop may begin a handshake. Called on that
     * loop.
     */
    static <T> Future<T> awaitTurn(EventExecutor loop, T result) {
        Promise<T> turn = loop.newPromise();
        Queue<Runnable> waiting = WAITING.get();
        waiting.add(() -> turn.trySuccess(result));
        if (waiting.size() == 1) {
            scheduleFirst(loop, waiting);
        }
        return turn;
    }

    /** Unlike a task from {@code execute}, a scheduled one runs only after the next I/O. */
    private static void scheduleFirst(EventExecutor loop, Queue<Runnable> waiting) {
        var _ =
                loop.schedule(
                        () -> {
                            waiting.element().run();
                            waiting.remove();
                            if (!waiting.isEmpty()) {
                                scheduleFirst(loop, waiting);
                            }
                        },
                        0,
                        TimeUnit.NANOSECONDS);
    }
}
