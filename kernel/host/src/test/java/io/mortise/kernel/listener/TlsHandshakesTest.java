// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class TlsHandshakesTest {
    @Test
    void aLoopDoesOtherWorkBetweenTwoHandshakes() throws Exception {
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            EventLoop loop = loops.next();
            BlockingQueue<String> events = new LinkedBlockingQueue<>();
            loop.execute(
                    () -> {
                        for (String client : List.of("a", "b", "c")) {
                            var _ =
                                    TlsHandshakes.awaitTurn(loop, client)
                                            .addListener(
                                                    _ -> {
                                                        events.add(client);
                                                        loop.execute(() -> events.add("other"));
                                                    });
                        }
                    });

            List<String> order = new ArrayList<>();
            while (order.size() < 6) {
                order.add(events.poll(30, TimeUnit.SECONDS));
            }

            assertThat(order).containsExactly("a", "other", "b", "other", "c", "other");
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
