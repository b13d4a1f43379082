// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.RemoteClaims;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Probes the store on every node, and reports its state to operators and to the active node.
 * Thread-safe.
 */
public final class StoreMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMonitor.class);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long SLOW_READ_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The state in the API, with the reason why something does not proceed. */
    public record Condition(String state, @Nullable String reason, List<String> warnings) {}

    private final RemoteAccess access;
    private final Clock clock;
    private volatile @Nullable TierService active;
    private volatile long seenEpoch;

    private volatile boolean lacksClaim;
    private volatile boolean claimedByPeer;

    // Used only by the probe.
    private long nextProbeNanos;
    private long seenNanos;
    private boolean loggedOutage;

    public StoreMonitor(RemoteAccess access, Clock clock) {
        this.access = access;
        this.clock = clock;
        this.seenNanos = clock.nanoTime();
        this.nextProbeNanos = seenNanos;
    }

    public void activate(TierService service) {
        active = service;
    }

    /** Returns the epoch of the cluster's claim that this node has last seen in its store, or 0. */
    public long seenEpoch() {
        return seenEpoch;
    }

    /**
     * Returns true if a node has claimed the store since the members were last all stopped. The
     * members tell each other, and none stores it.
     *
     * @param reportedByPeer true if another member's last report says so
     */
    public boolean isClaimedSinceStart(boolean reportedByPeer) {
        if (reportedByPeer) {
            claimedByPeer = true;
        }
        TierService service = active;
        return claimedByPeer || (service != null && !service.claims().isGraceDue());
    }

    /**
     * Lists the claims, if that is due or something is in doubt. Call it every few seconds; it
     * blocks.
     */
    public void probe() {
        access.packCache.evict();
        boolean inDoubt = access.store().outage() != null || seenEpoch < Claims.epochOf(ownKeys());
        if (inDoubt || clock.nanoTime() - nextProbeNanos >= 0) {
            nextProbeNanos = clock.nanoTime() + PROBE_NANOS;
            try {
                List<String> newest = Claims.newest(access.store());
                seenEpoch = ownKeys().containsAll(newest) ? Claims.epochOf(newest) : 0;
                TierService service = active;
                if (seenEpoch == 0 && service != null && service.claims().held() != null) {
                    service.claims().verify();
                }
            } catch (IOException | RefusedException e) {
                LOG.debug("The probe of the object store has failed", e);
            }
        }
        if (seenEpoch > 0 || ownKeys().isEmpty()) {
            seenNanos = clock.nanoTime();
        }
        lacksClaim = clock.nanoTime() - seenNanos > ALARM_NANOS;
        MonitoredStore.Outage outage = access.store().outage();
        if (outage != null && !loggedOutage) {
            LOG.warn(
                    "The object store is unavailable, so records stay on the local disk: {}",
                    outage.reason());
        } else if (outage == null && loggedOutage) {
            LOG.info("The object store is available again");
        }
        loggedOutage = outage != null;
    }

    private List<String> ownKeys() {
        return RemoteClaims.of(access.metadata().image()).keys();
    }

    /** Returns the state on the active node. */
    public Condition condition() {
        TierService service = Objects.requireNonNull(active);
        MonitoredStore.Outage outage = access.store().outage();
        String problem = service.problem();
        if (outage != null) {
            return new Condition("unavailable", outage.reason(), warnings(service));
        }
        if (fenced() != null) {
            return new Condition("fenced", fenced(), warnings(service));
        }
        if (service.claims().firstEpoch() == Long.MAX_VALUE) {
            return new Condition(
                    "unavailable",
                    Objects.requireNonNullElse(problem, "the store is not claimed yet"),
                    warnings(service));
        }
        String fault = access.readFault();
        return new Condition("ready", fault == null ? problem : fault, warnings(service));
    }

    private List<String> warnings(TierService service) {
        List<String> warnings = new ArrayList<>(service.warnings());
        long readNanos = access.store().readNanos();
        if (readNanos >= SLOW_READ_NANOS) {
            warnings.add(
                    "a read from the store takes %d s. That delays uploads, readers of uploaded records, and topics with write.path=store"
                            .formatted(TimeUnit.NANOSECONDS.toSeconds(readNanos)));
        }
        if (service.slows(WritePath.STORE)) {
            warnings.add(
                    "the rewriting is a cycle behind, so producers of topics with write.path=store"
                            + " are slowed");
        }
        if (service.slows(WritePath.JOURNAL)) {
            warnings.add(
                    "the rewriting is a cycle behind and all journal groups are half full, so"
                            + " producers of topics with write.path=journal are slowed");
        }
        return warnings;
    }

    /** Returns the message of the alarm {@code remote-unavailable}, or null. */
    public @Nullable String unavailable() {
        MonitoredStore.Outage outage = access.store().outage();
        if (outage != null) {
            return clock.nanoTime() - outage.sinceNanos() < ALARM_NANOS
                    ? null
                    : "the object store is unavailable: " + outage.reason();
        }
        if (active == null && lacksClaim) {
            return "this node does not see the cluster's claim in its object store. All nodes must"
                    + " use the same store";
        }
        return access.readFault();
    }

    /** Returns the message of the alarm {@code remote-fenced}, or null. */
    public @Nullable String fenced() {
        TierService service = active;
        return service == null ? null : service.claims().fencing();
    }

    /** Returns the message of the alarm {@code remote-ahead}, or null. */
    public @Nullable String ahead() {
        TierService service = active;
        return service == null ? null : service.newerObjects();
    }

    /** Returns the message of the alarm {@code remote-behind}, or null. */
    public @Nullable String behind() {
        TierService service = active;
        String late = service == null ? null : service.lateness();
        return late == null
                ? null
                : late + " are more than two cycles late. 'mortise remote status' shows the cause";
    }
}
