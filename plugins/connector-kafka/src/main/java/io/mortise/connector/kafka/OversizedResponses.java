// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import static io.mortise.connector.kafka.ConsumerFields.INTERNALS;
import static io.mortise.connector.kafka.ConsumerFields.field;
import static io.mortise.connector.kafka.ConsumerFields.get;

import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.Selector;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/**
 * Notices the responses that exceed a consumer's {@link AnswerLimit}. Kafka's consumer only logs
 * them, and repeats the request for ever. So this class takes the limit over, as the consumer's
 * source of buffers. Confined to the consumer's thread.
 */
final class OversizedResponses implements MemoryPool {
    private final int maxBytes;
    private final IntConsumer sizes;
    private int refusedBytes;

    private OversizedResponses(int maxBytes, IntConsumer sizes) {
        this.sizes = sizes;
        this.maxBytes = maxBytes;
    }

    /**
     * Observes a consumer of the classic group protocol that has not connected yet.
     *
     * @param sizes receives the size of each accepted response when it begins to arrive
     */
    static OversizedResponses of(KafkaConsumer<?, ?> consumer, IntConsumer sizes) {
        Object client =
                get(
                        field(INTERNALS + "ConsumerNetworkClient", "client"),
                        ConsumerFields.of(consumer, "client"));
        Object selector = get(field(NetworkClient.class.getName(), "selector"), client);
        Field limit = field(Selector.class.getName(), "maxReceiveSize");
        var responses = new OversizedResponses((Integer) get(limit, selector), sizes);
        ConsumerFields.set(field(Selector.class.getName(), "memoryPool"), selector, responses);
        ConsumerFields.set(limit, selector, NetworkReceive.UNLIMITED);
        return responses;
    }

    /** Returns the size of a response that was refused since the last call, or 0. */
    int takeRefusedBytes() {
        int bytes = refusedBytes;
        refusedBytes = 0;
        return bytes;
    }

    @Override
    public ByteBuffer tryAllocate(int sizeBytes) {
        if (sizeBytes > maxBytes) {
            refusedBytes = sizeBytes;
            throw new InvalidReceiveException(
                    "a response of " + sizeBytes + " bytes exceeds the limit of " + maxBytes);
        }
        sizes.accept(sizeBytes);
        return ByteBuffer.allocate(sizeBytes);
    }

    @Override
    public void release(ByteBuffer previouslyAllocated) {
        // The buffers are not pooled.
    }

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
