// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.partition.TieredLog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the packs in the store with the stubs that have not been uploaded. The methods block.
 */
record PackAudit(TierEnvironment environment) {

    private static final int MAX_LISTED = 1_000;

    private List<TieredLog> logs() {
        return environment.logs().tieredLogs().stream()
                .filter(it -> it.info().needsPacks())
                .toList();
    }

    /** Returns true if a log reads from packs. Does not block. */
    boolean areNeeded() {
        return !logs().isEmpty();
    }

    /** Describes the first records whose pack is missing, and of which there is no copy. */
    List<String> findMissing() throws IOException {
        // The ends come first, because each stub follows its pack.
        Map<TieredLog, Long> ends = new LinkedHashMap<>();
        logs().forEach(it -> ends.put(it, it.info().stubEnd()));
        Set<String> packs = new HashSet<>();
        if (!ends.isEmpty()) {
            environment.access().store().list(StoreKeys.PACKS, packs::add);
        }
        List<String> missing = new ArrayList<>();
        for (var log : ends.entrySet()) {
            List<TieredLog.StoredStub> stubs = new ArrayList<>();
            log.getKey()
                    .forEachStub(
                            log.getValue(),
                            it -> {
                                if (!packs.contains(StoreKeys.ofPack(it.stub().pack()))) {
                                    stubs.add(it);
                                }
                            });
            if (!stubs.isEmpty()) {
                describe(log.getKey(), stubs, missing);
            }
        }
        return missing;
    }

    private void describe(TieredLog log, List<TieredLog.StoredStub> stubs, List<String> missing)
            throws IOException {
        var copies = new UploadedBodies(environment.access(), StoreKeys.ofLog(log));
        for (TieredLog.StoredStub it : stubs) {
            if (missing.size() < MAX_LISTED && copies.find(it.stub(), it.from()) == null) {
                missing.add(
                        "%s: the store lacks the pack %s with the offsets %d to %d"
                                .formatted(
                                        log,
                                        StoreKeys.ofPack(it.stub().pack()),
                                        it.from(),
                                        it.to() - 1));
            }
        }
    }
}
