// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.tests.process.ChildProcess;
import io.netty.util.ResourceLeakDetector;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;

/** The handover of a third party's protocol that admits its clients through the kernel. */
@Tag("system")
@Timeout(120)
class AdmittedHandoverTest {
    /** Sends its version when the session opens, and for each message of the topic {@code news}. */
    private static final String SOURCE =
            """
            package toy;
            import io.mortise.spi.*;
            import io.mortise.spi.broker.*;
            import io.mortise.spi.protocol.*;
            import io.mortise.spi.security.*;
            import io.netty.buffer.*;
            import io.netty.channel.*;
            import java.util.*;
            public final class Toy implements ProtocolProvider, Protocol, ConnectionHandover {
                static final int VERSION = NUMBER;
                public Protocol start(ProtocolContext context) {
                    context.listen(new ListenerSpec("toy", 0, Detector.ANY, 5), Toy::accept);
                    return this;
                }
                static void accept(Connection connection) {
                    var handler = new Handler(connection.channel());
                    var news = new Subscription(new AddressFilter("news"), 0, false, false,
                            Subscription.RetainHandling.values()[0], 0);
                    connection.admit("id", new Admission(Principal.ANONYMOUS, Admission.UNLIMITED))
                            .openSession(new AdmittedClient.SessionOptions("id", true, 0, 1, null), handler,
                                    (session, refusal) -> {
                                        handler.session = session;
                                        session.start();
                                        session.subscribe(List.of(news), results -> handler.deliver(null));
                                    });
                }
                public Map<String, String> handoverTerms() { return Map.of(); }
                public String checkHandover(Map<String, String> terms) { return null; }
                public void prepareAdoption(EventLoop loop) { }
                public Exported export(Connection connection) {
                    Session session = connection.channel().pipeline().remove(Handler.class).session;
                    return new Exported(new byte[0], Unpooled.EMPTY_BUFFER, null, session, ClientQuota.NONE);
                }
                public void adopt(Connection connection, Exported exported) {
                    if (VERSION == 3) throw new IllegalStateException("a defective version");
                    var handler = new Handler(connection.channel());
                    handler.session = exported.session();
                    handler.session.rebind(handler);
                }
                public boolean ready() { return true; }
                public void drain(long timeoutNanos) { }
                public void close() { }
                static final class Handler extends SimpleChannelInboundHandler<ByteBuf> implements Receiver {
                    final Channel channel;
                    Session session;
                    Handler(Channel channel) { this.channel = channel; channel.pipeline().addLast(this); }
                    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) { }
                    public boolean deliver(Delivery delivery) {
                        channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {VERSION}));
                        return true;
                    }
                    public void flush() { }
                    public void release(int id) { }
                    public void publishable() { }
                    public void closed(Refusal reason) { channel.close(); }
                }
            }
            """;

    @Test
    void theSessionFollowsEachVersionUntilOneFailsToAdoptIt(@TempDir Path data) throws Exception {
        ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // It holds classes.
        try (var broker =
                EmbeddedBroker.builder(data).plugins("storage-segment", "protocol-mqtt").start()) {
            PluginHost host = broker.plugins();
            host.install(version(host, 1));
            try (var client = new Socket("127.0.0.1", broker.port("toy"))) {
                client.setSoTimeout(30_000);
                assertThat(client.getInputStream().read()).isEqualTo(1);

                assertThat(host.upgrade(version(host, 2)).note())
                        .as(() -> host.doctor().toString())
                        .isNull();
                ChildProcess.run(
                        "mosquitto_pub -h 127.0.0.1 -q 1 -t news -m x -p " + broker.port("mqtt"));
                assertThat(client.getInputStream().read()).isEqualTo(2);

                assertThatThrownBy(() -> host.upgrade(version(host, 3)))
                        .hasMessageContainingAll(
                                "a defective version",
                                "connections closed: 1",
                                "2.0.0 keeps running");
                assertThat(client.getInputStream().read()).isEqualTo(-1);
            }
            assertThat(host.stop("toy").note()).isNull();
            assertThat(Thread.getAllStackTraces().keySet())
                    .noneMatch(it -> it.getName().startsWith("mortise-toy-"));
            assertThat(host.doctor()).isEmpty();
        } finally {
            ResourceLeakDetector.setLevel(level);
        }
    }

    private static BundleFile version(PluginHost host, int number) throws IOException {
        byte[] jar =
                TestBundle.of("toy")
                        .version(number + ".0.0")
                        .imports("io.mortise.spi.security")
                        .provider("toy.Toy")
                        .source("toy.Toy", SOURCE.replace("NUMBER", Integer.toString(number)))
                        .bytes();
        return host.receive(new ByteArrayInputStream(jar));
    }
}
