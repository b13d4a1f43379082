// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

import javax.net.ssl.SSLException;

/**
 * Serves a connection with the JDK's TLS, and computes its handshake on other threads.
 *
 * <p>{@link SslHandler} buffers all input while a handshake task is pending, and keeps reading even
 * if auto-read is off. To bound that buffer, the event loop runs a queued task itself when too much
 * has arrived. Closing the connection instead would fail valid clients, which may send data before
 * the server has checked their last handshake message.
 */
final class JdkTlsHandler extends SslHandler {
    private final Tasks tasks;

    JdkTlsHandler(SslContext context, Channel channel, Executor threads) {
        this(context, new Tasks(channel, threads));
    }

    private JdkTlsHandler(SslContext context, Tasks tasks) {
        super(context.newEngine(tasks.channel.alloc()), tasks);
        this.tasks = tasks;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
            throws SSLException {
        if (in.readableBytes() > TlsHandshakes.MAX_BUFFERED_BYTES) {
            tasks.runIfQueued();
        }
        super.decode(ctx, in, out);
    }

    /** The handshake tasks of one connection, of which at most one is pending. */
    private static final class Tasks implements Executor {
        private final Channel channel;
        private final Executor threads;
        private volatile @Nullable Runnable latest;

        Tasks(Channel channel, Executor threads) {
            this.channel = channel;
            this.threads = threads;
        }

        @Override
        public void execute(Runnable task) {
            Runnable ifConnected =
                    () -> {
                        // Clients that have given up must not delay their own retries.
                        if (channel.isActive()) {
                            task.run();
                        }
                    };
            var once = new FutureTask<>(ifConnected, true);
            latest = once;
            threads.execute(once);
        }

        void runIfQueued() {
            Runnable once = latest;
            if (once != null) {
                once.run();
            }
        }
    }
}
