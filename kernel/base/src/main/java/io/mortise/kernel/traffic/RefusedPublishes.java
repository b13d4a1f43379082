// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.traffic;

import io.mortise.kernel.traffic.RefusalReport.Refused;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.TenantId;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Counts the publishes that a node refuses for a lasting reason. Thread-safe. */
final class RefusedPublishes {
    private static final int MAX_ENTRIES = 1_000;

    /** Full queues leave half of the entries to the other reasons. */
    private static final int MAX_ENTRIES_FOR_QUEUES = MAX_ENTRIES / 2;

    private static final int MAX_MESSAGE_LENGTH = 300;

    /** Clients recover from these by themselves. */
    private static final Set<Reason> TRANSIENT =
            EnumSet.of(
                    Reason.BUSY,
                    Reason.NOT_READY,
                    Reason.SHUTTING_DOWN,
                    Reason.METADATA_UNAVAILABLE,
                    Reason.OUT_OF_ORDER_SEQUENCE,
                    Reason.DUPLICATE_SEQUENCE,
                    Reason.UNKNOWN_PRODUCER,
                    Reason.FENCED_PRODUCER,
                    Reason.INVALID_TRANSACTION);

    private record Key(TenantId tenant, String plugin, String reason, String queue) {}

    private final Map<Key, Refused> counts = new HashMap<>();

    void add(TenantId tenant, String plugin, Refusal refusal) {
        if (TRANSIENT.contains(refusal.reason()) || refusal.remedy() == Remedy.GO_ELSEWHERE) {
            return;
        }
        count(new Key(tenant, plugin, refusal.reason().name(), ""), refusal.message(), MAX_ENTRIES);
    }

    void addFullQueue(TenantId tenant, String plugin, String queue) {
        count(new Key(tenant, plugin, Refused.QUEUE_FULL, queue), queue, MAX_ENTRIES_FOR_QUEUES);
    }

    private void count(Key key, String message, int maxEntries) {
        var one =
                new Refused(
                        key.tenant().name(),
                        key.plugin(),
                        key.reason(),
                        message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)),
                        1);
        synchronized (this) {
            if (counts.size() < maxEntries || counts.containsKey(key)) {
                counts.merge(key, one, Refused::plus);
            }
        }
    }

    /** Returns and resets the counts. */
    synchronized RefusalReport take() {
        var report = new RefusalReport(List.copyOf(counts.values()));
        counts.clear();
        return report;
    }
}
