// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.replication.CopyProtocol.Response;
import io.mortise.kernel.partition.Replica;
import io.mortise.kernel.partition.Replicas;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.kernel.partition.lifecycle.CopyWriter;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Brings this node to the checkpoint of one other node. Not thread-safe.
 *
 * <p>A node can start from a checkpoint if its metadata and each of its logs are at least as new,
 * because it skips what it has when it applies the later entries. The pass therefore takes the
 * source's checkpoint first, and then copies the metadata and the logs one after the other while
 * the cluster continues. Each of them is valid by itself, so the pass may end at any point.
 */
final class CopyPass implements AutoCloseable {
    private final int sourceId;
    private final UnaryOperator<byte[]> source;
    private final Replicas replicas;
    private final ReplicatedMetadataLog metadata;
    private final ReplicaFaults faults;
    private final Checkpoint checkpoint;
    private final List<Key> keys;
    private final long totalRecords;
    private int trimmed;
    private int next;

    /**
     * True if a log may begin at a local start offset that this node's metadata does not have yet.
     */
    private boolean needsMetadata;

    private @Nullable LogCopy current;
    private long copiedRecords;
    private long bytes;

    /** The source's refusal to read a damaged log, which another node must then supply. */
    private @Nullable RefusedException damage;

    /**
     * Takes the source's metadata.
     *
     * @param checkpoint the source's checkpoint
     * @throws RefusedException if the source is not available
     */
    CopyPass(
            int sourceId,
            UnaryOperator<byte[]> source,
            Replicas replicas,
            ReplicatedMetadataLog metadata,
            ReplicaFaults faults,
            Checkpoint checkpoint)
            throws IOException {
        this.sourceId = sourceId;
        this.source = source;
        this.replicas = replicas;
        this.metadata = metadata;
        this.faults = faults;
        this.checkpoint = checkpoint;
        copyMetadata();
        this.keys =
                replicas.all().stream()
                        .map(it -> Key.of(it.id()))
                        .sorted(
                                Comparator.comparing((Key it) -> it.topic().uuid())
                                        .thenComparingInt(Key::partition))
                        .toList();
        this.totalRecords = keys.stream().mapToLong(it -> recordsBelow(it, Long.MAX_VALUE)).sum();
    }

    private Response call(byte[] request) {
        byte[] response = source.apply(request);
        bytes += response.length;
        return Response.decode(response);
    }

    private void copyMetadata() throws IOException {
        Response snapshot = call(CopyProtocol.request(CopyProtocol.METADATA));
        metadata.installIfNewer(snapshot.offset(), CopyProtocol.split(snapshot.bytes()));
    }

    private long recordsBelow(Key key, long offset) {
        Range range = checkpoint.range(key);
        return Math.max(0, Math.min(offset, range.end()) - range.start());
    }

    Checkpoint checkpoint() {
        return checkpoint;
    }

    /** Returns the number of bytes that the source has sent. */
    long bytes() {
        return bytes;
    }

    /**
     * Takes the next step.
     *
     * @return true if all logs have reached the checkpoint
     * @throws RefusedException with {@code CORRUPT} if this source cannot complete the pass; after
     *     any other, the step may be repeated
     */
    boolean step() throws IOException {
        if (trimmed < keys.size()) {
            trim(keys.get(trimmed));
            trimmed++;
            return false;
        }
        if (next == keys.size() && needsMetadata) {
            copyMetadata();
            needsMetadata = false;
            return false;
        }
        if (next == keys.size()) {
            if (damage != null) {
                throw damage;
            }
            return true;
        }
        Key key = keys.get(next);
        Replica replica = replicas.find(key);
        if (replica == null || copy(key, replica)) {
            close();
            copiedRecords += recordsBelow(key, Long.MAX_VALUE);
            next++;
        }
        return false;
    }

    /**
     * Deletes what the cluster has deleted. All logs shrink before any grows, so that this node
     * needs no more space than its source.
     */
    private void trim(Key key) throws IOException {
        Replica replica = replicas.find(key);
        long start = checkpoint.range(key).start();
        if (replica != null && start > 0) {
            try (CopyWriter writer = replica.openForCopy()) {
                writer.deleteBelow(start);
            }
        }
    }

    /** Returns true if the pass can continue with the next log. */
    private boolean copy(Key key, Replica replica) throws IOException {
        try {
            LogCopy log = open(key, replica);
            if (!log.step()) {
                return false;
            }
            if (log.isRebuilt()) {
                faults.repaired(key);
                needsMetadata = true;
            }
        } catch (RefusedException refused) {
            switch (refused.refusal().reason()) {
                case CORRUPT -> damage = refused;
                case UNKNOWN_TOPIC -> {
                    close();
                    copyMetadata();
                    if (replicas.find(key) != null) {
                        open(key, replica).finishWithoutSource();
                    }
                }
                default -> throw refused;
            }
        }
        return true;
    }

    private LogCopy open(Key key, Replica replica) throws IOException {
        if (current == null) {
            current =
                    new LogCopy(
                            replica,
                            checkpoint.range(key).end(),
                            faults.isDamaged(key, checkpoint.range(key).start()),
                            this::call);
        }
        return current;
    }

    /** Describes the progress for an operator. */
    String describe() {
        long records =
                copiedRecords
                        + (current == null ? 0 : recordsBelow(keys.get(next), current.offset()));
        return String.format(
                Locale.ROOT,
                "%d %% from node %d (%d of %d partitions, %d MB received)",
                totalRecords == 0 ? 0 : (int) (100.0 * records / totalRecords),
                sourceId,
                next,
                keys.size(),
                bytes >> 20);
    }

    /** Closes the log that is being copied. */
    @Override
    public void close() throws IOException {
        LogCopy log = current;
        current = null;
        if (log != null) {
            log.close();
        }
    }
}
