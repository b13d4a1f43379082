// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Delays the offset commits of the groups that an operator is changing. Thread-safe. */
final class CommitGate {
    private static final class State {
        int running;

        /** Completes when no commit runs. Null unless the group is held. */
        @Nullable CompletableFuture<Void> hold;

        final List<Runnable> delayed = new ArrayList<>();
    }

    /** The groups that are held or have a running commit. */
    private final Map<String, State> groups = new HashMap<>();

    /** Starts a commit now, or in order when the hold on its group ends. */
    <T> CompletableFuture<T> pass(String group, Supplier<CompletableFuture<T>> commit) {
        var turn = new CompletableFuture<Void>();
        CompletableFuture<T> result = turn.thenCompose(_ -> commit.get());
        boolean held;
        synchronized (this) {
            State state = groups.computeIfAbsent(group, _ -> new State());
            held = state.hold != null;
            if (held) {
                state.delayed.add(() -> turn.complete(null));
            } else {
                state.running++;
            }
            result = result.whenComplete((_, _) -> ended(group, state));
        }
        if (!held) {
            turn.complete(null);
        }
        return result;
    }

    private void ended(String group, State state) {
        CompletableFuture<Void> idle;
        synchronized (this) {
            idle = --state.running == 0 ? state.hold : null;
            removeIfUnused(group, state);
        }
        if (idle != null) {
            idle.complete(null);
        }
    }

    /** Holds a group that is not held. The stage completes when its running commits have ended. */
    synchronized CompletionStage<Registration> hold(String group) {
        State state = groups.computeIfAbsent(group, _ -> new State());
        var idle = new CompletableFuture<Void>();
        state.hold = idle;
        if (state.running == 0) {
            idle.complete(null);
        }
        return idle.thenApply(_ -> () -> release(group, state));
    }

    /** Starts the delayed commits under the lock, so that no later commit overtakes them. */
    private synchronized void release(String group, State state) {
        state.hold = null;
        state.running += state.delayed.size();
        state.delayed.forEach(Runnable::run);
        state.delayed.clear();
        removeIfUnused(group, state);
    }

    private void removeIfUnused(String group, State state) {
        if (state.running == 0 && state.hold == null) {
            groups.remove(group, state);
        }
    }
}
