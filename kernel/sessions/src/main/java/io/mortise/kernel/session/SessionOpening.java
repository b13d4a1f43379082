// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.random.RandomGenerator;

/**
 * The decision on how a connect request treats the stored session.
 *
 * @param forget whether the stored session is deleted first
 * @param kept whether the session is persistent
 * @param orphanWill the will of an earlier connection that must be published now because its delay
 *     has passed or its session ends; null if there is none
 * @param principal the owner of that will
 * @param host the host from which the owner of that will connected
 */
record SessionOpening(
        ResumedState state,
        boolean forget,
        boolean kept,
        byte @Nullable [] orphanWill,
        Principal principal,
        String host) {
    /** A will up to this size does not keep a client from connecting when the heap is full. */
    private static final int EXEMPT_WILL_BYTES = 1024;

    static SessionOpening decide(
            StateLog<StoredSession> log,
            String key,
            SessionRequest request,
            RandomGenerator random,
            Clock clock) {
        return log.withPinned(
                key,
                stored -> {
                    long now = clock.wallMillis();
                    boolean usable =
                            stored != null && !request.cleanStart() && !expired(stored, now);
                    ResumedState state =
                            usable
                                    ? ResumedState.of(stored, request.expirySeconds())
                                    : ResumedState.fresh(
                                            random.nextLong(), request.expirySeconds());
                    boolean due = stored != null && (!usable || stored.willAtMillis() <= now);
                    return new SessionOpening(
                            state,
                            stored != null && !usable,
                            usable || request.expirySeconds() > 0,
                            due ? stored.will : null,
                            stored == null ? request.principal() : stored.principal,
                            stored == null ? request.host() : stored.host);
                });
    }

    /** Returns a refusal if there is no memory for what the connection would store, else null. */
    @Nullable Refusal admit(@Nullable Will will, MemoryBudget memory) {
        if (kept && !state.present() && !forget) {
            return memory.admit("a new persistent session");
        }
        return will != null && sizeBytes(will.message()) > EXEMPT_WILL_BYTES
                ? memory.admit("a will of more than " + EXEMPT_WILL_BYTES + " bytes")
                : null;
    }

    private static int sizeBytes(Message message) {
        int bytes = message.address().bytes().length + message.payload().readableBytes();
        for (Header header : message.headers()) {
            bytes += header.name().length() + header.value().length;
        }
        return bytes;
    }

    /** Returns true if a session without an owner has expired. */
    static boolean expired(StoredSession stored, long nowMillis) {
        return stored.endsWithConnection()
                || stored.disconnectedAtMillis != StoredSession.CONNECTED
                        && nowMillis >= stored.expiryAtMillis();
    }

    /** Identifies a session that a broker node has kept through a failover. */
    record Adoption(long incarnation, boolean kept) {
        static final Refusal TAKEN =
                new Refusal(
                        Reason.TAKEN_OVER, "the session has changed while its node was cut off");

        /** Returns null if the stored session is another one. */
        @Nullable ResumedState resume(@Nullable StoredSession stored) {
            if (stored == null) {
                return kept ? null : ResumedState.fresh(incarnation, 0);
            }
            return stored.incarnation == incarnation
                    ? ResumedState.of(stored, stored.expirySeconds)
                    : null;
        }
    }
}
