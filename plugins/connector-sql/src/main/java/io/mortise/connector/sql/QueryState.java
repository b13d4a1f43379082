// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the entries that the parts of a query keep: their total size, which of them must be saved,
 * and how to undo the changes of a record that is rejected halfway.
 */
final class QueryState {

    /** Leaves room for the watermark and the broker's own entries. */
    private static final int RESERVED_BYTES = 1_024;

    /** Bounds the memory that the rows of one record take before the limit is checked. */
    private static final int MAX_RECORD_BYTES = 16 << 20;

    /** The heap of an entry and its place in a map, beyond its stored size. */
    private static final int ENTRY_HEAP_BYTES = 100;

    private final TaskContext context;
    private final long maxBytes;
    private final List<@Nullable Entry> unsaved = new ArrayList<>();
    private final List<Runnable> undoLog = new ArrayList<>();
    private long bytes = RESERVED_BYTES;
    private int entries;
    private long heapBytes;
    private long recordBytes;

    /** One entry of the stored state. Its key and value never change. */
    abstract static class Entry {
        private final int bytes;
        private final int heapBytes;

        /** True if the broker has an entry with this key. */
        private boolean stored;

        private int unsavedIndex = -1;

        /**
         * Creates an entry.
         *
         * @param textBytes an upper bound on the size of its key and value
         * @param extraHeapBytes the heap that it takes beyond that of a plain entry of this size
         */
        Entry(int textBytes, int extraHeapBytes) {
            this.bytes = Output.STATE_ENTRY_BYTES + textBytes;
            this.heapBytes = ENTRY_HEAP_BYTES + bytes + extraHeapBytes;
        }

        abstract String stateKey();

        abstract String stateValue();
    }

    /** An entry that keeps its stored form. */
    static class TextEntry extends Entry {
        private static final int STRINGS_HEAP_BYTES = 80;

        private final String key;
        private final String value;

        TextEntry(String key, String value) {
            super(key.getBytes(UTF_8).length + value.getBytes(UTF_8).length, STRINGS_HEAP_BYTES);
            this.key = key;
            this.value = value;
        }

        @Override
        final String stateKey() {
            return key;
        }

        @Override
        final String stateValue() {
            return value;
        }
    }

    QueryState(TaskContext context) {
        this.context = context;
        this.maxBytes = QuerySettings.maxStateBytes(context.settings());
    }

    /** Counts an entry that was read from the stored state. */
    void restore(Entry entry) {
        entry.stored = true;
        bytes += entry.bytes;
        entries++;
        heapBytes += entry.heapBytes;
        reserveHeap();
    }

    /** Adds or removes an entry, or replaces it by another with the same key. */
    void replace(@Nullable Entry old, @Nullable Entry next) {
        boolean stored = old != null && old.stored;
        int index = old == null ? -1 : old.unsavedIndex;
        if (old != null) {
            bytes -= old.bytes;
            heapBytes -= old.heapBytes;
            entries--;
            if (stored && next == null) {
                context.output().setState(old.stateKey(), null);
            }
        }
        if (next != null) {
            bytes += next.bytes;
            heapBytes += next.heapBytes;
            recordBytes += next.bytes;
            entries++;
            next.stored = stored;
            next.unsavedIndex = index < 0 ? unsaved.size() : index;
        }
        if (index >= 0) {
            unsaved.set(index, next);
        } else if (next != null) {
            unsaved.add(next);
        }
    }

    /** Begins the changes of a record. Earlier changes can no longer be undone. */
    void begin() {
        undoLog.clear();
        recordBytes = 0;
    }

    /**
     * Registers how to undo a change that was just made.
     *
     * @throws IllegalArgumentException if the record has changed too much
     */
    void onRollback(Runnable undo) {
        undoLog.add(undo);
        if (recordBytes > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException(
                    "the rows of this record change more than "
                            + (MAX_RECORD_BYTES >> 20)
                            + " MB of state");
        }
    }

    void rollback() {
        undoLog.reversed().forEach(Runnable::run);
        begin();
    }

    /** Lets the broker stop the query before its entries fill the heap. */
    void reserveHeap() {
        context.output().reserveHeap(heapBytes);
    }

    boolean isHalfFull() {
        return bytes > maxBytes / 2;
    }

    boolean isOverfull() {
        return bytes > maxBytes;
    }

    /** Creates the exception that stops a query whose state is too large. */
    IllegalStateException overflow(String alternative) {
        return new IllegalStateException(
                "the query keeps %d entries, which exceed the limit of %d MB of state; raise %s, or %s"
                        .formatted(
                                entries,
                                maxBytes >> 20,
                                QuerySettings.MAX_STATE_BYTES,
                                alternative));
    }

    /** Passes the changes since the last call to the output. */
    void save() {
        reserveHeap();
        for (Entry entry : unsaved) {
            if (entry != null) {
                context.output().setState(entry.stateKey(), entry.stateValue());
                entry.stored = true;
                entry.unsavedIndex = -1;
            }
        }
        unsaved.clear();
    }
}
