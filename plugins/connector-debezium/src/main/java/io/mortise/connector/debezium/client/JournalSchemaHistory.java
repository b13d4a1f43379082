// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.document.Document;
import io.debezium.document.DocumentReader;
import io.debezium.document.DocumentWriter;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.relational.Tables;
import io.debezium.relational.ddl.DdlParser;
import io.debezium.relational.history.AbstractSchemaHistory;
import io.debezium.relational.history.HistoryRecord;
import io.debezium.relational.history.SchemaHistoryException;
import io.mortise.spi.connector.Journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Stores Debezium's history of table definitions in the broker's log. Debezium instantiates this
 * class by name, so a setting identifies its journal in {@link Journals}.
 */
public final class JournalSchemaHistory extends AbstractSchemaHistory {
    /** The setting that holds the journal's name in {@link Journals}. */
    public static final String JOURNAL = "schema.history.internal.journal";

    /** The replacements of statements that are about to be stored, by database and statement. */
    private final Map<List<String>, String> substitutes = new ConcurrentHashMap<>();

    private volatile Consumer<Tables> afterRecovery = _ -> {};

    /** Sets an action that receives the recovered definitions before Debezium uses them. */
    public void afterRecovery(Consumer<Tables> action) {
        afterRecovery = action;
    }

    /**
     * Stores another statement in place of one that cannot be parsed, because earlier releases stop
     * at such an entry.
     *
     * @param replacement empty if nothing needs to be stored
     */
    public void substitute(String database, String sql, String replacement) {
        substitutes.put(List.of(database, sql), replacement);
    }

    @Override
    public void recover(Offsets<?, ?> offsets, Tables tables, DdlParser parser)
            throws InterruptedException {
        super.recover(offsets, tables, parser);
        afterRecovery.accept(tables);
    }

    private Journal journal() {
        return Journals.get(config.getString(JOURNAL));
    }

    @Override
    protected void storeRecord(HistoryRecord record) {
        Document entry = record.document();
        String replacement =
                substitutes.remove(
                        List.of(
                                entry.getString(HistoryRecord.Fields.DATABASE_NAME, ""),
                                entry.getString(HistoryRecord.Fields.DDL_STATEMENTS, "")));
        if (replacement != null) {
            if (replacement.isEmpty()) {
                return;
            }
            entry.setString(HistoryRecord.Fields.DDL_STATEMENTS, replacement);
        }
        try {
            journal().append(DocumentWriter.defaultWriter().write(entry).getBytes(UTF_8));
        } catch (IOException e) {
            throw new SchemaHistoryException("cannot write a table definition to the history", e);
        }
    }

    @Override
    protected void recoverRecords(Consumer<HistoryRecord> records) {
        journal()
                .read(
                        entry -> {
                            try {
                                records.accept(
                                        new HistoryRecord(
                                                DocumentReader.defaultReader().read(entry)));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        });
    }

    @Override
    public boolean exists() {
        var any = new AtomicBoolean();
        journal().read(entry -> any.set(true));
        return any.get();
    }

    @Override
    public boolean storageExists() {
        return true;
    }
}
