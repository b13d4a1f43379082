// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RecordTarget.Part;
import io.mortise.spi.connector.RecordTarget.Refusal;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Implements {@link SinkTask#put} for a sink whose positions the broker stores, and finds the
 * records that its target refuses. A task keeps one writer across its restarts. Not thread-safe.
 *
 * <p>A request whose refusal blames a record is sent again in halves, until that record is alone.
 * Any other refusal may be an outage, and is retried. From the third attempt on, the request is
 * halved too. A record that is refused alone is then a suspect. It is rejected only if the target
 * has accepted another record between two of its refusals, and refuses it 15 more times. An outage
 * accepts no record, and a target that fails at random soon accepts the suspect.
 *
 * <p>The accepted record can be an earlier one of the halved request. If errors are tolerated,
 * later records are sent ahead instead, where the batch has any. Should a suspect then succeed,
 * they are sent again after it, so that the newest record is still the last. If errors are not
 * tolerated, no record is sent ahead, but the last accepted one may be repeated as a probe.
 *
 * @since 1.2
 */
public final class RecordWriter {
    /** The attempts, with the broker's pauses between them, before a record is suspected. */
    private static final int ATTEMPTS = 3;

    /** The number of accepted later records after which no more are sent ahead. */
    private static final int MAX_WITNESSES = 5;

    /** The number of retries of the refused records each time the target accepts a later record. */
    private static final int ROUNDS_PER_WITNESS = 3;

    private static final int ROUNDS = MAX_WITNESSES * ROUNDS_PER_WITNESS;

    /** This many refused records in a row are taken for an outage. */
    private static final int MAX_SUSPECTS = 50;

    private final RecordTarget target;
    private final boolean tolerant;

    /** The first record of the last request that was refused without blame, or null. */
    private @Nullable RecordId refusedAt;

    private int attempts;
    private @Nullable Part lastAccepted;

    private record RecordId(String topic, int partition, long offset) {}

    /** An encoded record with its index in the batch. */
    private record Entry(int index, Part part) {}

    /** Creates the writer of a task, which follows {@code errors.tolerance} in its settings. */
    public RecordWriter(Settings settings, RecordTarget target) {
        this.target = target;
        this.tolerant = settings.text("errors.tolerance").equalsIgnoreCase("all");
    }

    /** Returns true if the next batch should be large, so that it has records to compare with. */
    public boolean hasSuspect() {
        return refusedAt != null;
    }

    /**
     * Names the last record that the target has accepted, for a task that uses this writer only
     * after a refusal. The writer may send that record again as a probe.
     *
     * @since 1.6
     */
    public void accepted(Part part) {
        lastAccepted = part;
    }

    /** Writes or rejects the records, as {@link SinkTask#put} specifies. */
    public void write(List<SinkRecord> records, Rejections rejections) throws Exception {
        var batch = new Batch(records, rejections);
        try {
            batch.write();
            refusedAt = null;
        } catch (RetriableException | InterruptedException e) {
            throw batch.done == 0 ? e : new PartialWriteException(records.get(batch.done), e);
        }
    }

    /** The progress of one call of {@link #write}. */
    private final class Batch {
        private final List<SinkRecord> records;
        private final Rejections rejections;

        /** The records that are encoded but not written yet, in order. */
        private final Deque<Entry> pending = new ArrayDeque<>();

        /** The indexes at which the halves of refused requests end, the lowest first. */
        private final Deque<Integer> ends = new ArrayDeque<>();

        /** The rejected records by index, until the records before them are written. */
        private final SortedMap<Integer, RejectedRecord> rejected = new TreeMap<>();

        /** The number of records that are written or reported as rejected. */
        private int done;

        /** The index of the first record that is not encoded yet. */
        private int next;

        /** True once a request of this batch has been refused for too many attempts. */
        private boolean suspicious;

        private Evidence evidence = Evidence.NONE;

        Batch(List<SinkRecord> records, Rejections rejections) {
            this.records = records;
            this.rejections = rejections;
        }

        void write() throws Exception {
            while (done < records.size()) {
                if (pending.isEmpty()) {
                    fill();
                }
                if (!pending.isEmpty()) {
                    sendNext();
                }
                settle();
            }
        }

        /** Encodes the records of one request. */
        private void fill() throws RejectedRecordException {
            evidence = Evidence.NONE;
            for (long bytes = 0; next < records.size(); next++) {
                try {
                    Entry entry = encode(next);
                    pending.add(entry);
                    bytes += entry.part.bytes().length;
                    if (target.isFull(bytes)) {
                        next++;
                        return;
                    }
                } catch (RejectedRecordException invalid) {
                    if (!tolerant && !pending.isEmpty()) {
                        return; // The records before it are written first.
                    }
                    reject(next, invalid.rejected().why());
                }
            }
        }

        private Entry encode(int index) throws RejectedRecordException {
            SinkRecord record = records.get(index);
            return new Entry(index, new Part(record, target.encode(record)));
        }

        private void reject(int index, String why) throws RejectedRecordException {
            var record = new RejectedRecord(records.get(index), why);
            if (!tolerant) {
                throw new RejectedRecordException(record);
            }
            rejected.put(index, record);
        }

        /** Reports the rejected records that precede all pending ones. */
        private void settle() {
            int end = pending.isEmpty() ? next : pending.getFirst().index;
            SortedMap<Integer, RejectedRecord> passed = rejected.headMap(end);
            if (!passed.isEmpty()) {
                rejections.add(List.copyOf(passed.values()));
                passed.clear();
            }
            done = end;
            while (!ends.isEmpty() && ends.getFirst() <= done) {
                ends.removeFirst();
            }
        }

        private void sendNext() throws Exception {
            int end = ends.isEmpty() ? next : ends.getFirst();
            List<Entry> request = pending.stream().takeWhile(it -> it.index < end).toList();
            Refusal refusal = send(request.stream().map(Entry::part).toList());
            if (refusal == null) {
                request.forEach(_ -> lastAccepted = pending.removeFirst().part);
                evidence = evidence == Evidence.NONE ? Evidence.NONE : Evidence.PART_ACCEPTED;
                return;
            }
            if (!refusal.blamesRecord()) {
                requireEnoughAttempts(request.getFirst().part.record(), refusal);
            }
            if (request.size() > 1) {
                ends.addFirst(end);
                ends.addFirst(request.get(request.size() / 2).index);
                if (!refusal.blamesRecord() && evidence == Evidence.NONE) {
                    evidence = Evidence.REQUEST_REFUSED;
                }
                return;
            }
            if (refusal.blamesRecord()) {
                reject(pending.removeFirst().index, refusal.answer());
            } else {
                examine(request.getFirst(), refusal);
            }
            evidence = Evidence.NONE;
        }

        private @Nullable Refusal send(List<Part> parts) throws Exception {
            try {
                return target.send(parts);
            } catch (RefusedException fatal) {
                if (done == 0) {
                    throw fatal;
                }
                // Store the progress first. The next attempt fails at its first record.
                throw new RetriableException(fatal.refusal().message(), fatal);
            }
        }

        private void requireEnoughAttempts(SinkRecord first, Refusal refusal)
                throws RetriableException {
            var id = new RecordId(first.topic(), first.partition(), first.offset());
            attempts = id.equals(refusedAt) || suspicious ? Math.min(attempts + 1, ATTEMPTS) : 1;
            refusedAt = id;
            suspicious = attempts == ATTEMPTS;
            if (!suspicious) {
                throw new RetriableException(refusal.answer(), null);
            }
        }

        /** Rejects or writes a record that was refused alone, or throws if the target is down. */
        private void examine(Entry suspect, Refusal refusal) throws Exception {
            Map<Entry, Refusal> suspects = new LinkedHashMap<>(Map.of(suspect, refusal));
            int end = suspect.index + 1;
            int rounds = ROUNDS;
            if (tolerant && end < records.size()) {
                Map<Entry, Refusal> refused = new LinkedHashMap<>();
                for (int i = end;
                        i < records.size()
                                && rounds > 0
                                && suspects.size() + refused.size() < MAX_SUSPECTS;
                        i++) {
                    if (sendAhead(i, refused)) {
                        suspects.putAll(refused);
                        refused.clear();
                        end = i + 1;
                        rounds -= ROUNDS_PER_WITNESS;
                        if (!areRefused(suspects, ROUNDS_PER_WITNESS)) {
                            return;
                        }
                    }
                }
                if (rounds == ROUNDS) {
                    throw undecided(suspect, refusal);
                }
            } else if (evidence != Evidence.PART_ACCEPTED && !acceptsProbe()) {
                throw undecided(suspect, refusal);
            }
            if (areRefused(suspects, rounds)) {
                for (var each : suspects.entrySet()) {
                    reject(
                            each.getKey().index,
                            each.getValue().answer() + "; other records are accepted");
                }
                skipTo(end);
            }
        }

        /** Sends a later record alone, and returns true if the target accepts it. */
        private boolean sendAhead(int index, Map<Entry, Refusal> refused) throws Exception {
            try {
                Entry later = encode(index);
                Refusal refusal = send(List.of(later.part));
                if (refusal != null) {
                    refused.put(later, refusal);
                }
                return refusal == null;
            } catch (RejectedRecordException invalid) {
                reject(index, invalid.rejected().why());
                return false;
            }
        }

        private boolean acceptsProbe() throws Exception {
            Part probe = lastAccepted;
            return !tolerant
                    && probe != null
                    && target.allowsProbes()
                    && send(List.of(probe)) == null;
        }

        /**
         * Sends each suspect repeatedly. Returns false if the first pending record is written after
         * all, so that the batch continues in order.
         */
        private boolean areRefused(Map<Entry, Refusal> suspects, int rounds) throws Exception {
            Entry first = pending.getFirst();
            for (int i = 0; i < rounds; i++) {
                for (Entry suspect : suspects.keySet()) {
                    if (send(List.of(suspect.part)) == null) {
                        suspicious = false;
                        refusedAt = null;
                        if (suspect.index != first.index) {
                            throw undecided(first, suspects.values().iterator().next());
                        }
                        lastAccepted = pending.removeFirst().part;
                        return false;
                    }
                }
            }
            return true;
        }

        private void skipTo(int end) {
            pending.removeIf(it -> it.index < end);
            next = Math.max(next, end);
        }
    }

    /** The results so far of bisecting a request whose refusal named no record. */
    private enum Evidence {
        NONE,
        REQUEST_REFUSED,
        PART_ACCEPTED
    }

    private static RetriableException undecided(Entry suspect, Refusal refusal) {
        SinkRecord record = suspect.part.record();
        return new RetriableException(
                "%s (at record %s-%d offset %d)"
                        .formatted(
                                refusal.answer(),
                                record.topic(),
                                record.partition(),
                                record.offset()),
                null);
    }
}
