// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import io.mortise.connector.http.client.Webhook;
import io.mortise.connector.http.client.WebhookResponse;
import io.mortise.mapping.RecordMappingException;
import io.mortise.spi.connector.RecordTarget.Part;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/** The request format and the error conventions of the server that a sink task writes to. */
interface Destination {
    /** The size at which a request to a database is sent. InfluxDB 3 accepts 10 MB by default. */
    int FULL_REQUEST_BYTES = 8 << 20;

    /** Returns the settings for the {@link Webhook} that sends the requests. */
    Settings clientSettings();

    /**
     * Returns the bytes that represent a record in a request.
     *
     * @throws RecordMappingException if the server could never store the record unchanged
     */
    byte[] encode(SinkRecord record) throws RecordMappingException;

    /** Returns true if a request with this many encoded bytes must not take another record. */
    default boolean isFull(long bytes) {
        return bytes >= FULL_REQUEST_BYTES;
    }

    /**
     * Asks the server for what {@link #encode} needs. Called before each batch.
     *
     * @return the response if it has failed, or null
     */
    default @Nullable WebhookResponse prepare(Webhook client) throws Exception {
        return null;
    }

    /** Called when the task stops, which it does after every failure. */
    default void disconnected() {}

    /** Returns true if a repeated record only overwrites itself. */
    default boolean isIdempotent() {
        return false;
    }

    /** Sends one request. Another thread may prepare and encode the next batch meanwhile. */
    WebhookResponse send(Webhook client, List<Part> rows) throws Exception;

    /** Returns a body that has each row on its own line. */
    static byte[] lines(List<Part> rows) {
        int length = 0;
        for (Part row : rows) {
            length += row.bytes().length + 1;
        }
        ByteBuffer body = ByteBuffer.allocate(length);
        for (Part row : rows) {
            body.put(row.bytes()).put((byte) '\n');
        }
        return body.array();
    }
}
