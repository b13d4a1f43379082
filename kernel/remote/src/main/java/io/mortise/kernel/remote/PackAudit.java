// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.partition.TieredLog;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the packs in the store with the stubs that have not been uploaded. The methods block.
 */
record PackAudit(TierEnvironment environment) {

    private List<TieredLog> logs() {
        return environment.logs().tieredLogs().stream()
                .filter(it -> it.info().needsPacks())
                .toList();
    }

    /** Returns true if a log reads from packs. Does not block. */
    boolean areNeeded() {
        return !logs().isEmpty();
    }

    /** Describes the first missing pack of each log that has one. It reads only a listing. */
    List<String> findMissing() throws IOException {
        // Stubs come first, because each follows its pack.
        Map<String, Map.Entry<TieredLog, Long>> needed = new LinkedHashMap<>();
        for (TieredLog log : logs()) {
            log.forEachStub(
                    (stub, offset) ->
                            needed.putIfAbsent(
                                    StoreKeys.ofPack(stub.pack()), Map.entry(log, offset)));
        }
        if (!needed.isEmpty()) {
            environment.access().store().list(StoreKeys.PACKS, needed::remove);
        }
        Map<TieredLog, String> missing = new LinkedHashMap<>();
        needed.forEach(
                (key, user) ->
                        missing.putIfAbsent(
                                user.getKey(),
                                "%s: the store lacks the pack %s with offset %d"
                                        .formatted(user.getKey(), key, user.getValue())));
        return List.copyOf(missing.values());
    }
}
