// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.read.ReadSource;
import io.mortise.kernel.mirror.MirrorFrames.Advance;
import io.mortise.kernel.mirror.MirrorFrames.Offsets;
import io.mortise.kernel.mirror.MirrorFrames.Unwatch;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.EpochEnd;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.plugin.Metrics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The mirrors of a broker node, and their cache of batches. Confined to the streams' event loop.
 */
public final class Mirrors {
    /** Bounds the time for which the cache shows records that compaction has removed. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int CHUNK_OVERHEAD_BYTES = 256;

    private record Cached(MirrorPartition mirror, Chunk chunk, long sinceNanos) {
        long sizeBytes() {
            return CHUNK_OVERHEAD_BYTES + (long) chunk.bytes().readableBytes();
        }
    }

    final Uplink uplink;
    private final Uplink.Lane diskReads;
    private final Uplink.Lane storeReads;
    private final Uplink.Lane groupReads;
    private final Uplink.Lane stubReads;

    /** Null until the active node takes packs. */
    volatile @Nullable DirectReads direct;

    private final DeliveryServices services;
    private final Consumer<Partition> opened;
    private final long maxCacheBytes;
    private final Metrics.Counter received;
    private final ArrayDeque<Cached> cache = new ArrayDeque<>();
    private long cacheBytes;

    /**
     * Creates an empty set of mirrors.
     *
     * @param opened makes a new mirror the partition of its topic
     */
    public Mirrors(
            DeliveryServices services,
            Uplink uplink,
            Consumer<Partition> opened,
            long maxCacheBytes,
            Metrics metrics) {
        this.services = services;
        this.opened = opened;
        this.uplink = uplink;
        this.stubReads = uplink.lane(16);
        this.maxCacheBytes = maxCacheBytes;
        this.diskReads = uplink.lane(16);
        this.storeReads = uplink.lane(8);
        this.groupReads = uplink.lane(16);
        this.received =
                metrics.counter(
                        "mortise_mirror_received_bytes_total",
                        "Bytes of batches that a broker node has received");
    }

    /** Returns the lane for a request to the active node that may wait for some storage. */
    Uplink.Lane lane(ReadSource source) {
        return switch (source) {
            case DISK -> diskReads;
            case STORE -> storeReads;
            case GROUPS -> groupReads;
        };
    }

    /** Has the mirrors of packed topics read their packs and objects on this node. */
    public void use(MirrorStore store) {
        direct = new DirectReads(store, stubReads, services.scheduler());
    }

    /**
     * Returns true if a mirror's offsets may be older than the latency of the stream. Thread-safe.
     */
    public boolean mayLag(Partition partition) {
        return partition instanceof MirrorPartition mirror
                && mirror.mayBeQuiet(services.clock().nanoTime());
    }

    /** Applies the offsets that arrive on a stream. */
    public void follow(NodeStream stream) {
        stream.on(Op.OFFSETS, Offsets::read, (offsets, _) -> apply(stream, offsets));
    }

    /**
     * Takes the steps of a local append in the same order, so that feeds which run meanwhile merge
     * correctly: the batches are pending, their stamps are issued, and then they are visible.
     */
    private void apply(NodeStream stream, Offsets offsets) {
        List<Runnable> showing = new ArrayList<>();
        for (Advance it : offsets.advances()) {
            MirrorPartition mirror = find(it.partition(), it.bounds(), it.earlierEpochs());
            if (mirror != null) {
                it.pushed().forEach(chunk -> pushed(stream, mirror, chunk));
                mirror.advancing(it, services.clock().nanoTime());
                expect(mirror, it.bounds(), it.earlierEpochs() != null);
                showing.add(() -> mirror.show(it.bounds(), it.earlierEpochs()));
            }
        }
        services.order().follow(offsets.issued());
        showing.forEach(Runnable::run);
    }

    /** Returns null if the topic has been deleted. */
    private @Nullable MirrorPartition find(
            PartitionKey key, LogBounds bounds, @Nullable List<EpochEnd> epochs) {
        Topic topic = services.topics().find(key.topic());
        if (topic == null) {
            return null;
        }
        if (topic.partition(key.index()) instanceof MirrorPartition known) {
            return known;
        }
        // Like a local log, it appears with the end that it had when its leadership began.
        long begun = requireNonNull(epochs).isEmpty() ? 0 : epochs.getFirst().endOffset();
        var mirror =
                new MirrorPartition(
                        this, services.order().of(topic, key.index()), bounds.upTo(begun), epochs);
        opened.accept(mirror);
        return mirror;
    }

    private void expect(MirrorPartition mirror, LogBounds bounds, boolean first) {
        if (first || mirror.highWatermark() == 0) {
            services.order().announce(mirror.stamps());
        }
        if (first) { // An earlier leader may have stamped the batches that this node has missed.
            mirror.stamps().expect(OrderStamp.NONE, Math.max(bounds.end(), bounds.stampedEnd()));
        } else {
            mirror.stamps().expect(services.order().issued(), bounds.stampedEnd());
        }
    }

    private void pushed(NodeStream stream, MirrorPartition mirror, Chunk chunk) {
        add(mirror, chunk);
        if (mirror.isUnread(services.clock().nanoTime())) {
            stream.send(new Unwatch(PartitionKey.of(mirror)));
        }
    }

    void add(MirrorPartition mirror, Chunk chunk) {
        received.add(chunk.bytes().readableBytes());
        var cached = new Cached(mirror, chunk, services.clock().nanoTime());
        mirror.chunks().add(chunk);
        cache.add(cached);
        cacheBytes += cached.sizeBytes();
        evict();
    }

    /** Drops the oldest batches. Also called periodically. */
    public void evict() {
        long now = services.clock().nanoTime();
        while (!cache.isEmpty()
                && (cacheBytes > maxCacheBytes
                        || now - cache.element().sinceNanos > MAX_AGE_NANOS)) {
            Cached oldest = cache.remove();
            cacheBytes -= oldest.sizeBytes();
            oldest.mirror.chunks().remove(oldest.chunk);
        }
    }
}
