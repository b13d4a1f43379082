// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The settings that decide which columns are converted. A column whose mode the user has changed is
 * left to Debezium.
 *
 * @param literals whether values are written without schemas, so that they can be any JSON
 * @param unknownAsText whether PostgreSQL types that Debezium does not know become text
 * @param placeholder the text for a value that an update does not contain
 */
public record ColumnModes(
        boolean literals,
        boolean isoTimes,
        boolean exactDecimals,
        boolean base64,
        boolean unknownAsText,
        String placeholder) {
    static final String PREFIX = "mortise";
    private static final List<String> NAMES =
            List.of(
                    "schemas.enable",
                    "time.precision.mode",
                    "decimal.handling.mode",
                    "binary.handling.mode",
                    "include.unknown.datatypes",
                    "unavailable.value.placeholder");

    /** Reads the settings as the user gave them. */
    public static ColumnModes of(Map<?, ?> settings) {
        return new ColumnModes(
                is(settings, "schemas.enable", "false"),
                is(settings, "time.precision.mode", "isostring"),
                is(settings, "decimal.handling.mode", "precise"),
                is(settings, "binary.handling.mode", "bytes"),
                !settings.containsKey("include.unknown.datatypes"),
                Objects.toString(
                        settings.get("unavailable.value.placeholder"),
                        "__debezium_unavailable_value"));
    }

    private static boolean is(Map<?, ?> settings, String name, String byDefault) {
        return Objects.toString(settings.get(name), byDefault).equalsIgnoreCase(byDefault);
    }

    /** Returns true if the settings for Debezium select {@link ExactSnapshotQuery}. */
    public static boolean hasExactQuery(Map<String, String> settings) {
        return PREFIX.equals(settings.get("snapshot.query.mode.custom.name"));
    }

    /** Adds the extensions of this package to the settings for Debezium. */
    public static void install(Map<String, String> settings, boolean postgres) {
        for (String name : NAMES) {
            if (settings.containsKey(name)) {
                settings.put(PREFIX + "." + name, settings.get(name));
            }
        }
        settings.merge("converters", PREFIX, (given, own) -> given + "," + own);
        settings.put(
                PREFIX + ".type",
                (postgres ? PostgresColumns.class : MySqlColumns.class).getName());
        if (postgres) {
            settings.putIfAbsent("include.unknown.datatypes", "true");
        }
        if (is(settings, "snapshot.query.mode", "select_all")) {
            settings.put("snapshot.query.mode", "custom");
            settings.put("snapshot.query.mode.custom.name", PREFIX);
        }
    }
}
