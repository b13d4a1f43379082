// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.listener.DedicatedLoop;
import io.mortise.kernel.listener.RelayTarget;
import io.mortise.spi.testing.FreePorts;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

final class PeerRelayTargetTest {
    @Test
    void aFailedAttemptResolvesTheNameAgain() throws Exception {
        int port = FreePorts.next();
        var address = new AtomicReference<>(new InetSocketAddress("127.0.0.1", FreePorts.next()));
        var target = new PeerRelayTarget(1, address::get, Runnable::run, null);
        try (var _ = PeerLink.open("127.0.0.1", port, null);
                var loop = new DedicatedLoop("relay-test")) {
            address.set(new InetSocketAddress("127.0.0.1", port));

            assertThat(attempt(target, loop)).doesNotContain("does not serve clients");
            assertThat(attempt(target, loop)).contains("does not serve clients");
        }
    }

    private static String attempt(PeerRelayTarget target, DedicatedLoop loop) throws Exception {
        var outcome = new CompletableFuture<String>();
        var callback =
                new RelayTarget.Callback() {
                    @Override
                    public void connected() {
                        outcome.complete("connected");
                    }

                    @Override
                    public void failed(String why, boolean retriable) {
                        outcome.complete(why);
                    }
                };
        loop.eventLoop()
                .execute(
                        () ->
                                target.connect(
                                        loop.newClientChannel(),
                                        loop.eventLoop(),
                                        new byte[0],
                                        callback));
        return outcome.get(60, TimeUnit.SECONDS);
    }
}
