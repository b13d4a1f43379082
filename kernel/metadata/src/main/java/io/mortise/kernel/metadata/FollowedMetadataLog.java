// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Uplink;
import io.mortise.kernel.link.Wire;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.concurrent.CompletionStage;

/**
 * The metadata log of a broker node. It stores nothing, and applies what a {@link MetadataFeed}
 * sends.
 */
public final class FollowedMetadataLog implements MetadataLog {
    private final Uplink.Lane proposals;
    private volatile @Nullable StateMachine machine;

    public FollowedMetadataLog(Uplink uplink) {
        this.proposals = uplink.lane(1);
    }

    @Override
    public void start(StateMachine started) {
        machine = started;
    }

    /** Applies the snapshot and the entries of a stream. Called on its event loop. */
    public void follow(NodeStream stream) {
        stream.on(
                Op.SNAPSHOT,
                (body, _) -> requireNonNull(machine).restore(Wire.getList(body, Wire::getBytes)));
        stream.on(
                Op.METADATA,
                (body, _) -> requireNonNull(machine).apply(ByteBufUtil.getBytes(body)));
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        String proposal = decode(entry).proposal();
        return proposals
                .call(Op.PROPOSE, Unpooled.wrappedBuffer(entry))
                .thenAccept(
                        body -> requireNonNull(machine).forwarded(proposal, body.readBoolean()));
    }

    static RecordCodec.Entry decode(byte[] entry) {
        try {
            return RecordCodec.read(entry);
        } catch (MetadataFormatException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    @Override
    public boolean isOfClusterMember() {
        return true;
    }

    @Override
    public void snapshot() {
        // Each stream begins with one.
    }

    @Override
    public void close() {
        // The stream has its own owner.
    }
}
