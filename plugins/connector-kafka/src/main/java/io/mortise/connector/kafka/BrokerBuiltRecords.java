// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafka;

import static io.mortise.connector.kafka.ConsumerFields.INTERNALS;
import static io.mortise.connector.kafka.ConsumerFields.field;
import static io.mortise.connector.kafka.ConsumerFields.get;

import io.mortise.spi.record.BatchHeader;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the consumed records whose batches a Mortise source has built, and whose {@code m.*}
 * headers therefore did not come from a client. Kafka's consumer does not show the attributes of a
 * batch, so this deserializer reads them from the consumer's private fields. Confined to the
 * consumer's thread.
 */
final class BrokerBuiltRecords {

    private static final int ATTRIBUTES_INDEX = 21;

    private final Field fetchBuffer = field(INTERNALS + "AbstractFetch", "fetchBuffer");
    private final Field currentFetch = field(INTERNALS + "FetchBuffer", "nextInLineFetch");
    private final Field currentBatch = field(INTERNALS + "CompletedFetch", "currentBatch");
    private final Field batchBytes =
            field("org.apache.kafka.common.record.internal.DefaultRecordBatch", "buffer");

    /** A record's headers are the only part of it that a deserializer sees. */
    private final Set<Headers> found = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Predicate<Headers> wanted;
    private @Nullable Object buffer;

    /** Looks only for the records whose headers pass a test. */
    BrokerBuiltRecords(Predicate<Headers> wanted) {
        this.wanted = wanted;
    }

    /** Returns the codec of the batch whose record is being deserialized. */
    CompressionType currentCodec() {
        return ((RecordBatch) get(currentBatch, get(currentFetch, buffer))).compressionType();
    }

    private boolean isCurrentBatchBuilt() {
        Object batch = get(currentBatch, get(currentFetch, buffer));
        return batchBytes.getDeclaringClass().isInstance(batch)
                && (((ByteBuffer) get(batchBytes, batch)).getShort(ATTRIBUTES_INDEX)
                                & BatchHeader.BROKER_BUILT)
                        != 0;
    }

    /** Copies a key or value, and notes its record. A broker builds no record that lacks both. */
    class Deserializer extends ByteArrayDeserializer {
        @Override
        public byte[] deserialize(String topic, Headers headers, ByteBuffer data) {
            if (wanted.test(headers) && isCurrentBatchBuilt()) {
                found.add(headers);
            }
            return super.deserialize(topic, headers, data);
        }
    }

    /** Begins to observe a consumer of the classic group protocol that has these deserializers. */
    void observe(KafkaConsumer<?, ?> consumer) {
        buffer = get(fetchBuffer, ConsumerFields.of(consumer, "fetcher"));
    }

    boolean contains(ConsumerRecord<?, ?> record) {
        return found.contains(record.headers());
    }

    /** Forgets the records so far. */
    void clear() {
        found.clear();
    }
}
