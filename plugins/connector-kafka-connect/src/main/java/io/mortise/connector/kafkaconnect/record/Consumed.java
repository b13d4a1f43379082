// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.record;

import io.mortise.spi.connector.SinkRecord;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;

import java.util.Optional;

/**
 * A sink record of the broker as a Kafka consumer record. A replayed dead letter has its original
 * topic.
 */
public final class Consumed extends ConsumerRecord<byte[], byte[]> {
    private final SinkRecord source;

    public Consumed(SinkRecord source) {
        super(
                source.origin(),
                source.partition(),
                source.offset(),
                source.timestampMillis(),
                TimestampType.CREATE_TIME,
                sizeOf(source.key()),
                sizeOf(source.value()),
                source.key(),
                source.value(),
                headers(source),
                Optional.empty());
        this.source = source;
    }

    private static int sizeOf(byte @org.jspecify.annotations.Nullable [] bytes) {
        return bytes == null ? NULL_SIZE : bytes.length;
    }

    private static RecordHeaders headers(SinkRecord source) {
        var headers = new RecordHeaders();
        source.headers().forEach(header -> headers.add(header.name(), header.value()));
        return headers;
    }

    /** Returns the broker's record that this one was created from. */
    public SinkRecord source() {
        return source;
    }
}
