// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.queue.QueueDelivery;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The record that reports an undeliverable record in a dead-letter topic.
 *
 * @param context the headers of KIP-1191 that identify the original record
 * @param original null if its content is not copied
 */
record DeadLetter(List<Header> context, @Nullable Record original) {
    /** Copies what it needs from the borrowed delivery. */
    static DeadLetter of(String group, String topic, QueueDelivery delivery, boolean copy) {
        String message =
                switch (Objects.requireNonNull(delivery.death())) {
                    case REJECTED -> "A consumer rejected the record.";
                    case DELIVERY_LIMIT -> "The record reached the delivery count limit.";
                    default -> "The record expired.";
                };
        return new DeadLetter(
                List.of(
                        header("topic", topic),
                        header("partition", delivery.partition()),
                        header("offset", delivery.stored().offset()),
                        header("group", group),
                        header("message", message)),
                copy ? decode(delivery) : null);
    }

    private static Header header(String name, Object value) {
        return new RecordHeader("__dlq.errors." + name, value.toString().getBytes(UTF_8));
    }

    private static Record decode(QueueDelivery delivery) {
        var batch = new AcquiredBatches(false);
        batch.add(0, 0, Objects.requireNonNull(delivery.recordFields()), (short) 1);
        return batch.build().records().iterator().next();
    }

    /** Returns a batch that holds this letter. It is on the heap and needs no release. */
    ByteBuf toBatch(long timestampMillis) {
        List<Header> headers =
                new ArrayList<>(original == null ? List.of() : List.of(original.headers()));
        headers.addAll(context);
        var record =
                new SimpleRecord(
                        timestampMillis,
                        original == null ? null : original.key(),
                        original == null ? null : original.value(),
                        headers.toArray(Header[]::new));
        return Unpooled.wrappedBuffer(MemoryRecords.withRecords(Compression.NONE, record).buffer());
    }
}
