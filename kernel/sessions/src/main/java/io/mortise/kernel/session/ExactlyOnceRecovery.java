// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.session.StoredSession.Place;
import io.mortise.kernel.state.LogScan;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.state.StateWriter;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Reconciles the sessions' journal entries for exactly-once publishes with the topic logs, after a
 * start or a failure. A lost entry is restored from its record, and an entry whose record was lost
 * is removed, so that a client's retransmission is handled correctly. Scans only from the marks of
 * {@link ExactlyOnceMarks}. The sessions being recovered must have no pending operations.
 */
final class ExactlyOnceRecovery {
    private static final long RETRY_NANOS = 20_000_000L;
    private static final int MAX_TRIES = 500;

    private final StateLog<StoredSession> sessions;
    private final Predicate<StateLog.Shard<StoredSession>> wanted;
    private final StateLog<Long> marks;
    private final DeliveryServices services;
    private final LoopTurn turn;
    private final StateWriter<StoredSession> notes;
    private final StateWriter<Long> newMarks;
    private final Set<String> pinned = ConcurrentHashMap.newKeySet();

    /**
     * Creates a recovery run.
     *
     * @param wanted selects the shards whose sessions are recovered
     */
    ExactlyOnceRecovery(
            StateLog<StoredSession> sessions,
            Predicate<StateLog.Shard<StoredSession>> wanted,
            StateLog<Long> marks,
            DeliveryServices services,
            Executor background) {
        this.sessions = sessions;
        this.wanted = wanted;
        this.marks = marks;
        this.services = services;
        this.turn = new LoopTurn(background, services.buffers());
        this.notes = new StateWriter<>(sessions, turn);
        this.newMarks = new StateWriter<>(marks, turn);
    }

    /** Starts the recovery. The stage completes when all corrections are durable. */
    CompletionStage<Void> run() {
        CompletableFuture<Void> all = new CompletableFuture<>();
        begin(all);
        return all;
    }

    private void begin(CompletableFuture<Void> all) {
        if (!marks.readable()) {
            later(() -> begin(all));
            return;
        }
        Map<String, Long> found = new HashMap<>();
        for (StateLog.Shard<Long> shard : marks.shards()) {
            marks.each(shard, found::put);
        }
        CompletableFuture<?>[] scans =
                found.entrySet().stream()
                        .map(mark -> scan(mark.getKey(), mark.getValue()))
                        .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(scans)
                .whenComplete(
                        (done, failed) -> {
                            pinned.forEach(key -> sessions.unpin(key, this));
                            if (failed == null) {
                                all.complete(null);
                            } else {
                                all.completeExceptionally(failed);
                            }
                        });
    }

    private void later(Runnable task) {
        services.scheduler().schedule(task, RETRY_NANOS);
    }

    private CompletableFuture<Void> scan(String mark, long from) {
        PartitionKey key = ExactlyOnceMarks.partition(mark);
        Topic topic = services.topics().find(key.topic());
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (topic == null) {
            turn.loop().execute(() -> forget(mark, done));
        } else {
            new Scan(topic, key.index(), from, done).begin();
        }
        return done;
    }

    private void forget(String mark, CompletableFuture<Void> done) {
        newMarks.append(mark, null, null);
        turn.run();
        done.complete(null);
    }

    /** A session's packet identifier and the offset of the record that it refers to. */
    private record Known(String session, int identifier, long offset) {}

    /** A record for which its session has no journal entry. */
    private record Missing(String session, ExactlyOnceId id, long offset) {}

    /** Scans one partition, starting at its mark. */
    private final class Scan {
        private final Topic topic;
        private final int index;
        private final long mark;
        private final CompletableFuture<Void> done;
        private final List<Missing> missing = new ArrayList<>();
        private final Set<Known> known = new HashSet<>();

        /**
         * The offsets that journal entries refer to, if the topic is compacted. {@code taken} holds
         * those of them at which the scan found a record.
         */
        private Set<Long> noted = Set.of();

        private final Set<Long> taken = new HashSet<>();
        private final DamagedOffsets damaged = new DamagedOffsets();
        private long end;
        private long from;
        private int absences;

        Scan(Topic topic, int index, long mark, CompletableFuture<Void> done) {
            this.topic = topic;
            this.index = index;
            this.mark = mark;
            this.done = done;
        }

        void begin() {
            Partition partition = topic.partition(index);
            if (partition == null && absences++ < MAX_TRIES) {
                later(this::begin);
            } else if (partition == null) {
                done.complete(null); // Publishes to this partition also wait for a leader.
            } else {
                missing.clear();
                known.clear();
                taken.clear();
                damaged.clear();
                noted = noted(partition);
                end = partition.logEndOffset();
                // A mark is below the local start only after a restore or a power loss.
                from = Math.max(mark, partition.localStartOffset());
                new LogScan(
                                partition,
                                services.scheduler(),
                                from,
                                (key, value, record, offset) -> look(partition, record, offset),
                                damaged::range,
                                refusal -> turn.loop().execute(() -> read(partition, refusal)))
                        .start();
            }
        }

        /**
         * Returns the offsets that journal entries refer to if the topic is compacted, because
         * compaction removes records whose entries are still valid.
         */
        private Set<Long> noted(Partition partition) {
            Set<Long> offsets = new HashSet<>();
            if (topic.config("cleanup.policy").contains("compact")) {
                eachNote(
                        PartitionKey.of(partition),
                        (session, identifier, place) -> offsets.add(place.offset()));
            }
            return offsets;
        }

        private void look(Partition partition, RecordCursor record, long offset) {
            if (noted.contains(offset)) {
                taken.add(offset);
            }
            if (record.headerCount() == 0) {
                return;
            }
            HeaderCursor each = new HeaderCursor();
            record.headers(each);
            ExactlyOnceId id = ExactlyOnceId.find(each);
            if (id != null) {
                look(StateLog.key(topic.tenant(), id.clientId()), id, partition, offset);
            }
        }

        private void look(String key, ExactlyOnceId id, Partition partition, long offset) {
            if (!wanted.test(sessions.shard(key))) {
                return;
            }
            boolean unknown =
                    sessions.with(key, stored -> !knows(stored, key, id, partition, offset));
            if (unknown) {
                sessions.pin(key, ExactlyOnceRecovery.this);
                pinned.add(key);
                missing.add(new Missing(key, id, offset));
            }
        }

        private boolean knows(
                @Nullable StoredSession stored,
                String key,
                ExactlyOnceId id,
                Partition partition,
                long offset) {
            if (stored == null || stored.incarnation != id.incarnation()) {
                return true; // No client will retransmit it.
            }
            Place here = new Place(PartitionKey.of(partition), offset);
            if (here.equals(stored.inbound().get(id.identifier()))) {
                known.add(new Known(key, id.identifier(), offset));
            }
            return stored.saw(id.sequence());
        }

        private void read(Partition partition, @Nullable Refusal refusal) {
            if (refusal == null) {
                damaged.report(partition);
                agree(PartitionKey.of(partition));
            } else if (refusal.remedy() == Remedy.RETRY_LATER) {
                later(this::begin);
            } else {
                done.completeExceptionally(refusal.asException());
            }
        }

        private void agree(PartitionKey here) {
            List<Known> lost = lost(here);
            Confirmations all =
                    new Confirmations(turn.loop(), missing.size() + lost.size(), this::agreed);
            for (Missing each : missing) {
                ExactlyOnceId id = each.id();
                ByteBuf note =
                        SessionEvents.inbound(id.identifier(), id.sequence(), here, each.offset());
                notes.append(each.session(), note, all::completed);
            }
            for (Known each : lost) {
                ByteBuf note = SessionEvents.released(each.identifier());
                notes.append(each.session(), note, all::completed);
            }
            turn.run();
        }

        /** Returns the journal entries whose record is no longer at the recorded offset. */
        private List<Known> lost(PartitionKey here) {
            List<Known> lost = new ArrayList<>();
            eachNote(
                    here,
                    (session, identifier, place) -> {
                        Known each = new Known(session, identifier, place.offset());
                        boolean unread = compacted(place) || damaged.has(place.offset());
                        if (place.offset() >= from && !known.contains(each) && !unread) {
                            lost.add(each);
                        }
                    });
            return lost;
        }

        /** Returns true if compaction removed the record and no other record has its offset. */
        private boolean compacted(Place place) {
            long offset = place.offset();
            return noted.contains(offset) && offset < end && !taken.contains(offset);
        }

        private void eachNote(PartitionKey here, NoteVisitor visitor) {
            for (StateLog.Shard<StoredSession> shard : sessions.shards()) {
                if (wanted.test(shard)) {
                    sessions.each(
                            shard,
                            (key, stored) ->
                                    stored.inbound()
                                            .forEach(
                                                    (id, place) -> {
                                                        if (place.partition().equals(here)) {
                                                            visitor.note(key, id, place);
                                                        }
                                                    }));
                }
            }
        }

        /**
         * Completes the scan, or repeats it if a correction failed: a mark may only advance past
         * publishes whose journal entries are durable.
         */
        private void agreed(@Nullable Refusal refusal) {
            if (refusal == null) {
                done.complete(null);
            } else {
                later(this::begin);
            }
        }
    }

    private interface NoteVisitor {
        void note(String session, int identifier, Place place);
    }
}
