// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.runtime.Stages;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One pass over a tenant's sessions that finds or deletes those that match a filter. Idle sessions
 * are streamed, so the memory does not grow with their number. Blocks; not thread-safe.
 */
final class FilteredDeletion {
    /** The maximum number of deletions that are not durable yet. */
    private static final int MAX_PENDING = 2_000;

    private final SessionRegistry registry;
    private final StateLog<StoredSession> log;
    private final String keyPrefix;
    private final SessionFilter filter;
    private final long nowMillis;
    private final Predicate<StoredSession> condition;
    private final Queue<CompletableFuture<Boolean>> pending = new ArrayDeque<>();
    private long deleted;

    /**
     * Prepares a pass.
     *
     * @param condition a further condition, which is tested for the sessions that match the filter
     */
    FilteredDeletion(
            SessionRegistry registry,
            TenantId tenant,
            SessionFilter filter,
            long nowMillis,
            Predicate<StoredSession> condition) {
        this.condition = condition;
        this.registry = registry;
        this.log = registry.log();
        this.keyPrefix = StateLog.key(tenant, "");
        this.filter = filter;
        this.nowMillis = nowMillis;
    }

    /** Visits the keys of the matching sessions. */
    void eachMatch(Consumer<String> visitor) {
        if (!log.readable() || !log.eachKeyWhere(this::matchesKey, this::matches, visitor)) {
            throw new RefusedException(
                    Reason.NOT_READY, "not all sessions are loaded; try again later");
        }
    }

    private boolean matchesKey(String key) {
        return key.startsWith(keyPrefix) && filter.matchesId(StateLog.id(key));
    }

    private boolean matches(@Nullable StoredSession stored) {
        return stored != null && filter.matchesState(stored, nowMillis) && condition.test(stored);
    }

    /** Deletes the matching sessions, and returns their number once that is durable. */
    long delete() {
        try {
            eachMatch(
                    key -> {
                        awaitPending(MAX_PENDING - 1);
                        pending.add(delete(key).toCompletableFuture());
                    });
            awaitPending(0);
            return deleted;
        } catch (RefusedException refused) {
            throw new RefusedException(
                    refused.refusal().reason(),
                    "stopped after deleting at least %d sessions: %s"
                            .formatted(deleted, refused.refusal().message()));
        }
    }

    private CompletionStage<Boolean> delete(String key) {
        return filter.includeConnected()
                ? registry.delete(key, it -> it == null || condition.test(it))
                : registry.deleteIfDisconnected(key, this::matches);
    }

    private void awaitPending(int maxRemaining) {
        while (pending.size() > maxRemaining) {
            deleted += Stages.join(pending.remove()) ? 1 : 0;
        }
    }
}
