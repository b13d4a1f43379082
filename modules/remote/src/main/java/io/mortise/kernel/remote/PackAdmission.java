// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.record.PackId;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides which packs new stubs may name: those in this node's store or in an active journal group,
 * from an epoch on. Thread-safe.
 */
public final class PackAdmission {
    /** Shows that a broker node writes to the store of one run of this node's plugin. */
    public static final class Proof {
        private final MonitoredStore.Attachment attachment;

        private Proof(MonitoredStore.Attachment attachment) {
            this.attachment = attachment;
        }
    }

    /**
     * The admission of one pack's stubs. Close each part once.
     *
     * @param untilSequenced ends when all are sequenced or refused
     * @param untilAnswered ends when all are committed or refused
     */
    public record Admitted(Registration untilSequenced, Registration untilAnswered) {
        public static final Admitted NO_PACK = new Admitted(() -> {}, () -> {});
    }

    private interface Check {
        void run() throws IOException;
    }

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Claims claims;

    /** Set whenever a pack may have been added to the store. */
    final AtomicBoolean packsMayRemain = new AtomicBoolean();

    private volatile GroupPacks.@Nullable Registry groups;

    /** The number of admitted frames that are not sequenced yet, by epoch. Guarded by this. */
    private final TreeMap<Long, Integer> pending = new TreeMap<>();

    /** No lower than the bound of any earlier leader's sweep. Guarded by this. */
    private long floor;

    PackAdmission(TierEnvironment environment, Claims claims) {
        this.environment = environment;
        this.access = environment.access();
        this.claims = claims;
        this.floor = access.newestEpoch();
    }

    public void useGroups(GroupPacks.Registry registry) {
        groups = registry;
    }

    /** See {@link GroupPacks.Registry#haveRoom}. */
    boolean haveGroupsRoom() {
        GroupPacks.Registry registry = groups;
        return registry != null && registry.haveRoom();
    }

    /** See {@link GroupPacks.Registry#sparedBytes}. */
    public long sparedBytes() {
        GroupPacks.Registry registry = groups;
        return registry == null ? 0 : registry.sparedBytes();
    }

    /** See {@link GroupPacks.Registry#mayHavePacksBelow}. */
    boolean mayGroupsHavePacksBelow(long epoch) {
        GroupPacks.Registry registry = groups;
        return registry != null && registry.mayHavePacksBelow(epoch);
    }

    /**
     * Looks for a pack that a broker node has put since the last claim. Blocks.
     *
     * @throws RefusedException with the reason why that node cannot use the store
     */
    public Proof verify(PackId probe) {
        packsMayRemain.set(true);
        MonitoredStore.Attachment attachment = access.store().attachment();
        Claims.Claim claim = claims.held();
        if (attachment == null || claim == null || claim.epoch() != probe.epoch()) {
            throw unavailable(
                    claims.fencing() == null
                            ? "the active node has not claimed the store yet"
                            : "the cluster is fenced; see 'mortise remote status'");
        }
        if (!RemoteClaims.of(access.metadata().image()).shared()
                && !environment.owner().epochsOfVoters().isEmpty()) {
            throw unavailable("not all members have seen the store yet");
        }
        try {
            access.store().read(StoreKeys.ofPack(probe), 0, 1);
            return new Proof(attachment);
        } catch (NoSuchFileException _) {
            throw unavailable(
                    "its store is a copy of the members' store. Give it the same settings");
        } catch (IOException e) {
            throw unavailable("the active node cannot read the store: " + Tasks.describe(e));
        }
    }

    /**
     * Looks for a pack that a broker node has put, before its stubs are admitted. The claim shows
     * that the two nodes do not share a wrong store, such as an empty mount point. Blocks.
     *
     * @throws IOException unless the pack is in the cluster's store, or {@link #admit} refuses it
     */
    public void requireStored(PackId pack) throws IOException {
        access.tasks.forEach(
                List.<Check>of(() -> requirePack(pack), access::requireClaim), 2, Check::run);
    }

    private void requirePack(PackId pack) throws IOException {
        String key = StoreKeys.ofPack(pack);
        // A sweep may have deleted the pack of an ended epoch.
        if (!access.exists(key) && !hasEnded(pack.epoch())) {
            throw new IOException("the members' store lacks " + key);
        }
    }

    private synchronized boolean hasEnded(long epoch) {
        return epoch < floor;
    }

    /**
     * Admits the stubs of one pack.
     *
     * @throws RefusedException with {@code FENCED_EPOCH} if the pack must be put again, and
     *     otherwise if a new proof is needed
     */
    public synchronized Admitted admit(@Nullable Proof proof, PackId pack) {
        packsMayRemain.set(true);
        if (claims.fencing() != null
                || (pack.isInStore()
                        && (proof == null
                                || !proof.attachment.equals(access.store().attachment())))) {
            throw unavailable("the active node must confirm the store again");
        }
        long epoch = pack.epoch();
        if (hasEnded(epoch)) {
            throw new RefusedException(Reason.FENCED_EPOCH, "the pack's epoch has ended");
        }
        GroupPacks.Registry registry = groups;
        Registration inGroup =
                pack.isInStore() ? () -> {} : registry == null ? null : registry.admit(pack);
        if (inGroup == null) {
            throw new RefusedException(
                    Reason.FENCED_EPOCH,
                    "the pack's group takes no writes, or the pack is too old");
        }
        pending.merge(epoch, 1, Integer::sum);
        return new Admitted(() -> sequenced(epoch), inGroup);
    }

    private synchronized void sequenced(long epoch) {
        pending.computeIfPresent(epoch, (_, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Admits only the newest epoch from now on. Returns the epoch below which the logs get no
     * further stub.
     */
    synchronized long raiseFloor() {
        floor = Math.max(floor, access.newestEpoch());
        return pending.isEmpty() ? floor : Math.min(floor, pending.firstKey());
    }

    private static RefusedException unavailable(String why) {
        return new RefusedException(Reason.REMOTE_UNAVAILABLE, why);
    }
}
