// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.WriteModel;

import io.mortise.mapping.KeyConflicts;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;

import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/** Maps records to MongoDB writes according to the sink's settings. */
public final class DocumentMapper {
    private static final Logger LOG = LoggerFactory.getLogger(DocumentMapper.class);

    private final TaskContext context;
    private final Settings settings;
    private final FieldTypes.Reader reader = new FieldTypes.Reader();
    private final TypedValues typedValues;
    private final KeyConflicts conflicts;
    private final boolean typed;
    private final String strategy;
    private final String mode;
    private final String capture;
    private final List<String> idFields;
    private final List<String> dateFields;

    /**
     * Creates a mapper.
     *
     * @param defaultTimestampType applies unless the settings name a type
     */
    public DocumentMapper(TaskContext context, TimestampType defaultTimestampType) {
        this.context = context;
        this.settings = context.settings();
        this.typedValues =
                new TypedValues(SinkSettings.timestampType(settings, defaultTimestampType));
        this.conflicts = new KeyConflicts(context, LOG::warn);
        this.typed = settings.flag(SinkSettings.SOURCE_TYPES);
        this.strategy = settings.text(SinkSettings.ID_STRATEGY);
        this.mode = settings.text(SinkSettings.WRITE_MODE);
        this.capture = settings.text(SinkSettings.CAPTURE);
        this.idFields = settings.list(SinkSettings.ID_FIELDS);
        this.dateFields = settings.list(SinkSettings.DATE_FIELDS);
    }

    /** Returns the number of timestamps that {@link #map} has truncated to milliseconds so far. */
    public long truncatedTimestamps() {
        return typedValues.truncated();
    }

    /**
     * Maps a record. An invalid record yields a write with a rejection reason, not an exception.
     */
    public Write map(SinkRecord source) {
        String collection =
                settings.text(SinkSettings.COLLECTION).replace("${topic}", source.origin());
        var write = new Write(source, collection, null, null, null);
        FieldTypes types = reader.read(source.headers());
        try {
            return switch (capture) {
                case SinkSettings.DEBEZIUM -> {
                    FieldTypes rowTypes = types.below("after");
                    yield write.with(
                            DebeziumEvents.write(
                                    source,
                                    rowTypes,
                                    conflicts,
                                    row -> {
                                        convertDates(row);
                                        applyTypes(row, rowTypes);
                                    }));
                }
                case SinkSettings.MONGODB ->
                        write.with(
                                ChangeEvents.write(
                                        source, typed ? types : FieldTypes.NONE, typedValues));
                default -> source.value() == null ? deletion(write) : document(write, types);
            };
        } catch (RecordMappingException | BsonInvalidOperationException e) {
            return write.refused(String.valueOf(e.getMessage()));
        }
    }

    private Write deletion(Write write) throws RecordMappingException {
        if (!settings.flag(SinkSettings.DELETES)) {
            throw new RecordMappingException(
                    "the record has no value; "
                            + SinkSettings.DELETES
                            + "=true deletes the document of its key");
        }
        return write.with(new DeleteOneModel<>(Documents.byId(Keys.id(write.source()))));
    }

    private void convertDates(BsonDocument document) throws RecordMappingException {
        for (String field : dateFields) {
            Dates.convert(document, field);
        }
    }

    private void applyTypes(BsonDocument document, FieldTypes types) {
        if (typed) {
            typedValues.apply(document, types);
        }
    }

    private boolean isJsonColumn(FieldTypes types, String field) {
        FieldType type = typed ? types.topLevel().get(field) : null;
        return type != null && type.kind() == FieldType.Kind.JSON;
    }

    private Write document(Write write, FieldTypes types) throws RecordMappingException {
        BsonDocument document =
                JsonToBson.document(write.source().value(), field -> isJsonColumn(types, field));
        boolean partial = TypedValues.removeUnchanged(document, types);
        convertDates(document);
        if (strategy.equals(SinkSettings.BY_POSITION) && !document.containsKey(Documents.ID)) {
            applyTypes(document, types);
            return generated(write, document);
        }
        BsonValue id =
                switch (strategy) {
                    case SinkSettings.BY_KEY -> Keys.id(write.source());
                    case SinkSettings.BY_FIELDS -> fields(document);
                    default -> document.get(Documents.ID);
                };
        Documents.checkOwnId(write.source(), id, document, conflicts);
        // Types are applied after the id is taken, so that they never change which document is
        // meant.
        boolean ownId = id.equals(document.get(Documents.ID));
        applyTypes(document, types);
        if (ownId) {
            id = document.get(Documents.ID);
        }
        if (partial && !mode.equals(SinkSettings.INSERT)) {
            return write.with(Documents.updateExisting(id, document));
        }
        return write.with(
                switch (mode) {
                    case SinkSettings.INSERT -> Documents.insert(id, document);
                    case SinkSettings.UPDATE -> Documents.update(id, document);
                    default -> Documents.replace(id, document);
                });
    }

    /**
     * Inserts a document with an id generated from the record's position, and falls back to a
     * replacement if it exists. An insert costs the server less than half as much and rarely fails.
     */
    private Write generated(Write write, BsonDocument document) throws RecordMappingException {
        SinkRecord source = write.source();
        var id =
                new BsonString(
                        context.qualifiedTopic(source.topic())
                                + "#"
                                + source.partition()
                                + "#"
                                + source.offset());
        if (Documents.hasZeroTimestamp(document)) {
            return write.with(Documents.replace(id, document));
        }
        WriteModel<BsonDocument> insert = Documents.insert(id, document);
        return new Write(source, write.collection(), insert, Documents.replace(id, document), null);
    }

    private BsonValue fields(BsonDocument document) throws RecordMappingException {
        if (idFields.size() == 1) {
            return field(document, idFields.getFirst());
        }
        var id = new BsonDocument();
        for (String field : idFields) {
            id.put(SinkSettings.nameInId(field), field(document, field));
        }
        return id;
    }

    private static BsonValue field(BsonDocument document, String path)
            throws RecordMappingException {
        BsonValue found = document.get(path);
        int dot = path.indexOf('.');
        if (found == null
                && dot > 0
                && document.get(path.substring(0, dot)) instanceof BsonDocument inner) {
            return field(inner, path.substring(dot + 1));
        }
        if (found == null) {
            throw new RecordMappingException(
                    "it has no field '" + path + "', which " + SinkSettings.ID_FIELDS + " names");
        }
        return found;
    }
}
