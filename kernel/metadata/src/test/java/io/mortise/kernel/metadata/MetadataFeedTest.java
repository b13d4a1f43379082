// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.netty.channel.embedded.EmbeddedChannel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A broker node changes the metadata while the active node does. A step takes a millisecond. */
final class MetadataFeedTest {
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final EmbeddedChannel near = new EmbeddedChannel();
    private final EmbeddedChannel far = new EmbeddedChannel();
    private final Metadata active;
    private final Metadata node;

    /** Commits an entry after two steps. */
    private final class DelayedLog implements MetadataLog {
        private @Nullable StateMachine machine;

        @Override
        public void start(StateMachine started) {
            machine = started;
        }

        @Override
        public CompletionStage<Void> propose(byte[] entry) {
            scheduler.schedule(() -> requireNonNull(machine).apply(entry), 2_000_000);
            return new CompletableFuture<>();
        }

        @Override
        public void snapshot() {}

        @Override
        public void close() {}
    }

    MetadataFeedTest() throws IOException {
        var random = new Random(1);
        var uplink = new Uplink(near.eventLoop());
        var followed = new FollowedMetadataLog(uplink);
        var stream = new NodeStream(near, () -> true);
        active = Metadata.open(new DelayedLog(), scheduler, random);
        var _ = active.raiseFeatureLevel(FeatureLevel.LATEST);
        run(3);
        node = Metadata.open(followed, scheduler, random);
        followed.follow(stream);
        uplink.use(stream);
        var _ = new MetadataFeed(active, new NodeStream(far, () -> true));
        run(2);
    }

    private void run(int steps) {
        for (int i = 0; i < steps; i++) {
            scheduler.advanceNanos(1_000_000);
            carry(near, far);
            carry(far, near);
        }
    }

    private static void carry(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }

    /** Allocates one block after the other, and collects their first ids. */
    private static void keepAllocating(Metadata on, List<Long> firsts) {
        var _ =
                on.allocateProducerIds()
                        .thenAccept(
                                block -> {
                                    firsts.add(block.first());
                                    keepAllocating(on, firsts);
                                });
    }

    @Test
    void aBrokerNodeGetsItsShareOfTheChanges() {
        List<Long> direct = new ArrayList<>();
        List<Long> forwarded = new ArrayList<>();
        keepAllocating(active, direct);
        keepAllocating(node, forwarded);

        run(500);

        assertThat(forwarded)
                .hasSizeGreaterThan(direct.size() / 3)
                .doesNotContainAnyElementsOf(direct);
        assertThat(direct).hasSizeGreaterThan(50);
    }

    @Test
    void aNodeThatHasNothingLeftToChangeEndsItsTurn() {
        var _ = active.nameCluster("first");
        CompletionStage<String> named = node.nameCluster("second");
        run(10);

        CompletionStage<?> next = active.allocateProducerIds();
        run(10);

        assertThat(named).isCompletedWithValue("first");
        assertThat(next.toCompletableFuture()).isCompleted();
    }

    @Test
    void theTurnOfASilentNodeEnds() {
        var _ = active.allocateProducerIds();
        var _ = node.allocateProducerIds();
        run(1);
        CompletableFuture<?> next = active.allocateProducerIds().toCompletableFuture();

        scheduler.advanceNanos(100_000_000);
        assertThat(next).isNotDone();

        scheduler.advanceNanos(200_000_000);
        assertThat(next).isCompleted();
    }
}
