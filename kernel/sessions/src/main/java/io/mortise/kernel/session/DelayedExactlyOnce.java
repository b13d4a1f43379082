// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.DelayedPublishes;
import io.mortise.kernel.session.StoredSession.Place;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.broker.HeldMessages;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Releases delayed exactly-once (QoS 2) publishes. Stateless.
 *
 * <p>Such a publish has no offset by which recovery could find it, so it is stored in two phases.
 * It is first held undecided, and is invisible in that state. Its session then journals the packet
 * identifier with the id of the held message, and only then releases it. After a crash, an
 * undecided message that a session refers to is released, and the client's retransmission is
 * recognized. Any other is cancelled, and the retransmission is stored as a new message.
 */
final class DelayedExactlyOnce {
    /**
     * Stands for the held messages in the {@link Place} of a publish, whose offset is then the id.
     */
    static final PartitionKey HELD = SessionFields.NO_PARTITION;

    private static final Logger LOG = LoggerFactory.getLogger(DelayedExactlyOnce.class);
    private static final String OWNER = DelayedPublishes.EXACTLY_ONCE_OWNER;

    private DelayedExactlyOnce() {}

    /**
     * Releases a message that its session has journaled. The stage completes when that is durable.
     */
    static CompletionStage<Boolean> release(DeliveryServices services, long id, long dueMillis) {
        return Objects.requireNonNull(services.held()).release(OWNER, id, dueMillis);
    }

    /** Releases a message at its stored due time, unless it was released before. */
    static CompletionStage<Boolean> releaseAgain(DeliveryServices services, long id) {
        return DelayedPublishes.releaseAtDueTime(
                Objects.requireNonNull(services.held()), OWNER, id);
    }

    /**
     * Decides the messages that an earlier run left undecided. Call it before sessions are opened.
     */
    static void recover(StateLog<StoredSession> sessions, DeliveryServices services) {
        HeldMessages held = services.held();
        if (held == null) {
            return;
        }
        Set<Long> journaled = journaledIds(sessions);
        held.undecided(OWNER)
                .thenCompose(
                        ids ->
                                CompletableFuture.allOf(
                                        ids.stream()
                                                .map(
                                                        id ->
                                                                journaled.contains(id)
                                                                        ? releaseAgain(services, id)
                                                                        : held.cancel(OWNER, id))
                                                .map(CompletionStage::toCompletableFuture)
                                                .toArray(CompletableFuture<?>[]::new)))
                .whenComplete(
                        (_, failure) -> {
                            if (failure != null) {
                                LOG.warn(
                                        "Cannot recover unacknowledged delayed QoS 2 messages; they"
                                                + " wait for their clients or the next start: {}",
                                        failure.getMessage());
                            }
                        });
    }

    private static Set<Long> journaledIds(StateLog<StoredSession> sessions) {
        Set<Long> ids = new HashSet<>();
        for (StateLog.Shard<StoredSession> shard : sessions.shards()) {
            sessions.each(
                    shard,
                    (_, session) ->
                            session.inbound().values().stream()
                                    .filter(place -> place.partition().equals(HELD))
                                    .forEach(place -> ids.add(place.offset())));
        }
        return ids;
    }
}
