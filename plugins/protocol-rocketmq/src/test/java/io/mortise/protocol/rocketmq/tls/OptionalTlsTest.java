// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

final class OptionalTlsTest {
    private final List<Runnable> background = new ArrayList<>();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @BeforeEach
    void accept() {
        new OptionalTls(background::add).add(channel, null);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void aPlainClientDoesNotWait() {
        assertThat(receive(new byte[] {0})).isTrue();
        assertThat(background).isEmpty();
    }

    @Test
    void theEventLoopDoesNotGenerateTheCertificate() {
        assertThat(receive(new byte[] {0x16})).isFalse();
        assertThat(receive(new byte[] {3, 3})).isFalse();

        assertThat(channel.pipeline().get(SslHandler.class)).isNull();
        assertThat(background).hasSize(1);
    }

    @Test
    void aWaitingClientThatSendsTooMuchIsClosed() {
        receive(new byte[] {0x16});
        receive(new byte[(128 << 10) - 1]);
        assertThat(channel.isActive()).isTrue();

        receive(new byte[1]);

        assertThat(channel.isActive()).isFalse();
    }

    /** Returns true if any bytes have reached the protocol. */
    private boolean receive(byte[] bytes) {
        return channel.writeInbound(Unpooled.wrappedBuffer(bytes));
    }
}
