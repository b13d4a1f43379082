// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.mortise.kernel.session.SessionMetadata.Quota;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Counts the retained messages and persistent sessions of each tenant, and enforces its quotas for
 * them and its share of the heap. Thread-safe.
 *
 * <p>Retained messages are counted as they change. Sessions can be offloaded to an index and are
 * then not replayed, so they are counted by a periodic scan. Between two scans each admission adds
 * to the result, and a deletion does not subtract from it.
 */
public final class TenantState {
    // Estimates of the heap, without the text of keys and filters.
    private static final int RETAINED_BYTES = 170;
    private static final int RETAINED_EXPIRY_BYTES = 36;
    private static final int PACKED_SESSION_BYTES = 50;
    private static final int SESSION_BYTES = 600;
    private static final int SUBSCRIPTION_BYTES = 300;

    /** The heap that a broker without state needs. */
    private static final long BASE_BYTES = 32 << 20;

    /** A tenant may always use this fraction of the room, however much the others have. */
    private static final int MIN_SHARE_DIVISOR = 64;

    /** Scans take at most 2 % of the time. */
    private static final int SCAN_SPACING = 50;

    private final StateLog<StoredSession> log;
    private final SessionMetadata metadata;
    private final Clock clock;

    /** The heap for the state of all tenants. */
    private final long roomBytes;

    private final Map<String, Usage> retained = new ConcurrentHashMap<>();
    private final AtomicLong retainedHeapBytes = new AtomicLong();

    // Guarded by this.
    private Map<String, Usage> sessions = new HashMap<>();
    private long sessionHeapBytes;

    /**
     * The keys of sessions that were admitted since the last scan began, and that it did not see.
     */
    private final Set<String> admitted = ConcurrentHashMap.newKeySet();

    private final ReentrantLock scanning = new ReentrantLock();

    /** Whether an isolated tenant has added to its sessions in memory, so that scans are needed. */
    private volatile boolean sharesHeap;

    private volatile long nextScanNanos;

    private record Usage(long count, long bytes, long heapBytes) {
        static final Usage NONE = new Usage(0, 0, 0);

        /** Returns the sum, or null if it is empty, which removes it from a map. */
        @Nullable Usage plus(Usage more) {
            var sum = new Usage(count + more.count, bytes + more.bytes, heapBytes + more.heapBytes);
            return sum.equals(NONE) ? null : sum;
        }
    }

    /**
     * Creates the counters.
     *
     * @param heapLimitBytes the live heap at which the broker refuses all new state
     */
    TenantState(
            StateLog<StoredSession> log,
            SessionMetadata metadata,
            Clock clock,
            long heapLimitBytes) {
        this.log = log;
        this.metadata = metadata;
        this.clock = clock;
        this.roomBytes = heapLimitBytes - Math.min(BASE_BYTES, heapLimitBytes / 2);
        this.nextScanNanos = clock.nanoTime();
    }

    private static String tenantOf(String key) {
        return key.substring(0, key.indexOf('/'));
    }

    /** Returns the number of a tenant's addresses that have a retained message. */
    public long retainedMessages(TenantId tenant) {
        return retained.getOrDefault(tenant.name(), Usage.NONE).count;
    }

    /** Returns the stored size of a tenant's retained messages. */
    public long retainedBytes(TenantId tenant) {
        return retained.getOrDefault(tenant.name(), Usage.NONE).bytes;
    }

    /** Counts a change of the entry for an address. A tombstone takes only heap. */
    void retainedChanged(
            String key, @Nullable RetainedMessage before, @Nullable RetainedMessage now) {
        var change =
                new Usage(
                        count(now) - count(before),
                        bytes(now) - bytes(before),
                        entryBytes(now) - entryBytes(before));
        if (!change.equals(Usage.NONE)) {
            retained.merge(tenantOf(key), change, Usage::plus);
            retainedHeapBytes.addAndGet(change.heapBytes);
        }
    }

    private static long entryBytes(@Nullable RetainedMessage entry) {
        return entry == null
                ? 0
                : RETAINED_BYTES
                        + entry.key.length()
                        + (entry.expires() ? RETAINED_EXPIRY_BYTES : 0L);
    }

    private static long count(@Nullable RetainedMessage message) {
        return message == null || message.cleared() ? 0 : 1;
    }

    private static long bytes(@Nullable RetainedMessage message) {
        return message == null || message.cleared() ? 0 : message.sizeBytes();
    }

    /** Returns a refusal if a tenant may not have another retained message, otherwise null. */
    @Nullable Refusal checkRetainedMessages(TenantId tenant) {
        return check(
                tenant, Quota.RETAINED_MESSAGES, "retained.messages", retainedMessages(tenant));
    }

    /** Returns a refusal if a tenant's retained messages may not grow, otherwise null. */
    @Nullable Refusal checkRetainedBytes(TenantId tenant) {
        return check(tenant, Quota.RETAINED_BYTES, "retained.bytes", retainedBytes(tenant));
    }

    private @Nullable Refusal check(TenantId tenant, Quota quota, String name, long used) {
        long limit = metadata.limit(tenant, quota);
        return used < limit
                ? null
                : new Refusal(
                        Reason.QUOTA_EXCEEDED,
                        "tenant '%s' has reached its quota '%s' of %d. Delete what is no longer needed"
                                .formatted(tenant, name, limit));
    }

    /** Returns a refusal if an isolated tenant has three quarters of what the others leave. */
    @Nullable Refusal checkHeapShare(TenantId tenant, String what) {
        if (!metadata.isIsolated(tenant)) {
            return null;
        }
        long own = retained.getOrDefault(tenant.name(), Usage.NONE).heapBytes;
        long all = retainedHeapBytes.get();
        synchronized (this) {
            own += sessions.getOrDefault(tenant.name(), Usage.NONE).heapBytes;
            all += sessionHeapBytes;
        }
        long share = Math.max(roomBytes / MIN_SHARE_DIVISOR, (roomBytes - (all - own)) / 4 * 3);
        return own < share
                ? null
                : new Refusal(
                        Reason.QUOTA_EXCEEDED,
                        "no memory for %s: the retained messages and sessions of tenant '%s' take about %d MB of the heap, and its share is %d MB. Delete what is no longer needed, or raise -Xmx in MORTISE_JAVA_OPTS"
                                .formatted(what, tenant, own >> 20, share >> 20));
    }

    /** Counts a new persistent session, or returns the refusal. */
    @Nullable Refusal admitSession(TenantId tenant, String key) {
        boolean counted =
                takesSharedHeap(tenant) || metadata.limit(tenant, Quota.SESSIONS) != Long.MAX_VALUE;
        if (!counted) {
            return null;
        }
        synchronized (this) {
            if (admitted.contains(key)) {
                return null;
            }
            long count = sessions.getOrDefault(tenant.name(), Usage.NONE).count;
            Refusal refusal = check(tenant, Quota.SESSIONS, "sessions", count);
            if (refusal == null && !log.offloadsStates()) {
                refusal = checkHeapShare(tenant, "a new persistent session");
            }
            if (refusal == null) {
                admitted.add(key);
                add(tenant.name(), session(SESSION_BYTES + key.length()));
            }
            return refusal;
        }
    }

    /** Counts a new subscription of a persistent session, or returns the refusal. */
    @Nullable Refusal admitSubscription(TenantId tenant, String filter) {
        if (!takesSharedHeap(tenant)) {
            return null;
        }
        Refusal refusal = checkHeapShare(tenant, "a new subscription");
        if (refusal == null) {
            add(tenant.name(), new Usage(0, 0, subscriptionBytes(filter)));
        }
        return refusal;
    }

    private boolean takesSharedHeap(TenantId tenant) {
        boolean takes = !log.offloadsStates() && metadata.isIsolated(tenant);
        if (takes && !sharesHeap) {
            sharesHeap = true;
        }
        return takes;
    }

    private static long subscriptionBytes(String filter) {
        return SUBSCRIPTION_BYTES + 2L * filter.length();
    }

    private Usage session(long heapBytes) {
        return new Usage(1, 0, log.offloadsStates() ? 0 : heapBytes);
    }

    private synchronized void add(String tenant, Usage more) {
        sessions.merge(tenant, more, Usage::plus);
        sessionHeapBytes += more.heapBytes;
    }

    /** Scans the sessions, and returns the number of a tenant's persistent ones. Blocks. */
    public long countSessions(TenantId tenant) {
        scan();
        synchronized (this) {
            return sessions.getOrDefault(tenant.name(), Usage.NONE).count;
        }
    }

    /** Scans the sessions if a limit depends on the result and the last scan is old. Blocks. */
    void scanIfDue() {
        if (clock.nanoTime() - nextScanNanos >= 0 && (sharesHeap || metadata.limitsSessions())) {
            scan();
        }
    }

    private void scan() {
        scanning.lock();
        try {
            long startNanos = clock.nanoTime();
            admitted.clear();
            Map<String, Usage> found = new HashMap<>();
            log.eachUndecoded(
                    (key, stored) -> {
                        if (!stored.endsWithConnection()) {
                            found(found, key, heapBytes(stored));
                        }
                    },
                    (key, bytes) -> found(found, key, (long) PACKED_SESSION_BYTES + bytes));
            replaceSessions(found);
            nextScanNanos = startNanos + SCAN_SPACING * (clock.nanoTime() - startNanos);
        } finally {
            scanning.unlock();
        }
    }

    private static long heapBytes(StoredSession stored) {
        long bytes = SESSION_BYTES;
        for (String filter : stored.subscriptions.keySet()) {
            bytes += subscriptionBytes(filter);
        }
        return bytes;
    }

    private void found(Map<String, Usage> found, String key, long heapBytes) {
        admitted.remove(key);
        found.merge(tenantOf(key), session(heapBytes + key.length()), Usage::plus);
    }

    private synchronized void replaceSessions(Map<String, Usage> found) {
        sessions = found;
        sessionHeapBytes = found.values().stream().mapToLong(Usage::heapBytes).sum();
        admitted.forEach(key -> add(tenantOf(key), session(SESSION_BYTES + key.length())));
    }
}
