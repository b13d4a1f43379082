// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.source;

import com.mongodb.client.model.changestream.FullDocument;
import com.mongodb.client.model.changestream.FullDocumentBeforeChange;

import io.mortise.connector.mongodb.client.Clients;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;

import java.util.ArrayList;
import java.util.List;

/**
 * Settings of the source, named as in MongoDB's own connector for Kafka where they mean the same.
 */
final class SourceSettings {
    static final String DATABASE = "database";
    static final String COLLECTION = "collection";
    static final String TOPIC = "topic";
    static final String STARTUP = "startup.mode";
    static final String COPY = "copy_existing";
    static final String DOCUMENT_ONLY = "publish.full.document.only";
    static final String FORMAT = "output.json.formatter";
    private static final String PIPELINE = "pipeline";
    private static final String DOCUMENT = "change.stream.full.document";
    private static final String BEFORE = "change.stream.full.document.before.change";
    private static final String WHAT = "What to read";
    private static final String RECORDS = "Records";

    private SourceSettings() {}

    static List<Setting> all() {
        return List.of(
                Clients.URI,
                TrustedCertificates.SETTING,
                Setting.text(DATABASE, "The database to read; all of them if not set.").in(WHAT),
                Setting.text(COLLECTION, "The collection to read; all of them if not set.")
                        .in(WHAT),
                Setting.text(
                                STARTUP,
                                "Where a new connector starts: with the changes from now on"
                                        + " (latest), or with a copy of the existing documents"
                                        + " (copy_existing). Changes during the copy are delivered"
                                        + " after it, even if it contains them.")
                        .oneOf("latest", COPY)
                        .orElse("latest")
                        .in(WHAT),
                Setting.text(
                                PIPELINE,
                                "Aggregation stages to apply to change events, as a JSON array:"
                                    + " [{\"$match\": {\"operationType\": \"insert\"}}]. They must"
                                    + " not change the event's _id.")
                        .in(WHAT),
                Setting.text(
                                TOPIC,
                                "The topic for records; ${database} and ${collection} are those of"
                                    + " the document. Characters that are invalid in a topic name"
                                    + " become _.")
                        .orElse("${database}.${collection}")
                        .in(RECORDS),
                Setting.flag(
                                DOCUMENT_ONLY,
                                "Records contain only the document instead of the change event; a"
                                        + " deletion is a record without a value. The default of"
                                        + " change.stream.full.document is then updateLookup.")
                        .orElse("false")
                        .in(RECORDS),
                Setting.text(
                                DOCUMENT,
                                "Whether update events include the whole document: as it is"
                                        + " when the event is read (updateLookup), or as the update"
                                        + " left it, from the collection's pre- and post-images.")
                        .oneOf("default", "updateLookup", "whenAvailable", "required")
                        .orElse("default")
                        .in(RECORDS),
                Setting.text(
                                BEFORE,
                                "Whether events include the document as it was before the"
                                        + " change, from the collection's pre- and post-images.")
                        .oneOf("off", "whenAvailable", "required")
                        .orElse("off")
                        .in(RECORDS),
                Setting.text(
                                FORMAT,
                                "How types that JSON does not have are written: as relaxed or as"
                                    + " canonical extended JSON, or as plain text (simplified),"
                                    + " which loses the types of dates, ids, decimals and binary"
                                    + " values, and keeps only the seconds of timestamps.")
                        .oneOf("relaxed", "extended", "simplified")
                        .orElse("relaxed")
                        .in(RECORDS));
    }

    static List<SettingFault> faults(Settings settings) {
        List<SettingFault> faults = new ArrayList<>(Clients.faults(settings));
        if (settings.has(COLLECTION) && !settings.has(DATABASE)) {
            faults.add(new SettingFault(DATABASE, "is needed with " + COLLECTION));
        }
        try {
            pipeline(settings);
        } catch (JsonParseException | org.bson.BsonInvalidOperationException e) {
            faults.add(new SettingFault(PIPELINE, "must be a JSON array of stages"));
        }
        return faults;
    }

    static List<BsonDocument> pipeline(Settings settings) {
        String text = settings.has(PIPELINE) ? settings.text(PIPELINE) : "[]";
        return BsonArray.parse(text).stream().map(BsonValue::asDocument).toList();
    }

    static FullDocument fullDocument(Settings settings) {
        String wanted = settings.text(DOCUMENT);
        return wanted.equals("default") && settings.flag(DOCUMENT_ONLY)
                ? FullDocument.UPDATE_LOOKUP
                : FullDocument.fromString(wanted);
    }

    static FullDocumentBeforeChange before(Settings settings) {
        return FullDocumentBeforeChange.fromString(settings.text(BEFORE));
    }
}
