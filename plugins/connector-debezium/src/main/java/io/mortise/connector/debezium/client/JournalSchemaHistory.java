// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.debezium.document.DocumentReader;
import io.debezium.document.DocumentWriter;
import io.debezium.relational.history.AbstractSchemaHistory;
import io.debezium.relational.history.HistoryRecord;
import io.debezium.relational.history.SchemaHistoryException;
import io.mortise.spi.connector.Journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Stores Debezium's history of table definitions in the broker's log. Debezium instantiates this
 * class by name, so a setting identifies its journal in {@link Journals}.
 */
public final class JournalSchemaHistory extends AbstractSchemaHistory {
    /** The setting that holds the journal's name in {@link Journals}. */
    public static final String JOURNAL = "schema.history.internal.journal";

    private Journal journal() {
        return Journals.get(config.getString(JOURNAL));
    }

    @Override
    protected void storeRecord(HistoryRecord record) {
        try {
            journal()
                    .append(
                            DocumentWriter.defaultWriter()
                                    .write(record.document())
                                    .getBytes(UTF_8));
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
