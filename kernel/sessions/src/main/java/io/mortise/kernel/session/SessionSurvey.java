// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.lookup.PendingMessages;
import io.mortise.kernel.delivery.lookup.PendingMessages.Query;
import io.mortise.kernel.delivery.lookup.PendingRange;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the first records that the persistent sessions of one tenant have pending in some ranges.
 * It uses the stored state of connected sessions too, because they resume from it after a crash.
 * Not thread-safe.
 */
public final class SessionSurvey {
    /** The maximum number of log bytes that one survey reads. The next one continues from there. */
    private static final long BUDGET_BYTES = 1L << 30;

    /** The number of sessions that are in memory at once, and share a pass over a log. */
    private static final int BATCH_SESSIONS = 20_000;

    private final SessionRegistry sessions;
    private final DeliveryServices services;
    private final TenantId tenant;
    private final Map<PartitionKey, PendingRange> ranges;
    private final Map<Topic, List<PendingRange>> byTopic;
    private final Set<String> topicNames;
    private final PendingMessages messages;
    private final List<SessionBacklog> batch = new ArrayList<>();

    private SessionSurvey(SessionRegistry sessions, TenantId tenant, List<PendingRange> ranges) {
        this.sessions = sessions;
        this.services = sessions.services();
        this.tenant = tenant;
        this.ranges =
                ranges.stream()
                        .collect(Collectors.toMap(it -> PartitionKey.of(it.partition()), it -> it));
        this.byTopic = ranges.stream().collect(Collectors.groupingBy(it -> it.partition().topic()));
        this.topicNames = byTopic.keySet().stream().map(Topic::name).collect(Collectors.toSet());
        this.messages = new PendingMessages(services, BUDGET_BYTES);
    }

    /**
     * Adds what the sessions need to the ranges, of which a partition has at most one. May block.
     */
    public static void run(SessionRegistry sessions, List<PendingRange> ranges) {
        ranges.stream()
                .collect(Collectors.groupingBy(it -> it.partition().topic().tenant()))
                .forEach((tenant, own) -> new SessionSurvey(sessions, tenant, own).run());
    }

    private void run() {
        StateLog<StoredSession> log = sessions.log();
        String prefix = StateLog.key(tenant, "");
        boolean complete =
                log.readable()
                        && log.eachKeyWhere(
                                key -> key.startsWith(prefix), this::mayHavePending, this::add);
        search();
        if (!complete) {
            ranges.values().forEach(it -> it.addUnknown(0));
        }
    }

    private boolean mayHavePending(StoredSession session) {
        return SessionDirectory.isPersistent(session)
                && (!session.outbound().isEmpty()
                        || session.subscriptions.values().stream().anyMatch(this::mayMatch));
    }

    private boolean mayMatch(Subscription subscription) {
        String level = TopicSelection.firstLevel(subscription.filter());
        return subscription.maximumQos() > 0
                && !subscription.filter().shared()
                && (TopicSelection.isWildcard(level)
                        || topicNames.contains(level)
                        || topicNames.contains(TopicNames.CATCH_ALL));
    }

    private void add(String key) {
        if (ranges.values().stream().allMatch(PendingRange::isDecided)) {
            return;
        }
        SessionBacklog backlog =
                sessions.log().with(key, session -> session == null ? null : copy(key, session));
        if (backlog != null) {
            batch.add(backlog);
        }
        if (batch.size() == BATCH_SESSIONS) {
            search();
        }
    }

    private SessionBacklog copy(String key, StoredSession session) {
        for (StoredSession.Outbound sent : session.outbound().values()) {
            StoredSession.RetainedPlace place = sent.retained();
            if (sent.state() == InFlight.RECEIVED) {
                continue;
            }
            if (place != null && place.shared()) {
                addInFlight(place.partition(), place.offset());
            } else if (sent.partition() != null) {
                addInFlight(sent.partition(), sent.offset());
            }
        }
        return new SessionBacklog(StateLog.id(key), session, false);
    }

    private void addInFlight(PartitionKey partition, long offset) {
        PendingRange range = ranges.get(partition);
        if (range != null) {
            range.addPending(offset);
        }
    }

    private void search() {
        Map<Long, PositionTable> tables = new HashMap<>();

        for (long id : batch.stream().map(SessionBacklog::tableId).distinct().toList()) {
            PositionTable table =
                    sessions.tables().load(tenant, id).exceptionally(_ -> null).join();
            if (table != null) {
                tables.put(id, table);
            }
        }
        byTopic.forEach((topic, own) -> search(topic, own, tables));
        batch.clear();
    }

    private void search(Topic topic, List<PendingRange> own, Map<Long, PositionTable> tables) {
        List<Query> queries = new ArrayList<>();
        for (SessionBacklog backlog : batch) {
            if (backlog.subscribesTo(topic)) {
                PositionTable table = tables.get(backlog.tableId());
                if (table == null) {
                    own.forEach(it -> it.addUnknown(0));
                } else {
                    queries.add(backlog.query(table, services.security()));
                }
            }
        }
        own.forEach(it -> messages.findFirst(it, queries));
    }
}
