// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.ObjectName;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Writes data objects, and reads and writes the index through a bounded cache. Thread-safe. */
final class ObjectFiles {
    private static final int MAX_INDEX_BYTES = 64 << 20;
    private static final int ENTRY_HEAP_BYTES = 240;
    private static final int BLOCK_HEAP_BYTES = 64;

    /** The folder of new objects, and what their {@link ObjectName}s say of their age. */
    record Place(String prefix, long epoch, long version) {}

    private final ObjectStore store;
    private final AtomicInteger sequence;
    private final PluginContext context;
    private final TierSizes sizes;
    private final MemoryCache<String, List<IndexEntry>> indexes;

    ObjectFiles(ObjectStore store, PluginContext context, TierSizes sizes) {
        this.store = store;
        this.sequence = new AtomicInteger(context.random().nextInt());
        this.context = context;
        this.sizes = sizes;
        this.indexes =
                new MemoryCache<>(
                        sizes.memoryBytes() / 4,
                        entries ->
                                entries.stream()
                                        .mapToInt(
                                                it ->
                                                        ENTRY_HEAP_BYTES
                                                                + it.blocks().size()
                                                                        * BLOCK_HEAP_BYTES)
                                        .sum());
    }

    List<IndexEntry> index(String key) throws IOException {
        return indexes.request(key, () -> downloadIndex(key)).await();
    }

    List<IndexEntry> downloadIndex(String key) throws IOException {
        return IndexCodec.decode(key, store.read(key, 0, MAX_INDEX_BYTES));
    }

    /**
     * Writes a manifest. Data objects move into pages, except for less than a page at each end of
     * the log, where appends and retention would otherwise rewrite a page every time.
     */
    Manifest writeManifest(Place place, List<IndexEntry> entries) throws IOException {
        if (entries.isEmpty()) {
            return Manifest.NONE;
        }
        List<IndexEntry> packed = new ArrayList<>();
        List<IndexEntry> loose = new ArrayList<>();
        for (IndexEntry entry : entries) {
            if (!loose.isEmpty() && (entry.isPage() || loose.size() == sizes.pageObjects())) {
                packed.addAll(
                        entry.isPage() && packed.isEmpty()
                                ? loose
                                : List.of(writeIndex(newKey(place, ObjectName.Kind.PAGE), loose)));
                loose = new ArrayList<>();
            }
            (entry.isPage() ? packed : loose).add(entry);
        }
        packed.addAll(loose);
        IndexEntry first = entries.getFirst();
        IndexEntry oldest = first.isPage() ? index(first.key()).getFirst() : first;
        IndexEntry all = writeIndex(newKey(place, ObjectName.Kind.MANIFEST), packed);
        return new Manifest(
                all.key().substring(place.prefix.length()),
                all.bytes(),
                all.maxTimestamp(),
                oldest.endOffset(),
                oldest.bytes(),
                oldest.ageMillis());
    }

    /** Starts to find out whether the store has the last byte of a data object. */
    Transfer<Boolean> probe(IndexEntry object) {
        var probe =
                new Transfer<>(
                        () -> {
                            try {
                                return store.read(object.key(), object.bytes() - 1, 1).length == 1;
                            } catch (NoSuchFileException _) {
                                return false;
                            }
                        });
        context.scheduler().execute(probe);
        return probe;
    }

    private IndexEntry writeIndex(String key, List<IndexEntry> entries) throws IOException {
        store.put(key, IndexCodec.encode(key, entries));
        indexes.put(key, entries);
        return IndexEntry.page(key, entries);
    }

    private String newKey(Place place, ObjectName.Kind kind) {
        return place.prefix
                + new ObjectName(place.epoch, place.version, kind)
                        .format(sequence.incrementAndGet());
    }

    /** Uploads batches as objects of about equal size, in parallel. No upload outlasts the call. */
    List<IndexEntry> writeData(Place place, ByteBuffer batches) throws IOException {
        List<Transfer<IndexEntry>> uploads = new ArrayList<>();
        ByteBuffer rest = batches.slice();
        while (rest.hasRemaining()) {
            int objects = Math.max(1, Math.round((float) rest.remaining() / sizes.objectBytes()));
            ByteBuffer content = take(rest, rest.remaining() / objects);
            String key = newKey(place, ObjectName.Kind.DATA);
            uploads.add(
                    new Transfer<>(
                            () -> {
                                store.put(key, content.duplicate());
                                return describe(key, content);
                            }));
        }
        uploads.stream().skip(1).forEach(context.scheduler()::execute);
        List<IndexEntry> written = new ArrayList<>();
        IOException failure = null;
        for (Transfer<IndexEntry> upload : uploads) {
            try {
                written.add(upload.await());
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return written;
    }

    /** Consumes the first batch, and the following ones that fit into {@code maxBytes}. */
    private static ByteBuffer take(ByteBuffer batches, int maxBytes) {
        int from = batches.position();
        int to = from + BatchHeader.sizeInBytes(batches, from);
        while (to < batches.limit()
                && to - from + BatchHeader.sizeInBytes(batches, to) <= maxBytes) {
            to += BatchHeader.sizeInBytes(batches, to);
        }
        return batches.position(to).slice(from, to - from);
    }

    /** Returns the entry of a data object. It consumes the buffer. */
    IndexEntry describe(String key, ByteBuffer content) {
        List<Block> blocks = new ArrayList<>();
        long end = BatchHeader.baseOffset(content, 0);
        while (content.hasRemaining()) {
            int position = content.position();
            ByteBuffer batches = take(content, sizes.blockBytes());
            long base = end;
            long maxTimestamp = -1;
            for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                end = BatchHeader.lastOffset(batches, at) + 1;
                maxTimestamp = Math.max(maxTimestamp, BatchHeader.maxTimestamp(batches, at));
            }
            blocks.add(
                    new Block(
                            key,
                            position,
                            batches.limit(),
                            base,
                            end,
                            maxTimestamp,
                            Block.crcOf(batches)));
        }
        long newest = blocks.stream().mapToLong(Block::maxTimestamp).max().orElseThrow();
        long now = context.clock().wallMillis();
        return new IndexEntry(
                key,
                blocks.getFirst().baseOffset(),
                end,
                content.limit(),
                newest,
                newest < 0 ? now : Math.min(newest, now),
                blocks);
    }
}
