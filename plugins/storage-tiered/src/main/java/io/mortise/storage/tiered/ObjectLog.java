// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.RemoteLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/**
 * The log that one manifest describes. See {@link io.mortise.spi.tiered.Tier#log(String, Manifest,
 * long, long)}.
 */
record ObjectLog(
        String prefix,
        Manifest manifest,
        long start,
        long version,
        ObjectFiles files,
        Blocks blocks)
        implements RemoteLog {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectLog.class);
    private static final long ANY_TIME = Long.MIN_VALUE;
    private static final int PARALLEL_PROBES = 4;

    /** An object rarely has more blocks than this. */
    private static final int OBJECT_BLOCKS = 16;

    private List<IndexEntry> entries() throws IOException {
        return manifest.hasObjects() ? files.index(prefix + manifest.name()) : List.of();
    }

    private List<IndexEntry> objects(IndexEntry entry) throws IOException {
        return entry.isPage() ? files.index(entry.key()) : List.of(entry);
    }

    /** Returns the entries that end after an offset. */
    private static List<IndexEntry> after(List<IndexEntry> entries, long offset) {
        int low = 0;
        for (int high = entries.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).endOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return entries.subList(low, entries.size());
    }

    /** Returns the first blocks that end after an offset and reach a timestamp. */
    private List<Block> find(long offset, long timestamp, int count) throws IOException {
        List<Block> found = new ArrayList<>();
        collect(entries(), offset, timestamp, count, found);
        return found;
    }

    private void collect(
            List<IndexEntry> entries, long offset, long timestamp, int count, List<Block> found)
            throws IOException {
        for (IndexEntry entry : after(entries, offset)) {
            if (found.size() == count) {
                return;
            }
            if (entry.isPage() && entry.maxTimestamp() >= timestamp) {
                collect(objects(entry), offset, timestamp, count, found);
            }
            for (Block block : entry.blocks()) {
                if (found.size() < count
                        && block.endOffset() > offset
                        && block.maxTimestamp() >= timestamp) {
                    found.add(block);
                }
            }
        }
    }

    @Override
    public ByteBuffer read(long offset, long limit, int maxBytes) throws IOException {
        List<Block> found = find(offset, ANY_TIME, 1);
        return found.isEmpty()
                ? ByteBuffer.allocate(0)
                : read(found.getFirst(), offset, limit, maxBytes);
    }

    @Override
    public ByteBuffer readCached(long offset, long limit, int maxBytes) throws IOException {
        List<Block> found = find(offset, ANY_TIME, 1);
        return found.isEmpty()
                        || found.getFirst().length() > maxBytes
                        || !blocks.isCached(found.getFirst())
                ? ByteBuffer.allocate(0)
                : read(found.getFirst(), offset, limit, maxBytes);
    }

    private ByteBuffer read(Block block, long offset, long limit, int maxBytes) throws IOException {
        int window = blocks.windows().enter(prefix, offset, block);
        if (window > 0) {
            readAhead(block, limit, window);
        }
        ByteBuffer batches = within(blocks.get(block), offset, limit, maxBytes);
        blocks.windows().delivered(prefix, block, window);
        if (batches.limit() == block.length()) {
            blocks.consumed(block);
        }
        return batches.slice();
    }

    private void readAhead(Block current, long limit, int window) {
        try {
            List<Block> ahead = find(current.endOffset(), ANY_TIME, window + OBJECT_BLOCKS);
            ahead.removeIf(it -> it.baseOffset() >= limit);
            blocks.readAhead(ahead, window);
        } catch (IOException e) {
            LOG.debug(
                    "Cannot read ahead in {}; the reader learns why when it gets there", prefix, e);
        }
    }

    /** Selects the batches of a block that overlap a range. */
    private static ByteBuffer within(ByteBuffer batches, long from, long to, int maxBytes) {
        int begin = 0;
        while (begin < batches.limit() && BatchHeader.lastOffset(batches, begin) < from) {
            begin += BatchHeader.sizeInBytes(batches, begin);
        }
        int end = begin;
        while (end < batches.limit()
                && BatchHeader.baseOffset(batches, end) < to
                && (end == begin
                        || end - begin + BatchHeader.sizeInBytes(batches, end) <= maxBytes)) {
            end += BatchHeader.sizeInBytes(batches, end);
        }
        return batches.limit(end).position(begin);
    }

    @Override
    public @Nullable LogExtent findBlock(long offset, long timestampMillis) throws IOException {
        return find(offset, timestampMillis, 1).stream()
                .map(
                        it ->
                                new LogExtent(
                                        it.baseOffset(),
                                        it.endOffset(),
                                        it.length(),
                                        it.maxTimestamp()))
                .findFirst()
                .orElse(null);
    }

    @Override
    public long objectEnd(long offset) throws IOException {
        List<IndexEntry> later = after(entries(), offset);
        return later.isEmpty()
                ? Long.MAX_VALUE
                : after(objects(later.getFirst()), offset).getFirst().endOffset();
    }

    @Override
    public long endOfExpired(long beforeMillis, long excessBytes) throws IOException {
        return endOfExpired(entries(), beforeMillis, excessBytes);
    }

    private long endOfExpired(List<IndexEntry> entries, long beforeMillis, long excessBytes)
            throws IOException {
        long end = -1;
        long excess = excessBytes;
        for (IndexEntry entry : entries) {
            if (entry.ageMillis() >= beforeMillis && entry.bytes() > excess) {
                return entry.isPage()
                        ? Math.max(end, endOfExpired(objects(entry), beforeMillis, excess))
                        : end;
            }
            excess -= entry.bytes();
            end = entry.endOffset();
        }
        return end;
    }

    @Override
    public RemoteLog.Revision replace(long from, long to, ByteBuffer batches, long epoch)
            throws IOException {
        var splice = new Splice(this);
        var head = new ByteArrayOutputStream();
        var tail = new ByteArrayOutputStream();
        for (IndexEntry entry : entries()) {
            for (IndexEntry part : splice.open(entry, entry.overlaps(from, to))) {
                if (part.overlaps(from, to)) {
                    copy(part, 0, from, head);
                    copy(part, to, Long.MAX_VALUE, tail);
                    splice.drop(part);
                } else {
                    splice.kept.add(part);
                }
            }
        }
        ByteBuffer content =
                head.size() + tail.size() == 0
                        ? batches
                        : ByteBuffer.allocate(head.size() + batches.remaining() + tail.size())
                                .put(head.toByteArray())
                                .put(batches.duplicate())
                                .put(tail.toByteArray())
                                .flip();
        splice.kept.addAll(files.writeData(new ObjectFiles.Place(prefix, epoch, version), content));
        splice.kept.sort(Comparator.comparingLong(IndexEntry::endOffset));
        return splice.write(epoch);
    }

    private void copy(IndexEntry object, long from, long to, ByteArrayOutputStream target)
            throws IOException {
        for (Block block : object.blocks()) {
            if (block.baseOffset() < to && block.endOffset() > from) {
                ByteBuffer range = within(blocks.get(block), from, to, Integer.MAX_VALUE);
                target.write(
                        range.array(), range.arrayOffset() + range.position(), range.remaining());
            }
        }
    }

    @Override
    public RemoteLog.Revision trim(long offset, long epoch) throws IOException {
        var splice = new Splice(this);
        for (IndexEntry entry : entries()) {
            if (entry.endOffset() <= offset) {
                splice.drop(entry);
                continue;
            }
            for (IndexEntry part : splice.open(entry, entry.baseOffset() < offset)) {
                if (part.endOffset() <= offset) {
                    splice.drop(part);
                } else {
                    splice.kept.add(part);
                }
            }
        }
        return splice.write(epoch);
    }

    /** The next version of a log while it is being put together. */
    private static final class Splice {
        final List<IndexEntry> kept = new ArrayList<>();
        private final List<String> dropped = new ArrayList<>();
        private final ObjectLog log;
        private boolean droppedUnreadPage;

        Splice(ObjectLog log) {
            this.log = log;
        }

        /** Dissolves a page that the change affects. */
        List<IndexEntry> open(IndexEntry entry, boolean affected) throws IOException {
            if (!affected || !entry.isPage()) {
                return List.of(entry);
            }
            dropped.add(entry.key());
            return log.objects(entry);
        }

        void drop(IndexEntry entry) {
            dropped.add(entry.key());
            droppedUnreadPage |= entry.isPage();
            entry.blocks().forEach(log.blocks::evict);
        }

        RemoteLog.Revision write(long epoch) throws IOException {
            if (log.manifest.hasObjects()) {
                dropped.add(log.prefix + log.manifest.name());
            }
            return new RemoteLog.Revision(
                    log.files.writeManifest(
                            new ObjectFiles.Place(log.prefix, epoch, log.version), kept),
                    dropped,
                    droppedUnreadPage);
        }
    }

    @Override
    public @Nullable LogExtent findMissing(long from, long to) throws IOException {
        return manifest.hasObjects() ? findMissing(prefix + manifest.name(), from, to) : null;
    }

    private @Nullable LogExtent findMissing(String index, long from, long to) throws IOException {
        var overlapping = files.downloadIndex(index).stream().filter(it -> it.overlaps(from, to));
        for (List<IndexEntry> group :
                overlapping.gather(Gatherers.windowFixed(PARALLEL_PROBES)).toList()) {
            var probes =
                    group.stream().filter(it -> !it.isPage()).map(files::probe).toList().iterator();
            for (IndexEntry entry : group) {
                if (entry.isPage()) {
                    LogExtent missing = findMissing(entry.key(), from, to);
                    if (missing != null) {
                        return missing;
                    }
                } else if (!probes.next().await()) {
                    return new LogExtent(
                            entry.baseOffset(),
                            entry.endOffset(),
                            entry.bytes(),
                            entry.maxTimestamp());
                }
            }
        }
        return null;
    }

    /** Bypasses the cache, so that nothing is swept for an index that the store has lost. */
    @Override
    public void forEachKey(Consumer<String> visitor) throws IOException {
        if (manifest.hasObjects()) {
            forEachKey(prefix + manifest.name(), visitor);
        }
    }

    private void forEachKey(String index, Consumer<String> visitor) throws IOException {
        visitor.accept(index);
        for (IndexEntry entry : files.downloadIndex(index)) {
            if (entry.isPage()) {
                forEachKey(entry.key(), visitor);
            } else if (entry.endOffset() > start) {
                visitor.accept(entry.key());
            }
        }
    }

    @Override
    public long check(Consumer<String> problems) throws IOException {
        return manifest.hasObjects() ? checkIndex(prefix + manifest.name(), problems) : 0;
    }

    private long checkIndex(String key, Consumer<String> problems) throws IOException {
        long count = 1;
        try {
            for (IndexEntry entry : files.downloadIndex(key)) {
                if (entry.isPage()) {
                    count += checkIndex(entry.key(), problems);
                } else if (entry.endOffset() > start) {
                    checkData(entry, problems);
                    count++;
                }
            }
        } catch (NoSuchFileException _) {
            problems.accept("the index object " + key + " is missing");
        } catch (UnusableObjectException e) {
            problems.accept(String.valueOf(e.getMessage()));
        }
        return count;
    }

    private void checkData(IndexEntry object, Consumer<String> problems) throws IOException {
        for (Block block : object.blocks()) {
            try {
                blocks.download(block);
            } catch (NoSuchFileException _) {
                problems.accept(
                        "the object %s with the offsets %d to %d is missing"
                                .formatted(
                                        object.key(), object.baseOffset(), object.endOffset() - 1));
                return;
            } catch (CorruptLogException | UnusableObjectException e) {
                problems.accept(String.valueOf(e.getMessage()));
            }
        }
    }
}
