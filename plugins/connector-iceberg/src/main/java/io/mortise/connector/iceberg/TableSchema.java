// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.types.Types.NestedField;

import java.util.List;

/** Compares an existing table with the columns that the connector writes. */
final class TableSchema {
    private TableSchema() {}

    static void extend(Table table, Schema written) {
        List<NestedField> missing = missingColumns(table, written);
        if (!missing.isEmpty()) {
            UpdateSchema update = table.updateSchema();
            missing.forEach(it -> update.addColumn(null, it.name(), it.type()));
            update.commit();
        }
    }

    /**
     * Returns the columns that the table lacks.
     *
     * @throws RefusedException if the table cannot take the rows even with those columns
     */
    static List<NestedField> missingColumns(Table table, Schema written) {
        if (table.spec().isPartitioned()) {
            throw refused(table, "partitioned tables are not supported");
        }
        for (NestedField column : table.schema().columns()) {
            NestedField ours = written.asStruct().field(column.name());
            if (column.isRequired()) {
                throw refused(table, "column " + column.name() + " must be optional");
            }
            if (ours != null && !ours.type().equals(column.type())) {
                throw refused(
                        table,
                        "column %s is %s, not %s"
                                .formatted(column.name(), column.type(), ours.type()));
            }
        }
        return written.columns().stream()
                .filter(it -> table.schema().asStruct().field(it.name()) == null)
                .toList();
    }

    private static RefusedException refused(Table table, String reason) {
        return new RefusedException(Reason.INVALID_CONFIG, "table " + table.name() + ": " + reason);
    }
}
