// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.tiered.IndexRebuild;
import io.mortise.spi.tiered.ObjectInspector;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** Reads objects without an index or the caches, and trusts only what their own checksums cover. */
record StoredObjects(ObjectStore store, ObjectFiles files, Scheduler scheduler)
        implements ObjectInspector {
    /** More than an object with a batch of the largest allowed size. */
    static final int MAX_OBJECT_BYTES = 128 << 20;

    @Override
    public long indexEnd(String key) throws IOException {
        List<IndexEntry> entries =
                IndexCodec.isIndex(read(key, Integer.BYTES)) ? indexIfIntact(key) : List.of();
        return entries.isEmpty() ? -1 : entries.getLast().endOffset();
    }

    /** Returns the entries of an index, or none if it is missing or damaged. */
    List<IndexEntry> indexIfIntact(String key) throws IOException {
        try {
            return files.downloadIndex(key);
        } catch (NoSuchFileException | UnusableObjectException _) {
            return List.of();
        }
    }

    @Override
    public long dataStart(String key) throws IOException {
        ByteBuffer head = read(key, BatchHeader.SIZE);
        return head.limit() < BatchHeader.SIZE || IndexCodec.isIndex(head)
                ? -1
                : BatchHeader.baseOffset(head, 0);
    }

    @Override
    public long dataEnd(String key) throws IOException {
        List<Run> runs = intactRuns(read(key, MAX_OBJECT_BYTES), _ -> true);
        return runs.isEmpty() ? -1 : runs.getLast().endOffset;
    }

    @Override
    public IndexRebuild rebuild(String prefix) {
        return new IndexRebuilder(prefix, this);
    }

    /** Returns the first bytes of an object, or none if it is missing. */
    ByteBuffer read(String key, int maxLength) throws IOException {
        try {
            return ByteBuffer.wrap(store.read(key, 0, maxLength));
        } catch (NoSuchFileException _) {
            return ByteBuffer.allocate(0);
        }
    }

    /** Adjacent batches in a data object. */
    record Run(int position, int length, long baseOffset, long endOffset) {}

    /**
     * Finds the batches of a data object that are in order and pass their checksums.
     *
     * @param wanted tests the batch at a position
     */
    static List<Run> intactRuns(ByteBuffer object, IntPredicate wanted) {
        List<Run> runs = new ArrayList<>();
        for (int at = 0, size; object.limit() - at >= BatchHeader.SIZE; at += size) {
            size = BatchHeader.sizeInBytes(object, at);
            if (size < BatchHeader.SIZE || size > object.limit() - at) {
                break;
            }
            long base = BatchHeader.baseOffset(object, at);
            long end = BatchHeader.lastOffset(object, at) + 1;
            int crc =
                    Block.crcOf(
                            object.slice(
                                    at + BatchHeader.ATTRIBUTES, size - BatchHeader.ATTRIBUTES));
            Run last = runs.isEmpty() ? null : runs.getLast();
            if (base < (last == null ? 0 : last.endOffset)
                    || crc != BatchHeader.crc(object, at)
                    || !wanted.test(at)) {
                continue;
            }
            if (last != null && last.position + last.length == at) {
                runs.set(
                        runs.size() - 1,
                        new Run(last.position, last.length + size, last.baseOffset, end));
            } else {
                runs.add(new Run(at, size, base, end));
            }
        }
        return runs;
    }
}
