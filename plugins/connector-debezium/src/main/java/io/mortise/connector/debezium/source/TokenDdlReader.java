// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.mortise.connector.debezium.client.DdlReader;

import java.util.List;

/** Offers the {@link StatementParser}s of this package to a task in a driver's class loader. */
final class TokenDdlReader implements DdlReader {
    @Override
    public List<String> spellings(String sql) {
        return ColumnSpellings.of(sql);
    }

    @Override
    public List<TableName> tables(String sql, String database) {
        return DdlTables.of(sql, database).stream()
                .map(it -> new TableName(it.catalog(), it.table()))
                .toList();
    }
}
