// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The object store as a broker node uses it. Thread-safe; the methods block unless they say
 * otherwise.
 */
public final class PackWriter {
    /** Begins every pack: the magic {@code MPAK} and the version of the format. */
    public static final long HEADER = 0x4D50414B_00000001L;

    private static final int MAX_BLOCK_BYTES = 2 << 20;

    private record Probe(MonitoredStore.Attachment attachment, PackId pack) {}

    private final RemoteAccess access;
    private final RandomGenerator random;
    private volatile @Nullable Probe probe;

    public PackWriter(RemoteAccess access, RandomGenerator random) {
        this.access = access;
        this.random = random;
    }

    /**
     * Returns an empty pack of the newest epoch, by which the active node recognizes this node's
     * store. Nothing is written to a store that lacks the cluster's claim.
     *
     * @param anew true to put another one, which shows that puts work
     */
    public PackId probe(boolean anew) throws IOException {
        Probe last = probe;
        if (!anew
                && last != null
                && isCurrent(last.pack)
                && last.pack.epoch() == access.newestEpoch()
                && access.exists(StoreKeys.ofPack(last.pack))) {
            return last.pack;
        }
        MonitoredStore.Attachment attachment = access.store().attachment();
        List<String> listed = Claims.newest(access.store());
        if (attachment == null
                || listed.isEmpty()
                || !RemoteClaims.of(access.metadata().image()).keys().containsAll(listed)) {
            throw new IOException(
                    access.newestEpoch() == 0
                            ? "the members have not claimed a store"
                            : "its store lacks the cluster's claim. Give it the store's settings of"
                                    + " the members");
        }
        attachment.setWritable(true);
        PackId pack = putNew(ByteBuffer.allocate(Long.BYTES).putLong(HEADER).array());
        probe = new Probe(attachment, pack);
        return pack;
    }

    /** Returns true if requests still go to the store that has got a probe. Does not block. */
    public boolean isCurrent(PackId probed) {
        Probe last = probe;
        return last != null
                && last.pack.equals(probed)
                && last.attachment.equals(access.store().attachment());
    }

    /** Throws unless the store still has the cluster's claim. */
    public void requireClaim() throws IOException {
        access.requireClaim();
    }

    /** Puts a pack into the store that has got a probe. */
    public PackId put(PackId probed, byte[] content) throws IOException {
        MonitoredStore.Attachment attachment = access.store().attachment();
        PackId pack = isCurrent(probed) ? putNew(content) : null;
        if (pack == null || !Objects.equals(attachment, access.store().attachment())) {
            throw new IOException("the store's plugin has been restarted");
        }
        access.cache(pack, content);
        return pack;
    }

    private PackId putNew(byte[] content) throws IOException {
        var pack = new PackId(PackId.OBJECT_STORE, access.newestEpoch(), random.nextLong());
        access.store().put(StoreKeys.ofPack(pack), ByteBuffer.wrap(content));
        return pack;
    }

    /** Drops old packs from the cache. Does not block. */
    public void evict() {
        access.packCache.evict();
    }

    /** See {@link RemoteAccess#join}. */
    public ByteBuffer join(ByteBuf stored, boolean recent) throws IOException {
        int first = BatchStub.wholeBytes(stored, 0);
        try (Registration _ = first > MAX_BLOCK_BYTES ? access.reserveLargeRead(first) : null) {
            return access.join(stored, recent);
        }
    }

    private RemoteRoot root(Partition log) {
        TopicEntry topic = access.metadata().image().topic(log.topic().id());
        return topic == null ? RemoteRoot.NONE : topic.root(log.index());
    }

    /**
     * Returns a copy of batches below the local start. It is empty at a gap, outside the root and
     * for a large block.
     */
    public ByteBuffer readUploaded(Partition log, long offset, int maxBytes) throws IOException {
        RemoteRoot root = root(log);
        long limit = Math.min(root.localStart(), log.lastStableOffset());
        RemoteLog remote = access.open(log.logId(), root);
        LogExtent block =
                offset < Math.max(root.start(), log.logStartOffset()) || offset >= limit
                        ? null
                        : remote.findBlock(offset, Long.MIN_VALUE);
        ByteBuffer found =
                block == null || block.sizeBytes() > MAX_BLOCK_BYTES
                        ? ByteBuffer.allocate(0)
                        : remote.read(offset, limit, maxBytes);
        return ByteBuffer.allocate(found.remaining()).put(found.duplicate()).flip();
    }

    /**
     * Makes uploads for the active node, which alone gives up lost packs and commits the results.
     */
    public List<RemoteLog.Revision> upload(List<Rewrite> rewrites) throws IOException {
        List<JoinedBatches> joined = Rewrite.join(access, rewrites);
        for (JoinedBatches batches : joined) {
            batches.requireAll();
        }
        var revisions = new RemoteLog.Revision[rewrites.size()];
        access.tasks.forEach(
                IntStream.range(0, revisions.length).boxed().toList(),
                Rewrite.PARALLEL,
                i -> revisions[i] = rewrites.get(i).upload(access, joined.get(i), null));
        return List.of(revisions);
    }
}
