// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.binlog;

import com.github.shyiko.mysql.binlog.GtidSet;
import com.github.shyiko.mysql.binlog.GtidSet.UUIDSet;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Adds the tagged GTIDs that an offset of release 0.8.0 or earlier lacks. Those releases published
 * tagged transactions without recording them, so the server would send all of them again, and old
 * values would overwrite newer ones. The offset also has a file and a position, and the file's
 * events up to that position tell which transactions were read.
 */
final class UntaggedOffsets {
    private static final int EVENTS_PER_QUERY = 10_000;
    private static final Set<String> BETWEEN_TRANSACTIONS = Set.of("Rotate", "Stop");

    /** The transactions that began before the position, except the last one. */
    private GtidSet earlier = new GtidSet("");

    /** The last transaction that began before the position. */
    private @Nullable String last;

    private boolean lastIsComplete = true;

    /** The position after the last event that was read. */
    private long end = 4;

    private UntaggedOffsets() {}

    /** Returns true if the server has tagged GTIDs and the offset has none. */
    static boolean mayLackTags(Connection server, String gtids) throws SQLException {
        if (hasTags(gtids)) {
            return false;
        }
        try (Statement statement = server.createStatement();
                ResultSet executed = statement.executeQuery("SELECT @@global.gtid_executed")) {
            return executed.next() && hasTags(executed.getString(1));
        }
    }

    /**
     * Returns the offset's GTIDs together with the tagged ones that precede its position. Returns
     * nothing if the file is missing, or has other untagged GTIDs there, as on another server.
     *
     * @param sources selects the servers whose GTIDs an offset records
     */
    static Optional<String> complete(
            Connection server, String gtids, String file, long position, Predicate<String> sources)
            throws SQLException {
        if (!exists(server, file)) {
            return Optional.empty();
        }
        var log = new UntaggedOffsets();
        log.read(server, file, position);
        var offset = new GtidSet(gtids);
        GtidSet begun = log.transactions(true);
        if (log.end != position
                || !offset.isContainedWithin(begun)
                || !log.earlier.getUUIDSets().stream()
                        .filter(it -> it.getTag() == null)
                        .filter(it -> sources.test(TaggedGtids.source(it)))
                        .allMatch(
                                it ->
                                        it.isContainedWithin(
                                                offset.getUUIDSet(TaggedGtids.source(it))))) {
            return Optional.empty();
        }
        for (UUIDSet read : log.transactions(log.lastIsComplete).getUUIDSets()) {
            if (read.getTag() != null) {
                offset.putUUIDSet(read);
            }
        }
        return Optional.of(TaggedGtids.format(offset));
    }

    private static boolean hasTags(String gtids) {
        return new GtidSet(gtids).getUUIDSets().stream().anyMatch(it -> it.getTag() != null);
    }

    private static boolean exists(Connection server, String file) throws SQLException {
        try (Statement statement = server.createStatement();
                ResultSet files = statement.executeQuery("SHOW BINARY LOGS")) {
            while (files.next()) {
                if (files.getString(1).equals(file)) {
                    return true;
                }
            }
            return false;
        }
    }

    private GtidSet transactions(boolean withLast) {
        var all = new GtidSet(TaggedGtids.format(earlier));
        if (withLast && last != null) {
            all.add(last);
        }
        return all;
    }

    private void read(Connection server, String file, long position) throws SQLException {
        try (PreparedStatement show =
                server.prepareStatement(
                        "SHOW BINLOG EVENTS IN ? FROM ? LIMIT " + EVENTS_PER_QUERY)) {
            show.setString(1, file);
            long from;
            do {
                from = end;
                show.setLong(2, from);
                try (ResultSet events = show.executeQuery()) {
                    while (events.next()) {
                        String type = events.getString("Event_type");
                        if (events.getLong("Pos") >= position) {
                            lastIsComplete =
                                    type.contains("Gtid") || BETWEEN_TRANSACTIONS.contains(type);
                            return;
                        }
                        onEvent(type, events.getString("Info"));
                        end = Math.max(end, events.getLong("End_log_pos"));
                    }
                }
            } while (end > from);
        }
    }

    private void onEvent(String type, String info) {
        if (type.equals("Previous_gtids")) {
            earlier = new GtidSet(info);
        } else if (type.startsWith("Gtid")) {
            if (last != null) {
                earlier.add(last);
            }
            // The text is SET @@SESSION.GTID_NEXT= 'UUID:TAG:NUMBER'.
            last = info.substring(info.indexOf('\'') + 1, info.lastIndexOf('\''));
        }
    }
}
