// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import io.mortise.connector.mongodb.client.Clients;
import io.mortise.mapping.KeyConflicts;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Settings of the sink, named as in MongoDB's own connector for Kafka where they mean the same. */
public final class SinkSettings {
    public static final String DATABASE = "database";
    public static final String COLLECTION = "collection";
    static final String ID_STRATEGY = "document.id.strategy";
    static final String ID_FIELDS = "document.id.fields";
    static final String WRITE_MODE = "writemodel.strategy";
    static final String DELETES = "delete.on.null.values";
    static final String CAPTURE = "change.data.capture.handler";
    static final String DATE_FIELDS = "date.fields";
    static final String SOURCE_TYPES = "source.types";
    static final String TIMESTAMP_TYPE = "timestamp.type";

    static final String BY_POSITION = "position";
    static final String BY_KEY = "key";
    static final String BY_FIELDS = "fields";

    static final String REPLACE = "replace";
    static final String UPDATE = "update";
    static final String INSERT = "insert";

    static final String NO_CAPTURE = "none";
    static final String DEBEZIUM = "debezium";
    static final String MONGODB = "mongodb";

    /** Characters that the name of a database cannot have. */
    private static final String NOT_IN_A_DATABASE = "/\\. \"$*<>:|?";

    private SinkSettings() {}

    public static List<Setting> all() {
        return List.of(
                Clients.URI,
                TrustedCertificates.SETTING,
                Setting.text(DATABASE, "The database to write to.").need().in(Clients.GROUP),
                Setting.text(
                                COLLECTION,
                                "The collection to write to; ${topic} stands for the record's"
                                        + " topic. It is created if it is missing.")
                        .orElse("${topic}")
                        .in("Documents"),
                Setting.text(
                                ID_STRATEGY,
                                "The source of a document's _id: the value's own _id or else topic,"
                                    + " partition and offset (position), the record's key (key), or"
                                    + " fields of the value (fields).")
                        .oneOf(BY_POSITION, BY_KEY, BY_FIELDS)
                        .orElse(BY_POSITION)
                        .in("Documents"),
                Setting.list(
                                ID_FIELDS,
                                "The field or fields that form the _id; a.b is the nested field b"
                                        + " of a. In an _id of several fields it is named a_b, so"
                                        + " a.b,a_b is refused.")
                        .onlyIf(ID_STRATEGY + "=" + BY_FIELDS)
                        .in("Documents"),
                KeyConflicts.SETTING.in("Documents"),
                Setting.text(
                                WRITE_MODE,
                                "How to handle an existing document: replace it, update the"
                                        + " record's fields in it, or keep it and reject the record"
                                        + " (insert).")
                        .oneOf(REPLACE, UPDATE, INSERT)
                        .orElse(REPLACE)
                        .in("Documents"),
                Setting.flag(
                                DELETES,
                                "A record without a value deletes the document of its key. Needs"
                                        + " document.id.strategy=key.")
                        .orElse("false")
                        .in("Documents"),
                Setting.list(
                                DATE_FIELDS,
                                "Fields to store as dates, given as ISO 8601 text, or milliseconds"
                                    + " since 1970. Text without a zone is UTC. Dates are truncated"
                                    + " to milliseconds.")
                        .in("Documents"),
                Setting.flag(
                                SOURCE_TYPES,
                                "Stores dates, decimals, binary values and JSON from a"
                                        + " database source with the matching BSON types.")
                        .orElse("true")
                        .in("Documents"),
                Setting.text(
                                TIMESTAMP_TYPE,
                                "How a timestamp from a database source is stored: as a date,"
                                    + " truncated to milliseconds; as exact text; or mixed, as text"
                                    + " only if a date would lose digits. The default is date, or"
                                    + " mixed if the connector ran on release 0.5.0 or earlier.")
                        .oneOf("date", "text", "mixed")
                        .in("Documents"),
                Setting.text(
                                CAPTURE,
                                "Applies records as change events from another database, in"
                                        + " the format of Debezium or of MongoDB's change streams.")
                        .oneOf(NO_CAPTURE, DEBEZIUM, MONGODB)
                        .orElse(NO_CAPTURE)
                        .in("Changes"));
    }

    /** Validates the settings and their combinations, and returns the errors. */
    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(Clients.faults(settings));
        if (settings.text(DATABASE).chars().anyMatch(it -> NOT_IN_A_DATABASE.indexOf(it) >= 0)) {
            faults.add(
                    new SettingFault(
                            DATABASE,
                            "must not contain spaces or any of " + NOT_IN_A_DATABASE.strip()));
        }
        String collection = settings.text(COLLECTION).replace("${topic}", "");
        if (collection.contains("$") || collection.startsWith("system.")) {
            faults.add(
                    new SettingFault(
                            COLLECTION,
                            "must not contain $, except in ${topic}, or begin with system."));
        }
        if (settings.has(TIMESTAMP_TYPE) && !settings.flag(SOURCE_TYPES)) {
            faults.add(new SettingFault(TIMESTAMP_TYPE, "needs " + SOURCE_TYPES + "=true"));
        }
        String strategy = settings.text(ID_STRATEGY);
        if (strategy.equals(BY_FIELDS) && settings.list(ID_FIELDS).isEmpty()) {
            faults.add(
                    new SettingFault(ID_FIELDS, "is needed with " + ID_STRATEGY + "=" + BY_FIELDS));
        }
        if (strategy.equals(BY_FIELDS)) {
            faults.addAll(collisions(settings.list(ID_FIELDS)));
        }
        if (settings.flag(DELETES)
                && !strategy.equals(BY_KEY)
                && settings.text(CAPTURE).equals(NO_CAPTURE)) {
            faults.add(
                    new SettingFault(
                            DELETES,
                            "needs "
                                    + ID_STRATEGY
                                    + "="
                                    + BY_KEY
                                    + ": a record without a value identifies its document only"
                                    + " by its key"));
        }
        return faults;
    }

    private static List<SettingFault> collisions(List<String> idFields) {
        Map<String, String> byName = new HashMap<>();
        for (String field : idFields) {
            String other = byName.put(nameInId(field), field);
            if (other != null && !other.equals(field)) {
                return List.of(
                        new SettingFault(
                                ID_FIELDS,
                                "has %s and %s, which would both be named %s in the _id; rename one with a transform"
                                        .formatted(other, field, nameInId(field))));
            }
        }
        return List.of();
    }

    /** Returns the name that a field has in an {@code _id} of several fields. */
    static String nameInId(String field) {
        return field.replace('.', '_');
    }

    static TimestampType timestampType(Settings settings, TimestampType defaultType) {
        return settings.has(TIMESTAMP_TYPE)
                ? TimestampType.valueOf(settings.text(TIMESTAMP_TYPE).toUpperCase(Locale.ROOT))
                : defaultType;
    }

    /** Returns true unless the sink only inserts. */
    public static boolean replaces(Settings settings) {
        return !settings.text(WRITE_MODE).equals(INSERT)
                || settings.flag(DELETES)
                || !settings.text(CAPTURE).equals(NO_CAPTURE);
    }

    /** Returns true if a document without an id gets one that contains its offset. */
    public static boolean idsFromPositions(Settings settings) {
        return settings.text(ID_STRATEGY).equals(BY_POSITION);
    }

    /** Returns true if ids are made of fields of the value. */
    public static boolean idsFromFields(Settings settings) {
        return settings.text(ID_STRATEGY).equals(BY_FIELDS);
    }

    /** Returns true if a tombstone deletes its document. */
    public static boolean deletes(Settings settings) {
        return settings.flag(DELETES);
    }
}
