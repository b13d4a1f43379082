// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.relational.TableId;
import io.debezium.relational.Tables.TableFilter;

import java.sql.SQLException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The partitioned tables of PostgreSQL that a connector includes. By default a publication logs
 * their changes under the names of the partitions, and Debezium drops them unless those are
 * included too.
 */
final class PartitionedTables {
    private static final String VIA_ROOT = "publish.via.partition.root";

    /** Each partitioned table that is not a partition, with each of its leaves or with null. */
    private static final String LEAVES =
            """
            WITH RECURSIVE tree(root, node) AS (
              SELECT oid, oid FROM pg_class WHERE relkind = 'p' AND NOT relispartition
              UNION ALL SELECT root, inhrelid FROM tree JOIN pg_inherits ON inhparent = node)
            SELECT rs.nspname, r.relname, ns.nspname, CASE WHEN n.relkind <> 'p' THEN n.relname END
            FROM tree JOIN pg_class r ON r.oid = root JOIN pg_namespace rs ON rs.oid = r.relnamespace
              JOIN pg_class n ON n.oid = node JOIN pg_namespace ns ON ns.oid = n.relnamespace\
            """;

    private static final String PUBLISHES_VIA_ROOT =
            "SELECT coalesce(to_jsonb(p) ->> 'pubviaroot', 'false') FROM pg_publication p WHERE"
                    + " pubname = ?";

    /** The included tables that have partitions, none of which is included. */
    private final Set<TableId> onlyRoots = new HashSet<>();

    private final PostgresConnection database;
    private boolean anyRoot;
    private final boolean anyLeaf;

    PartitionedTables(PostgresConnection database, PostgresConnectorConfig config)
            throws SQLException {
        this.database = database;
        TableFilter filter = config.getTableFilters().dataCollectionFilter();
        Set<TableId> withLeaves = new HashSet<>();
        database.query(
                LEAVES,
                rows -> {
                    while (rows.next()) {
                        var root = table(rows.getString(1), rows.getString(2));
                        anyRoot |= filter.isIncluded(root);
                        String leaf = rows.getString(4);
                        if (leaf != null && filter.isIncluded(table(rows.getString(3), leaf))) {
                            withLeaves.add(root);
                        } else if (leaf != null && filter.isIncluded(root)) {
                            onlyRoots.add(root);
                        }
                    }
                });
        onlyRoots.removeAll(withLeaves);
        anyLeaf = !withLeaves.isEmpty();
    }

    private static TableId table(String schema, String name) {
        return new TableId(null, schema, name);
    }

    /**
     * Makes a new publication use the names of the partitioned tables if only these are included.
     * An existing publication may have other readers, so it is reported instead.
     */
    void check(String publication, Map<String, String> settings, Consumer<String> report)
            throws SQLException {
        Set<String> existing = Publications.texts(database, PUBLISHES_VIA_ROOT, publication);
        if (existing.isEmpty() && anyRoot && !anyLeaf) {
            settings.putIfAbsent(VIA_ROOT, "true");
        }
        boolean viaRoot =
                existing.isEmpty()
                        ? Boolean.parseBoolean(settings.get(VIA_ROOT))
                        : existing.contains("true");
        if (!viaRoot && !onlyRoots.isEmpty()) {
            report.accept(
                    "changes of the partitioned tables "
                            + onlyRoots
                            + " are not captured; include their partitions, or run ALTER"
                            + " PUBLICATION "
                            + publication
                            + " SET (publish_via_partition_root = true)");
        }
    }
}
