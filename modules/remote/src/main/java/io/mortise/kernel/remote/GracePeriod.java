// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.RemoteClaims;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Ends the {@link RemoteGrace} that a claim has begun, unless the store has newer objects.
 *
 * <p>Each start renews the period, so a broker that restarts daily would never delete anything. A
 * start therefore saves its roots, and a day later a sweep deletes what they did not need. Any copy
 * that knows of those roots was made after them, so its original does not need such objects either.
 *
 * <p>The steps block, and one cycle at a time takes them. The queries are thread-safe.
 */
final class GracePeriod {
    private static final Logger LOG = LoggerFactory.getLogger(GracePeriod.class);
    private static final long MILLIS = TimeUnit.DAYS.toMillis(1);

    private final TierEnvironment environment;
    private final RemoteAccess access;
    private final Claims claims;
    private final NewerObjects newer;

    /** The period for which this node has searched the store for newer objects. */
    private long searchedEpoch;

    GracePeriod(TierEnvironment environment, Claims claims, NewerObjects newer) {
        this.environment = environment;
        this.access = environment.access();
        this.claims = claims;
        this.newer = newer;
    }

    private RemoteGrace state() {
        return RemoteGrace.of(access.metadata().image());
    }

    private boolean isOver(long startMillis) {
        return environment.clock().wallMillis() - startMillis >= MILLIS;
    }

    /** Returns the time at which the period ends by itself, or null. */
    @Nullable Long endMillis() {
        RemoteGrace grace = state();
        return grace.epoch() == 0 || grace.newerObject() != null
                ? null
                : grace.startMillis() + MILLIS;
    }

    boolean hasExpired() {
        return endMillis() != null && isOver(state().startMillis());
    }

    boolean areSavedRootsDue() {
        RemoteGrace grace = state();
        return grace.newerObject() == null
                && grace.savedRoots() != null
                && isOver(grace.savedMillis());
    }

    /** Returns the message of the alarm {@code remote-ahead}, or null. */
    @Nullable String alarm() {
        String found = state().newerObject();
        return found == null
                ? null
                : found
                        + ". This broker writes no backups, and deletes no object from before its"
                        + " start. If it is a copy, stop it, and run 'mortise remote sync"
                        + " --take-over' on the original. To give the newer records up, run that"
                        + " command here";
    }

    /**
     * Searches for newer objects at the beginning and at the end of the period, and ends it if
     * asked to and there are none.
     */
    CompletionStage<?> review(boolean end) throws IOException {
        RemoteGrace grace = state();
        if (endMillis() == null || (!end && searchedEpoch == grace.epoch())) {
            return Tasks.done();
        }
        // A take-over gives up all earlier objects, and this node's own are not newer than it.
        long from = RemoteClaims.of(access.metadata().image()).takeOverEpoch();
        long to = Math.min(grace.epoch(), claims.firstEpoch());
        String found = from < to ? newer.find(from, to) : null;
        if (found != null) {
            return commit(grace.withNewerObject(found))
                    .thenRun(() -> LOG.warn("Check the object store: {}", alarm()));
        }
        claims.verify(); // The search may have read another store.
        searchedEpoch = grace.epoch();
        return end ? commit(RemoteGrace.NONE) : Tasks.done();
    }

    /**
     * Sweeps by the saved roots if they are a day old, and saves those of this start if there are
     * no others.
     */
    CompletionStage<?> sweepBySavedRoots(Sweep sweep) throws IOException {
        RemoteGrace grace = state();
        if (grace.savedRoots() != null) {
            if (!areSavedRootsDue()) {
                return Tasks.done();
            }
            SavedRoots saved = SavedRoots.load(access.store(), grace.savedRoots());
            if (saved != null) {
                sweep.deleteOrphans(saved);
            }
        }
        Claims.Claim start = claims.graceClaim();
        String key =
                start == null || start.epoch() != grace.epoch()
                        ? null
                        : SavedRoots.save(access.store(), start);
        return Objects.equals(key, grace.savedRoots())
                ? Tasks.done()
                : commit(grace.withSavedRoots(key));
    }

    private CompletionStage<?> commit(RemoteGrace next) {
        return access.metadata().change(_ -> Metadata.Change.of(List.of(next.toRecord())));
    }
}
