// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.RetriableException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The tables of one task or trial run. A sink that is not a processor has none. The methods that
 * read logs block, and must run outside a plugin call, whose interruption would close the logs'
 * files.
 *
 * <p>A task catches up after it has read a batch. A row that was committed before a record of that
 * batch was written is then below the table's high watermark. Its commit marker may still be
 * missing, so the task waits for the transactions that are open below that offset. It also waits
 * for the rows that have a lower order stamp than its input, because an input with a weaker
 * durability becomes readable before a row that its publisher sent earlier.
 */
final class ProcessorTables implements AutoCloseable {
    private static final long MAX_POLL_MILLIS = 250;

    private final TaskGroup group;
    private final Map<String, LookupTable> tables = new LinkedHashMap<>();

    /**
     * Creates empty tables. Calls the plugin.
     *
     * @param warnings receives a message if rows are incomplete
     */
    ProcessorTables(TaskGroup group, Consumer<String> warnings, GapPolicy gaps) {
        this.group = group;
        if (group.connector() instanceof ProcessorConnector processor) {
            for (String name : processor.tables(group.settings().connector())) {
                var unchanged = new UnchangedFields(name, warnings);
                tables.put(
                        name,
                        new LookupTable(
                                group,
                                name,
                                () -> new TableRows(processor::tableKey, unchanged),
                                gaps));
            }
        }
    }

    byte @Nullable [] lookup(String name, String key) {
        LookupTable table = tables.get(name);
        if (table == null) {
            throw new IllegalStateException(
                    name + " is not among the processor's tables " + tables.keySet());
        }
        return table.get(key);
    }

    /**
     * Blocks until the tables have all records that are stored now, or the task is asked to stop.
     *
     * @param inputs the readers of the task's batch
     * @return false if the task is asked to stop, in which case the tables may be incomplete
     */
    boolean catchUp(List<SinkReader> inputs, TaskThread thread, SinkProgress progress)
            throws RetriableException, IOException {
        if (tables.isEmpty()) {
            return true;
        }
        long stamp = inputs.stream().mapToLong(SinkReader::lastStamp).max().orElse(OrderStamp.NONE);
        group.backend().sync();
        tables.values().forEach(it -> it.markEnd(stamp));
        for (LookupTable table : tables.values()) {
            await(table, thread, progress);
            if (thread.stopping()) {
                return false;
            }
        }
        return true;
    }

    private void await(LookupTable table, TaskThread thread, SinkProgress progress)
            throws RetriableException, IOException {
        for (long millis = 1; !thread.stopping(); millis = Math.min(2 * millis, MAX_POLL_MILLIS)) {
            String obstacle = table.open();
            boolean open = obstacle.isEmpty();
            if (open) {
                obstacle = table.read(thread::stopping);
            } else {
                thread.waiting();
            }
            if (obstacle.isEmpty()) {
                if (millis > 1) {
                    progress.delay("");
                    thread.wake(); // The wait may have consumed the signal of new input.
                }
                return;
            }
            if (!open || millis == MAX_POLL_MILLIS) { // A brief wait for a commit is normal.
                progress.delay(group.settings().redaction().apply(obstacle));
            }
            thread.drainWakes();
            thread.await(millis);
        }
    }

    /**
     * Loads the tables up to their first open transactions, without waiting.
     *
     * @throws RefusedException if a table is missing, unreadable or too large
     */
    void loadForTrial() {
        try {
            for (LookupTable table : tables.values()) {
                String obstacle = table.open();
                if (!obstacle.isEmpty()) {
                    throw new RefusedException(
                            Reason.INVALID_REQUEST, group.settings().redaction().apply(obstacle));
                }
                table.read(() -> false);
            }
        } catch (InputGapException e) {
            throw e.refusal();
        } catch (RetriableException | IOException e) {
            throw new RefusedException(Reason.NOT_READY, "cannot read a table: " + e.getMessage());
        }
    }

    /**
     * Discards all rows. A task that restarts loads them again, because compaction may have removed
     * tombstones in the meantime.
     */
    @Override
    public void close() {
        tables.values().forEach(LookupTable::unload);
    }
}
