// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.profile;

import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedThread;
import jdk.management.VirtualThreadSchedulerMXBean;

import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Adds up allocation samples, without those that reach back before the recording. Not thread-safe.
 *
 * <p>A sample's weight is all that its platform thread has allocated since its previous sample, so
 * the first one may stand for days, and is left out. The samples of virtual threads do not name
 * their carrier, so their heaviest are left out instead, one for each carrier.
 */
final class AllocationSamples {
    private final CallTree tree = new CallTree();
    private final int carriers =
            ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getPoolSize();
    private final Map<Long, RecordedEvent> firstByThread = new HashMap<>();
    private final Queue<RecordedEvent> heaviestVirtual =
            new PriorityQueue<>(Comparator.comparingLong(it -> it.getLong("weight")));

    void add(RecordedEvent sample) {
        RecordedThread thread = sample.getThread();
        if (thread != null && !thread.isVirtual()) {
            firstByThread.merge(thread.getId(), sample, this::countLater);
            return;
        }
        heaviestVirtual.add(sample);
        if (heaviestVirtual.size() > carriers) {
            count(heaviestVirtual.remove());
        }
    }

    /** Returns the earlier sample. The events of a file are not in the order of time. */
    private RecordedEvent countLater(RecordedEvent kept, RecordedEvent next) {
        boolean inOrder = !next.getStartTime().isBefore(kept.getStartTime());
        count(inOrder ? next : kept);
        return inOrder ? kept : next;
    }

    private void count(RecordedEvent sample) {
        tree.add(sample.getStackTrace(), sample.getLong("weight"));
    }

    Profile.View view() {
        return tree.view();
    }
}
