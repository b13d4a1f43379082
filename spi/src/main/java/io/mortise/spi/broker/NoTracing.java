// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.broker;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/** The implementation of {@link Tracing#NONE}. */
final class NoTracing implements Tracing {
    @Override
    public boolean active() {
        return false;
    }

    @Override
    public PublishCallback publishing(Peer peer, Message message, PublishCallback callback) {
        return callback;
    }

    @Override
    public @Nullable Appending appending(Peer peer, String topic, int partition, ByteBuf batch) {
        return null;
    }

    @Override
    public void delivered(
            Peer peer, StoredMessage message, @Nullable String queue, boolean again) {}

    @Override
    public void fetched(
            Peer peer, String topic, int partition, FetchedBatches batches, long from) {}
}
