// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataFormatException;
import io.mortise.kernel.metadata.MetadataLog;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The metadata log of a cluster's member. Entries travel in the group's log, and each node appends
 * the committed ones to its local log. A node can therefore open its topics without a majority.
 */
final class ReplicatedMetadataLog implements MetadataLog {
    private final LocalMetadataLog local;
    private final LongSupplier version;
    private final Function<ByteBuffer, CompletionStage<Void>> proposer;
    private volatile CompletionStage<Void> stored = CompletableFuture.completedFuture(null);

    /**
     * Creates the log.
     *
     * @param version returns the version of the metadata that this log has applied
     */
    ReplicatedMetadataLog(
            LocalMetadataLog local,
            LongSupplier version,
            Function<ByteBuffer, CompletionStage<Void>> proposer) {
        this.local = local;
        this.version = version;
        this.proposer = proposer;
    }

    @Override
    public void start(StateMachine machine) throws IOException {
        local.start(machine);
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        return proposer.apply(Operations.metadata(entry))
                .thenCompose(_ -> stored)
                .exceptionallyCompose(
                        _ ->
                                CompletableFuture.failedFuture(
                                        new RefusedException(
                                                Reason.METADATA_UNAVAILABLE,
                                                "this node is not the leader of its cluster any"
                                                        + " more. Try again")));
    }

    /** Makes the proposal that is being applied fail if its entry is not stored afterwards. */
    void completeProposalAfter(CompletionStage<Void> storing) {
        stored = storing;
    }

    /** Stores and applies a committed entry, or throws. Blocks. */
    void applyCommitted(byte[] entry) {
        long base;
        try {
            base = Metadata.baseVersion(entry);
        } catch (MetadataFormatException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
        if (base > version.getAsLong()) {
            throw new ReplicaMismatchException(
                    null,
                    "its metadata has version %d, but the cluster's has %d"
                            .formatted(version.getAsLong(), base));
        }
        local.propose(entry).toCompletableFuture().join();
    }

    /** Replaces the metadata with another node's snapshot, unless that is older. Blocks. */
    void installIfNewer(long snapshotVersion, List<byte[]> snapshot) throws IOException {
        if (snapshotVersion > version.getAsLong()) {
            local.install(snapshot);
            if (version.getAsLong() < snapshotVersion) {
                throw new IOException("the other node's metadata cannot be applied");
            }
        }
    }

    @Override
    public boolean isOfClusterMember() {
        return true;
    }

    @Override
    public void snapshot() throws IOException {
        local.snapshot();
    }

    @Override
    public void close() throws IOException {
        local.close();
    }
}
