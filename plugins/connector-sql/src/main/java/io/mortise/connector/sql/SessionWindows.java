// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import io.mortise.connector.sql.Aggregate.Partial;
import io.mortise.spi.connector.Settings;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sessions: the rows of a group that follow each other by less than a gap. A session ends one gap
 * after its last row. A limit on the length cuts sessions at its multiples since 1970, so that the
 * result does not depend on the order of arrival.
 *
 * <p>The clock can close sessions whose ends are ahead of all rows, as in a pause of an import. The
 * watermark then stops at the newest row, so that the rows which follow it are not late.
 */
final class SessionWindows implements OpenWindows {
    /** The heap that a session takes in the two sorted indexes. */
    private static final int INDEX_HEAP_BYTES = 140;

    private static final int MAX_STOPPED_GROUPS = 1_000;

    private final long gapMillis;
    private final long maxMillis;

    private final ReconnectWait reconnect;

    private final Aggregation aggregation;
    private final QueryState state;

    /** The sessions of each group by their start. */
    private final Map<String, TreeMap<Long, Session>> groups = new HashMap<>();

    private final TreeSet<Session> byLastRow =
            new TreeSet<>(
                    Comparator.<Session>comparingLong(it -> it.lastMillis)
                            .thenComparing(it -> it.key));

    /**
     * The groups whose closed session has its last row at {@link #stoppedMillis}. A device with a
     * stopped clock repeats that time, and would otherwise raise one alert after another. A group
     * that is missing here, after a restart or beyond the limit, only begins another session.
     */
    private final Set<String> stoppedGroups = new HashSet<>();

    private long stoppedMillis = -1;

    private static final class Session extends QueryState.Entry {
        private final String key;
        private final long startMillis;
        private final long lastMillis;
        private final List<Partial> partials;

        Session(String key, long startMillis, long lastMillis, List<Partial> partials) {
            super(
                    Aggregation.checkedSize(key, partials) + Aggregation.NUMBER_BYTES,
                    INDEX_HEAP_BYTES + Aggregation.nestedHeapBytes(partials));
            this.key = key;
            this.startMillis = startMillis;
            this.lastMillis = lastMillis;
            this.partials = partials;
        }

        @Override
        String stateKey() {
            return StateKeys.SESSION_PREFIX + startMillis + key;
        }

        @Override
        String stateValue() {
            List<@Nullable Object> stored = Aggregation.encode(partials);
            stored.add(lastMillis);
            return JsonWriter.text(stored);
        }
    }

    SessionWindows(
            Settings settings, ReconnectWait reconnect, Aggregation aggregation, QueryState state) {
        this.gapMillis = settings.integer(QuerySettings.GAP);
        this.maxMillis = QuerySettings.maxSessionMillis(settings);
        this.reconnect = reconnect;
        this.aggregation = aggregation;
        this.state = state;
    }

    @Override
    public void restore(String stateKey, List<?> stored) {
        var session =
                new Session(
                        StateKeys.group(stateKey),
                        StateKeys.startMillis(stateKey),
                        (Long) stored.getLast(),
                        aggregation.decode(stored));
        index(session);
        state.restore(session);
    }

    /**
     * A row before the watermark is late unless it is within an open session, since it could touch
     * a closed one.
     */
    @Override
    public Outcome add(String key, long timeMillis, InputRow input, long watermarkMillis) {
        NavigableMap<Long, Session> sessions =
                Objects.requireNonNullElse(groups.get(key), Collections.emptyNavigableMap());
        Map.Entry<Long, Session> floor = sessions.floorEntry(timeMillis);
        Map.Entry<Long, Session> higher = sessions.higherEntry(timeMillis);
        Session before =
                floor != null && timeMillis < deadline(floor.getValue().lastMillis)
                        ? floor.getValue()
                        : null;
        if (before == null
                && (timeMillis < watermarkMillis
                        || (timeMillis == stoppedMillis && stoppedGroups.contains(key)))) {
            return Outcome.LATE;
        }
        Session after =
                higher != null && higher.getKey() < deadline(timeMillis) ? higher.getValue() : null;
        Session joined =
                join(key, timeMillis, aggregation.single(input, timeMillis), before, after);
        remove(before);
        remove(after);
        insert(joined);
        state.onRollback(
                () -> {
                    remove(joined);
                    insert(before);
                    insert(after);
                });
        return before != null && before.lastMillis == timeMillis
                ? Outcome.REPEATED
                : Outcome.COUNTED;
    }

    private Session join(
            String key,
            long timeMillis,
            List<Partial> row,
            @Nullable Session before,
            @Nullable Session after) {
        Session first = before == null ? after : before;
        if (first == null) {
            return new Session(key, timeMillis, timeMillis, row);
        }
        Session last = after == null ? first : after;
        List<Partial> partials =
                first.equals(last)
                        ? first.partials
                        : aggregation.merge(first.partials, last.partials);
        return new Session(
                first.key,
                Math.min(timeMillis, first.startMillis),
                Math.max(timeMillis, last.lastMillis),
                aggregation.add(partials, row));
    }

    private void insert(@Nullable Session session) {
        if (session != null) {
            index(session);
            state.replace(null, session);
        }
    }

    private void index(Session session) {
        groups.computeIfAbsent(session.key, _ -> new TreeMap<>()).put(session.startMillis, session);
        byLastRow.add(session);
    }

    private void remove(@Nullable Session session) {
        if (session != null) {
            TreeMap<Long, Session> sessions = requireNonNull(groups.get(session.key));
            sessions.remove(session.startMillis);
            if (sessions.isEmpty()) {
                groups.remove(session.key);
            }
            byLastRow.remove(session);
            state.replace(session, null);
        }
    }

    /** Returns the end of a session by its last row. It never decreases as that time grows. */
    private long end(long lastMillis) {
        return lastMillis + Math.min(gapMillis, maxMillis - lastMillis % maxMillis);
    }

    /** Returns the time before which a further row continues a session. */
    private long deadline(long lastMillis) {
        return Math.max(end(lastMillis), reconnect.endMillis());
    }

    @Override
    public boolean isEmpty() {
        return byLastRow.isEmpty();
    }

    @Override
    public long nextEndMillis(long watermarkMillis) {
        return deadline(byLastRow.first().lastMillis);
    }

    @Override
    public long closeNext(long watermarkMillis, GroupResults results) {
        Session session = byLastRow.first();
        long newest = newestMillis();
        remove(session);
        if (session.lastMillis == newest) {
            noteStopped(session);
        }
        long end = end(session.lastMillis);
        results.close(aggregation.result(session.startMillis, end, session.key, session.partials));
        return Math.min(end, newest);
    }

    private void noteStopped(Session session) {
        if (session.lastMillis != stoppedMillis) {
            stoppedGroups.clear();
            stoppedMillis = session.lastMillis;
        }
        if (stoppedGroups.size() < MAX_STOPPED_GROUPS) {
            stoppedGroups.add(session.key);
        }
    }

    @Override
    public long newestMillis() {
        return byLastRow.last().lastMillis;
    }

    @Override
    public long reachMillis() {
        return gapMillis;
    }
}
