// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataFormatException;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.spi.TopicId;
import io.mortise.spi.record.BatchHeader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * The batches in a member's Raft log after its last applied entry. A member without a leader cannot
 * learn whether they are committed, so their reader must recognize the right ones by other means.
 * Immutable.
 */
public final class UnappliedBatches {
    /** Reads the entries again only if they have changed, or have been collected. Thread-safe. */
    static final class Cache {
        private WeakReference<@Nullable UnappliedBatches> last = new WeakReference<>(null);

        /** May block. */
        synchronized UnappliedBatches read(GroupLog log, Progress applied) throws IOException {
            Position end = log.lastPosition();
            UnappliedBatches found = last.get();
            if (found == null || !found.applied.equals(applied) || !found.end.equals(end)) {
                found = new UnappliedBatches(log, applied, end);
                last = new WeakReference<>(found);
            }
            return found;
        }
    }

    private record Place(Key partition, long baseOffset) {}

    private final Progress applied;
    private final Position end;
    private final Map<Place, ByteBuffer> batches = new HashMap<>();
    private final Map<String, TopicId> createdTopics = new HashMap<>();

    private UnappliedBatches(GroupLog log, Progress applied, Position end) throws IOException {
        this.applied = applied;
        this.end = end;
        var applier = new EntryApplier(new Collector(), applied);
        log.read(
                applied.position().index() + 1,
                end.index(),
                (position, entry) -> applier.apply(position, EntryHeader.read(entry), entry));
    }

    /** Returns the batch with a base offset, or null. */
    public @Nullable ByteBuffer find(Key partition, long baseOffset) {
        ByteBuffer batch = batches.get(new Place(partition, baseOffset));
        return batch == null ? null : batch.duplicate();
    }

    /** Returns the id of the last topic that the entries create with a name, or null. */
    public @Nullable TopicId createdTopic(String name) {
        return createdTopics.get(name);
    }

    private final class Collector implements Operations.Handler {
        @Override
        public boolean batches(Key key, ByteBuffer run) {
            for (int at = run.position(), size; at < run.limit(); at += size) {
                size = BatchHeader.sizeInBytes(run, at);
                batches.put(new Place(key, BatchHeader.baseOffset(run, at)), run.slice(at, size));
            }
            return true;
        }

        @Override
        public boolean metadata(byte[] entry) {
            try {
                for (MetadataRecord record : Metadata.records(entry)) {
                    if (record instanceof MetadataRecord.TopicCreated topic) {
                        createdTopics.put(topic.name(), new TopicId(topic.id()));
                    }
                }
                return true;
            } catch (MetadataFormatException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean start(Key key, long offset) {
            return true;
        }

        @Override
        public boolean thinning(Key key, Range range, long[] needed) {
            return true;
        }

        @Override
        public boolean compaction(Key key, long end) {
            return true;
        }
    }
}
