// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Limits the calls to one {@link ExternalAuthenticator}: logins with equal credentials share a
 * call, verdicts are reused for a short time, and only a few calls run at once. Thread-safe.
 */
final class ExternalCalls {
    /** Short enough that a user who is removed from a group cannot log in with it after 60 s. */
    static final long ACCEPTED_NANOS = TimeUnit.SECONDS.toNanos(30);

    static final long OTHER_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
    static final int MAX_WAITING = 10_000;
    private static final int MAX_CACHED = 10_000;

    private static final Verdict BUSY =
            Verdict.deny(
                    new Refusal(
                            Reason.BUSY,
                            "too many logins are waiting for the external authenticator"));

    /** Receives a verdict. */
    interface Callback {
        /**
         * Called once, on a thread that may block.
         *
         * @param cached true if the verdict is that of an earlier call
         */
        void completed(Verdict verdict, boolean cached);
    }

    private record Waiter(BooleanSupplier gone, Callback callback) {}

    private record Call(
            ByteBuffer key, Supplier<Verdict> question, long queuedNanos, List<Waiter> waiters) {}

    private record Cached(Verdict verdict, long untilNanos) {}

    private final int maxRunning;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Map<ByteBuffer, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<ByteBuffer, Call> calls = new HashMap<>();
    private final Queue<Call> queued = new ArrayDeque<>();
    private int running;
    private int waiting;

    ExternalCalls(int maxRunning, Scheduler scheduler, Clock clock) {

        this.maxRunning = Math.max(1, maxRunning);
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /**
     * Gets the verdict on credentials. The callback may be called before this method returns.
     *
     * @param key equal for all credentials that get the same verdict
     * @param question calls the authenticator
     * @param gone returns true if the client has disconnected
     */
    void authenticate(
            ByteBuffer key, Supplier<Verdict> question, BooleanSupplier gone, Callback callback) {
        Verdict verdict = findOrWait(key, question, new Waiter(gone, callback));
        if (verdict != null) {
            callback.completed(verdict, true);
        }
    }

    private synchronized @Nullable Verdict findOrWait(
            ByteBuffer key, Supplier<Verdict> question, Waiter waiter) {
        long now = clock.nanoTime();
        Cached cached = cache.get(key);
        if (cached != null && cached.untilNanos - now > 0) {
            return cached.verdict;
        } else if (waiting >= MAX_WAITING) {
            return BUSY;
        }
        Call call = calls.get(key);
        if (call == null) {
            call = new Call(key, question, now, new ArrayList<>());
            calls.put(key, call);
            queued.add(call);
            if (running < maxRunning) {
                running++;
                scheduler.execute(this::work);
            }
        }
        call.waiters.add(waiter);
        waiting++;
        return null;
    }

    private void work() {
        Call call = next();
        if (call == null) {
            return;
        }
        Verdict verdict = BUSY;
        long startNanos = clock.nanoTime();
        try {
            if (isStillWanted(call)) {
                verdict = call.question.get();
                remember(call.key, verdict, startNanos);
            }
        } finally {
            scheduler.execute(this::work);
            for (Waiter waiter : finish(call)) {
                Verdict result = verdict;
                scheduler.execute(() -> waiter.callback.completed(result, false));
            }
        }
    }

    private synchronized @Nullable Call next() {
        Call call = queued.poll();
        running -= call == null ? 1 : 0;
        return call;
    }

    private synchronized boolean isStillWanted(Call call) {
        return clock.nanoTime() - call.queuedNanos < MAX_WAIT_NANOS
                && !call.waiters.stream().allMatch(it -> it.gone.getAsBoolean());
    }

    private synchronized void remember(ByteBuffer key, Verdict verdict, long startNanos) {
        Admission admission = verdict.admission();
        if (admission == null) {
            cache.put(key, new Cached(verdict, clock.nanoTime() + OTHER_NANOS));
        } else if (!admission.runsOut()) {
            cache.put(key, new Cached(verdict, startNanos + ACCEPTED_NANOS));
        }
        if (cache.size() > MAX_CACHED) {
            cache.remove(cache.keySet().iterator().next());
        }
    }

    private synchronized List<Waiter> finish(Call call) {
        calls.remove(call.key);
        waiting -= call.waiters.size();
        return call.waiters;
    }

    /** Discards the cached acceptances of these users. */
    synchronized void forget(Set<Principal> users) {
        cache.values()
                .removeIf(
                        it ->
                                it.verdict.principal() != null
                                        && users.contains(it.verdict.principal()));
    }
}
