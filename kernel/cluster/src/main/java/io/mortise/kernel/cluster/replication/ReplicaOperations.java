// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies committed operations to the metadata and the replicas.
 *
 * <p>Entries after the checkpoint are applied again at each start. The metadata ignores those that
 * it has seen. A node whose metadata is behind the checkpoint does not join, so an unknown
 * partition has been deleted.
 */
final class ReplicaOperations implements Operations.Handler {
    private final Replicas replicas;
    private final Set<Key> suspended;
    private final Consumer<byte[]> metadata;

    /**
     * Creates the handler.
     *
     * @param suspended the logs whose operations are skipped; see {@link WriteFailures}
     * @param metadata stores and applies a metadata entry, or throws
     */
    ReplicaOperations(Replicas replicas, Set<Key> suspended, Consumer<byte[]> metadata) {
        this.replicas = replicas;
        this.suspended = suspended;
        this.metadata = metadata;
    }

    private @Nullable Replica find(Key key) {
        return suspended.contains(key) ? null : replicas.find(key);
    }

    @Override
    public boolean batches(Key key, ByteBuffer batches) {
        Replica replica = find(key);
        if (replica == null) {
            return true;
        }
        try {
            return replica.applyBatches(batches);
        } catch (IllegalStateException e) {
            throw new ReplicaMismatchException(replica.id(), String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean metadata(byte[] entry) {
        metadata.accept(entry);
        return true;
    }

    @Override
    public boolean start(Key key, long offset) {
        Replica replica = find(key);
        return replica == null || replica.applyStart(offset);
    }

    @Override
    public boolean thinning(Key key, Range range, long[] needed) {
        Replica replica = find(key);
        return replica == null || replica.applyThinning(range, needed);
    }

    @Override
    public boolean compaction(Key key, long end) {
        Replica replica = find(key);
        if (replica != null) {
            replica.applyCompaction(end);
        }
        return true;
    }
}
