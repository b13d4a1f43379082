// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.mirror;

import io.mortise.kernel.delivery.read.ReadSource;
import io.mortise.kernel.mirror.MirrorFrames.Batches;
import io.mortise.kernel.mirror.MirrorFrames.Read;
import io.mortise.kernel.mirror.MirrorFrames.ReadResult;
import io.mortise.kernel.mirror.MirrorFrames.ReadStored;
import io.mortise.kernel.record.StoredPrefix;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Reads the records of packed topics from the object store and from journal groups, so that they do
 * not pass through the active node. Whatever fails is left to that node, which knows whether the
 * records have moved. Thread-safe.
 */
final class DirectReads {
    private static final Logger LOG = LoggerFactory.getLogger(DirectReads.class);
    private static final int MAX_STORE_READS = 16;

    /** More than most readers ask for, because the mirror caches the rest. */
    private static final int READ_BYTES = 1 << 20;

    private interface Fetch {
        ByteBuffer run() throws IOException;
    }

    private final MirrorStore store;
    private final Uplink.Lane stubReads;
    private final Scheduler scheduler;
    private final Semaphore storeSlots = new Semaphore(MAX_STORE_READS, true);

    DirectReads(MirrorStore store, Uplink.Lane stubReads, Scheduler scheduler) {
        this.store = store;
        this.stubReads = stubReads;
        this.scheduler = scheduler;
    }

    /** Passes the result to a consumer on any thread, or null if the active node must read. */
    void read(Partition log, Read read, Consumer<@Nullable Batches> result) {
        if (!store.isReady() && ReadSource.of(log, read.offset()) != ReadSource.GROUPS) {
            result.accept(null);
        } else if (read.offset() < log.localStartOffset()) {
            // Aborted batches are uploaded without their records.
            var empty =
                    new Batches(
                            new Chunk(read.offset(), read.offset(), true, Unpooled.EMPTY_BUFFER),
                            List.of());
            scheduler.execute(
                    () ->
                            result.accept(
                                    fetchFromStore(
                                            empty,
                                            () ->
                                                    store.readUploaded(
                                                            log, read.offset(), READ_BYTES))));
        } else {
            stubReads.call(
                    new ReadStored(
                            new Read(read.partition(), read.offset(), READ_BYTES, read.stable())),
                    (body, refusal) -> {
                        if (refusal == null && ReadResult.read(body) instanceof Batches stored) {
                            join(log, stored, result);
                        } else {
                            result.accept(null);
                        }
                    });
        }
    }

    private void join(Partition log, Batches stored, Consumer<@Nullable Batches> result) {
        Chunk chunk = stored.chunk();
        StoredPrefix batches = StoredPrefix.ofRead(chunk.bytes(), Integer.MAX_VALUE);
        boolean recent = chunk.next() >= log.lastStableOffset();
        Fetch join = () -> store.join(chunk.bytes(), recent);
        if (batches.needsStore()) {
            scheduler.execute(() -> result.accept(fetchFromStore(stored, join)));
        } else if (batches.hasStubs()) {
            scheduler.execute(() -> result.accept(fetch(stored, join))); // Each group limits these.
        } else {
            result.accept(stored);
        }
    }

    private @Nullable Batches fetchFromStore(Batches stored, Fetch fetch) {
        storeSlots.acquireUninterruptibly();
        try {
            return store.isReady() ? fetch(stored, fetch) : null;
        } finally {
            storeSlots.release();
        }
    }

    /** Returns a result like {@code stored} with the fetched batches, or null. */
    private static @Nullable Batches fetch(Batches stored, Fetch fetch) {
        try {
            ByteBuf bytes = Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(fetch.run()));
            long next = StoredPrefix.ofRead(bytes, Integer.MAX_VALUE).nextOffset();
            return bytes.isReadable()
                    ? new Batches(
                            new Chunk(
                                    stored.chunk().from(), next, stored.chunk().unaborted(), bytes),
                            stored.aborted())
                    : null;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            LOG.debug("Cannot read a pack or an object; asking the active node", e);
            return null;
        }
    }
}
