// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.BrokerHello.Answer;
import io.mortise.kernel.cluster.BrokerHello.Outcome;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.cluster.peer.PeerLink.StreamAnswer;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.Refusal;
import io.mortise.spi.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A broker node's link against a member that only answers its requests for a stream. */
@Tag("system")
final class ActiveNodeLinkTest implements ActiveNodeLink.Client {
    private static final Answer ACCEPTED = new Answer(Outcome.ACCEPTED, "", 100, 1, 10, List.of());

    private final AtomicInteger streams = new AtomicInteger();
    private final AtomicInteger recoveringAnswers = new AtomicInteger();
    private volatile @Nullable Refusal cutOff;

    @Test
    @Timeout(180)
    void aNodeKeepsItsClientsWhileAnElectedMemberRecovers() throws Exception {
        int port = FreePorts.range(2);
        var scheduler = new VirtualThreadScheduler("link-test");
        try (var member = PeerLink.open("127.0.0.1", port + 1, null);
                var link =
                        new ActiveNodeLink(
                                List.of(new Peer(0, "127.0.0.1", port)),
                                null,
                                new BrokerHello("", false, "1.0", 1, false),
                                scheduler,
                                new Random(1))) {
            member.serveStreams(_ -> CompletableFuture.completedFuture(answer()));
            link.start(this);

            // A node asks once in each tick, and gives up after 30 s without such answers.
            while (cutOff == null
                    && recoveringAnswers.get() < 33 * ActiveNodeLink.TICKS_PER_SECOND) {
                TimeUnit.MILLISECONDS.sleep(ActiveNodeLink.TICK_MILLIS);
            }

            assertThat(streams).hasValue(1);
            assertThat(cutOff).isNull();
            assertThat(link.problem()).contains("it is recovering the sessions");
        } finally {
            scheduler.close();
        }
    }

    private StreamAnswer answer() {
        if (streams.get() == 0) {
            return new StreamAnswer(NodeJson.encode(ACCEPTED), it -> it.unsafe().closeForcibly());
        }
        recoveringAnswers.incrementAndGet();
        return new StreamAnswer(NodeJson.encode(Answer.RECOVERING), null);
    }

    @Override
    public void connected(NodeStream stream, ActiveNodeLink.Active active) {
        streams.incrementAndGet();
    }

    @Override
    public void cutOff(Refusal why) {
        cutOff = why;
    }

    @Override
    public void activeHeap(boolean full) {}

    @Override
    public BrokerLeases.Report report() {
        return new BrokerLeases.Report(true, 0, 0, 0, List.of());
    }
}
