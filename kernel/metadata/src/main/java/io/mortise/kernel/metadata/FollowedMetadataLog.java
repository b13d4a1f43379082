// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metadata.MetadataFrames.Committed;
import io.mortise.kernel.metadata.MetadataFrames.Propose;
import io.mortise.kernel.metadata.MetadataFrames.Proposed;
import io.mortise.kernel.metadata.MetadataFrames.Snapshot;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Uplink;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The metadata log of a broker node. It stores nothing, and applies what a {@link MetadataFeed}
 * sends.
 */
public final class FollowedMetadataLog implements MetadataLog {
    private final Uplink.Lane proposals;
    private volatile @Nullable StateMachine machine;

    /** True after a stale proposal, when the active node waits for the next one. */
    private volatile boolean hasTurn;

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
                Snapshot::read,
                (it, _) -> requireNonNull(machine).restore(it.chunks()));
        stream.on(
                Op.METADATA, Committed::read, (it, _) -> requireNonNull(machine).apply(it.entry()));
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        String proposal = decode(entry).proposal();
        hasTurn = false;
        return proposals
                .call(new Propose(entry))
                .thenAccept(
                        body -> {
                            boolean stale = Proposed.read(body).stale();
                            hasTurn = stale;
                            requireNonNull(machine).forwarded(proposal, stale);
                        });
    }

    @Override
    public void nothingToPropose(long version) {
        if (hasTurn) {
            hasTurn = false;
            proposals.call(
                    new Propose(RecordCodec.write(new RecordCodec.Entry(version, "", List.of()))),
                    (_, _) -> {});
        }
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
