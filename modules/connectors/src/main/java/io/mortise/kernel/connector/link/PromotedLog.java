// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.connector.link.Shortfall.Kind;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkRemote;
import io.mortise.spi.connector.RefusedWriteException;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One partition of a promoted topic, whose source a link's task watches and may write. Confined to
 * the task's thread.
 */
final class PromotedLog {
    private final TaskGroup group;
    private final LinkStore store;
    private final Promotion mark;
    private final String topic;
    private final int index;

    PromotedLog(TaskGroup group, LinkStore store, Promotion mark, int index) {
        this.group = group;
        this.store = store;
        this.mark = mark;
        this.topic = mark.topic();
        this.index = index;
    }

    /** Returns the topic's mark, which changes only while no task runs. */
    Promotion mark() {
        return mark;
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
     *
     * @throws IllegalStateException if the source has reused offsets, so that the transaction must
     *     not commit
     */
    PromotedPosition checkAround(LinkRemote remote, List<OffsetPair> written) throws Exception {
        PromotedPosition position = position();
        long first = written.getFirst().remoteStart();
        if (first < position.checked()) {
            throw new IllegalStateException(noteTruncation(first).describe());
        }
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

    /** Stores that records in a range of offsets were deleted here before they were copied back. */
    void noteDeletion(Topic local, long from, long to) throws InterruptedException {
        if (local.config("cleanup.policy").contains("delete")
                && LinkConfigs.LIMITS_OF_RETENTION.stream()
                        .anyMatch(it -> !local.config(it).equals("-1"))) {
            noteFirst(Kind.EXPIRED, from);
        } else {
            Shortfall earlier = find(Kind.PURGED);
            long first = earlier == null ? from : earlier.offset();
            note(new Shortfall(Kind.PURGED, name(), first, to - first, ""));
        }
    }

    /** Stores a shortfall, unless the partition has an earlier one of that kind. */
    void noteFirst(Kind kind, long offset) throws InterruptedException {
        if (find(kind) == null) {
            note(new Shortfall(kind, name(), offset, 0, ""));
        }
    }

    private void note(Shortfall shortfall) throws InterruptedException {
        store.write(Map.of(shortfall.key(), shortfall.stored()));
    }

    /**
     * Stores that the source has lost the records from an offset, and searches for other producers
     * from there.
     */
    Shortfall noteTruncation(long offset) throws InterruptedException {
        var lost = new Shortfall(Kind.TRUNCATED, name(), offset, 0, "");
        Map<String, @Nullable String> changes = new HashMap<>();
        changes.put(lost.key(), lost.stored());
        move(position().checkedTo(offset), changes);
        store.write(changes);
        return lost;
    }

    /** Stores that the source refuses the record at a local offset. */
    void noteRefusal(long offset, RefusedWriteException why) throws InterruptedException {
        Kind kind = why.isForWholeTopic() ? Kind.BLOCKED : Kind.REFUSED;
        var refusal = new Shortfall(kind, name(), offset, 0, String.valueOf(why.getMessage()));
        if (!refusal.equals(find(kind))) {
            Map<String, @Nullable String> changes = new HashMap<>();
            clearRefusal(changes);
            changes.put(refusal.key(), refusal.stored());
            store.write(changes);
        }
    }

    /** Moves the position past a record that the source refuses, and counts the record. */
    void skip(long offset, RefusedWriteException why) throws InterruptedException {
        Shortfall first = find(Kind.SKIPPED);
        var skipped =
                first == null
                        ? new Shortfall(
                                Kind.SKIPPED, name(), offset, 1, String.valueOf(why.getMessage()))
                        : new Shortfall(
                                Kind.SKIPPED,
                                name(),
                                first.offset(),
                                first.count() + 1,
                                first.reason());
        Map<String, @Nullable String> changes = new HashMap<>();
        clearRefusal(changes);
        changes.put(skipped.key(), skipped.stored());
        move(position().scannedTo(offset + 1), changes);
        store.write(changes);
    }

    /** Returns what {@link #noteRefusal} has stored, or null. */
    @Nullable Shortfall refusal() {
        Shortfall refused = find(Kind.REFUSED);
        return refused != null ? refused : find(Kind.BLOCKED);
    }

    /** Adds the removal of a stored refusal to {@code changes}. */
    void clearRefusal(Map<String, @Nullable String> changes) {
        Shortfall refusal = refusal();
        if (refusal != null) {
            changes.put(refusal.key(), null);
        }
    }

    @Nullable Shortfall find(Kind kind) {
        return Shortfall.find(store.all(), kind, name());
    }

    private RemoteRecords read(LinkRemote remote, long from, long end) {
        return new RemoteRecords(remote, group.plugin().clock(), topic, index, from, end);
    }

    /** Describes records that only the source has, and how to get them. */
    static String describeStray(String topic, int partition, long offset) {
        return ("topic '%s' is promoted, but the source has records in partition %d from offset %d"
                    + " that are not here. Stop its producers there, read the records with 'kcat -C"
                    + " -b SOURCE -t %1$s -p %2$d -o %3$d -e -J', and write them here")
                .formatted(topic, partition, offset);
    }
}
