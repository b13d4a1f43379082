// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * Compares one partition with its source, by reading both in the order of their offsets. Records at
 * the same offset must be equal. Blocks, and is used once.
 *
 * <p>The two sides compact at different times, so a record of a compacted topic may be on one side
 * only. Its key is then a suspect, until a later record with that key explains the absence; that
 * record may be beyond the compared range. A remaining suspect is a difference, unless it is a
 * tombstone, and the other side has no record of its key at all. If there are too many suspects,
 * the keys are divided by their hashes, and the partition is read once for each share.
 */
final class PartitionComparison {
    /** The maximum number of suspects, each of which takes about 120 bytes. */
    static final int MAX_SUSPECTS = 250_000;

    /** The number of times that new records are searched for the keys of the suspects. */
    private static final int TAIL_READS = 3;

    private final Side source;
    private final Side copy;
    private final long end;
    private final boolean compacted;
    private final Predicate<SinkRecord> mayBeDeleted;
    private final int maxSuspects;
    private final MessageDigest digest = sha256();
    private final Map<UUID, Suspect> suspects = new HashMap<>();
    private final Deque<Share> shares = new ArrayDeque<>(List.of(new Share(0, 0)));
    private Share share = new Share(0, 0);
    private long equal;
    private long deleted;

    /** The committed records of one side. */
    interface Side {
        /** Returns an iterator, which gives null at its end. A side has one iterator at a time. */
        Callable<@Nullable SinkRecord> read(long from, long to) throws Exception;

        /** Returns the offset below which records may have been deleted before they were read. */
        long start();

        /** Returns the present readable end. */
        long end() throws Exception;
    }

    /** The first difference that was found. */
    static final class DifferenceException extends Exception {
        private static final long serialVersionUID = 1L;

        DifferenceException(long offset, String what) {
            super("offset " + offset + ": " + what, null, false, false);
        }
    }

    private record Suspect(long offset, boolean inSource, boolean tombstone) {}

    /** The keys whose hashes have the given bits under a mask. */
    private record Share(long mask, long bits) {
        boolean has(UUID key) {
            return (key.getLeastSignificantBits() & mask) == bits;
        }
    }

    /**
     * Prepares the comparison of the offsets below {@code end}.
     *
     * @param mayBeDeleted accepts a record of the source that the copy may lack before its start
     */
    PartitionComparison(
            Side source,
            Side copy,
            long end,
            boolean compacted,
            Predicate<SinkRecord> mayBeDeleted,
            int maxSuspects) {
        this.source = source;
        this.copy = copy;
        this.end = end;
        this.compacted = compacted;
        this.mayBeDeleted = mayBeDeleted;
        this.maxSuspects = maxSuspects;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the number of records that both sides have. */
    long equal() {
        return equal;
    }

    /** Returns the number of the source's records that are before the start of the copy. */
    long deleted() {
        return deleted;
    }

    /** Compares the sides, and throws a {@link DifferenceException} if they differ. */
    void run() throws Exception {
        while (!shares.isEmpty()) {
            share = shares.pop();
            suspects.clear();
            merge();
            searchTail(source, false);
            searchTail(copy, true);
            judgeSuspects();
        }
    }

    private void merge() throws Exception {
        equal = 0;
        deleted = 0;
        long from = source.start();
        var theirs = source.read(from, end);
        var ours = copy.read(from, end);
        SinkRecord there = theirs.call();
        SinkRecord here = ours.call();
        while (there != null || here != null) {
            if (there != null && here != null && there.offset() == here.offset()) {
                compare(there, here);
                there = theirs.call();
                here = ours.call();
            } else if (there != null && (here == null || there.offset() < here.offset())) {
                onlyInSource(there);
                there = theirs.call();
            } else if (here != null) {
                if (here.offset() >= source.start()) {
                    suspect(here, false);
                }
                here = ours.call();
            }
        }
    }

    private void compare(SinkRecord there, SinkRecord here) throws DifferenceException {
        String differs = differingPart(there, here);
        if (differs != null) {
            throw new DifferenceException(here.offset(), "the " + differs + " differ");
        }
        equal++;
        if (!suspects.isEmpty()) {
            suspects.remove(key(here));
        }
    }

    private static @Nullable String differingPart(SinkRecord there, SinkRecord here) {
        if (!Arrays.equals(there.key(), here.key())) {
            return "keys";
        } else if (!Arrays.equals(there.value(), here.value())) {
            return "values";
        } else if (!areEqual(there.headers(), here.headers())) {
            return "headers";
        }
        return there.timestampMillis() == here.timestampMillis() ? null : "timestamps";
    }

    private static boolean areEqual(List<Header> there, List<Header> here) {
        boolean same = there.size() == here.size();
        for (int i = 0; same && i < there.size(); i++) {
            same =
                    there.get(i).name().equals(here.get(i).name())
                            && Arrays.equals(
                                    NullHeaders.valueOf(there.get(i)),
                                    NullHeaders.valueOf(here.get(i)));
        }
        return same;
    }

    private void onlyInSource(SinkRecord record) throws DifferenceException {
        if (record.offset() >= copy.start()) {
            suspect(record, true);
        } else if (mayBeDeleted.test(record)) {
            deleted++;
        } else {
            throw new DifferenceException(
                    record.offset(),
                    "only the source has a record. The copy begins at offset %d, which its retention does not explain"
                            .formatted(copy.start()));
        }
    }

    private void suspect(SinkRecord record, boolean inSource) throws DifferenceException {
        var suspect = new Suspect(record.offset(), inSource, record.value() == null);
        if (!compacted || record.key() == null) {
            throw oneSided(suspect);
        }
        UUID key = key(record);
        if (share.has(key)) {
            suspects.put(key, suspect);
        }
        while (suspects.size() > maxSuspects) {
            long bit = share.mask + 1;
            shares.push(new Share(share.mask | bit, share.bits | bit));
            share = new Share(share.mask | bit, share.bits);
            suspects.keySet().removeIf(it -> !share.has(it));
        }
    }

    private static DifferenceException oneSided(Suspect suspect) {
        return new DifferenceException(
                suspect.offset,
                "only the %s has a record".formatted(suspect.inSource ? "source" : "copy"));
    }

    /** Clears the suspects of the other side that a record beyond the range has replaced. */
    private void searchTail(Side side, boolean ofSource) throws Exception {
        long from = end;
        for (int i = 0;
                i < TAIL_READS
                        && suspects.values().stream().anyMatch(it -> it.inSource == ofSource);
                i++) {
            long to = side.end();
            var records = side.read(from, to);
            for (SinkRecord record = records.call(); record != null; record = records.call()) {
                suspects.computeIfPresent(
                        key(record), (_, it) -> it.inSource == ofSource ? null : it);
            }
            from = Math.max(from, to);
        }
    }

    private void judgeSuspects() throws Exception {
        List<Suspect> proven =
                new ArrayList<>(suspects.values().stream().filter(it -> !it.tombstone).toList());
        findUndeleted(source, false, proven);
        findUndeleted(copy, true, proven);
        if (!proven.isEmpty()) {
            throw oneSided(Collections.min(proven, Comparator.comparingLong(Suspect::offset)));
        }
    }

    /** Adds the other side's tombstones whose keys still end with a value on this side. */
    private void findUndeleted(Side side, boolean ofSource, List<Suspect> proven) throws Exception {
        if (suspects.values().stream().noneMatch(it -> it.tombstone && it.inSource == ofSource)) {
            return;
        }
        Set<Suspect> undeleted = new HashSet<>();
        var records = side.read(side.start(), end);
        for (SinkRecord record = records.call(); record != null; record = records.call()) {
            Suspect suspect = suspects.get(key(record));
            if (suspect != null && suspect.tombstone && suspect.inSource == ofSource) {
                if (record.value() == null) {
                    undeleted.remove(suspect);
                } else {
                    undeleted.add(suspect);
                }
            }
        }
        proven.addAll(undeleted);
    }

    /** Returns 128 bits of the hash of a record's key. */
    private UUID key(SinkRecord record) {
        byte[] key = record.key();
        if (key == null) {
            return new UUID(0, 0);
        }
        ByteBuffer hash = ByteBuffer.wrap(digest.digest(key));
        return new UUID(hash.getLong(), hash.getLong());
    }
}
