// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.opensearch.mapping;

import io.mortise.connector.opensearch.client.Cluster;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.util.ArrayList;
import java.util.List;

/** Settings of the sink. */
public final class SinkSettings {
    static final String INDEX = "index";
    static final String STRATEGY = "document.id.strategy";
    static final String BY_KEY = "key";
    static final String METHOD = "write.method";
    static final String INSERT = "insert";
    static final String UPSERT = "upsert";
    static final String DATA_STREAM = "data_stream";
    static final String DELETES = "delete.on.null.values";
    static final String MISSING_FIELDS = "missing.fields";
    private static final String DOCUMENTS = "Documents";

    private SinkSettings() {}

    public static List<Setting> all() {
        List<Setting> all = new ArrayList<>(Cluster.settings());
        all.addAll(
                List.of(
                        Setting.text(
                                        INDEX,
                                        "The index name, converted to lower case. It"
                                                + " may contain ${topic}, and ${date} or"
                                                + " ${date:yyyy-MM} for the record's time in"
                                                + " UTC.")
                                .orElse("${topic}")
                                .in(DOCUMENTS),
                        Setting.text(
                                        STRATEGY,
                                        "The source of a document's _id: topic,"
                                                + " partition and offset (position), or the"
                                                + " record's key.")
                                .oneOf("position", BY_KEY)
                                .orElse("position")
                                .in(DOCUMENTS),
                        Setting.text(
                                        METHOD,
                                        "insert replaces the document, upsert updates"
                                                + " the fields that the record contains,"
                                                + " data_stream appends to a data stream.")
                                .oneOf(INSERT, UPSERT, DATA_STREAM)
                                .orElse(INSERT)
                                .in(DOCUMENTS),
                        Setting.text(
                                        MISSING_FIELDS,
                                        "Whether an upsert keeps the fields that a record lacks."
                                                + " auto deletes them if the record is a replaced"
                                                + " document.")
                                .oneOf("auto", "keep")
                                .orElse("auto")
                                .onlyIf(METHOD + "=" + UPSERT)
                                .in(DOCUMENTS),
                        Setting.flag(
                                        DELETES,
                                        "A record without a value deletes the document of its key.")
                                .orElse("false")
                                .in(DOCUMENTS)));
        return all;
    }

    /** Returns the errors in the settings, including invalid combinations. */
    public static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(Cluster.faults(settings));
        try {
            new IndexPattern(settings.text(INDEX));
        } catch (IllegalArgumentException e) {
            faults.add(new SettingFault(INDEX, String.valueOf(e.getMessage())));
        }
        boolean byKey = settings.text(STRATEGY).equals(BY_KEY);
        boolean stream = settings.text(METHOD).equals(DATA_STREAM);
        if (stream && byKey) {
            faults.add(
                    new SettingFault(
                            STRATEGY,
                            "must be position: a data stream keeps every record of a key"));
        }
        if (settings.flag(DELETES) && (!byKey || stream)) {
            faults.add(
                    new SettingFault(
                            DELETES, "needs " + STRATEGY + "=" + BY_KEY + " and no data stream"));
        }
        return faults;
    }

    /** Returns true if records are appended to a data stream, where duplicates are possible. */
    public static boolean appends(Settings settings) {
        return settings.text(METHOD).equals(DATA_STREAM);
    }

    /** Returns true if the record's key is the document ID. */
    public static boolean byKey(Settings settings) {
        return settings.text(STRATEGY).equals(BY_KEY);
    }

    /** Returns true if a tombstone deletes its document. */
    public static boolean deletes(Settings settings) {
        return settings.flag(DELETES);
    }

    /** Returns true if documents are replaced according to their external versions. */
    public static boolean inserts(Settings settings) {
        return !appends(settings) && !settings.text(METHOD).equals(UPSERT);
    }
}
