// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.objects.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Claims the store for an active node, and notices when another broker has done so. The methods
 * block; one claim is made at a time.
 */
public final class Claims {
    /**
     * A broker that is still running never reaches the epoch of the one that takes its store over.
     */
    private static final long TAKE_OVER_MARGIN = 1_000;

    /**
     * A claim, and the metadata at its commit. No later root names an older object that those roots
     * lack.
     */
    record Claim(String key, MetadataImage image) {
        long epoch() {
            return StoreKeys.epoch(key);
        }
    }

    private final RemoteAccess access;
    private final Tasks tasks;
    private final RandomGenerator random;

    /** The last claim that was committed, which a retry puts again unless it is {@link #held}. */
    private volatile @Nullable Claim unconfirmed;

    private volatile @Nullable Claim held;
    private volatile @Nullable String fencing;
    private volatile long firstEpoch = Long.MAX_VALUE;

    Claims(RemoteAccess access, Tasks tasks, RandomGenerator random) {
        this.access = access;
        this.tasks = tasks;
        this.random = random;
    }

    /** Returns the claim under which this node may upload, or null. */
    @Nullable Claim held() {
        return held;
    }

    /** Returns why this broker must not change the store, or null. */
    @Nullable String fencing() {
        return fencing;
    }

    /** Returns the epoch of this node's first claim. */
    long firstEpoch() {
        return firstEpoch;
    }

    /** Returns the keys of the highest epoch in a store. */
    static List<String> newest(ObjectStore store) throws IOException {
        List<String> keys = new ArrayList<>();
        store.list(
                StoreKeys.EPOCHS,
                key -> {
                    long epoch = StoreKeys.epoch(key);
                    if (epoch != StoreKeys.FOREIGN && epoch >= epochOf(keys)) {
                        keys.removeIf(it -> StoreKeys.epoch(it) < epoch);
                        keys.add(key);
                    }
                });
        return keys;
    }

    static long epochOf(List<String> keys) {
        return keys.isEmpty() ? 0 : StoreKeys.epoch(keys.getLast());
    }

    /** Requires that a new listing ends with a claim of this broker, and returns its epoch. */
    long verify() throws IOException {
        List<String> newest = newest(access.store());
        if (!RemoteClaims.of(access.metadata().image()).keys().containsAll(newest)) {
            throw fence(
                    "another broker, or a newer state of this one, has claimed the store with "
                            + newest.getLast());
        }
        if (newest.isEmpty() && (held != null || access.storedBytes() > 0)) {
            throw fence(
                    "the store lacks this broker's claim, so it is the wrong one or has been"
                            + " emptied");
        }
        if (newest.isEmpty() && (hasObjects(StoreKeys.BACKUPS) || hasObjects(StoreKeys.LOGS))) {
            throw fence("the store has the objects of another broker");
        }
        return epochOf(newest);
    }

    private RefusedException fence(String reason) {
        held = null;
        String message =
                reason
                        + ". This broker uploads and deletes nothing. Correct the store's settings,"
                        + " restore from it, or run 'mortise remote sync --take-over'";
        fencing = message;
        return new RefusedException(Reason.IN_USE, message);
    }

    private boolean hasObjects(String prefix) throws IOException {
        var found = new AtomicBoolean();
        access.store()
                .list(
                        prefix,
                        key ->
                                found.compareAndSet(
                                        false, StoreKeys.epoch(key) != StoreKeys.FOREIGN));
        return found.get();
    }

    /** Claims the next epoch. No upload may be in progress. */
    CompletionStage<?> claim() throws IOException {
        long listed = verify();
        if (unconfirmed != null) {
            return confirm();
        }
        return commit(
                now -> {
                    List<String> keys = new ArrayList<>(now.keys());
                    keys.add(StoreKeys.ofClaim(epochOf(keys) + 1, random.nextLong()));
                    keys.removeIf(it -> StoreKeys.epoch(it) < listed);
                    return new RemoteClaims(
                            keys,
                            now.shared() && listed > 0,
                            now.takeOverEpoch(),
                            now.takeOverMillis());
                });
    }

    /** Claims the store from another broker, if it has every object that this one needs. */
    CompletionStage<?> takeOver(long nowMillis) throws IOException {
        boolean neverClaimed = RemoteClaims.of(access.metadata().image()).keys().isEmpty();
        if (access.storedBytes() == 0
                && (hasObjects(StoreKeys.LOGS)
                        || (neverClaimed && hasObjects(StoreKeys.BACKUPS)))) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "the store has records and this broker has none there, so they would all be"
                        + " deleted. Restore with 'mortise backup restore --remote', or use another"
                        + " prefix");
        }
        List<String> missing =
                new StoreAudit(access, access.metadata().image()).findMissing(tasks.scheduler());
        if (!missing.isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    missing.getFirst() + ". Restore with 'mortise backup restore --remote'");
        }
        long listed = epochOf(newest(access.store()));
        return commit(now -> after(Math.max(listed, epochOf(now.keys())), random, nowMillis));
    }

    private static RemoteClaims after(long epoch, RandomGenerator random, long nowMillis) {
        long next = epoch + TAKE_OVER_MARGIN;
        return new RemoteClaims(
                List.of(StoreKeys.ofClaim(next, random.nextLong())), false, next, nowMillis);
    }

    /**
     * Fences the owner of a store, and returns the claims of the broker that is restored from it.
     */
    public static RemoteClaims claimForRestore(
            ObjectStore store, RandomGenerator random, long nowMillis) throws IOException {
        RemoteClaims claims = after(epochOf(newest(store)), random, nowMillis);
        put(store, claims.keys().getLast());
        return claims;
    }

    private CompletionStage<?> commit(UnaryOperator<RemoteClaims> change) {
        held = null;
        unconfirmed = null;
        return access.metadata()
                .change(
                        image -> {
                            RemoteClaims next = change.apply(RemoteClaims.of(image));
                            return new Metadata.Change<>(
                                    List.of(next.toRecord()),
                                    new Claim(next.keys().getLast(), image));
                        })
                .thenCompose(
                        claim -> {
                            unconfirmed = claim;
                            return tasks.inOrder(this::confirm);
                        });
    }

    private CompletionStage<?> confirm() throws IOException {
        Claim claim = Objects.requireNonNull(unconfirmed);
        put(access.store(), claim.key);
        firstEpoch = Math.min(firstEpoch, claim.epoch());
        unconfirmed = null;
        fencing = null;
        held = claim;
        return Tasks.done();
    }

    private static void put(ObjectStore store, String key) throws IOException {
        store.put(key, ByteBuffer.wrap(key.getBytes(UTF_8)));
    }

    /** Records that all voters use the same store. */
    CompletionStage<?> markShared() {
        return access.metadata()
                .change(
                        image -> {
                            RemoteClaims now = RemoteClaims.of(image);
                            return new Metadata.Change<>(
                                    List.of(
                                            new RemoteClaims(
                                                            now.keys(),
                                                            true,
                                                            now.takeOverEpoch(),
                                                            now.takeOverMillis())
                                                    .toRecord()),
                                    true);
                        });
    }
}
