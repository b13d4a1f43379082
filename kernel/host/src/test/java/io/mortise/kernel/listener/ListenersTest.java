// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.Detector.Detection;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.TestMetrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

class ListenersTest {
    private static final ListenerSettings FREE_PORT =
            new ListenerSettings(List.of("127.0.0.1"), 0, null, 10, null, 0);

    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private final TestMetrics metrics = new TestMetrics();
    private final Map<String, ListenerSettings> settings = new HashMap<>();
    private final BlockingQueue<Connection> accepted = new LinkedBlockingQueue<>();
    private BindRule rule = (listener, address) -> null;
    private Listeners listeners;

    @BeforeEach
    void open() {
        listeners =
                new Listeners(
                        name -> Map.of(name, settings.getOrDefault(name, FREE_PORT)),
                        (name, address) -> rule.check(name, address),
                        clock,
                        scheduler,
                        metrics);
    }

    @AfterEach
    void close() {
        listeners.close();
    }

    @Test
    void closesWhoSaysNothingInTimeAndKeepsWhoDid() throws Exception {
        try (var plugin = plugin("echo");
                Registration listening = echo(plugin, "echo", Detector.ANY)) {
            assertThat(listening).isNotNull();
            try (Socket silent = connect("echo");
                    Socket speaking = connect("echo")) {
                assertThat(answer(speaking, "a")).isEqualTo("echo:a");
                scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(4));
                assertThat(answer(speaking, "b")).isEqualTo("echo:b");
                scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(3));
                assertThat(silent.getInputStream().read()).isEqualTo(-1);
                assertThat(answer(speaking, "c")).isEqualTo("echo:c");
                assertThat(metrics.count("mortise_listener_overdue_total")).isEqualTo(1);
            }
        }
    }

    @Test
    void aRelayNamesAnActiveNodeThatDoesNotAnswer() throws Exception {
        var silent =
                new RelayTarget() {
                    @Override
                    public void connect(
                            Channel channel, EventLoop loop, byte[] header, Callback callback) {
                        var _ = loop.register(channel);
                    }

                    @Override
                    public String toString() {
                        return "node 2";
                    }
                };
        var options = new ConnectionRelay.AdminOptions(new byte[0], why -> why.getBytes(UTF_8));
        try (var plugin = plugin("admin");
                var relay = new ConnectionRelay(0, listeners, 2)) {
            plugin.listen(new ListenerSpec("admin", 0, Detector.ANY, 5), accepted::add);
            relay.relayTo(silent);
            try (Socket socket = connect("admin")) {
                socket.setSoTimeout(60_000);
                Connection connection = accepted.take();
                connection
                        .channel()
                        .eventLoop()
                        .execute(
                                () ->
                                        relay.takeOver(
                                                connection,
                                                Unpooled.copiedBuffer("GET", UTF_8),
                                                options));
                assertThat(socket.getInputStream().readAllBytes())
                        .asString()
                        .isEqualTo("the active node 2 has not answered in time");
            }
        }
    }

    @Test
    void theBrokersOwnWorkIsNoSilence() throws Exception {
        try (var plugin = plugin("slow")) {
            var working = new LinkedBlockingQueue<Connection>();
            plugin.listen(
                    new ListenerSpec("slow", 0, Detector.ANY, 5),
                    connection ->
                            connection.channel().pipeline().addLast(stopping(working, connection)));
            try (Socket socket = connect("slow")) {
                socket.getOutputStream().write('a');
                Connection connection = working.poll(5, TimeUnit.SECONDS);
                assertThat(connection).isNotNull();
                for (int i = 0; i < 5; i++) {
                    scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(6));
                    awaitReads(connection);
                }
                assertThat(connection.channel().isActive()).isTrue();
                assertThat(metrics.count("mortise_listener_overdue_total")).isZero();
                connection.channel().config().setAutoRead(true); // now it is the client's turn
                scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(6));
                assertThat(readsEnd(socket)).isTrue();
            }
        }
    }

    @Test
    void whatABusyLoopHasNotReadIsNoSilence() throws Exception {
        try (var plugin = plugin("echo")) {
            echo(plugin, "echo", Detector.ANY);
            try (Socket socket = connect("echo")) {
                Connection connection = accepted.poll(5, TimeUnit.SECONDS);
                assertThat(connection).isNotNull();
                var stuck = new CountDownLatch(1);
                connection.channel().eventLoop().execute(() -> awaitQuietly(stuck));
                socket.getOutputStream().write('a');
                scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(6));
                stuck.countDown();
                assertThat(socket.getInputStream().readNBytes(6)).asString().isEqualTo("echo:a");
            }
        }
    }

    @Test
    void whoIsStillSendingReadsTheLastWord() throws Exception {
        try (var plugin = plugin("bye")) {
            plugin.listen(
                    new ListenerSpec("bye", 0, Detector.ANY, 5),
                    connection -> connection.channel().pipeline().addLast(new Bye()));
            try (Socket socket = connect("bye")) {
                for (int i = 0; i < 100; i++) {
                    socket.getOutputStream().write(new byte[10_000]);
                }
                assertThat(socket.getInputStream().readAllBytes()).asString().startsWith("bye");
            }
        }
    }

    @Test
    void closesOneConnectionTooMany() throws Exception {
        settings.put("echo", new ListenerSettings(List.of("127.0.0.1"), 0, null, 2, null, 0));
        try (var plugin = plugin("echo")) {
            echo(plugin, "echo", Detector.ANY);
            try (Socket one = connect("echo");
                    Socket two = connect("echo")) {
                assertThat(answer(one, "a")).isEqualTo("echo:a");
                assertThat(answer(two, "b")).isEqualTo("echo:b");
                try (Socket three = connect("echo")) {
                    assertThat(readsEnd(three)).isTrue();
                    assertThat(metrics.gauge("mortise_listener_connections")).isEqualTo(2);
                }
                assertThat(answer(one, "c")).isEqualTo("echo:c");
            }
        }
    }

    /** Whoever came first: MQTT beside the administration's HTTP. */
    @Test
    void whoTakesEverythingGetsWhatNobodyKnows() throws Exception {
        try (var any = plugin("any");
                var known = plugin("known")) {
            echo(any, "any", Detector.ANY);
            var same = new ListenerSettings(List.of("127.0.0.1"), port("any"), null, 10, null, 0);
            settings.put("known", same);
            settings.put("other", same);
            echo(
                    known,
                    "known",
                    bytes ->
                            bytes.getByte(bytes.readerIndex()) != 'k'
                                    ? Detection.NO_MATCH
                                    : bytes.readableBytes() < 2
                                            ? Detection.NEED_MORE
                                            : Detection.MATCH);
            try (Socket one = connect("any");
                    Socket two = connect("any")) {
                assertThat(answer(one, "x")).isEqualTo("any:x");
                two.getOutputStream().write('k');
                two.getOutputStream().write('2');
                assertThat(two.getInputStream().readNBytes(8)).asString().isEqualTo("known:k2");
            }
            assertThatThrownBy(() -> echo(known, "other", Detector.ANY))
                    .hasMessageContaining("is that of listener 'any'")
                    .hasMessageContaining("change listeners.other.port");
        }
    }

    @Test
    void firstBytesChooseBetweenPluginsOnOnePort() throws Exception {
        try (var upper = plugin("upper");
                var lower = plugin("lower")) {
            echo(upper, "upper", firstByte('A', 'Z'));
            int port = port("upper");
            settings.put(
                    "lower", new ListenerSettings(List.of("127.0.0.1"), port, null, 10, null, 0));
            echo(lower, "lower", firstByte('a', 'z'));
            assertThat(port("lower")).isEqualTo(port);
            try (Socket big = connect("upper");
                    Socket small = connect("upper");
                    Socket neither = connect("upper")) {
                assertThat(answer(big, "Q")).isEqualTo("upper:Q");
                assertThat(answer(small, "q")).isEqualTo("lower:q");
                neither.getOutputStream().write('7');
                assertThat(readsEnd(neither)).isTrue();
                assertThat(answer(small, "Z")).isEqualTo("lower:Z");
            }
            assertThat(threadOf("lower")).startsWith("mortise-lower-");
        }
    }

    @Test
    void nothingStandsInTheWayOfPlainBytes() throws Exception {
        try (var plugin = plugin("echo")) {
            echo(plugin, "echo", Detector.ANY);
            try (Socket socket = connect("echo")) {
                assertThat(answer(socket, "a")).isEqualTo("echo:a");
                assertThat(accepted.take().channel().pipeline().toMap().values())
                        .hasExactlyElementsOfTypes(LingeringClose.class, Echo.class);
            }
        }
    }

    @Test
    void speaksTls() throws Exception {
        settings.put("echo", new ListenerSettings(List.of("127.0.0.1"), 0, tls(), 10, null, 0));
        try (var plugin = plugin("echo")) {
            echo(plugin, "echo", Detector.ANY);
            try (Socket socket =
                    trusting().getSocketFactory().createSocket("127.0.0.1", port("echo"))) {
                assertThat(answer(socket, "s")).isEqualTo("echo:s");
            }
            Connection connection = accepted.poll(5, TimeUnit.SECONDS);
            assertThat(connection).isNotNull();
            assertThat(connection.encrypted()).isTrue();
        }
    }

    @Test
    void boringSslServesAPortWithoutClientCertificates() throws Exception {
        settings.put("echo", new ListenerSettings(List.of("127.0.0.1"), 0, tls(), 10, null, 0));
        try (var plugin = plugin("echo")) {
            echo(plugin, "echo", Detector.ANY);
            try (Socket silent = connect("echo");
                    Socket client =
                            trusting().getSocketFactory().createSocket("127.0.0.1", port("echo"))) {
                assertThat(answer(client, "a")).isEqualTo("echo:a");
                assertThat(accepted.take().channel().pipeline().get(SslHandler.class).engine())
                        .isInstanceOf(OpenSslEngine.class);

                scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(7));
                assertThat(readsEnd(silent)).isTrue();
            }
        }
    }

    @Test
    void aSlowHandshakeOfTheJdkDelaysNoOtherConnectionOfItsLoop() throws Exception {
        String certificate = resource("certificate.pem");
        var pem = new ListenerSettings.Pem(certificate, resource("key.pem"), certificate);
        var verifying = new ListenerSettings.Tls(() -> pem, false, null);
        settings.put("slow", new ListenerSettings(List.of("127.0.0.1"), 0, verifying, 10, null, 0));
        var begun = new CompletableFuture<Void>();
        var mayEnd = new CompletableFuture<String>();
        try (var plugin = plugin("echo")) {
            echo(plugin, "echo", Detector.ANY);
            plugin.listen(
                    new ListenerSpec("slow", 0, Detector.ANY, 5),
                    connection ->
                            connection
                                    .channel()
                                    .pipeline()
                                    .get(SslHandler.class)
                                    .engine()
                                    .setHandshakeApplicationProtocolSelector(
                                            (_, _) -> {
                                                begun.complete(null);
                                                return mayEnd.join();
                                            }));
            try (Socket connected = connect("echo");
                    var slow =
                            (SSLSocket)
                                    trusting()
                                            .getSocketFactory()
                                            .createSocket("127.0.0.1", port("slow"))) {
                SSLParameters parameters = slow.getSSLParameters();
                parameters.setApplicationProtocols(new String[] {"test"});
                slow.setSSLParameters(parameters);
                var handshake = new FutureTask<>(() -> slow.getSession().isValid());
                Thread.startVirtualThread(handshake);
                begun.get(30, TimeUnit.SECONDS);

                assertThat(answer(connected, "a")).isEqualTo("echo:a");

                mayEnd.complete("test");
                assertThat(handshake.get(30, TimeUnit.SECONDS)).isTrue();
            } finally {
                mayEnd.complete("test");
            }
        }
    }

    @Test
    void whoSpeaksNoTlsIsNoFailureOfThePlugin() throws Exception {
        settings.put("echo", new ListenerSettings(List.of("127.0.0.1"), 0, tls(), 10, null, 0));
        try (var plugin = plugin("echo")) {
            var failures = new LinkedBlockingQueue<Throwable>();
            plugin.listen(
                    new ListenerSpec("echo", 0, Detector.ANY, 5),
                    connection ->
                            connection
                                    .channel()
                                    .pipeline()
                                    .addLast(
                                            new ChannelInboundHandlerAdapter() {
                                                @Override
                                                public void exceptionCaught(
                                                        ChannelHandlerContext ctx,
                                                        Throwable cause) {
                                                    failures.add(cause);
                                                    ctx.close();
                                                }
                                            }));
            try (Socket socket = connect("echo")) {
                socket.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
                while (socket.getInputStream().read() >= 0) {
                    // an alert, then the end
                }
            }
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void readsLittleFromStrangers() throws Exception {
        try (var plugin = plugin("echo")) {
            var sizes = new LinkedBlockingQueue<Integer>();
            plugin.listen(
                    new ListenerSpec("echo", 0, Detector.ANY, 5),
                    connection -> connection.channel().pipeline().addLast(measuring(sizes)));
            try (Socket socket = connect("echo")) {
                socket.getOutputStream().write(new byte[4_000]);
                int seen = 0;
                while (seen < 4_000) {
                    Integer size = sizes.poll(5, TimeUnit.SECONDS);
                    assertThat(size).isNotNull().isLessThanOrEqualTo(1_024);
                    seen += size;
                }
            }
        }
    }

    @Test
    void namesALoopThatIsStuck() throws Exception {
        try (var plugin = plugin("echo")) {
            var stuck = new CountDownLatch(1);
            var release = new CountDownLatch(1);
            echo(plugin, "echo", Detector.ANY);
            try (Socket socket = connect("echo")) {
                assertThat(answer(socket, "a")).isEqualTo("echo:a");
                Connection connection = accepted.poll(5, TimeUnit.SECONDS);
                assertThat(connection).isNotNull();
                connection
                        .channel()
                        .eventLoop()
                        .execute(
                                () -> {
                                    stuck.countDown();
                                    awaitQuietly(release);
                                });
                assertThat(stuck.await(5, TimeUnit.SECONDS)).isTrue();
                scheduler.advanceNanos(TimeUnit.MILLISECONDS.toNanos(100));
                assertThat(listeners.stalls()).isZero();
                scheduler.advanceNanos(TimeUnit.MILLISECONDS.toNanos(200));
                assertThat(listeners.stalls()).isEqualTo(1);
                release.countDown();
                assertThat(answer(socket, "b")).isEqualTo("echo:b");
            }
        }
    }

    @Test
    void aRuleMayForbidAnAddress() {
        rule =
                (listener, address) ->
                        new Refusal(Reason.INVALID_CONFIG, "not " + address.getHostAddress());
        try (var plugin = plugin("echo")) {
            assertThatThrownBy(() -> echo(plugin, "echo", Detector.ANY))
                    .hasMessageContaining("not 127.0.0.1");
            assertThat(listeners.endpoints()).isEmpty();
        }
    }

    @Test
    void aListenerBelongsToOnePlugin() {
        try (var one = plugin("one");
                var two = plugin("two")) {
            echo(one, "echo", Detector.ANY);
            assertThatThrownBy(() -> echo(two, "echo", Detector.ANY))
                    .hasMessageContaining("belongs to plugin 'one'");
        }
    }

    private PluginListeners plugin(String id) {
        return listeners.open(id, 1, ListenersTest.class.getClassLoader());
    }

    private Registration echo(PluginListeners plugin, String listener, Detector detector) {
        return plugin.listen(
                new ListenerSpec(listener, 0, detector, 5),
                connection -> {
                    accepted.add(connection);
                    connection.channel().pipeline().addLast(new Echo(connection, listener));
                });
    }

    private int port(String listener) {
        return listeners.endpoints().stream()
                .filter(endpoint -> endpoint.listener().equals(listener))
                .findFirst()
                .orElseThrow()
                .port();
    }

    private Socket connect(String listener) throws IOException {
        var socket = new Socket("127.0.0.1", port(listener));
        socket.setSoTimeout(10_000);
        return socket;
    }

    private static String answer(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
        var answer = new StringBuilder();
        while (!answer.toString().endsWith(":" + text)) {
            int next = socket.getInputStream().read();
            assertThat(next).as("after '%s'", answer).isNotNegative();
            answer.append((char) next);
        }
        return answer.toString();
    }

    /** A reset ends it as well as a goodbye. */
    private static boolean readsEnd(Socket socket) {
        try {
            return socket.getInputStream().read() == -1;
        } catch (java.net.SocketTimeoutException stillOpen) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    private static String threadOf(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(thread -> thread.startsWith("mortise-" + name))
                .findFirst()
                .orElse("none");
    }

    private static Detector firstByte(char from, char to) {
        return bytes ->
                bytes.getByte(bytes.readerIndex()) >= from
                                && bytes.getByte(bytes.readerIndex()) <= to
                        ? Detection.MATCH
                        : Detection.NO_MATCH;
    }

    private static ChannelInboundHandlerAdapter measuring(BlockingQueue<Integer> sizes) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                ByteBuf bytes = (ByteBuf) message;
                sizes.add(bytes.capacity());
                bytes.release();
            }
        };
    }

    /** Stops reading with the first bytes, as a plugin does that is at work. */
    private static ChannelInboundHandlerAdapter stopping(
            BlockingQueue<Connection> working, Connection connection) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                ((ByteBuf) message).release();
                ctx.channel().config().setAutoRead(false);
                working.add(connection);
            }
        };
    }

    /** Returns when the loop has run what was due and read what was there. */
    private static void awaitReads(Connection connection) throws InterruptedException {
        connection.channel().eventLoop().schedule(() -> {}, 5, TimeUnit.MILLISECONDS).sync();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static ListenerSettings.Tls tls() throws IOException {
        var pem = new ListenerSettings.Pem(resource("certificate.pem"), resource("key.pem"), null);
        return new ListenerSettings.Tls(() -> pem, false, null);
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = ListenersTest.class.getResourceAsStream(name)) {
            assertThat(in).as(name).isNotNull();
            return new String(in.readAllBytes(), US_ASCII);
        }
    }

    private static SSLContext trusting() throws Exception {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = ListenersTest.class.getResourceAsStream("certificate.pem")) {
            store.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Says goodbye to whoever says anything. */
    private static final class Bye extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ((ByteBuf) message).release();
            ctx.writeAndFlush(Unpooled.copiedBuffer("bye", US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Answers with the listener's name, a colon and what it read. */
    private static final class Echo extends ChannelInboundHandlerAdapter {
        private final Connection connection;
        private final String name;

        Echo(Connection connection, String name) {
            this.connection = connection;
            this.name = name;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            connection.established();
            ByteBuf prefix = Unpooled.copiedBuffer(name + ":", US_ASCII);
            ctx.write(prefix);
            ctx.writeAndFlush(message);
        }
    }
}
