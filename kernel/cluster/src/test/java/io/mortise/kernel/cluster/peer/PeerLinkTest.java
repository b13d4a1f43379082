// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

final class PeerLinkTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String HOST = LOOPBACK.getHostAddress();
    private static final String PLAIN_GREETING = "4d504c4b00";
    private static final String EMPTY_REQUEST = "000000000101";
    private static final String EMPTY_STREAM_REQUEST = "000000000106";
    private static final Duration LONG = Duration.ofMinutes(5);

    private final int port = FreePorts.next();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final AtomicInteger requests = new AtomicInteger();

    @TempDir private Path directory;

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    private PeerLink echo(int linkPort, @Nullable ClusterKey key, Duration idleTimeout) {
        PeerLink link = PeerLink.open(HOST, linkPort, key, idleTimeout);
        link.serve(
                PeerCall.raw(FrameKind.STATUS),
                Runnable::run,
                request -> {
                    requests.incrementAndGet();
                    return request;
                });
        opened.add(link);
        return link;
    }

    private PeerClient client(@Nullable ClusterKey key) {
        return echo(FreePorts.next(), key, LONG).client(HOST, port, LONG);
    }

    private static byte[] ask(PeerClient client, byte[] payload) throws Exception {
        return client.request(FrameKind.STATUS, payload)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    private Socket send(String hex) throws IOException {
        var socket = new Socket(LOOPBACK, port);
        opened.add(socket);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(HexFormat.of().parseHex(hex));
        return socket;
    }

    /** Returns what the link sends before it closes the connection. */
    private static String readUntilClosed(Socket socket) throws IOException {
        try {
            return HexFormat.of().formatHex(socket.getInputStream().readAllBytes());
        } catch (SocketException reset) {
            return "";
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void carriesFramesUpToTheLimit(boolean tls) throws Exception {
        ClusterKey key = tls ? TestKeys.load(directory, TestKeys.FIRST) : null;
        echo(port, key, LONG);
        PeerClient client = client(key);
        assertThat(ask(client, new byte[FrameKind.SMALL_BYTES])).hasSize(FrameKind.SMALL_BYTES);
        assertThatThrownBy(() -> ask(client, new byte[FrameKind.SMALL_BYTES + 1]))
                .hasMessageContaining("exceeds the limit");
        assertThat(ask(client, new byte[] {7})).containsExactly(7);
    }

    @Test
    void aStreamIsNotReadInTheSmallPiecesOfAnUnknownClient() throws Exception {
        PeerLink link = echo(port, null, LONG);
        var largestRead = new AtomicInteger();
        var received = new CountDownLatch(1 << 20);
        var reader =
                new SimpleChannelInboundHandler<ByteBuf>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, ByteBuf in) {
                        largestRead.accumulateAndGet(in.readableBytes(), Math::max);
                        IntStream.range(0, in.readableBytes()).forEach(_ -> received.countDown());
                    }
                };
        Consumer<Channel> taker =
                channel -> {
                    channel.pipeline().addLast(reader);
                    link.eventLoop()
                            .register(channel)
                            .addListener(_ -> channel.config().setAutoRead(true));
                };
        link.serveStreams(
                _ ->
                        CompletableFuture.completedFuture(
                                new PeerLink.StreamAnswer(new byte[1], taker)));
        Socket node = send(PLAIN_GREETING + EMPTY_STREAM_REQUEST);
        assertThat(node.getInputStream().readNBytes(11)).as("greeting and answer").hasSize(11);

        node.getOutputStream().write(new byte[1 << 20]);

        assertThat(received.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(largestRead).hasValueGreaterThan(4_096);
    }

    @Test
    void aTlsSessionIsNotResumedAfterTheKeyWasReplaced() throws Exception {
        ClusterKey key = TestKeys.load(directory, TestKeys.FIRST);
        PeerLink outbound = echo(FreePorts.next(), key, LONG);
        try (PeerLink _ = echo(port, key, LONG)) {
            for (byte i = 0; i < 3; i++) {
                assertThat(ask(outbound.client(HOST, port, LONG), new byte[] {i}))
                        .containsExactly(i);
            }
        }
        echo(port, TestKeys.load(directory, TestKeys.SECOND), LONG);

        assertThatThrownBy(() -> ask(outbound.client(HOST, port, LONG), new byte[1]))
                .hasMessageContaining("cluster.key");
        assertThat(requests).hasValue(3);
    }

    @Test
    void refusesAClientWithoutACertificate() throws Exception {
        ClusterKey key = TestKeys.load(directory, TestKeys.FIRST);
        echo(port, key, LONG);
        SSLContext anonymous = SSLContext.getInstance("TLS");
        anonymous.init(null, new TrustManager[] {key.trustManager()}, null);
        Socket plain = send("4d504c4b01");
        assertThat(plain.getInputStream().readNBytes(5)).asHexString().isEqualTo("4D504C4B01");
        try (Socket secure = anonymous.getSocketFactory().createSocket(plain, HOST, port, true)) {
            assertThatThrownBy(
                            () -> {
                                secure.getOutputStream()
                                        .write(HexFormat.of().parseHex(EMPTY_REQUEST));
                                assertThat(secure.getInputStream().read()).isNotNegative();
                            })
                    .isInstanceOf(IOException.class);
        }
        assertThat(requests).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4d504c4b00", "4d504c4b01"})
    void neverAnswersPlaintextIfItHasAKey(String greeting) throws Exception {
        echo(port, TestKeys.load(directory, TestKeys.FIRST), LONG);
        readUntilClosed(send(greeting + EMPTY_REQUEST + EMPTY_REQUEST));
        assertThat(requests).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "474554202f20485454502f312e310d0a0d0a", // an HTTP request
                PLAIN_GREETING + "000400010101", // one byte too long
                PLAIN_GREETING + "ffffffff0101",
                PLAIN_GREETING + "000000000201", // an unknown version
                PLAIN_GREETING + "00000000017f" // an unknown kind
            })
    void closesAConnectionThatSendsInvalidBytes(String hex) throws Exception {
        echo(port, null, LONG);
        assertThat(readUntilClosed(send(hex + EMPTY_REQUEST))).isIn("", PLAIN_GREETING);
        assertThat(requests).hasValue(0);
        assertThat(ask(client(null), new byte[] {7})).containsExactly(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", PLAIN_GREETING + "0000", PLAIN_GREETING + EMPTY_REQUEST})
    void closesASilentConnection(String hex) throws Exception {
        echo(port, null, Duration.ofMillis(200));
        assertThat(PLAIN_GREETING + EMPTY_REQUEST).startsWith(readUntilClosed(send(hex)));
    }

    @Test
    void limitsConnections() throws Exception {
        echo(port, null, LONG);
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < PeerLink.MAX_CONNECTIONS; i++) {
            sockets.add(send(""));
            assertThat(sockets.getLast().getInputStream().readNBytes(5)).hasSize(5);
        }
        assertThat(readUntilClosed(send(""))).isEmpty();
        sockets.getFirst().close();
        PeerClient client = client(null);
        Await.until(
                "a connection is accepted",
                () ->
                        client.request(FrameKind.STATUS, new byte[0])
                                .handle((_, error) -> error == null)
                                .toCompletableFuture()
                                .join());
    }

    @Test
    void aNodeThatIsNotActiveKeepsTheConnectionOfABrokerNodeWhileItHasSpareOnes() throws Exception {
        echo(port, null, LONG);
        byte[] request = HexFormat.of().parseHex(EMPTY_STREAM_REQUEST);
        Socket node = send(PLAIN_GREETING);
        assertThat(node.getInputStream().readNBytes(5)).hasSize(5);
        for (int i = 0; i < 3; i++) {
            node.getOutputStream().write(request);
            assertThat(node.getInputStream().readNBytes(request.length)).isEqualTo(request);
        }

        for (int i = 0; i < PeerLink.MAX_CONNECTIONS / 2; i++) {
            assertThat(send("").getInputStream().readNBytes(5)).hasSize(5);
        }
        node.getOutputStream().write(request);
        assertThat(readUntilClosed(node)).isEqualTo(EMPTY_STREAM_REQUEST);
    }

    @Test
    void aRelayedClientWaitsAtANodeThatDoesNotServeYet() throws Exception {
        var checks = new AtomicInteger();
        echo(port, null, LONG).holdConnections(() -> checks.incrementAndGet() > 3, () -> false);

        assertThat(relay().outcome()).isEqualTo(RelayResponse.Outcome.RETRY);
        assertThat(checks).hasValue(4);
    }

    @Test
    void relayedClientsThatWaitLeaveConnectionsForOtherRequests() throws Exception {
        var checks = new AtomicInteger();
        echo(port, null, LONG).holdConnections(() -> checks.incrementAndGet() < 0, () -> true);
        for (int i = 0; i < PeerLink.MAX_CONNECTIONS / 2; i++) {
            assertThat(send("").getInputStream().readNBytes(5)).hasSize(5);
        }

        assertThat(relay().outcome()).isEqualTo(RelayResponse.Outcome.RETRY);
        assertThat(checks).hasValue(1);
    }

    private RelayResponse relay() throws Exception {
        return RelayResponse.decode(
                client(null).request(FrameKind.RELAY, new byte[0]).toCompletableFuture().get());
    }

    @Test
    void requestTimesOutIfThePeerIsSilent() throws Exception {
        opened.add(new ServerSocket(port, 1, LOOPBACK));
        PeerClient client =
                echo(FreePorts.next(), null, LONG).client(HOST, port, Duration.ofMillis(200));
        assertThatThrownBy(() -> ask(client, new byte[0]))
                .hasMessageContaining("did not answer within 200 ms");
    }

    @Test
    void recognizesAnotherProgram() throws Exception {
        try (var server = new ServerSocket(port, 1, LOOPBACK)) {
            var response =
                    client(null).request(FrameKind.STATUS, new byte[0]).toCompletableFuture();
            try (Socket accepted = server.accept()) {
                accepted.getOutputStream().write("HTTP/1.1 400".getBytes(US_ASCII));
                assertThatThrownBy(response::join).hasMessageContaining("another program answers");
            }
        }
    }

    @Test
    void refusesAPortInUse() throws Exception {
        opened.add(new ServerSocket(port, 1, LOOPBACK));
        List<Thread> before = linkThreads();
        assertThatThrownBy(() -> echo(port, null, LONG))
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll("cluster.peers: port " + port, "in use");
        assertThat(before).containsAll(linkThreads());
    }

    @Test
    void closeEndsTheThreadAndFreesThePort() throws Exception {
        List<Thread> before = linkThreads();
        for (int i = 0; i < 3; i++) {
            PeerLink link = echo(port, null, LONG);
            PeerClient client = link.client(HOST, port);
            assertThat(ask(client, new byte[] {7})).containsExactly(7);
            assertThat(linkThreads()).hasSize(before.size() + 1);
            link.close();
            assertThat(before).containsAll(linkThreads());
            assertThatThrownBy(() -> ask(client, new byte[0])).hasMessageContaining("is closed");
        }
    }

    private static List<Thread> linkThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("mortise-peer-link"))
                .toList();
    }
}
