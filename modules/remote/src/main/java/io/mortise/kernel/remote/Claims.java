// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.metadata.ForeignEpochs;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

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
     * A claim, and the metadata at or after its commit. No later root names an older object that
     * those roots lack.
     */
    record Claim(String key, MetadataImage image) {
        long epoch() {
            return StoreKeys.epoch(key);
        }
    }

    private final RemoteAccess access;
    private final Tasks tasks;
    private final RandomGenerator random;
    private final Clock clock;
    private final PackAudit packs;

    /** The last claim that was committed, which a retry puts again unless it is {@link #held}. */
    private volatile @Nullable Claim unconfirmed;

    /** The claim with which this node has last begun a {@link RemoteGrace}. */
    private volatile @Nullable Claim graceClaim;

    /** True if the next claim begins one. */
    private volatile boolean graceDue;

    /** The attachment through which {@link #held} was put. */
    private volatile MonitoredStore.@Nullable Attachment heldIn;

    private volatile @Nullable Claim held;
    private volatile @Nullable String fencing;
    private volatile long firstEpoch = Long.MAX_VALUE;

    Claims(TierEnvironment environment) {
        this.access = environment.access();
        this.tasks = environment.tasks();
        this.random = environment.random();
        this.clock = environment.clock();
        this.packs = new PackAudit(environment);
        this.graceDue = !environment.owner().isFailover();
    }

    /** Returns the claim under which this node may upload, or null. */
    @Nullable Claim held() {
        Claim claim = held;
        return Objects.equals(heldIn, access.store().attachment()) ? claim : null;
    }

    Claim requireHeld() throws IOException {
        Claim claim = held();
        if (claim == null) {
            throw new IOException("the store is not claimed");
        }
        return claim;
    }

    /** Returns true if objects that were written under a claim may be committed to an image. */
    boolean isCurrent(Claim claim, MetadataImage image) {
        return held() != null && RemoteClaims.of(image).keys().getLast().equals(claim.key);
    }

    /** Returns true until a start has committed its grace period. */
    boolean isGraceDue() {
        return graceDue;
    }

    @Nullable Claim graceClaim() {
        return graceClaim;
    }

    /**
     * Returns this node's last committed claim, which the store may lack, with the current
     * metadata.
     */
    Claim latest() throws IOException {
        Claim pending = unconfirmed;
        String key = (pending == null ? requireHeld() : pending).key;
        MetadataImage image = access.metadata().image();
        if (!RemoteClaims.of(image).keys().getLast().equals(key)) {
            throw new IOException("another node has claimed the store");
        }
        return new Claim(key, image);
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

    /**
     * Requires that a new listing ends with a claim of this broker, which makes the store writable.
     * Returns that claim's epoch.
     */
    long verify() throws IOException {
        MonitoredStore.Attachment attachment = access.store().attachment();
        // A claim may be made during the listing.
        List<String> own = new ArrayList<>(RemoteClaims.of(access.metadata().image()).keys());
        List<String> newest = newest(access.store());
        own.addAll(RemoteClaims.of(access.metadata().image()).keys());
        if (!own.containsAll(newest)) {
            throw fence(
                    !own.isEmpty() && epochOf(newest) < StoreKeys.epoch(own.getFirst())
                            ? "the store is an older copy, or another broker has claimed the store"
                                    + " with "
                                    + newest.getLast()
                            : "another broker, or a newer state of this one, has claimed the store"
                                    + " with "
                                    + newest.getLast());
        }
        if (newest.isEmpty() && (held != null || access.storedBytes() > 0 || packs.areNeeded())) {
            throw fence(
                    "the store lacks this broker's claim, so it is the wrong one or has been"
                            + " emptied");
        }
        if (newest.isEmpty()
                && (hasObjects(StoreKeys.BACKUPS)
                        || hasObjects(StoreKeys.LOGS)
                        || hasObjects(StoreKeys.PACKS))) {
            throw fence("the store has the objects of another broker");
        }
        if (!access.store().isWritable()) {
            List<String> lacking =
                    new StoreAudit(access, access.metadata().image())
                            .findWithoutLastUpload(epochOf(newest), tasks.scheduler());
            if (!lacking.isEmpty()) {
                throw fence(
                        "the store lacks the last upload of "
                                + lacking.getFirst()
                                + ", so it may be an older copy");
            }
        }
        setWritable(attachment, true);
        return epochOf(newest);
    }

    private static void setWritable(
            MonitoredStore.@Nullable Attachment attachment, boolean writable) {
        if (attachment != null) {
            attachment.setWritable(writable);
        }
    }

    private RefusedException fence(String reason) {
        held = null;
        setWritable(access.store().attachment(), false);
        String message =
                reason
                        + ". This broker uploads and deletes nothing. Correct the store's settings,"
                        + " restore from it, or run 'mortise remote sync --take-over'"
                        + (packs.areNeeded()
                                ? ". Another broker deletes this one's packs a day after its start"
                                : "");
        fencing = message;
        return new RefusedException(Reason.IN_USE, message);
    }

    boolean hasObjects(String prefix) throws IOException {
        return StoreKeys.anyMatch(
                access.store(), prefix, key -> StoreKeys.epoch(key) != StoreKeys.FOREIGN);
    }

    /** Claims the next epoch. No upload may be in progress. */
    CompletionStage<?> claim() throws IOException {
        long listed = verify();
        if (unconfirmed != null && !graceDue) {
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

    /** Like {@link #claim}, but begins a grace period. */
    CompletionStage<?> claimWithGrace() throws IOException {
        graceDue = true;
        return claim();
    }

    /** Returns the store's newest claims, unless they are this broker's. */
    List<String> foreign() throws IOException {
        List<String> before = RemoteClaims.of(access.metadata().image()).keys();
        return foreign(newest(access.store())).stream().filter(it -> !before.contains(it)).toList();
    }

    private List<String> foreign(List<String> listed) {
        List<String> own = RemoteClaims.of(access.metadata().image()).keys();
        return listed.stream().filter(it -> !own.contains(it)).toList();
    }

    /**
     * Claims the store from another broker, if it has every object that this one needs.
     *
     * @param consent gets the {@linkplain #foreign() claims} that are superseded, and may throw a
     *     refusal
     */
    CompletionStage<?> takeOver(boolean skipsLostPacks, Consumer<List<String>> consent)
            throws IOException {
        MonitoredStore.Attachment attachment = access.store().attachment();
        List<String> own = RemoteClaims.of(access.metadata().image()).keys();
        boolean neverClaimed = own.isEmpty();
        PackAudit.Findings audit = packs.run();
        List<String> lostPacks = audit.missing();
        if (access.storedBytes() == 0
                && !(audit.usesStore() && lostPacks.isEmpty())
                && !StoreKeys.anyMatch(access.store(), StoreKeys.EPOCHS, own::contains)
                && (hasObjects(StoreKeys.LOGS)
                        || (neverClaimed
                                && (hasObjects(StoreKeys.BACKUPS)
                                        || hasObjects(StoreKeys.PACKS))))) {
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
                    missing.getFirst()
                            + ". Restore with 'mortise backup restore --remote', or see what"
                            + " 'mortise remote rebuild' can recover");
        }
        if (!lostPacks.isEmpty() && !skipsLostPacks) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    lostPacks.getFirst()
                            + ". Correct the store's settings, restore with 'mortise backup restore"
                            + " --remote', or see what would be lost with 'mortise remote sync"
                            + " --take-over --skip-lost --dry-run'");
        }
        return takeOverUnchecked(attachment, consent);
    }

    /** Claims a store that the caller has examined through an attachment. */
    CompletionStage<?> takeOverUnchecked(
            MonitoredStore.@Nullable Attachment examined, Consumer<List<String>> consent)
            throws IOException {
        List<String> listed = newest(access.store());
        if (!Objects.equals(examined, access.store().attachment())) {
            throw new RefusedException(
                    Reason.BUSY, "the store's plugin has been restarted. Try again");
        }
        consent.accept(foreign(listed));
        setWritable(examined, true);
        graceDue = true;
        return commit(
                now -> {
                    RemoteClaims next =
                            after(
                                    Math.max(epochOf(listed), epochOf(now.keys())),
                                    random,
                                    clock.wallMillis());
                    // With the listed keys, the put can be retried.
                    List<String> keys =
                            Stream.concat(listed.stream(), next.keys().stream()).toList();
                    return new RemoteClaims(
                            keys, false, next.takeOverEpoch(), next.takeOverMillis());
                });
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
            MonitoredStore store, RandomGenerator random, long nowMillis) throws IOException {
        RemoteClaims claims = after(epochOf(newest(store)), random, nowMillis);
        setWritable(store.attachment(), true);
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
                                    records(image, next), new Claim(next.keys().getLast(), image));
                        })
                .thenCompose(
                        claim -> {
                            unconfirmed = claim;
                            graceClaim = graceDue ? claim : graceClaim;
                            graceDue = false;
                            return tasks.inOrder(this::confirm);
                        });
    }

    private List<MetadataRecord> records(MetadataImage image, RemoteClaims next) {
        long epoch = epochOf(next.keys());
        if (epoch == 1) { // The first claim finds an empty store.
            return List.of(next.toRecord(), ForeignEpochs.NONE.toRecord());
        }
        MetadataRecord packGrace =
                PackEpochs.of(image).withGrace(epoch, clock.wallMillis()).toRecord();
        if (epoch == next.takeOverEpoch()) {
            return List.of(
                    next.toRecord(),
                    RemoteGrace.NONE.restart(epoch, clock.wallMillis()).toRecord(),
                    packGrace,
                    ForeignEpochs.afterTakeOver(image, epoch).toRecord());
        }
        return graceDue
                ? List.of(
                        next.toRecord(),
                        RemoteGrace.of(image).restart(epoch, clock.wallMillis()).toRecord(),
                        packGrace)
                : List.of(next.toRecord());
    }

    private CompletionStage<?> confirm() throws IOException {
        Claim claim = Objects.requireNonNull(unconfirmed);
        heldIn = access.store().attachment();
        put(access.store(), claim.key);
        verify(); // A copy of this broker may have claimed the same epoch at the same time.
        firstEpoch = Math.min(firstEpoch, claim.epoch());
        // From now on, a store that ends with an earlier claim is an older copy.
        return update(
                        now ->
                                new RemoteClaims(
                                        now.keys().stream()
                                                .filter(it -> StoreKeys.epoch(it) >= claim.epoch())
                                                .toList(),
                                        now.shared(),
                                        now.takeOverEpoch(),
                                        now.takeOverMillis()))
                .thenRun(
                        () -> {
                            unconfirmed = null;
                            fencing = null;
                            held = claim;
                        });
    }

    private static void put(ObjectStore store, String key) throws IOException {
        store.put(key, ByteBuffer.wrap(key.getBytes(UTF_8)));
    }

    /** Records that all voters use the same store. */
    CompletionStage<?> markShared() {
        return update(
                now ->
                        new RemoteClaims(
                                now.keys(), true, now.takeOverEpoch(), now.takeOverMillis()));
    }

    private CompletionStage<?> update(UnaryOperator<RemoteClaims> change) {
        return access.metadata()
                .change(
                        image ->
                                Metadata.Change.of(
                                        List.of(change.apply(RemoteClaims.of(image)).toRecord())));
    }
}
