// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.SinkReader.ReadRefusedException;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.Scheduler;

import java.io.IOException;
import java.util.List;

/** What a sink connector is handed of one partition, for tests of other packages. */
public final class SinkReading {
    private final SinkReader reader;
    private final SinkBatch records = new SinkBatch(Integer.MAX_VALUE);

    /** Begins at the start of {@code partition}, all of which is in memory. */
    public SinkReading(Partition partition, Scheduler scheduler) {
        reader =
                new SinkReader(
                        partition,
                        true,
                        scheduler,
                        LogPosition.at(partition.logStartOffset()),
                        null);
    }

    /** The values of all records so far. */
    public List<String> values() {
        try {
            boolean moved = true;
            while (moved) {
                moved = reader.take(records);
            }
        } catch (IOException | ReadRefusedException e) {
            throw new AssertionError(e);
        }
        return records.records().stream().map(it -> new String(it.value(), UTF_8)).toList();
    }
}
