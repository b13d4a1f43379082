// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.core.RemoteLogs;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.LogId;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.tiered.ObjectInspector;
import io.mortise.spi.tiered.RemoteLog;
import io.mortise.spi.tiered.Tier;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The object store and the roots, as every node uses them in any role. Thread-safe. */
public final class RemoteAccess implements RemoteLogs {
    private static final long READ_FAULT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long LARGE_READ_WAIT_SECONDS = 10;
    private static final int LARGE_READ_BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() / 16, 1, 128 << 20);

    private record ReadFault(String message, long nanos) {}

    final Tasks tasks;
    final PackCache packCache;
    final PackReader packs;

    private final Metadata metadata;
    private final Clock clock;
    private final MonitoredStore store;
    private final Supplier<String> absence;
    private final Semaphore largeReads = new Semaphore(LARGE_READ_BYTES, true);
    private volatile @Nullable Tier tier;
    private volatile @Nullable GroupPacks groups;
    private volatile @Nullable ReadFault readFault;

    /**
     * Creates the access without its plugins.
     *
     * @param absence explains why one of them is not attached
     */
    public RemoteAccess(
            Metadata metadata,
            Clock clock,
            Scheduler scheduler,
            Metrics metrics,
            Supplier<String> absence) {
        this.metadata = metadata;
        this.clock = clock;
        this.absence = absence;
        this.store = new MonitoredStore(clock, metrics, absence);
        this.tasks = new Tasks(scheduler);
        this.packCache = new PackCache(clock);
        this.packs = new PackReader(this::readPack, packCache, tasks, clock);
    }

    public MonitoredStore store() {
        return store;
    }

    Metadata metadata() {
        return metadata;
    }

    public void useGroups(GroupPacks reader) {
        groups = reader;
    }

    GroupPacks groups() throws IOException {
        GroupPacks now = groups;
        if (now == null) {
            throw new IOException(
                    "the records are in a journal group, which only a cluster can read");
        }
        return now;
    }

    private byte[] readPack(PackId pack, int position, int length, Predicate<byte[]> intact)
            throws IOException {
        if (!pack.isInStore()) {
            return groups().read(pack, position, length, intact);
        }
        // Only a body that fails its checksum twice counts as damaged.
        for (int attempt = 0; attempt < 2; attempt++) {
            byte[] found = store.read(StoreKeys.ofPack(pack), position, length);
            if (intact.test(found)) {
                return found;
            }
        }
        throw new NoSuchFileException(StoreKeys.ofPack(pack));
    }

    /**
     * Throws unless the store has a claim of this cluster, which an empty mount point or another
     * bucket lacks. Blocks.
     */
    void requireClaim() throws IOException {
        List<String> absent = List.of();
        // A cycle may replace and delete the claims during the reads.
        for (List<String> keys;
                !(keys = RemoteClaims.of(metadata.image()).keys()).equals(absent); ) {
            for (String key : keys) {
                if (exists(key)) {
                    return;
                }
            }
            absent = keys;
        }
        throw new IOException("the store lacks the cluster's claim");
    }

    /** Returns true if the store has an object. Blocks. */
    boolean exists(String key) throws IOException {
        try {
            return store.read(key, 0, 1).length > 0;
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Keeps a pack that this node has put, for its readers. */
    public void cache(PackId pack, byte[] content) {
        packCache.put(pack, content);
    }

    /** Uses a tier until the result is closed. */
    public Registration attach(Tier opened) {
        tier = opened;
        return () -> tier = null;
    }

    Tier tier() throws IOException {
        Tier now = tier;
        if (now == null) {
            throw new IOException(absence.get());
        }
        return now;
    }

    @Override
    public RemoteLog open(LogId id, RemoteRoot root) throws IOException {
        return open(StoreKeys.ofPartition(id.topicId(), id.partition()), root);
    }

    RemoteLog open(String folder, RemoteRoot root) throws IOException {
        return tier().log(folder, root.manifest(), root.start(), metadata.image().version());
    }

    @Override
    public ByteBuffer join(ByteBuf stored, boolean recent) throws IOException {
        var batches = new JoinedBatches(stored);
        batches.noteFailures(packs.fillForReader(batches.slots, recent));
        return batches.beforeLoss();
    }

    /** Returns the epoch of the newest committed claim, or 0. */
    long newestEpoch() {
        return newestEpoch(metadata.image());
    }

    /** Returns the epoch of an image's newest claim, or 0. */
    public static long newestEpoch(MetadataImage image) {
        return Claims.epochOf(RemoteClaims.of(image).keys());
    }

    ObjectInspector inspector() throws IOException {
        return tier().inspector();
    }

    @Override
    public Registration reserveLargeRead(long bytes) throws IOException {
        int permits = Math.clamp(bytes, 0, LARGE_READ_BYTES);
        try {
            if (!largeReads.tryAcquire(permits, LARGE_READ_WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(
                        "too many large messages are being read from the object store");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for memory", e);
        }
        var held = new AtomicInteger(permits);
        return () -> largeReads.release(held.getAndSet(0));
    }

    @Override
    public CompletionStage<?> commitStart(LogId id, long offset) {
        return commit(id, (_, root) -> root.advanceStart(offset));
    }

    /** Commits a change of the current root, unless the topic has been deleted. */
    CompletableFuture<Boolean> commit(
            LogId id, BiFunction<MetadataImage, RemoteRoot, RemoteRoot> change) {
        return metadata.change(
                        image ->
                                new Metadata.Change<>(
                                        records(image, id, root -> change.apply(image, root)),
                                        true))
                .toCompletableFuture();
    }

    static List<MetadataRecord> records(
            MetadataImage image, LogId id, UnaryOperator<RemoteRoot> change) {
        TopicEntry topic = image.topic(id.topicId());
        if (topic == null) {
            return List.of();
        }
        RemoteRoot changed = change.apply(topic.root(id.partition()));
        return changed.equals(topic.root(id.partition()))
                ? List.of()
                : List.of(MetadataRecord.RemoteRootPut.of(id.topicId(), id.partition(), changed));
    }

    @Override
    public void readFailed(PartitionInfo log, IOException cause) {
        if (!(cause instanceof StoreUnavailableException)) {
            readFault =
                    new ReadFault(
                            "readers of " + log + " wait, because " + Tasks.describe(cause),
                            clock.nanoTime());
        }
    }

    void clearReadFault() {
        readFault = null;
    }

    /** Describes a recent read that has failed although the store has answered, or returns null. */
    @Nullable String readFault() {
        ReadFault fault = readFault;
        return fault == null || clock.nanoTime() - fault.nanos > READ_FAULT_NANOS
                ? null
                : fault.message;
    }

    /** Returns the size of the batches in the store. */
    public long storedBytes() {
        return metadata.image().topics().values().stream()
                .flatMap(it -> it.roots().values().stream())
                .mapToLong(it -> it.manifest().bytes())
                .sum();
    }
}
