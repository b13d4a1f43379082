// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.mapping;

import io.debezium.config.Configuration;
import io.debezium.config.Field;
import io.debezium.connector.mariadb.MariaDbConnectorConfig;
import io.debezium.connector.mongodb.MongoDbConnectorConfig;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.JournalSchemaHistory;
import io.mortise.connector.debezium.columns.ColumnModes;
import io.mortise.drivers.DriverCertificates;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.apache.kafka.common.config.ConfigValue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The connectors' settings: Debezium's under their original names, and this plugin's own. */
public final class SourceSettings {
    /** Whether keys and values include their schemas, as with Kafka Connect's JSON converter. */
    public static final String SCHEMAS = "schemas.enable";

    /** Whether a record's value is the row instead of the change event. */
    public static final String UNWRAP = "unwrap";

    /** The key of a MongoDB document is an object with its {@code _id}. */
    public static final String UNWRAP_KEY = "unwrap.key";

    /** The operations that are left out. If it is not set, a TRUNCATE is a gap. */
    public static final String SKIPPED = "skipped.operations";

    /** The number of the last warning that the operator has dealt with. */
    public static final String CLEARED = "warnings.cleared";

    private static final String UNCONVERTIBLE = "event.converting.failure.handling.mode";
    private static final String PREFIX = "topic.prefix";
    private static final String MYSQL_TLS = "database.ssl.mode";
    private static final String SNAPSHOT_MODE = "snapshot.mode";
    private static final String NEVER = "never";
    private static final String MONGODB_CAPTURE = "capture.mode";

    /**
     * The output formats that Debezium can read without loss. As startup options they override the
     * settings of the database and role, and apply to the replication connection too. The driver
     * sets DateStyle itself.
     */
    private static final String POSTGRES_OUTPUT =
            "-c extra_float_digits=3 -c IntervalStyle=postgres -c bytea_output=hex";

    /**
     * Overrides of Debezium's defaults that suit schemaless records and a single-process broker.
     */
    private static final Map<String, String> OTHER_DEFAULTS =
            Map.of(
                    "plugin.name",
                    "pgoutput",
                    "bigint.unsigned.handling.mode",
                    "precise",
                    "enable.time.adjuster",
                    "false",
                    "interval.handling.mode",
                    "string",
                    "time.precision.mode",
                    "isostring",
                    "extended.headers.enabled",
                    "false",
                    "max.queue.size.in.bytes",
                    "67108864");

    private SourceSettings() {}

    private static Field.Set fields(Database database) {
        return switch (database) {
            case POSTGRESQL -> PostgresConnectorConfig.ALL_FIELDS;
            // MySQL's fields cannot be loaded without its driver; only two differ from MariaDB's.
            case MYSQL, MARIADB -> MariaDbConnectorConfig.ALL_FIELDS;
            case MONGODB -> MongoDbConnectorConfig.ALL_FIELDS;
        };
    }

    /** Returns the settings in the order for a form, with the most important first. */
    public static List<Setting> of(Database database) {
        List<Field> fields = new ArrayList<>();
        fields(database).forEach(fields::add);
        fields.sort(Comparator.comparing(Field::importance));
        List<Setting> settings = new ArrayList<>();
        settings.add(
                Setting.text(PREFIX, "prefix of all topic names; the connector's name by default")
                        .in("Records"));
        settings.add(
                Setting.flag(UNWRAP, "write rows instead of change events (before, after, op)")
                        .orElse("false")
                        .in("Records"));
        settings.add(
                Setting.flag(SCHEMAS, "include the schema in each key and value")
                        .orElse("false")
                        .in("Records"));
        if (database == Database.MONGODB) {
            settings.add(
                    Setting.flag(
                                    UNWRAP_KEY,
                                    "with unwrap: write keys as {\"_id\": ...}, the form that sinks"
                                        + " need; by default true for a connector that starts with"
                                        + " unwrap")
                            .in("Records"));
        }
        for (Field field : fields) {
            String name = field.name();
            if (!name.equals(PREFIX)
                    && !name.equals(UNCONVERTIBLE)
                    && OfferedFields.contains(database, name)) {
                settings.add(setting(database, field));
            }
        }
        settings.add(
                Setting.text(
                                "column.mask.*",
                                "masks column values: with.N.chars, hash.NAME.with.salt.SALT")
                        .in("Filters"));
        settings.add(
                Setting.text("column.truncate.*", "truncates column values: to.N.chars")
                        .in("Filters"));
        if (database != Database.MONGODB) {
            settings.add(
                    Setting.text(
                                    UNCONVERTIBLE,
                                    "handling of a value that cannot be converted: stop (fail), or"
                                            + " write null with (warn) or without (skip) a warning")
                            .oneOf("fail", "warn", "skip")
                            .orElse("fail")
                            .in("Advanced"));
            settings.add(
                    Setting.integer(CLEARED, "clears the warnings in the status up to this number")
                            .in("Advanced"));
            settings.add(
                    Setting.text("driver.*", "properties of the JDBC driver").in("Connection"));
            settings.add(
                    Setting.text(
                                    "snapshot.select.statement.overrides.*",
                                    "snapshot query for a table")
                            .in("Snapshot"));
        }
        return settings;
    }

    private static Setting setting(Database database, Field field) {
        String name = field.name();
        String doc = String.valueOf(field.description());
        Setting setting =
                switch (field.type()) {
                    case BOOLEAN -> Setting.flag(name, doc);
                    case SHORT, INT, LONG -> Setting.integer(name, doc);
                    case LIST -> Setting.list(name, doc);
                    default -> Setting.text(name, doc);
                };
        if (field.type() == org.apache.kafka.common.config.ConfigDef.Type.PASSWORD) {
            setting = setting.hidden();
        }
        String[] choices =
                field.allowedValues().stream().map(String::valueOf).toArray(String[]::new);
        // Debezium applies its own defaults, some of which differ from those its fields declare.
        String value = OTHER_DEFAULTS.get(name);
        if (name.equals(MYSQL_TLS) && database == Database.MYSQL) {
            choices =
                    new String[] {
                        "disabled", "preferred", "required", "verify_ca", "verify_identity"
                    };
        } else if (name.equals("plugin.name")) {
            choices = new String[] {"pgoutput"};
        } else if (name.equals("time.precision.mode")) {
            // The plugin's converters of columns do not write Debezium's structured times.
            choices =
                    Stream.of(choices)
                            .filter(it -> !it.equals("structured"))
                            .toArray(String[]::new);
        } else if (name.equals(SNAPSHOT_MODE) && database.needsSchemaHistory()) {
            choices = Stream.concat(Stream.of(choices), Stream.of(NEVER)).toArray(String[]::new);
        }
        if (choices.length > 0) {
            setting = setting.oneOf(choices);
        }
        if (field.isRequired()) {
            setting = setting.need();
        } else if (value != null) {
            setting = setting.orElse(value);
        }
        return setting.in(heading(field.group().getGroup()));
    }

    private static String heading(Field.Group group) {
        return switch (group) {
            case CONNECTION,
                    CONNECTION_ADVANCED_SSL,
                    CONNECTION_ADVANCED,
                    CONNECTION_ADVANCED_REPLICATION,
                    CONNECTION_ADVANCED_PUBLICATION ->
                    "Connection";
            case FILTERS -> "Filters";
            case CONNECTOR_SNAPSHOT -> "Snapshot";
            case CONNECTOR, ADVANCED_HEARTBEAT, CONNECTOR_ADVANCED, ADVANCED, GENERIC -> "Advanced";
        };
    }

    /** Validates the settings as a whole, including Debezium's own checks. */
    public static List<SettingFault> validate(Database database, Settings settings) {
        List<SettingFault> faults = new ArrayList<>();
        Map<String, String> together = forDebezium(database, "x", settings);
        if (database == Database.MYSQL) {
            together.remove(MYSQL_TLS); // MariaDB's has other choices
        }
        String capture = settings.text(MONGODB_CAPTURE).toLowerCase(Locale.ROOT);
        if (settings.flag(UNWRAP) && !capture.isEmpty() && !capture.contains("update_full")) {
            faults.add(
                    new SettingFault(
                            MONGODB_CAPTURE,
                            "delivers updates without their document, which unwrap would turn into"
                                    + " deletions: use change_streams_update_full"));
        }
        if (settings.flag(UNWRAP_KEY) && !settings.flag(UNWRAP)) {
            faults.add(new SettingFault(UNWRAP_KEY, "needs " + UNWRAP + "=true"));
        }
        Configuration configuration = Configuration.from(together);
        for (ConfigValue value : configuration.validate(fields(database)).values()) {
            for (String message : value.errorMessages()) {
                faults.add(new SettingFault(value.name(), message));
            }
        }
        return faults;
    }

    /** Throws if the JDBC driver would read a commented-out PEM block. */
    public static void checkCertificates(Database database, Settings settings) {
        Map<String, String> properties = new HashMap<>();
        for (String prefix : List.of("database.", "driver.")) {
            settings.below(prefix)
                    .forEach(
                            (name, value) -> {
                                if (!value.isEmpty()) {
                                    properties.put(name, value);
                                }
                            });
        }
        if (database == Database.POSTGRESQL) {
            DriverCertificates.checkPostgres(properties);
        } else if (database == Database.MARIADB) {
            DriverCertificates.checkMariaDb(properties);
        }
    }

    /** Returns the configuration to pass to Debezium. */
    public static Map<String, String> forDebezium(
            Database database, String connector, Settings settings) {
        Map<String, String> all = new HashMap<>(settings.all());
        all.values().removeIf(String::isEmpty);
        all.putIfAbsent(PREFIX, connector);
        all.put("name", connector);
        all.put("errors.max.retries", "0"); // the broker retries, and shows that in the status
        all.put("connector.class", database.connectorClass());
        if (settings.flag(UNWRAP)) {
            all.put("tombstones.on.delete", "false"); // an unwrapped deletion is a tombstone
        }
        if (database != Database.MONGODB) {
            all.putIfAbsent(SKIPPED, "none");
            ColumnModes.install(all, database == Database.POSTGRESQL);
        }
        if (database == Database.POSTGRESQL) {
            all.merge("driver.options", POSTGRES_OUTPUT, (given, own) -> given + " " + own);
            // The driver would otherwise allocate any length that a row announces.
            all.putIfAbsent("driver.maxResultBuffer", "50percent");
            // Debezium's 10240 rows exceed that limit already if each has some tens of kilobytes.
            all.putIfAbsent("snapshot.fetch.size", "1000");
        }
        if (database == Database.MYSQL) {
            // A fetch size selects the binary protocol, in which Debezium misreads times. Without
            // one, the driver streams the rows one by one, which stays within any fetch size.
            all.remove("snapshot.fetch.size");
            // The default grammar misreads NATIONAL CHAR BINARY as bytes, and stored histories were
            // written with this one.
            all.put("ddl.parser.type", "legacy");
        }
        if (database.needsSchemaHistory()) {
            all.put("schema.history.internal", JournalSchemaHistory.class.getName());
            if (NEVER.equalsIgnoreCase(all.get(SNAPSHOT_MODE))) {
                streamWithoutSnapshot(all);
            }
        }
        return all;
    }

    /** Expresses the snapshot mode {@code never}, which Debezium no longer has by that name. */
    private static void streamWithoutSnapshot(Map<String, String> all) {
        String prefix = SNAPSHOT_MODE + ".configuration.based.";
        all.keySet().removeIf(name -> name.startsWith(prefix)); // Their default is false.
        all.put(SNAPSHOT_MODE, "configuration_based");
        all.put(prefix + "start.stream", "true");
    }

    /**
     * Returns true if no snapshot is taken, so that every record is written exactly once even after
     * a crash.
     */
    public static boolean copiesNothing(Settings settings) {
        String mode = settings.text(SNAPSHOT_MODE).toLowerCase(Locale.ROOT);
        return mode.equals("no_data");
    }
}
