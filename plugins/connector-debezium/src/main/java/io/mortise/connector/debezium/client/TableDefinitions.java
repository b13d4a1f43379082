// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import java.util.List;

/**
 * The table definitions that Debezium has parsed from a binary log, in types that are the same in
 * the plugin's class loader and in a {@link DriverLoader}.
 */
public interface TableDefinitions {
    /**
     * Returns the columns of a table at the current position in the log, or none if it is unknown.
     * Must be called on the thread of the log's client.
     */
    List<Definition> columns(String database, String table);

    /**
     * The definition of a column.
     *
     * @param type the name of the type in lower case, without attributes
     * @param scale the digits after the point of a number or time
     * @param charset the character set in lower case, or empty if it is unknown
     */
    record Definition(String name, String type, int scale, String charset) {}
}
