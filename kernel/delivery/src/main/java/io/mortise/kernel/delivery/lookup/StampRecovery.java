// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.lookup;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.read.BlockingCursor;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Keeps stamps increasing across a restart during which the wall clock was set back. If any log has
 * a timestamp in the future, the clock is advanced beyond the last batch of every log.
 */
public final class StampRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(StampRecovery.class);

    private StampRecovery() {}

    /**
     * Waits until each log has opened or failed to open, and then recovers the clock. Readers that
     * started earlier would treat a log that is still opening as unavailable.
     */
    public static CompletionStage<Void> run(
            DeliveryServices services, Collection<? extends Topic> topics) {
        return CompletableFuture.allOf(
                        topics.stream()
                                .map(it -> it.opened().toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(() -> recover(services, topics), services.scheduler()::execute);
    }

    private static void recover(DeliveryServices services, Collection<? extends Topic> topics) {
        List<Partition> logs =
                topics.stream()
                        .filter(topic -> !topic.internal())
                        .flatMap(
                                topic ->
                                        IntStream.range(0, topic.partitionCount())
                                                .mapToObj(topic::partition))
                        .filter(log -> log != null && log.highWatermark() > log.localStartOffset())
                        .toList();
        if (logs.stream()
                .anyMatch(log -> log.maxTimestampMillis() > services.clock().wallMillis())) {
            logs.forEach(log -> services.order().advanceTo(lastStamp(services, log)));
        }
    }

    private static long lastStamp(DeliveryServices services, Partition log) {
        var cursor =
                new BlockingCursor(
                        log,
                        Visibility.COMMITTED,
                        services.scheduler(),
                        log.highWatermark() - 1,
                        1,
                        (_, _) -> {});
        cursor.keepStubs();
        try (FetchedBatches batches = cursor.read()) {
            if (batches.sizeInBytes() == 0) {
                return OrderStamp.NONE;
            }
            ByteBuf batch = ((FetchedBatches.Memory) batches.parts().getFirst()).bytes();
            return OrderStamp.ofBatch(batch, batch.readerIndex());
        } catch (RefusedException e) {
            LOG.warn(
                    "Cannot read the last batch of {}. If the clock was set back, new messages may"
                            + " overtake its backlog: {}",
                    log,
                    e.getMessage());
            return OrderStamp.NONE;
        }
    }
}
