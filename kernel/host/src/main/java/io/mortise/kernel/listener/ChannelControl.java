// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Inspects or closes a client through its protocol handler, on its event loop. Thread-safe. */
final class ChannelControl implements ClientControl {
    /** The timeout for a graceful disconnect, which never completes if the client does not read. */
    private static final int GOODBYE_SECONDS = 2;

    private final Channel channel;

    ChannelControl(Channel channel) {
        this.channel = channel;
    }

    @Override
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

    @Override
    public CompletionStage<Void> close(String reason) {
        return close(reason, ConnectedClient::disconnect);
    }

    @Override
    public CompletionStage<Void> closeForStop(String reason) {
        return close(reason, ConnectedClient::disconnectForStop);
    }

    private CompletionStage<Void> close(
            String reason, BiConsumer<ConnectedClient, String> goodbye) {
        var closed = new CompletableFuture<Void>();
        try {
            channel.eventLoop().execute(() -> closeOnLoop(reason, goodbye, closed));
        } catch (RejectedExecutionException loopEnded) {
            closed.complete(null);
        }
        return closed;
    }

    private void closeOnLoop(
            String reason,
            BiConsumer<ConnectedClient, String> goodbye,
            CompletableFuture<Void> closed) {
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
            goodbye.accept(client, reason);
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
