// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.convert;

import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks the earlier batches that a sink task may still be writing. If the conversion of a later
 * batch fails, the task is asked to finish them, so that they are not delivered again. Not
 * thread-safe.
 */
public final class BufferedRecords {
    /** The offset after the last record of each partition that may not be durable yet. */
    private final Map<SinkPartition, Long> ends = new HashMap<>();

    private final Map<SinkPartition, Long> durable = new HashMap<>();

    /** Adds a batch after which the task's flush did not report all records as durable. */
    public void add(List<SinkRecord> batch) {
        for (int i = 0; i < batch.size(); i++) {
            SinkRecord record = batch.get(i);
            if (i + 1 == batch.size()
                    || batch.get(i + 1).partition() != record.partition()
                    || !batch.get(i + 1).topic().equals(record.topic())) {
                ends.put(
                        new SinkPartition(record.topic(), record.partition()), record.offset() + 1);
            }
        }
    }

    /** Forgets all batches, because they are durable or the task has been restarted. */
    public void clear() {
        ends.clear();
    }

    boolean isEmpty() {
        return ends.isEmpty();
    }

    /**
     * Makes the last calls before the task stops, and returns true if all its records are durable.
     */
    boolean finish(SinkTask task) throws Exception {
        Map<SinkPartition, Long> reported = task.flush();
        if (reported != null) {
            durable.putAll(reported);
            reported = task.finish();
        }
        durable.putAll(reported == null ? ends : reported);
        return reported == null;
    }

    /**
     * Returns and forgets the positions that {@link #finish} has found durable, even if it failed.
     */
    public Map<SinkPartition, Long> takeDurable() {
        Map<SinkPartition, Long> positions = Map.copyOf(durable);
        durable.clear();
        return positions;
    }
}
