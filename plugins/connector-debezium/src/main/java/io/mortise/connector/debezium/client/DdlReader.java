// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import java.util.List;

/**
 * Reads DDL of MySQL and MariaDB without Debezium's grammar, in types that are the same in the
 * plugin's class loader and in a {@link DriverLoader}.
 */
public interface DdlReader {
    /**
     * Returns at least one statement that defines the same columns, in the order in which they
     * should be offered to Debezium's parser.
     */
    List<String> spellings(String sql);

    /**
     * Returns the tables that a statement creates, alters, renames, truncates or drops.
     *
     * @param database the session's default database
     */
    List<TableName> tables(String sql, String database);

    /** The name of a table, without quotes. */
    record TableName(String database, String table) {}
}
