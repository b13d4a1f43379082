// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Origin;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

/** Writes as a Kafka producer does, whose batches have no order stamp. */
final class KafkaRecords {
    private KafkaRecords() {}

    static void append(Partition log, String key, @Nullable String value) {
        ByteBuf batch = Unpooled.buffer();
        BatchBuilder builder = new BatchBuilder();
        builder.begin(batch, 0);
        ByteBuf bytes = value == null ? null : Unpooled.copiedBuffer(value, UTF_8);
        byte[] name = key.getBytes(UTF_8);
        builder.append(1, name, 0, name.length, bytes, Unpooled.EMPTY_BUFFER, 0);
        builder.finish();
        log.append(batch, -1, Origin.CLIENT, AckLevel.SEQUENCED, Runnable::run, null);
    }
}
