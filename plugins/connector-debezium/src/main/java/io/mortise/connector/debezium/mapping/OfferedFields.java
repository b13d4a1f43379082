// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import io.mortise.connector.debezium.client.Database;

import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the fields of Debezium's configuration that users may set. In the lists, a name that ends
 * with a dot stands for all fields that begin with it.
 */
final class OfferedFields {
    /** The fields that the broker handles, or that do not apply. */
    private static final List<String> INAPPLICABLE =
            List.of(
                    "connection.validation.timeout.ms",
                    "custom.sanitize.pattern",
                    "errors.max.retries",
                    "flush.lsn.source",
                    "internal.",
                    "memory.management.",
                    "notification.http.",
                    "openlineage.",
                    "retriable.restart.connector.wait.ms",
                    "schema.history.internal",
                    "sourceinfo.struct.maker",
                    "transaction.metadata.factory");

    /**
     * The fields that are not tested with the plugin's corrections of values, table definitions and
     * positions, or with its detection of lost changes.
     */
    private static final List<String> UNTESTED =
            List.of(
                    "field.name.adjustment.mode",
                    "legacy.snapshot.max.threads",
                    "signal.data.collection.validation.enabled",
                    "signal.emit.failure.",
                    "skip.messages.without.change",
                    "statistics.metrics.enabled",
                    "table.filter.excluded.cache.size");

    private static final List<String> UNTESTED_WITH_POSTGRESQL =
            List.of(
                    "database.exclude.list",
                    "database.include.list",
                    "database.shutdown.drain.timeout.ms",
                    "incremental.snapshot.allow.schema.changes");

    private static final List<String> UNTESTED_WITH_BINLOG =
            List.of(
                    "binary.handling.mode",
                    "binlog.metadata.based.schema",
                    "connect.keep.alive.max.reconnect.attempts",
                    "gtid.ignore.on.recovery",
                    "real.handling.mode",
                    "resolve.create.table.like.schema",
                    "schema.history.internal.memory.optimization",
                    "unavailable.value.placeholder");

    private static final List<String> UNTESTED_WITH_MONGODB =
            List.of(
                    "binary.handling.mode",
                    "capture.mode.",
                    "capture.scope",
                    "capture.start.",
                    "capture.target",
                    "cursor.buffer.",
                    "cursor.oversize.",
                    "cursor.pipeline",
                    "cursor.pipeline.order",
                    "filters.match.mode",
                    "incremental.snapshot.allow.schema.changes",
                    "incremental.snapshot.chunk.size",
                    "json.serialization.mode",
                    "mongodb.authentication.class");

    private OfferedFields() {}

    static boolean contains(Database database, String name) {
        List<String> untestedWithDatabase =
                switch (database) {
                    case POSTGRESQL -> UNTESTED_WITH_POSTGRESQL;
                    case MYSQL, MARIADB -> UNTESTED_WITH_BINLOG;
                    case MONGODB -> UNTESTED_WITH_MONGODB;
                };
        // A name with parentheses is a pattern, such as that of the column masks.
        return !name.contains("(")
                && Stream.of(INAPPLICABLE, UNTESTED, untestedWithDatabase)
                        .flatMap(List::stream)
                        .noneMatch(it -> it.endsWith(".") ? name.startsWith(it) : name.equals(it));
    }
}
