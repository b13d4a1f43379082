// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes the objects of earlier epochs that the roots of a claim do not need. Nothing else deletes
 * objects. It is safe on a deposed leader too, because no later root can name them. Blocks.
 */
final class Sweep {
    private static final int BATCH_KEYS = 1_000;

    private final RemoteAccess access;
    private final List<String> droppedKeys;
    private final List<String> prefixes;
    private final List<String> batch = new ArrayList<>();
    private long deleted;

    Sweep(RemoteAccess access, List<String> droppedKeys, List<String> prefixes) {
        this.access = access;
        this.droppedKeys = droppedKeys;
        this.prefixes = prefixes;
    }

    long deletedObjects() {
        return deleted;
    }

    /**
     * Deletes the earlier backups and claims from an epoch on. Call it first, because backups name
     * objects.
     */
    void deleteBackups(Claims.Claim claim, long fromEpoch) throws IOException {
        for (String prefix : List.of(StoreKeys.BACKUPS, StoreKeys.EPOCHS)) {
            access.store()
                    .list(
                            prefix,
                            key -> {
                                if (StoreKeys.epoch(key) >= fromEpoch) {
                                    deleteIfOlder(key, claim);
                                }
                            });
        }
        flush();
    }

    void deleteOrphans(Claims.Claim claim) throws IOException {
        for (String key : droppedKeys) {
            deleteIfOlder(key, claim);
        }
        flush();
        var audit = new StoreAudit(access, claim.image());
        for (String prefix : prefixes) {
            audit.forEachOrphan(prefix, key -> deleteIfOlder(key, claim));
        }
        flush();
    }

    private void deleteIfOlder(String key, Claims.Claim claim) throws IOException {
        if (StoreKeys.epoch(key) < claim.epoch()) {
            batch.add(key);
        }
        if (batch.size() == BATCH_KEYS) {
            flush();
        }
    }

    private void flush() throws IOException {
        if (!batch.isEmpty()) {
            access.store().delete(List.copyOf(batch));
            deleted += batch.size();
            batch.clear();
        }
    }
}
