// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.columns;

import com.github.shyiko.mysql.binlog.event.Event;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.TransactionPayloadEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.TransactionPayloadEventDataDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.BufferSupplier;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Reads the transactions that MySQL compresses with {@code binlog_transaction_compression}. Unlike
 * Debezium's deserializer, it lets the caller choose the deserializers of the row events inside.
 */
final class CompressedTransactions extends TransactionPayloadEventDataDeserializer {
    /** Kafka's Zstandard codec takes the version of a record batch, but does not use it. */
    private static final byte BATCH_VERSION = 2;

    private final BiConsumer<EventDeserializer, Map<Long, TableMapEventData>> setRowDeserializers;

    /**
     * @param setRowDeserializers called for each transaction, with its deserializer and the map
     *     that will hold its tables
     */
    CompressedTransactions(
            BiConsumer<EventDeserializer, Map<Long, TableMapEventData>> setRowDeserializers) {
        this.setRowDeserializers = setRowDeserializers;
    }

    @Override
    public TransactionPayloadEventData deserialize(ByteArrayInputStream in) throws IOException {
        // Each header field is a type, a length and a value. The payload fills the rest.
        while (in.readPackedInteger() != OTW_PAYLOAD_HEADER_END_MARK) {
            in.skipNBytes(in.readPackedInteger());
        }
        var transaction = new TransactionPayloadEventData();
        transaction.setPayloadSize(in.available());
        transaction.setPayload(in.read(transaction.getPayloadSize()));
        try (InputStream events =
                Compression.zstd()
                        .build()
                        .wrapForInput(
                                ByteBuffer.wrap(transaction.getPayload()),
                                BATCH_VERSION,
                                BufferSupplier.NO_CACHING)) {
            transaction.setUncompressedEvents(readEvents(new ByteArrayInputStream(events)));
        }
        return transaction;
    }

    @SuppressWarnings("NonApiType") // TransactionPayloadEventData takes only an ArrayList.
    private ArrayList<Event> readEvents(ByteArrayInputStream in) throws IOException {
        var deserializer = new EventDeserializer();
        Map<Long, TableMapEventData> tables = new HashMap<>();
        setRowDeserializers.accept(deserializer, tables);
        var events = new ArrayList<Event>();
        for (Event event = deserializer.nextEvent(in);
                event != null;
                event = deserializer.nextEvent(in)) {
            if (event.getData() instanceof TableMapEventData table) {
                tables.put(table.getTableId(), table);
            }
            events.add(event);
        }
        return events;
    }
}
