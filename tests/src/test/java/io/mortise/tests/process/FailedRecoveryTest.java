// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** A broker that cannot recover its queues does not know which messages they still need. */
class FailedRecoveryTest {
    @TempDir private Path data;

    @Test
    void theBrokerIsNotReadyAndDeletesNoTopic() throws Exception {
        try (EmbeddedBroker broker = start()) {
            Topics topics = broker.broker().topics();
            topics.createAutomatically(TenantId.DEFAULT, "orders").toCompletableFuture().get();
            appendRecordOfALaterFormat(topics.find(TenantId.DEFAULT, "__mortise_queues"));
        }
        try (EmbeddedBroker broker = start()) {
            Health health = broker.administration().health();
            assertThat(health.ready()).isFalse();
            assertThat(health.waitingFor()).anyMatch(it -> it.contains("cannot be recovered"));
            Topics topics = broker.broker().topics();
            Topic orders = topics.find(TenantId.DEFAULT, "orders");
            assertThatThrownBy(
                            () -> topics.deleteIfUnneeded(orders.id()).toCompletableFuture().get())
                    .hasMessageContaining("have not been loaded");
        }
    }

    private EmbeddedBroker start() throws Exception {
        return EmbeddedBroker.builder(data).plugins("storage-segment").start();
    }

    private static void appendRecordOfALaterFormat(Topic log) throws Exception {
        ByteBuf batch = Unpooled.buffer();
        var builder = new BatchBuilder();
        builder.begin(batch);
        ByteBuf key = Unpooled.copiedBuffer("default/jobs", UTF_8);
        ByteBuf value = Unpooled.wrappedBuffer(new byte[] {0x7F});
        builder.append(System.currentTimeMillis(), key, value, Unpooled.EMPTY_BUFFER, 0);
        builder.finish();
        var durable = new CompletableFuture<Boolean>();
        var result =
                log.partition(0)
                        .append(
                                batch,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                Runnable::run,
                                refusal -> durable.complete(refusal == null));
        assertThat(result.refusal()).isNull();
        assertThat(durable.get()).isTrue();
    }
}
