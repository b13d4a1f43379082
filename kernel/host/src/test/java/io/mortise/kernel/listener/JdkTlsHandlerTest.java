// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;

class JdkTlsHandlerTest {
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private final EmbeddedChannel client = new EmbeddedChannel();
    private final EmbeddedChannel server = new EmbeddedChannel();

    /** Sends the ClientHello, whose task stays queued. */
    @BeforeEach
    void connect() throws IOException {
        try (InputStream certificate = getClass().getResourceAsStream("certificate.pem");
                InputStream key = getClass().getResourceAsStream("key.pem");
                InputStream trusted = getClass().getResourceAsStream("certificate.pem")) {
            var serving =
                    SslContextBuilder.forServer(certificate, key).sslProvider(SslProvider.JDK);
            server.pipeline()
                    .addLast(
                            new JdkTlsHandler(serving.build(), server, queued::add),
                            TlsFailures.INSTANCE);
            var trusting =
                    SslContextBuilder.forClient()
                            .sslProvider(SslProvider.JDK)
                            .endpointIdentificationAlgorithm(null)
                            .trustManager(trusted);
            client.pipeline().addLast(trusting.build().newHandler(client.alloc()));
        }
        transfer(client, server);
        assertThat(queued).hasSize(1);
    }

    @AfterEach
    void close() {
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
    }

    @Test
    void inputIsNotBufferedWithoutLimitWhileATaskIsQueued() {
        server.writeInbound(Unpooled.wrappedBuffer(new byte[TlsHandshakes.MAX_BUFFERED_BYTES]));
        assertThat(server.isActive()).isTrue();

        server.writeInbound(Unpooled.wrappedBuffer(new byte[1]));

        assertThat(server.isActive()).as("the invalid records were read").isFalse();
    }

    @Test
    void dataThatFollowsTheHandshakeAtOnceArrivesWhole() {
        queued.remove().run();
        server.runPendingTasks();
        transfer(server, client);
        byte[] sent = new byte[3 * TlsHandshakes.MAX_BUFFERED_BYTES];
        new Random(1).nextBytes(sent);

        client.writeOutbound(Unpooled.wrappedBuffer(sent));
        transfer(client, server);
        queued.forEach(Runnable::run);
        server.runPendingTasks();

        var received = new ByteArrayOutputStream();
        for (ByteBuf part = server.readInbound(); part != null; part = server.readInbound()) {
            received.writeBytes(ByteBufUtil.getBytes(part));
            part.release();
        }
        assertThat(received.toByteArray()).isEqualTo(sent);
    }

    private static void transfer(EmbeddedChannel from, EmbeddedChannel to) {
        for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
        }
    }
}
