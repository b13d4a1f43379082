// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.partition.TieredLog;
import io.mortise.kernel.record.PackId;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Compares the packs in the store and in journal groups with the stubs that have not been uploaded.
 * The methods block.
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

    /**
     * The result of an audit.
     *
     * @param missing describes the first records whose pack is missing, and of which there is no
     *     copy, and the groups that cannot be read
     * @param usesStore true if a stub names a pack in the store, and not only packs of groups
     */
    record Findings(List<String> missing, boolean usesStore) {}

    Findings run() throws IOException {
        // The ends come first, because each stub follows its pack.
        Map<TieredLog, Long> ends = new LinkedHashMap<>();
        logs().forEach(it -> ends.put(it, it.info().stubEnd()));
        Set<String> packs = new HashSet<>();
        if (!ends.isEmpty()) {
            environment.access().store().list(StoreKeys.PACKS, packs::add);
        }
        var groups = new GroupPackCheck(environment.access());
        var usesStore = new AtomicBoolean();
        List<String> missing = new ArrayList<>();
        for (var log : ends.entrySet()) {
            List<TieredLog.StoredStub> stubs = new ArrayList<>();
            log.getKey()
                    .forEachStub(
                            log.getValue(),
                            it -> {
                                PackId pack = it.stub().pack();
                                usesStore.compareAndSet(false, pack.isInStore());
                                if (pack.isInStore()
                                        ? !packs.contains(StoreKeys.ofPack(pack))
                                        : groups.isLost(it.stub())) {
                                    stubs.add(it);
                                }
                            });
            if (!stubs.isEmpty()) {
                describe(log.getKey(), stubs, missing);
            }
        }
        missing.addAll(groups.failures());
        return new Findings(missing, usesStore.get());
    }

    private void describe(TieredLog log, List<TieredLog.StoredStub> stubs, List<String> missing)
            throws IOException {
        var copies = new UploadedBodies(environment.access(), StoreKeys.ofLog(log));
        for (TieredLog.StoredStub it : stubs) {
            if (missing.size() < MAX_LISTED && copies.find(it.stub(), it.from()) == null) {
                missing.add(
                        "%s: the %s lacks the pack %s with the offsets %d to %d"
                                .formatted(
                                        log,
                                        it.stub().pack().isInStore() ? "store" : "group",
                                        StoreKeys.describe(it.stub().pack()),
                                        it.from(),
                                        it.to() - 1));
            }
        }
    }
}
