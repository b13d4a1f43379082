// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * A running task of a {@link LinkConnector}. The broker calls {@link #start} with no positions,
 * then {@link #topics} and {@link #assign}, and repeats these two every few seconds between polls.
 *
 * <p>The end of each local log is the position, so the positions of records are not used, and
 * neither are {@link #positions}, {@link #committed(List)} and {@link #skipped}.
 *
 * @since 1.1
 */
@ConsumerType
public interface LinkTask extends SourceTask {
    /** The checkpoint of a partition whose source has lost records that were copied. */
    String DIVERGED = "diverged";

    /**
     * Describes the remote topics that the link's settings select.
     *
     * @param share accepts the names of the topics that belong to this task
     */
    List<RemoteTopic> topics(Predicate<String> share) throws Exception;

    /**
     * Returns the selected topics that the source has, but that the last result of {@link #topics}
     * omits, for example because they have no leader. Their lag is unknown.
     */
    default Set<String> unavailableTopics() {
        return Set.of();
    }

    /**
     * Returns the codec that the source has used for the last records that were polled from a
     * topic. See {@link LinkConnector#compression} for the names.
     */
    default String sourceCompression(String topic) {
        return "none";
    }

    /**
     * Called before each {@link #assign} with the topics that no id ties to their copies. The task
     * reports their partitions as {@link #DIVERGED} if the source has other records than the
     * copies, because such a topic was deleted and created again.
     *
     * @since 1.5
     */
    default void identifyByContent(Set<String> topics, Copies copies) {}

    /** Replaces the partitions to read. They belong to the last result of {@link #topics}. */
    void assign(List<Cursor> cursors) throws Exception;

    /**
     * Returns the progress of the last {@link #poll}. Its records are those of the first span,
     * followed by those of the second, and so on.
     */
    List<Span> spans();

    /**
     * Returns true if a record of the last {@link #poll} was in a batch that a remote Mortise has
     * built, so that its reserved headers are valid.
     */
    default boolean isBrokerBuilt(SourceRecord record) {
        return false;
    }

    /**
     * Returns the committed offsets of the groups that {@link LinkConnector#groups} selects, by
     * group. They are limited to the assigned partitions that still continue their copies.
     *
     * @throws RetriableException if they are unavailable, which does not stop the copying
     */
    Map<String, List<GroupOffset>> groupOffsets() throws Exception;

    /**
     * The local logs of the assigned partitions. Confined to the task's thread.
     *
     * @since 1.5
     */
    @ProviderType
    interface Copies {
        /** Returns the last record of a partition's copy, or null if it has none. Blocks. */
        @Nullable SinkRecord lastRecord(String topic, int partition)
                throws IOException, RetriableException;
    }

    /** The offset that a remote group has committed in a partition, with its metadata. */
    record GroupOffset(String topic, int partition, long offset, String metadata) {}

    /**
     * A topic of the remote cluster.
     *
     * @param id differs from that of an earlier topic with the same name; all zeros if unknown
     * @param configs the topic configs that the copy should have, and {@link
     *     io.mortise.spi.broker.HeldMessages#COUNT_CONFIG} if the source reports it
     * @param partitions the readable offsets of each partition, in the order of their numbers
     */
    record RemoteTopic(String name, UUID id, Map<String, String> configs, List<Range> partitions) {
        public RemoteTopic {
            configs = Map.copyOf(configs);
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The readable offsets from {@code start} (inclusive) to {@code end} (exclusive).
     *
     * @param highWatermark above {@code end} while a transaction is open
     */
    record Range(long start, long end, long highWatermark) {}

    /**
     * A place in a partition.
     *
     * @param offset the next offset to read
     * @param checkpoint what the task needs to notice that the remote log has lost earlier records;
     *     empty before the first span, and never empty in a span. The broker stores each change
     *     before the span's records, so it may be newer than the offset, and should rarely change
     */
    record Cursor(String topic, int partition, long offset, String checkpoint) {}

    /**
     * The progress in one partition.
     *
     * @param next the place after the span, which also covers the offsets that have no record
     * @param offsets the offset of each record, ascending; may be empty
     * @param remoteEnd the readable end of the remote partition, or -1 if the span was not read:
     *     the source has deleted its offsets, or the partition has diverged
     */
    @SuppressWarnings("ArrayRecordComponent") // passed through, never compared
    record Span(Cursor next, long[] offsets, long remoteEnd) {}
}
