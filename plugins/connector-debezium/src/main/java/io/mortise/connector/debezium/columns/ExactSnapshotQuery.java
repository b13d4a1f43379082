// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import io.debezium.bean.StandardBeanNames;
import io.debezium.bean.spi.BeanRegistry;
import io.debezium.bean.spi.BeanRegistryAware;
import io.debezium.connector.postgresql.PgOid;
import io.debezium.relational.Column;
import io.debezium.relational.RelationalDatabaseSchema;
import io.debezium.relational.Table;
import io.debezium.relational.TableId;
import io.debezium.snapshot.spi.SnapshotQuery;

import org.jspecify.annotations.Nullable;

import java.sql.Types;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;

/** Selects the columns of a snapshot in a form that the JDBC driver does not round or shift. */
public final class ExactSnapshotQuery implements SnapshotQuery, BeanRegistryAware {
    private static final int LAST_YEAR = 2100;

    private final String skippedHours = skippedHours();
    private ColumnModes modes = ColumnModes.of(Map.of());
    private @Nullable BeanRegistry beans;

    @Override
    public String name() {
        return ColumnModes.PREFIX;
    }

    @Override
    public void configure(Map<String, ?> settings) {
        modes = ColumnModes.of(settings);
    }

    @Override
    public void injectBeanRegistry(BeanRegistry registry) {
        beans = registry;
    }

    @Override
    public Optional<String> snapshotQuery(String quotedTable, List<String> quotedColumns) {
        if (quotedColumns.isEmpty()) {
            return Optional.empty();
        }
        boolean mysql = quotedTable.startsWith("`");
        Table table =
                Objects.requireNonNull(beans)
                        .lookupByName(
                                StandardBeanNames.DATABASE_SCHEMA, RelationalDatabaseSchema.class)
                        .tableFor(TableId.parse(quotedTable, mysql));
        var query = new StringJoiner(", ", "SELECT ", " FROM " + quotedTable);
        for (String quoted : quotedColumns) {
            Column column =
                    table == null
                            ? null
                            : table.columnWithName(quoted.substring(1, quoted.length() - 1));
            String selected =
                    column == null
                            ? quoted
                            : mysql
                                    ? mysqlExpression(column, quoted)
                                    : quoted + postgresCast(column);
            query.add(selected.equals(quoted) ? quoted : selected + " AS " + quoted);
        }
        return Optional.of(query.toString());
    }

    /** The server prints only six digits of a float, and the driver reads the year 0 as 2000. */
    private String mysqlExpression(Column column, String quoted) {
        if (column.jdbcType() == Types.FLOAT && column.scale().isEmpty()) {
            return quoted + " + 0e0";
        }
        if (modes.isoTimes() && column.typeName().equalsIgnoreCase("TIMESTAMP")) {
            // In the session's zone, the hour before the clocks go back reads like the next one.
            // MariaDB returns NULL for the zero timestamp, and MySQL returns 0.
            return "IF(%1$s IS NULL, NULL, COALESCE(UNIX_TIMESTAMP(%1$s), 0))".formatted(quoted);
        }
        if (modes.isoTimes() && column.typeName().equalsIgnoreCase("DATE")) {
            // Debezium passes text through that does not look like a date.
            return "IF(%2$s, CONCAT(%1$s, 'T'), %1$s)".formatted(quoted, invalidDays(quoted));
        }
        if (modes.isoTimes() && column.typeName().equalsIgnoreCase("DATETIME")) {
            // Debezium would move the times that the Gregorian reform or the broker's zone skips,
            // and those of the year 0, but passes ISO 8601 text through.
            String moved = movedDays(quoted) + " OR " + invalidDays(quoted);
            if (!skippedHours.isEmpty()) {
                moved +=
                        " OR DATE_FORMAT(%s, '%%Y-%%m-%%dT%%H:00') IN (%s)"
                                .formatted(quoted, skippedHours);
            }
            return "IF(%2$s, REPLACE(%1$s, ' ', 'T'), %1$s)".formatted(quoted, moved);
        }
        return modes.literals() && column.typeName().equalsIgnoreCase("YEAR")
                ? quoted + " + 0"
                : quoted;
    }

    /** Returns a condition for the days that the Gregorian reform skips, and for the year 0. */
    private static String movedDays(String quoted) {
        return "(%1$s >= '1582-10-05' AND %1$s < '1582-10-15') OR YEAR(%1$s) = 0".formatted(quoted);
    }

    /** Returns a condition for a zero month or day, and for a day after the end of its month. */
    private static String invalidDays(String quoted) {
        return "(DAY(%1$s) BETWEEN 1 AND DAY(LAST_DAY(%1$s))) IS NOT TRUE".formatted(quoted);
    }

    /**
     * Lists the hours that the broker's time zone skips when its clocks go forward, as SQL strings.
     */
    private static String skippedHours() {
        ZoneRules rules = ZoneId.systemDefault().getRules();
        var hours = new StringJoiner(",");
        ZoneOffsetTransition change = rules.nextTransition(Instant.MIN);
        while (change != null && change.getDateTimeBefore().getYear() <= LAST_YEAR) {
            for (LocalDateTime hour = change.getDateTimeBefore().truncatedTo(ChronoUnit.HOURS);
                    hour.isBefore(change.getDateTimeAfter());
                    hour = hour.plusHours(1)) {
                hours.add("'" + hour + "'");
            }
            change = rules.nextTransition(change.getInstant());
        }
        return hours.toString();
    }

    /**
     * The driver reads money as a double, and times in the broker's zone and the Julian calendar.
     */
    private String postgresCast(Column column) {
        return switch (column.nativeType()) {
            case PgOid.DATE, PgOid.TIMESTAMP, PgOid.TIMESTAMPTZ -> modes.isoTimes() ? "::text" : "";
            case PgOid.MONEY -> modes.literals() && modes.exactDecimals() ? "::numeric" : "";
            default -> "";
        };
    }
}
