// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.connector.ProcessorMemory.Reservation;
import io.mortise.kernel.connector.state.ChunkEntry;
import io.mortise.kernel.connector.state.ChunkIndex;
import io.mortise.kernel.connector.state.StateText;
import io.mortise.kernel.position.Chunks;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * A large state of a processor, stored as a log of changes in numbered chunks. Confined to the
 * task's thread; methods block. After a failure, the caller closes it and loads a new one.
 *
 * <p>A commit appends chunks and then stores the new {@link #range} with its positions. Chunks
 * outside the stored range have no effect, so a crash leaves either the old or the new state. To
 * reclaim space, a commit also copies the live entries of the oldest chunks to the end, and
 * excludes those chunks from the range. Their deletions need no copy, because no older entry
 * remains.
 */
final class ChunkedState implements AutoCloseable {
    /** The heap that a chunk takes apart from its text. */
    private static final int CHUNK_HEAP_BYTES = 200;

    private static final int MAX_WRITES_IN_FLIGHT = 16;

    /** The bytes of old chunks that a commit may clean for each byte that it makes obsolete. */
    private static final int CLEANING_RATE = 4;

    private final Chunks store;
    private final Reservation memory;
    private final ChunkIndex index;
    private final List<CompletionStage<Void>> writes = new ArrayList<>();
    private StringBuilder openChunk = new StringBuilder();

    /** The first chunk that has not been deleted. */
    private long firstStored = 1;

    private long first = 1;

    /** The number after the last durable chunk. */
    private long end = 1;

    /** The heap of the chunks from {@link #first} to {@link #end}. */
    private long rangeBytes;

    /** The heap of the chunks from {@link #firstStored} to {@link #first}. */
    private long obsoleteBytes;

    ChunkedState(Chunks store, Reservation memory, long seed) {
        this.store = store;
        this.memory = memory;
        this.index = new ChunkIndex(seed);
    }

    /**
     * Loads the committed chunks, and deletes those that a crash has left.
     *
     * @param range the committed {@link #range}, or null if there is none
     * @return false if a chunk is missing because the log was damaged
     */
    boolean load(@Nullable String range) throws InterruptedException {
        if (range != null) {
            String[] bounds = range.split(" ", -1);
            first = Long.parseLong(bounds[0]);
            firstStored = first;
            end = first;
            long committedEnd = Long.parseLong(bounds[1]);
            while (end < committedEnd) {
                String chunk = store.read(end);
                if (chunk == null) {
                    return false;
                }
                add(chunk);
            }
        }
        TaskGroup.await(store.retain(first, end));
        return true;
    }

    /** Returns the text that commits the current entries, or null if there are none. */
    @Nullable String range() {
        return first == end ? null : first + " " + end;
    }

    ChunkIndex entries() {
        return index;
    }

    /** Makes changes durable without committing them. A null value removes its key. */
    void write(Map<String, @Nullable String> changes) throws InterruptedException {
        long garbageBefore = garbageBytes();
        for (Map.Entry<String, @Nullable String> change : changes.entrySet()) {
            String value = change.getValue();
            append(StateText.pack(change.getKey()), value == null ? null : StateText.pack(value));
        }
        flush();
        clean(index.isEmpty() ? Long.MAX_VALUE : CLEANING_RATE * (garbageBytes() - garbageBefore));
    }

    /** Deletes the chunks before the range. Called once the range is committed. */
    void deleteObsolete() throws InterruptedException {
        if (firstStored < first) {
            TaskGroup.await(store.delete(firstStored, first));
            firstStored = first;
            obsoleteBytes = 0;
            memory.includeStored(rangeBytes);
        }
    }

    private long garbageBytes() {
        return rangeBytes - index.liveBytes();
    }

    /** Cleans the oldest chunks until the garbage is at most half as large as the live entries. */
    private void clean(long maxBytes) throws InterruptedException {
        long excessBytes = garbageBytes() - index.liveBytes() / 2;
        long oldEnd = end;
        long next = first;
        for (long cleaned = 0; excessBytes > 0 && cleaned < maxBytes && next < oldEnd; next++) {
            long bytes = heapBytes(index.chunk(next));
            cleaned += bytes;
            excessBytes -= bytes;
            for (ChunkEntry entry : index.liveEntries(next)) {
                append(entry.key(), entry.value());
                excessBytes += entry.length();
            }
        }
        flush();
        for (; first < next; first++) {
            long bytes = heapBytes(index.removeChunk(first));
            rangeBytes -= bytes;
            obsoleteBytes += bytes;
        }
    }

    private void append(String key, @Nullable String value) throws InterruptedException {
        ChunkEntry.write(openChunk, key, value);
        if (openChunk.length() >= ChunkIndex.MAX_OFFSET) {
            seal();
            if (writes.size() == MAX_WRITES_IN_FLIGHT) {
                flush();
            }
        }
    }

    private void seal() {
        if (!openChunk.isEmpty()) {
            writes.add(store.write(end + writes.size(), openChunk.toString()));
            openChunk = new StringBuilder();
        }
    }

    /** Waits for all appended entries, and indexes the store's own instances of their chunks. */
    private void flush() throws InterruptedException {
        seal();
        for (CompletionStage<Void> write : writes) {
            TaskGroup.await(write);
            add(requireNonNull(store.read(end)));
        }
        writes.clear();
    }

    private void add(String chunk) {
        index.addChunk(end++, chunk);
        rangeBytes += heapBytes(chunk);
        memory.includeStored(rangeBytes + obsoleteBytes);
    }

    private static long heapBytes(String chunk) {
        return (long) CHUNK_HEAP_BYTES + chunk.length();
    }

    @Override
    public void close() {
        store.close();
    }
}
