// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import io.mortise.kernel.load.LoadBoard.Key;
import io.mortise.kernel.metrics.ReaderProgress;
import io.mortise.kernel.traffic.Rates;
import io.mortise.kernel.traffic.Volume;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Derives the rates of consumer groups or connectors from their positions. One thread updates it,
 * and any thread may read it.
 */
public final class ReaderRates {
    private record Reading(Key reader, String topic) {}

    private record Sum(int partitions, long position, long lag) {
        Sum plus(Sum other) {
            return new Sum(
                    partitions + other.partitions, position + other.position, lag + other.lag);
        }

        /** Returns no volume if the partitions differ, because a first commit is not a rate. */
        Volume since(@Nullable Sum before) {
            if (before == null || before.partitions != partitions) {
                return Volume.ZERO;
            }
            long consumed = position - before.position;
            return new Volume(
                    Math.max(0, consumed + lag - before.lag), 0, Math.max(0, consumed), 0);
        }
    }

    private Map<Reading, Sum> previous = Map.of();
    private volatile Map<Reading, Rates> rates = Map.of();

    ReaderRates() {}

    /**
     * Returns the rates at which a topic's messages arrive for a reader, and are finished by it.
     */
    public Rates of(TenantId tenant, String reader, String topic) {
        return rates.getOrDefault(new Reading(new Key(tenant.name(), reader), topic), Rates.ZERO);
    }

    /** Takes a sample, and returns the volume of each reader in all its topics. */
    Map<Key, LoadBoard.Use> update(List<ReaderProgress> positions, double seconds) {
        Map<Reading, Sum> sums = new HashMap<>();
        for (ReaderProgress it : positions) {
            if (it.position() >= 0) {
                sums.merge(
                        new Reading(new Key(it.tenant().name(), it.reader()), it.topic()),
                        new Sum(1, it.position(), it.lag()),
                        Sum::plus);
            }
        }
        Map<Reading, Rates> next = new HashMap<>();
        Map<Key, LoadBoard.Use> byReader = new HashMap<>();
        sums.forEach(
                (reading, sum) -> {
                    Volume volume = sum.since(previous.get(reading));
                    if (!volume.equals(Volume.ZERO)) {
                        next.put(reading, Rates.of(volume, seconds));
                    }
                    byReader.merge(
                            reading.reader(),
                            new LoadBoard.Use(reading.reader().name(), volume),
                            LoadBoard.Use::plus);
                });
        previous = sums;
        rates = next;
        return byReader;
    }
}
