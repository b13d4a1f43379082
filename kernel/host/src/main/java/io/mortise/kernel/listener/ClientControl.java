// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Inspects or closes a client through its protocol handler, on its event loop. Thread-safe. */
public final class ClientControl {
    /** The timeout for a graceful disconnect, which never completes if the client does not read. */
    private static final int GOODBYE_SECONDS = 2;

    private static final Activity UNKNOWN = new Activity(List.of(), 0, Map.of(), null);

    private final Channel channel;

    ClientControl(Channel channel) {
        this.channel = channel;
    }

    /** Returns the client's activity, which is empty if it is unreported or the client is gone. */
    public CompletionStage<Activity> activity() {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        ConnectedClient client = handler();
                        return client == null ? UNKNOWN : client.activity();
                    },
                    channel.eventLoop());
        } catch (RejectedExecutionException loopEnded) {
            return CompletableFuture.completedFuture(UNKNOWN);
        }
    }

    /**
     * Closes the connection.
     *
     * @param reason the reason, which is logged and, if the protocol allows, sent to the client
     * @return a stage that completes when the socket is closed
     */
    public CompletionStage<Void> close(String reason) {
        var closed = new CompletableFuture<Void>();
        try {
            channel.eventLoop().execute(() -> close(reason, closed));
        } catch (RejectedExecutionException loopEnded) {
            closed.complete(null);
        }
        return closed;
    }

    private void close(String reason, CompletableFuture<Void> closed) {
        Future<?> patience =
                channel.eventLoop()
                        .schedule(() -> channel.close(), GOODBYE_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture()
                .addListener(
                        _ -> {
                            patience.cancel(false);
                            closed.complete(null);
                        });
        ConnectedClient client = handler();
        if (client == null) {
            ConnectionCloseLog.log(channel, reason);
            channel.close();
        } else {
            client.disconnect(reason);
        }
    }

    private @Nullable ConnectedClient handler() {
        for (Map.Entry<String, ChannelHandler> each : channel.pipeline()) {
            if (each.getValue() instanceof ConnectedClient client) {
                return client;
            }
        }
        return null;
    }
}
