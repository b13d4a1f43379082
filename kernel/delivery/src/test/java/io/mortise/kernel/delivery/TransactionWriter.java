// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AppendCallback;
import io.mortise.spi.broker.Partition.AppendResult;
import io.mortise.spi.broker.Partition.Origin;
import io.mortise.spi.broker.Partition.TransactionEnd;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Writes transactions into any partition, as the broker's own producers do. */
public final class TransactionWriter {
    private TransactionWriter() {}

    /** A batch of the producer's transaction, which it begins if need be. */
    public static AppendResult write(
            Partition log,
            long producerId,
            String key,
            List<String> values,
            int qos,
            long nowMillis,
            @Nullable AppendCallback durable) {
        ByteBuf headers = Unpooled.buffer();
        HeaderEncoder.write(headers, HeaderNames.QOS, new byte[] {(byte) qos});
        ByteBuf batch = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(batch, BatchFormat.TRANSACTIONAL | BatchFormat.BROKER_BUILT);
        for (String value : values) {
            builder.append(nowMillis, bytes(key), bytes(value), headers.duplicate(), 1);
        }
        builder.finish(producerId, (short) 0);
        return log.append(batch, -1, Origin.BROKER, AckLevel.DURABLE, Runnable::run, durable);
    }

    /** The same at QoS 1, into a partition that takes it. */
    public static void write(Partition log, long producerId, String key, String... values) {
        assertThat(write(log, producerId, key, List.of(values), 1, 1, null).refusal()).isNull();
    }

    /** Appends the marker. */
    public static AppendResult end(
            Partition log, long producerId, boolean commit, @Nullable AppendCallback durable) {
        var end = new TransactionEnd(producerId, (short) 0, commit, 0, 0);
        return log.endTransaction(end, -1, AckLevel.DURABLE, Runnable::run, durable);
    }

    /** The same into a partition that takes it. */
    public static void end(Partition log, long producerId, boolean commit) {
        assertThat(end(log, producerId, commit, null).refusal()).isNull();
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, UTF_8);
    }
}
