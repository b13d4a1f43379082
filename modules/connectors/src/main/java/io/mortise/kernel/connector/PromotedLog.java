// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * One partition of a promoted topic, whose source a link's task watches and may write. Confined to
 * the task's thread.
 */
final class PromotedLog {
    private static final String EXPIRY_PREFIX = "expired:";

    private final TaskGroup group;
    private final LinkStore store;
    private final String topic;
    private final int index;

    PromotedLog(TaskGroup group, LinkStore store, String topic, int index) {
        this.group = group;
        this.store = store;
        this.topic = topic;
        this.index = index;
    }

    /** Returns the partition's name, as in {@link LinkCheckpoint#key}. */
    String name() {
        return LinkCheckpoint.key(topic, index);
    }

    PromotedPosition position() {
        return PromotedPosition.of(store.all(), topic, index);
    }

    /** Adds a position to {@code changes}, unless it is the stored one. */
    void move(PromotedPosition position, Map<String, @Nullable String> changes) {
        if (!position.equals(position())) {
            changes.put(PromotedPosition.key(topic, index), position.stored());
        }
    }

    /** Returns the position after a search for other producers' records up to a readable offset. */
    PromotedPosition check(LinkRemote remote, long end) throws Exception {
        PromotedPosition position = position();
        if (position.stray() >= 0 || end <= position.checked()) {
            return position;
        }
        RemoteRecords records = read(remote, position.checked(), end);
        SinkRecord stray = records.next();
        if (records.start() > position.checked() + (position.expectsMarker() ? 1 : 0)) {
            return position.withStray(
                    position.checked()); // The deleted offsets may have had records.
        }
        return stray == null ? position.checkedTo(end) : position.withStray(stray.offset());
    }

    /**
     * Returns the position after a search for other producers' records before and among those of
     * the link's open transaction. A single offset after its previous one is that one's marker.
     */
    PromotedPosition checkAround(LinkRemote remote, List<OffsetPair> written) throws Exception {
        PromotedPosition position = position();
        long first = written.getFirst().remoteStart();
        if (position.stray() < 0
                && first > position.checked() + (position.expectsMarker() ? 1 : 0)) {
            position = check(remote, first);
        }
        for (int i = 1; i < written.size(); i++) {
            if (written.get(i).remoteStart() != written.get(i - 1).remoteEnd()) {
                position = position.withStray(written.get(i - 1).remoteEnd());
            }
        }
        return position;
    }

    /**
     * Returns true if the source has committed the transaction that ends with the given pair. If
     * the source has deleted that record since, it has deleted the earlier ones too, so writing
     * them again repeats none that can be read.
     */
    boolean isCommitted(LinkRemote remote, OffsetPair last) throws Exception {
        return read(remote, last.remoteEnd() - 1, last.remoteEnd()).next() != null;
    }

    /**
     * Stores that retention has deleted offsets here before they were copied back. A topic without
     * limits loses only what a client deletes on purpose, as Kafka Streams does after processing.
     *
     * @param from the first such offset, or -1 if there is none
     */
    void noteExpiry(Topic local, long from) throws InterruptedException {
        if (from >= 0
                && expiry() == null
                && local.config("cleanup.policy").contains("delete")
                && LinkConfigs.LIMITS_OF_RETENTION.stream()
                        .anyMatch(it -> !local.config(it).equals("-1"))) {
            store.write(Map.of(EXPIRY_PREFIX + name(), Long.toString(from)));
        }
    }

    /** Describes what {@link #noteExpiry} has stored, or returns null. */
    @Nullable String expiry() {
        return expiry(store.all(), name());
    }

    static @Nullable String expiry(Map<String, String> stored, String partition) {
        String from = stored.get(EXPIRY_PREFIX + partition);
        return from == null
                ? null
                : "records of partition %s from offset %s were deleted here before they were copied back"
                        .formatted(partition, from);
    }

    private RemoteRecords read(LinkRemote remote, long from, long end) {
        return new RemoteRecords(remote, group.plugin().clock(), topic, index, from, end);
    }

    /** Describes records that only the source has, and how to get them. */
    static String describeStray(String topic, int partition, long offset) {
        return ("topic '%s' is promoted, but the source has records in partition %d from offset %d"
                    + " that are not here. Stop its producers there, read the records with 'kcat -C"
                    + " -b SOURCE -t %1$s -p %2$d -o %3$d -e', and write them here")
                .formatted(topic, partition, offset);
    }
}
