// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import io.mortise.spi.connector.RetriableException;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies Debezium's failures as retriable or fatal, and adds advice to known ones. */
public final class Failures {
    /**
     * A known failure, with the pattern of its message and its remedy.
     *
     * @param retriable whether the failure may end without intervention
     */
    private record Known(Pattern text, boolean retriable, String remedy) {
        Known(String text, boolean retriable, String remedy) {
            this(Pattern.compile(text, Pattern.CASE_INSENSITIVE), retriable, remedy);
        }
    }

    private static final List<Known> KNOWN =
            List.of(
                    new Known(
                            "PKIX path|trust anchors|Self signed certificate",
                            true,
                            "the server's certificate is not trusted: put its CA into"
                                    + " database.sslrootcert for PostgreSQL, otherwise into the"
                                    + " trust store"),
                    new Known(
                            "could not be verified by hostnameverifier|identity verification"
                                    + " failed|SSL hostname verification failed|identity was not"
                                    + " confirmed",
                            true,
                            "the server's certificate is for another name than database.hostname"),
                    new Known(
                            "Packet for query is too large",
                            true,
                            "the server at this address may not be MySQL"),
                    new Known(
                            "Failed to properly convert data value for .* of type _",
                            false,
                            "an array with several dimensions, an element that its schema cannot"
                                + " hold, or a large array that an update left unchanged, needs"
                                + " schemas.enable=false and the default handling modes; or leave"
                                + " the column out with column.exclude.list"),
                    new Known(
                            "(?s)DDL statement couldn't be parsed.*\\sinet[46]\\b",
                            false,
                            "change capture does not support MariaDB's inet4 and inet6: change the"
                                    + " type of the column, or poll with connector-jdbc"),
                    new Known(
                            "DDL statement couldn't be parsed",
                            false,
                            "if the statement changes no column, set"
                                    + " schema.history.internal.skip.unparseable.ddl=true;"
                                    + " otherwise start the connector once with"
                                    + " snapshot.mode=always, or leave the table out"),
                    new Known(
                            "Failed to properly convert data value",
                            false,
                            "leave the column out with column.exclude.list, or set"
                                    + " event.converting.failure.handling.mode=warn to write null"
                                    + " instead"),
                    new Known(
                            "Cannot invoke \"java.sql.Array.getArray",
                            false,
                            "change capture does not support a database that has a domain over an"
                                    + " enum: drop the domain, or poll with connector-jdbc"),
                    new Known(
                            "internal schema size \\d+, but row size",
                            false,
                            "every session needs binlog_row_image=FULL"),
                    // Debezium's rollback hides the failure that made the driver close.
                    new Known(
                            "This connection has been closed",
                            true,
                            "if this repeats during the first copy, the rows of one fetch exceed"
                                    + " driver.maxResultBuffer: lower snapshot.fetch.size"),
                    new Known(
                            "wal_level",
                            false,
                            "PostgreSQL writes no logical log: set wal_level = logical in"
                                    + " postgresql.conf and restart the server"),
                    new Known(
                            "replication slot .* is active",
                            true,
                            "another client reads this replication slot: give each connector its"
                                + " own slot.name. If it is a node that hangs, PostgreSQL frees the"
                                + " slot after wal_sender_timeout, or at once with"
                                + " pg_terminate_backend(PID)"),
                    new Known(
                            "all replication slots are in use",
                            false,
                            "raise max_replication_slots or drop unused slots (select *"
                                    + " from pg_replication_slots)"),
                    new Known(
                            "replication slots|replication role|REPLICATION attribute|start WAL"
                                    + " sender",
                            false,
                            "the user lacks a privilege: ALTER ROLE ... REPLICATION"),
                    new Known(
                            "create.{0,30} publication\\b|publication autocreation|must be owner of"
                                    + " table",
                            false,
                            "the user is not allowed to create the publication: create it as"
                                + " superuser (CREATE PUBLICATION dbz_publication FOR TABLE ...) or"
                                + " set publication.autocreate.mode=filtered and let the user own"
                                + " the tables"),
                    new Known(
                            "no longer available|could not find first log|purged required binary"
                                + " logs|resume of change stream was not possible|resume point may"
                                + " no longer be in the oplog",
                            false,
                            "the database has deleted changes that were not read yet: set"
                                    + " snapshot.mode=when_needed to copy the tables again"),
                    new Known(
                            "binlog_format|log_bin|binary logging|binlog_row_image",
                            false,
                            "the server needs log_bin, binlog_format=ROW and"
                                    + " binlog_row_image=FULL"),
                    new Known(
                            "REPLICATION (CLIENT|SLAVE)|BINLOG MONITOR|RELOAD|FLUSH_TABLES",
                            false,
                            "the user lacks a privilege: GRANT SELECT, RELOAD, SHOW DATABASES,"
                                    + " REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO ..."),
                    new Known(
                            "only supported on replica sets",
                            false,
                            "MongoDB supports change streams only on a replica set;"
                                    + " one member is enough"),
                    new Known(
                            "schema isn't known to this connector|history topic is missing",
                            false,
                            "set snapshot.mode=recovery once to read the definitions of the tables"
                                    + " again, or snapshot.mode=always to copy their rows too"));

    private static final Known LONG_INTERVAL =
            new Known(
                    "",
                    false,
                    "PostgreSQL's driver cannot read an interval of more than 2147483647 hours:"
                            + " store it in days with justify_hours, or poll with connector-jdbc");

    private Failures() {}

    /** The message of this failure names only the number, so it is recognized by its origin. */
    private static boolean isLongInterval(Throwable cause) {
        return cause instanceof NumberFormatException
                && Stream.of(cause.getStackTrace())
                        .anyMatch(it -> it.getClassName().equals("org.postgresql.util.PGInterval"));
    }

    /**
     * Returns the exception to report to the broker: a {@link RetriableException} if the failure is
     * transient, otherwise an {@link IllegalStateException}. Its message is that of the root cause,
     * followed by the remedy if one is known.
     */
    public static Exception explain(Throwable failure) {
        boolean retriable = false;
        Throwable deepest = failure;
        Known known = null;
        int left = 20;
        for (Throwable cause = failure; cause != null && left-- > 0; cause = cause.getCause()) {
            deepest = cause;
            retriable |= isTransient(cause);
            String text = String.valueOf(cause.getMessage());
            if (isLongInterval(cause)) {
                known = LONG_INTERVAL;
            }
            for (Known each : KNOWN) {
                if (each.text().matcher(text).find()) {
                    known = each;
                    break;
                }
            }
        }
        String message = deepest.getMessage() == null ? deepest.toString() : deepest.getMessage();
        String reason = message.strip().replaceAll("\\s+", " ");
        if (known != null) {
            reason = reason + "; " + known.remedy();
            retriable = known.retriable();
        }
        return retriable
                ? new RetriableException(reason, failure)
                : new IllegalStateException(reason, failure);
    }

    /** Returns true if the failure is transient, because the database is unavailable or busy. */
    private static boolean isTransient(Throwable cause) {
        if (cause instanceof SQLException database) {
            String state = database.getSQLState();
            return state != null
                    && (state.startsWith("08") // connection
                            || state.startsWith("53") // out of connections, memory or disk
                            || state.startsWith("57")); // shut down, starting up
        }
        return cause instanceof IOException
                || cause instanceof org.apache.kafka.connect.errors.RetriableException
                || cause.getClass().getName().startsWith("com.mongodb.MongoTimeout")
                || cause.getClass().getName().startsWith("com.mongodb.MongoInternal")
                || cause.getClass().getName().startsWith("com.mongodb.MongoSocket");
    }
}
