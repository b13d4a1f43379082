// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.protocol.kafka.quota.Allowance;
import io.mortise.protocol.kafka.quota.ClientQuotas;
import io.mortise.protocol.kafka.quota.QuotaKind;
import io.mortise.protocol.kafka.quota.ThrottleTimes;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;
import io.netty.util.concurrent.Future;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Enforces the quotas of one connection (KIP-219). A request that exceeds a quota is served, its
 * response carries the throttle time, and no further request starts until that time has passed.
 * Kafka's own quotas and those of the tenant apply together, so the longer time counts. Without a
 * quota, a request costs one volatile read for each of the two. Confined to the event loop.
 */
final class Throttle {
    /**
     * The maximum throttle time for the request time quota. As in Kafka, it prevents a long JVM
     * pause from throttling a client for minutes.
     */
    private static final long MAX_PAUSE_FOR_TIME_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The maximum throttle time, because a paused connection does not notice a disconnect. Any
     * remaining debt is kept.
     */
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ClientQuotas quotas;
    private final TenantThrottle tenant;
    private final Clock clock;
    private final KafkaConnection connection;

    private long version = -1;
    private Principal principal = Principal.ANONYMOUS;
    private String clientId = "";
    private @Nullable Allowance produced;
    private @Nullable Allowance fetched;
    private @Nullable Allowance time;

    private boolean working;
    private long workingSinceNanos;
    private long mutedUntilNanos;
    private @Nullable Future<?> unmuting;
    private @Nullable Registration watching;

    Throttle(ClientQuotas quotas, TenantThrottle tenant, Clock clock, KafkaConnection connection) {
        this.quotas = quotas;
        this.tenant = tenant;
        this.clock = clock;
        this.connection = connection;
    }

    /** Passes a request to its handler and charges it to the client's quotas. */
    void handle(ApiTable.Entry entry, Request<ApiMessage> request) {
        if (entry.api().precedesLogin()
                || entry.forwarded()
                || !applies(request.header().clientId())) {
            entry.handler().handle(request);
            return;
        }
        request.throttleBy(this);
        workingSinceNanos = clock.nanoTime();
        working = true;
        if (entry.api() == Api.PRODUCE) {
            use(produced, request.frameBytes(), MAX_PAUSE_NANOS);
            tenant.produced(request.frameBytes());
        } else {
            if (fetched != null) {
                shorten(request.message(), (int) fetched.quota());
            }
            int maxBytes = tenant.maxFetchBytes();
            if (maxBytes > 0) {
                shorten(request.message(), maxBytes);
            }
        }
        entry.handler().handle(request);
        countWork();
        working = false;
    }

    /** Returns true if one of Kafka's quotas limits a produce request. */
    boolean hasProduceQuota(Request<?> request) {
        return applies(request.header().clientId()) && (produced != null || time != null);
    }

    /** Charges the tenant for a produce request that a broker node does not forward. */
    void appending(Request<?> request) {
        if (tenant.quota().isLimited()) {
            request.throttleBy(this);
            tenant.produced(request.frameBytes());
        }
    }

    private boolean applies(String id) {
        Principal who = connection.identity().principal();
        if (version != quotas.version() || !clientId.equals(id) || !principal.equals(who)) {
            principal = who;
            clientId = id;
            lookUp();
        }
        return produced != null || fetched != null || time != null || tenant.quota().isLimited();
    }

    private void lookUp() {
        version = quotas.version();
        produced = quotas.allowance(QuotaKind.PRODUCER_BYTE_RATE, principal, clientId);
        fetched = quotas.allowance(QuotaKind.CONSUMER_BYTE_RATE, principal, clientId);
        time = quotas.allowance(QuotaKind.REQUEST_PERCENTAGE, principal, clientId);
    }

    /**
     * Limits a fetch to one second of quota, but at least one batch, so that the client has short
     * pauses instead of one long pause.
     */
    private static void shorten(ApiMessage request, int bytes) {
        if (request instanceof FetchRequestData it) {
            it.setMaxBytes(Math.min(it.maxBytes(), bytes))
                    .setMinBytes(Math.min(it.minBytes(), bytes));
        } else if (request instanceof ShareFetchRequestData it) {
            it.setMaxBytes(Math.min(it.maxBytes(), bytes))
                    .setMinBytes(Math.min(it.minBytes(), bytes));
        }
    }

    /** Charges a response to the quotas and sets its throttle time, before it is encoded. */
    void answering(ApiMessage response, short apiVersion) {
        if ((fetched != null || tenant.maxFetchBytes() > 0)
                && (response instanceof FetchResponseData
                        || response instanceof ShareFetchResponseData)) {
            int bytes = response.size(new ObjectSerializationCache(), apiVersion);
            use(fetched, bytes, MAX_PAUSE_NANOS);
            tenant.fetched(bytes);
        }
        countWork();
        long left =
                Math.max(
                        unmuting == null ? 0 : mutedUntilNanos - clock.nanoTime(),
                        Math.min(tenant.remainingNanos(), MAX_PAUSE_NANOS));
        if (left > 0) {
            ThrottleTimes.set(response, apiVersion, (int) Math.ceilDiv(left, 1_000_000));
        }
    }

    private void countWork() {
        if (working && time != null) {
            long now = clock.nanoTime();
            use(time, now - workingSinceNanos, MAX_PAUSE_FOR_TIME_NANOS);
            workingSinceNanos = now;
        }
    }

    private void use(@Nullable Allowance allowance, long amount, long maxPauseNanos) {
        if (allowance == null || connection.closed()) {
            return;
        }
        long now = clock.nanoTime();
        long pause = Math.min(allowance.use(amount, now), maxPauseNanos);
        if (pause == 0 || (unmuting != null && now + pause - mutedUntilNanos <= 0)) {
            return;
        }
        if (unmuting == null) {
            connection.stall();
            connection.traffic().throttled().add(1);
            watching = quotas.onChange(() -> connection.execute(this::reconsider));
        } else {
            unmuting.cancel(false);
        }
        mutedUntilNanos = now + pause;
        unmuting = connection.loop().schedule(this::unmute, pause, TimeUnit.NANOSECONDS);
    }

    /** Recomputes the pause after a quota change, so that removing a quota ends it. */
    private void reconsider() {
        if (unmuting != null) {
            close();
            lookUp();
            use(produced, 0, MAX_PAUSE_NANOS);
            use(fetched, 0, MAX_PAUSE_NANOS);
            connection.resume();
        }
    }

    private void unmute() {
        close();
        connection.resume();
    }

    /** Cancels the pause timer without resuming the connection. */
    void close() {
        if (unmuting != null) {
            unmuting.cancel(false);
            Objects.requireNonNull(watching).close();
            unmuting = null;
        }
    }
}
