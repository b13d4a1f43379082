// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.quota;

import io.mortise.kernel.security.QuotaKey;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** The limits and the use of one tenant on this node. Thread-safe. */
final class TenantQuota {
    private final TenantId id;
    private final TokenBucket publishing;
    private final TokenBucket consuming;
    private volatile Map<QuotaKey, Long> limits = Map.of();
    private volatile boolean limitsMessages;
    private volatile @Nullable Refusal storageRefusal;
    private volatile long storedBytes;

    /** The number of open handles. */
    private int references;

    private int localConnections;
    private int remoteConnections;

    TenantQuota(TenantId id, Clock clock) {
        this.id = id;
        this.publishing = new TokenBucket(clock);
        this.consuming = new TokenBucket(clock);
    }

    TenantId id() {
        return id;
    }

    TokenBucket publishing() {
        return publishing;
    }

    TokenBucket consuming() {
        return consuming;
    }

    synchronized void limit(Map<QuotaKey, Long> changed) {
        limits = changed;
        publishing.limit(changed.getOrDefault(QuotaKey.PUBLISH_RATE, 0L));
        consuming.limit(changed.getOrDefault(QuotaKey.CONSUME_RATE, 0L));
        storedBytes(limitsStorage() ? storedBytes : 0);
        limitsMessages =
                publishing.bytesPerSecond() > 0
                        || consuming.bytesPerSecond() > 0
                        || limitsStorage();
    }

    /** Returns a limit, or {@link Long#MAX_VALUE} if it is not set. */
    long limitOf(QuotaKey key) {
        Long limit = limits.get(key);
        return limit == null ? Long.MAX_VALUE : limit;
    }

    boolean limitsMessages() {
        return limitsMessages;
    }

    boolean limitsStorage() {
        return limits.containsKey(QuotaKey.STORED_BYTES);
    }

    /** Returns the last measured size of the tenant's topics, if it has a quota for it. */
    long storedBytes() {
        return storedBytes;
    }

    synchronized void storedBytes(long measured) {
        storedBytes = measured;
        Long limit = limits.get(QuotaKey.STORED_BYTES);
        storageRefusal =
                limit == null || measured < limit
                        ? null
                        : new Refusal(
                                Reason.QUOTA_EXCEEDED,
                                "tenant '%s' stores %d bytes, and its quota 'stored.bytes' is %d. Delete topics or records, or shorten their retention"
                                        .formatted(id, measured, limit));
    }

    @Nullable Refusal storageRefusal() {
        return storageRefusal;
    }

    /** Counts a connection of this node, or returns the refusal. */
    synchronized @Nullable Refusal connect() {
        Long limit = limits.get(QuotaKey.CONNECTIONS);
        if (limit != null && connections() >= limit) {
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    "tenant '%s' has reached its quota of %d connections".formatted(id, limit));
        }
        localConnections++;
        return null;
    }

    synchronized void disconnect() {
        localConnections--;
    }

    /** Returns the number of connections on all nodes. */
    synchronized int connections() {
        return localConnections + remoteConnections;
    }

    synchronized int localConnections() {
        return localConnections;
    }

    synchronized void addRemoteConnections(int difference) {
        remoteConnections += difference;
    }

    synchronized void remoteConnections(int count) {
        remoteConnections = count;
    }

    synchronized void retain() {
        references++;
    }

    synchronized void release() {
        references--;
    }

    /** Returns true if this object is equivalent to a new one. */
    synchronized boolean isUnused() {
        return references == 0 && limits.isEmpty();
    }
}
