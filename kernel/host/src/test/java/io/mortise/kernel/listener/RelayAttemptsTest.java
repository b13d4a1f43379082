// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAccumulator;

final class RelayAttemptsTest {
    private static final int LOOPS = 16;
    private static final int CLIENTS = 40;
    private static final int SLOTS = 8;
    private static final ListenerSettings FREE_PORT =
            new ListenerSettings(List.of("127.0.0.1"), 0, null, CLIENTS, null, 0);

    /** Answers no attempt. One fails when the relay closes its channel. */
    private static final class SilentNode implements RelayTarget {
        final Set<Channel> pending = ConcurrentHashMap.newKeySet();
        final LongAccumulator maxPending = new LongAccumulator(Math::max, 0);

        @Override
        public void connect(Channel channel, EventLoop loop, byte[] header, Callback callback) {
            var _ = loop.register(channel);
            pending.add(channel);
            maxPending.accumulate(pending.size());
            channel.closeFuture()
                    .addListener(
                            _ -> {
                                pending.remove(channel);
                                callback.failed("it closed the connection", true);
                            });
        }
    }

    private final FakeClock clock = new FakeClock();
    private final List<Socket> clients = new ArrayList<>();

    @AfterEach
    void closeClients() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    @Test
    void allEventLoopsShareTheSlotsAndWaitingClientsFollowTheActiveNode() throws IOException {
        var first = new SilentNode();
        var second = new SilentNode();
        try (var listeners =
                        new Listeners(
                                name -> Map.of(name, FREE_PORT),
                                (_, _) -> null,
                                clock,
                                new FakeScheduler(clock),
                                new TestMetrics());
                var relay = new ConnectionRelay(0, listeners, LOOPS)) {
            relay.listen(List.of(new ListenerSpec("echo", 0, Detector.ANY, 5)), Set.of());
            int port = listeners.endpoints().getFirst().port();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            Await.until("all clients wait", () -> relay.connections() == CLIENTS);

            relay.relayTo(first);
            Await.until("all slots are used", () -> first.pending.size() >= SLOTS);
            relay.relayTo(second);
            Await.until(
                    "the attempts have moved",
                    () -> first.pending.isEmpty() && second.pending.size() >= SLOTS);

            assertThat(first.maxPending.get()).isEqualTo(SLOTS);
            assertThat(second.maxPending.get()).isEqualTo(SLOTS);
        }
    }
}
