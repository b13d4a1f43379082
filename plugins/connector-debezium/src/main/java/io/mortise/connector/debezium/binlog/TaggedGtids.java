// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.binlog;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.GtidSet;
import com.github.shyiko.mysql.binlog.GtidSet.UUIDSet;
import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.EventHeaderV4;
import com.github.shyiko.mysql.binlog.event.EventType;
import com.github.shyiko.mysql.binlog.event.GtidEventData;
import com.github.shyiko.mysql.binlog.event.GtidTaggedEventData;

import io.mortise.connector.debezium.client.Fields;

import java.util.StringJoiner;

/**
 * Lets Debezium follow the tagged GTIDs of MySQL 8.3 and later, such as {@code UUID:etl:7}. The
 * log's client can read and request them, but Debezium knows only {@code UUID:7}.
 *
 * <p>The transactions of each tag are numbered separately. Debezium's arithmetic on GTID sets is
 * therefore right if it takes {@code UUID:etl} for a server of its own, and the sets that it prints
 * are then still valid in MySQL. {@code GtidRedirects} makes it call {@link #source} and {@link
 * #format} for that purpose. As a listener, this class presents tagged events as ordinary ones.
 */
public final class TaggedGtids implements BinaryLogClient.EventListener {
    private final BinaryLogClient client;

    /** The listener must be registered with the client ahead of Debezium's. */
    public TaggedGtids(BinaryLogClient client) {
        this.client = client;
    }

    /** Returns the server's UUID, followed by the tag if there is one. */
    public static String source(UUIDSet transactions) {
        String tag = transactions.getTag();
        return transactions.getServerId() + (tag == null ? "" : ":" + tag);
    }

    /**
     * Prints a set with a separate entry for each tag. The set's own method can print untagged
     * transactions after a tag, which then applies to them too.
     */
    public static String format(GtidSet set) {
        var entries = new StringJoiner(",");
        for (UUIDSet transactions : set.getUUIDSets()) {
            var entry = new StringBuilder(source(transactions));
            for (GtidSet.Interval interval : transactions.getIntervals()) {
                entry.append(':').append(interval.getStart()).append('-').append(interval.getEnd());
            }
            entries.add(entry);
        }
        return entries.toString();
    }

    @Override
    public void onEvent(Event event) {
        EventData data = event.getData();
        if (data instanceof GtidTaggedEventData tagged) {
            EventHeaderV4 header = event.getHeader();
            header.setEventType(EventType.GTID);
            Fields.write(
                    event,
                    "data",
                    new GtidEventData(
                            tagged.getMySqlGtid(),
                            tagged.getFlags(),
                            tagged.getLastCommitted(),
                            tagged.getSequenceNumber(),
                            tagged.getImmediateCommitTimestamp(),
                            tagged.getOriginalCommitTimestamp(),
                            tagged.getTransactionLength(),
                            tagged.getImmediateServerVersion(),
                            tagged.getOriginalServerVersion()));
            // Otherwise the client would request this transaction again when it reconnects.
            Fields.write(client, "gtid", tagged.getMySqlGtid());
        }
    }
}
