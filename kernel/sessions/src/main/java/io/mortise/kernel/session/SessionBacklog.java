// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.lookup.PendingMessages;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A snapshot of the state that determines which messages are pending for a session, so that they
 * can be counted without holding a lock or blocking the session's event loop. Shared subscriptions
 * are not counted, because their messages wait in the group's queue.
 */
final class SessionBacklog {
    private final ClientIdentity client;
    private final byte[] clientId;
    private final List<Subscription> subscriptions;
    private final SavedPositions positions;
    private final int inFlightCount;
    private final FilterStarts filterStarts = new FilterStarts();

    /**
     * Identifies the messages after the positions that were already sent. Null for a connected
     * session.
     */
    private final @Nullable ResumedState stored;

    private final Set<TopicId> inFlight = new HashSet<>();

    /**
     * Copies a stored session, under the lock of its shard.
     *
     * @param connected true if it is a {@linkplain SessionHolder#snapshot snapshot} instead
     */
    SessionBacklog(String clientId, StoredSession session, boolean connected) {
        this.client = new ClientIdentity(session.principal, session.host, clientId);
        this.clientId = clientId.getBytes(UTF_8);
        this.stored = connected ? null : ResumedState.of(session, session.expirySeconds);
        this.subscriptions = List.copyOf(session.subscriptions.values());
        this.positions = session.savedPositions();
        this.inFlightCount = session.outbound().size();
        filterStarts.addAll(session.filterStarts);
        for (Outbound sent : session.outbound().values()) {
            addInFlight(sent.state(), sent.partition());
        }
    }

    int inFlightCount() {
        return inFlightCount;
    }

    private void addInFlight(byte state, @Nullable PartitionKey partition) {
        if (partition != null && state != InFlight.RECEIVED) {
            inFlight.add(partition.topic());
        }
    }

    long tableId() {
        return positions.tableId();
    }

    boolean subscribesTo(Topic topic) {
        return subscriptions.stream().anyMatch(it -> TopicSelection.mayHold(topic, it.filter()));
    }

    /** Returns true if a message of the topic was sent and is not acknowledged. */
    boolean hasInFlight(Topic topic) {
        return inFlight.contains(topic.id());
    }

    /**
     * Returns the query for the messages that are still to be sent.
     *
     * @param table the table identified by {@link #tableId}
     */
    PendingMessages.Query query(PositionTable table, Security security) {
        List<AddressFilter> filters =
                subscriptions.stream()
                        .map(Subscription::filter)
                        .filter(it -> !it.shared())
                        .toList();
        return new PendingMessages.Query(filters) {
            @Override
            protected @Nullable LogPosition position(PartitionKey partition) {
                LogPosition from = positions.in(partition, table);
                if (from == null) {
                    return stored == null ? null : LogPosition.at(0);
                }
                return from.offset() == StoredSession.UNSETTLED ? null : from;
            }

            @Override
            protected boolean wants(PartitionKey partition, RecordView record) {
                return waits(partition, record, security);
            }
        };
    }

    private boolean waits(
            PartitionKey partition,
            RecordView record,
            Security security) { // A disconnected session does not get the QoS 0 messages that it
        // missed.
        boolean skipped =
                stored != null
                        && (record.publishedQos() == 0
                                || stored.finished(partition).contains(record.offset()));
        String address = record.address().toString();
        return !skipped
                && !record.expired()
                && subscriptions.stream()
                        .anyMatch(
                                it ->
                                        wants(it, record, address)
                                                && filterStarts.includes(it, partition, record))
                && security.allowed(client, Operation.READ, ResourceType.TOPIC, address);
    }

    private boolean wants(Subscription subscription, RecordView record, String address) {
        return (stored == null || subscription.maximumQos() > 0)
                && !(subscription.noLocal() && record.publishedBy(clientId))
                && !(record.isCopy() && TopicSelection.beginsWithWildcard(subscription.filter()))
                && FilterText.matches(subscription.filter().text(), address);
    }
}
