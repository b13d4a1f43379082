// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.types.Types.NestedField;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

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
        requireUnpartitioned(table);
        for (NestedField column : table.schema().columns()) {
            if (column.isRequired()) {
                throw refused(table, "column " + column.name() + " must be optional");
            }
        }
        Map<String, NestedField> targets = targets(table, written);
        for (NestedField ours : written.columns()) {
            NestedField column = targets.get(ours.name());
            if (column != null && !ours.type().equals(column.type())) {
                throw refused(
                        table,
                        "column %s is %s, not %s"
                                .formatted(column.name(), column.type(), ours.type()));
            }
        }
        return written.columns().stream().filter(it -> !targets.containsKey(it.name())).toList();
    }

    static void requireUnpartitioned(Table table) {
        if (table.spec().isPartitioned()) {
            throw refused(table, "partitioned tables are not supported");
        }
    }

    /**
     * Returns the table's column for each written column that has one, by the written name. The
     * same name takes precedence over one in another case, and that over a former name. No column
     * of the table is returned twice.
     */
    static Map<String, NestedField> targets(Table table, Schema written) {
        List<BiPredicate<NestedField, NestedField>> rules =
                List.of(
                        (ours, column) -> column.name().equals(ours.name()),
                        (ours, column) -> column.name().equalsIgnoreCase(ours.name()),
                        (ours, column) -> wasRenamed(table, ours, column));
        Map<String, NestedField> targets = new HashMap<>();
        List<NestedField> unused = new ArrayList<>(table.schema().columns());
        for (BiPredicate<NestedField, NestedField> rule : rules) {
            for (NestedField ours : written.columns()) {
                if (targets.containsKey(ours.name())) {
                    continue;
                }
                List<NestedField> found =
                        unused.stream().filter(it -> rule.test(ours, it)).toList();
                if (found.size() > 1) {
                    throw refused(
                            table,
                            "%s matches several columns: %s"
                                    .formatted(
                                            ours.name(),
                                            found.stream().map(NestedField::name).toList()));
                }
                found.forEach(it -> targets.put(ours.name(), it));
                unused.removeAll(found);
            }
        }
        return targets;
    }

    /**
     * Returns true if a column was the last to have the written name. The types must be equal,
     * because users also rename a column to free its name for another type.
     */
    private static boolean wasRenamed(Table table, NestedField ours, NestedField column) {
        return column.type().equals(ours.type())
                && table.schemas().values().stream()
                        .filter(
                                it ->
                                        it.columns().stream()
                                                .map(NestedField::name)
                                                .anyMatch(ours.name()::equalsIgnoreCase))
                        .max(Comparator.comparingInt(Schema::schemaId))
                        .filter(
                                it ->
                                        ours.name()
                                                .equalsIgnoreCase(
                                                        it.findColumnName(column.fieldId())))
                        .isPresent();
    }

    private static RefusedException refused(Table table, String reason) {
        return new RefusedException(Reason.INVALID_CONFIG, "table " + table.name() + ": " + reason);
    }
}
