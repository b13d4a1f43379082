// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.partition.Replicas.Key;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The logs whose committed batches this node fails to write. It outlives a reopening. Thread-safe.
 *
 * <p>A node with a broken disk leaves the group. But if it fails at the same log again, and another
 * node does too, the engine probably refuses a batch, and leaving would stop the cluster. Such a
 * log is suspended: it stays closed, its entries are skipped, and no checkpoint passes them. A
 * later opening applies them again.
 */
public final class WriteFailures {
    private static final int MAX_REPORTED = 200;
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The logs that have failed since the last checkpoint. */
    private final Set<Key> failed = new HashSet<>();

    private volatile Set<Key> failedBeforeOpening = Set.of();
    private final Set<Key> repeated = new HashSet<>();
    private final Set<Key> shared = new HashSet<>();
    private boolean retrying;
    private long retryDelayNanos = FIRST_RETRY_NANOS;
    private long openedNanos;

    WriteFailures() {}

    synchronized void add(Key key) {
        failed.add(key);
        if (failedBeforeOpening.contains(key)) {
            repeated.add(key);
        }
    }

    boolean hasFailedBeforeOpening(Key key) {
        return failedBeforeOpening.contains(key);
    }

    /** Returns the names of the failed logs, for the other nodes. */
    public synchronized Set<String> names() {
        return failed.stream()
                .map(WriteFailures::name)
                .sorted()
                .limit(MAX_REPORTED)
                .collect(Collectors.toSet());
    }

    /** Notes the failed logs of another node. */
    public synchronized void compareWith(Set<String> names) {
        failed.stream().filter(it -> names.contains(name(it))).forEach(shared::add);
    }

    private static String name(Key key) {
        return key.topic().uuid() + "/" + key.partition();
    }

    /** Returns the logs that a new opening must suspend. */
    synchronized Set<Key> suspendAtOpening(long nowNanos) {
        Set<Key> suspended =
                retrying
                        ? Set.of()
                        : shared.stream().filter(repeated::contains).collect(Collectors.toSet());
        failedBeforeOpening = Set.copyOf(failed);
        retrying = false;
        openedNanos = nowNanos;
        return suspended;
    }

    /** Returns true if a retry is due, in which case the next opening suspends no log. */
    synchronized boolean tryRetry(long nowNanos) {
        if (nowNanos - openedNanos < retryDelayNanos) {
            return false;
        }
        retryDelayNanos = Math.min(MAX_RETRY_NANOS, 2 * retryDelayNanos);
        retrying = true;
        return true;
    }

    /** Called when a checkpoint shows that all logs are written. */
    synchronized void clear() {
        failed.clear();
        failedBeforeOpening = Set.of();
        repeated.clear();
        shared.clear();
        retryDelayNanos = FIRST_RETRY_NANOS;
    }
}
