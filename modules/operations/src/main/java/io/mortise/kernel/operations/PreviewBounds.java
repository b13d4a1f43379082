// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.ReadyRange;
import io.mortise.kernel.queue.WaitingMessages.Run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the ranges of the messages that a preview has examined. Not thread-safe. */
final class PreviewBounds {
    private record Line(PartitionKey partition, int priority) {}

    private final Map<Line, ReadyRange> ranges = new LinkedHashMap<>();

    /** Adds a run, which must follow the earlier ones of its partition and priority. */
    void add(Run run) {
        List<Long> offsets = run.offsets();
        if (offsets.isEmpty()) {
            return;
        }
        PartitionKey key = PartitionKey.of(run.partition());
        ranges.merge(
                new Line(key, run.priority()),
                new ReadyRange(
                        key,
                        run.priority(),
                        offsets.getFirst(),
                        offsets.getLast() + 1,
                        offsets.size()),
                (first, next) ->
                        new ReadyRange(
                                key,
                                run.priority(),
                                first.from(),
                                next.to(),
                                first.ready() + next.ready()));
    }

    List<ReadyRange> ranges() {
        return List.copyOf(ranges.values());
    }
}
