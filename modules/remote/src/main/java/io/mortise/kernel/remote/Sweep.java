// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.tiered.ObjectName;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * Deletes the objects of earlier epochs that the roots of a claim do not need. Nothing else deletes
 * objects. It is safe on a deposed leader too, because no later root can name them. Blocks.
 */
final class Sweep {
    private static final int BATCH_KEYS = 1_000;

    private interface KeyTest {
        boolean test(String key) throws IOException;
    }

    private final RemoteAccess access;
    private final Claims.Claim claim;
    private final AtomicLong deleted;
    private final RemoteGrace grace;
    private final Orphans orphans;
    private final List<String> batch = new ArrayList<>();

    /** Creates a sweep that adds the number of its deletions to {@code deleted}. */
    Sweep(RemoteAccess access, Claims.Claim claim, AtomicLong deleted) {
        this.access = access;
        this.claim = claim;
        this.deleted = deleted;
        this.grace = RemoteGrace.of(access.metadata().image());
        this.orphans = new Orphans(access, claim.image());
    }

    private boolean isInEpochs(String key) {
        long epoch = StoreKeys.epoch(key);
        return epoch >= grace.epoch() && epoch < claim.epoch();
    }

    /** Deletes the earlier backups and claims. Call it first, because backups name objects. */
    void deleteBackups() throws IOException {
        delete(StoreKeys.BACKUPS, this::isInEpochs);
        delete(StoreKeys.EPOCHS, this::isInEpochs);
    }

    void deleteOrphans(Garbage.Candidates candidates) throws IOException {
        for (String key : candidates.keys()) {
            deleteIf(key, this::isInEpochs);
        }
        flush();
        for (String prefix : candidates.prefixes()) {
            delete(prefix, key -> isInEpochs(key) && orphans.contains(key));
        }
        if (grace.epoch() == 0 && candidates.prefixes().contains(StoreKeys.LOGS)) {
            delete(StoreKeys.ROOTS, this::isInEpochs);
        }
    }

    /** Deletes the packs whose epochs pass a test. */
    void deletePacks(LongPredicate unneeded) throws IOException {
        delete(
                StoreKeys.PACKS,
                key ->
                        StoreKeys.epoch(key) != StoreKeys.FOREIGN
                                && unneeded.test(StoreKeys.epoch(key)));
    }

    /** Deletes what was already unneeded at an earlier start, regardless of the grace period. */
    void deleteOrphans(SavedRoots saved) throws IOException {
        KeyTest isOlder = key -> StoreKeys.epoch(key) < saved.epoch();
        for (String prefix : List.of(StoreKeys.BACKUPS, StoreKeys.EPOCHS, StoreKeys.ROOTS)) {
            delete(prefix, isOlder);
        }
        var orphansThen = new Orphans(access, saved::root);
        delete(
                StoreKeys.LOGS,
                key -> isOlder.test(key) && orphansThen.contains(key) && orphans.contains(key));
    }

    /**
     * Makes room when no new backup or claim can be written. The newest backup stays, with all that
     * it may need for the records that have not been deleted since.
     */
    void deleteWithoutNewBackup(Set<String> compactedFolders) throws IOException {
        String backup = StoreKeys.newestBackup(access.store());
        long backupEpoch = backup == null ? 0 : StoreKeys.epoch(backup);
        delete(
                StoreKeys.BACKUPS,
                key ->
                        StoreKeys.epoch(key) != backupEpoch
                                && (isInEpochs(key) || StoreKeys.epoch(key) == claim.epoch()));
        delete(
                StoreKeys.LOGS,
                key ->
                        isInEpochs(key)
                                && orphans.contains(key)
                                && (StoreKeys.epoch(key) > backupEpoch
                                        || hasOnlyDeletedRecords(key, compactedFolders)));
    }

    private boolean hasOnlyDeletedRecords(String key, Set<String> compactedFolders)
            throws IOException {
        TopicEntry topic = StoreKeys.topic(claim.image(), key);
        if (topic == null) {
            return true;
        }
        ObjectName name = ObjectName.parse(key);
        if (name == null || !name.mayBe(ObjectName.Kind.DATA)) {
            return false;
        }
        RemoteRoot root = topic.root(StoreKeys.partition(key));
        long first = access.inspector().dataStart(key);
        if (first < 0 || first >= root.start()) {
            return false;
        }
        // Only compaction drops an object that reaches beyond the start.
        return !compactedFolders.contains(StoreKeys.folder(key))
                || access.inspector().dataEnd(key) <= root.start();
    }

    private void delete(String prefix, KeyTest unneeded) throws IOException {
        access.store().list(prefix, key -> deleteIf(key, unneeded));
        flush();
    }

    private void deleteIf(String key, KeyTest unneeded) throws IOException {
        if (unneeded.test(key)) {
            batch.add(key);
        }
        if (batch.size() == BATCH_KEYS) {
            flush();
        }
    }

    private void flush() throws IOException {
        if (!batch.isEmpty()) {
            access.store().delete(List.copyOf(batch));
            deleted.addAndGet(batch.size());
            batch.clear();
        }
    }
}
