// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.state.LogScan;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds or creates the log of held messages, and replays it. */
final class HeldLogLoader {
    static final String TOPIC = LogHost.HELD_TOPIC;

    private static final Logger LOG = LoggerFactory.getLogger(HeldLogLoader.class);
    private static final Map<String, String> CONFIGS =
            Map.of(
                    "durability", "DISK",
                    "cleanup.policy", "compact",
                    "delete.retention.ms", "600000",
                    "segment.bytes", "16777216",
                    "max.message.bytes", "104857600");

    private final HeldState state;
    private @Nullable Refusal unreadable;

    /** The state that was replayed from the log under one leader epoch. */
    record Opened(Partition partition, int epoch, HeldState state) {}

    private HeldLogLoader(Topics topics) {
        state = new HeldState(new HeldIndex(id -> tenantOf(topics.find(id))));
    }

    private static @Nullable TenantId tenantOf(@Nullable Topic topic) {
        return topic == null ? null : topic.tenant();
    }

    /**
     * Opens and replays the log. The stage fails with a {@link RefusedException}, whose reason is
     * UNSUPPORTED if a retry cannot succeed.
     */
    static CompletionStage<Opened> open(DeliveryServices services) {
        Topic found = services.topics().find(TenantId.DEFAULT, TOPIC);
        CompletionStage<Topic> there =
                found != null
                        ? CompletableFuture.completedFuture(found)
                        : services.topics()
                                .create(new TopicSpec(TenantId.DEFAULT, TOPIC, 1, CONFIGS, true));
        return there.thenCompose(
                topic ->
                        topic.opened()
                                .thenCompose(
                                        _ ->
                                                new HeldLogLoader(services.topics())
                                                        .read(services, topic)));
    }

    private CompletionStage<Opened> read(DeliveryServices services, Topic topic) {
        Partition partition = topic.partition(0);
        if (partition == null) {
            throw new RefusedException(Reason.NOT_READY, TOPIC + " is not open");
        }
        int epoch = partition.leaderEpoch();
        var opened = new CompletableFuture<Opened>();
        new LogScan(
                        partition,
                        services.scheduler(),
                        0,
                        (key, value, _, offset) ->
                                replay(Objects.requireNonNull(key), value, offset),
                        (from, to) ->
                                LOG.error(
                                        "{}: offsets {} to {} are damaged; the delayed or"
                                                + " uncommitted messages stored there are lost, and"
                                                + " other messages may be appended twice",
                                        TOPIC,
                                        from,
                                        to - 1),
                        failed -> {
                            Refusal refusal = unreadable != null ? unreadable : failed;
                            if (refusal == null) {
                                opened.complete(new Opened(partition, epoch, state));
                            } else {
                                opened.completeExceptionally(refusal.asException());
                            }
                        })
                .start();
        return opened;
    }

    private void replay(String key, @Nullable ByteBuf value, long offset) {
        try {
            state.replay(key, value, offset);
        } catch (IllegalArgumentException e) {
            unreadable = new Refusal(Reason.UNSUPPORTED, TOPIC + ": " + e.getMessage());
        }
    }
}
