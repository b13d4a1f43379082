// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.backlog;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.queue.count.NoteBudget;
import io.mortise.kernel.queue.offset.Offsets;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The notes of a queue's active and dead messages in one partition. Confined to the queue's
 * executor ({@code QueueExecutor}).
 */
final class MessageNotes {
    private final NoteBudget budget;
    private final NavigableMap<Long, byte[]> notes = new TreeMap<>();

    /** The messages whose notes are not written yet. */
    private final Offsets changed = new Offsets();

    private long sizeBytes;

    MessageNotes(NoteBudget budget, Map<Long, byte[]> stored) {
        this.budget = budget;
        stored.forEach(
                (offset, note) -> {
                    budget.add(note);
                    put(offset, note);
                });
        changed.clear();
    }

    byte @Nullable [] get(long offset) {
        return notes.get(offset);
    }

    /** Sets a note that the budget has counted. */
    void put(long offset, byte[] note) {
        remove(offset);
        notes.put(offset, note);
        changed.add(offset);
        sizeBytes += NoteBudget.sizeBytes(note);
    }

    void remove(long offset) {
        byte[] note = notes.remove(offset);
        if (note != null) {
            budget.remove(note);
            changed.remove(offset);
            sizeBytes -= NoteBudget.sizeBytes(note);
        }
    }

    /** Removes the notes at or after an offset. */
    void cut(long from) {
        for (Long offset; (offset = notes.ceilingKey(from)) != null; ) {
            remove(offset);
        }
    }

    boolean isEmpty() {
        return notes.isEmpty();
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /** Writes all notes, or those that have changed since the last call. */
    void write(ByteBuf out, boolean all) {
        if (all) {
            notes.keySet().forEach(changed::add);
        }
        out.writeInt(Math.toIntExact(changed.size()));
        changed.each(
                offset -> {
                    byte[] note = requireNonNull(notes.get(offset));
                    out.writeLong(offset).writeInt(note.length).writeBytes(note);
                });
        changed.clear();
    }
}
