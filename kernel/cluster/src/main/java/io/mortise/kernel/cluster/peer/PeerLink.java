// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import io.mortise.kernel.cluster.peer.FrameCodec.Frame;
import io.mortise.kernel.cluster.peer.RelayResponse.Outcome;
import io.mortise.kernel.listener.DedicatedLoop;
import io.mortise.kernel.listener.RelayIntake;
import io.mortise.kernel.listener.RelayTarget;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import javax.net.ssl.SSLContext;

/**
 * This node's end of the peer link: a port that answers requests, and clients that send requests to
 * other nodes. All sockets share one event loop. Thread-safe.
 *
 * <p>Failures of accepted connections are logged only at DEBUG, because anyone can cause them. A
 * misconfigured peer is reported by the caller of the {@link PeerClient} that connects to it.
 */
public final class PeerLink implements AutoCloseable {
    static final int MAX_CONNECTIONS = 64;

    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);
    private static final String IDLE_HANDLER = "idle";
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /** A client waits here while this node starts to serve, since each retry costs a handshake. */
    private static final long ADMISSION_RETRY_MILLIS = 10;

    private static final int ADMISSION_RETRIES = 200;

    /**
     * The decision on a {@link FrameKind#STREAM} request.
     *
     * @param taker receives the connection, which has no event loop and does not read; null if it
     *     is refused
     */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    public record StreamAnswer(byte[] response, @Nullable Consumer<Channel> taker) {}

    private final @Nullable SSLContext tls;
    private final Duration idleTimeout;
    private final DedicatedLoop loop;

    /** The accepted connections, without those that were handed to plugins. */
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

    private final RelayedConnections relayed = new RelayedConnections();

    private volatile @Nullable String loopbackWarning;

    /** Null while this node serves no clients. */
    private volatile @Nullable RelayIntake intake;

    private volatile BooleanSupplier serving = () -> true;
    private volatile BooleanSupplier leading = () -> false;

    private volatile Function<byte[], CompletionStage<byte[]>> administration =
            _ ->
                    CompletableFuture.failedFuture(
                            new IllegalStateException("nothing handles the request"));

    private volatile Function<byte[], CompletionStage<StreamAnswer>> streams =
            _ -> CompletableFuture.completedFuture(new StreamAnswer(new byte[0], null));

    /** A request without a handler closes its connection. */
    private final Map<FrameKind, Function<byte[], CompletionStage<byte[]>>> handlers =
            new ConcurrentHashMap<>();

    private PeerLink(@Nullable SSLContext tls, Duration idleTimeout) {
        this.tls = tls;
        this.idleTimeout = idleTimeout;
        this.loop = new DedicatedLoop("peer-link");
    }

    /**
     * Binds the link's port.
     *
     * @param key the key for mutual TLS, or null for plaintext
     * @throws RefusedException if the address cannot be bound
     */
    public static PeerLink open(String host, int port, @Nullable ClusterKey key) {
        return open(host, port, key, IDLE_TIMEOUT);
    }

    static PeerLink open(String host, int port, @Nullable ClusterKey key, Duration idleTimeout) {
        var link = new PeerLink(newContext(key), idleTimeout);
        try {
            link.bind(host, port);
            return link;
        } catch (RuntimeException failure) {
            link.close();
            throw failure;
        }
    }

    /** Returns a link without a port, which only sends requests. */
    public static PeerLink outbound(@Nullable ClusterKey key) {
        return new PeerLink(newContext(key), IDLE_TIMEOUT);
    }

    /** Returns another link without a port, which has the same key and its own event loop. */
    public PeerLink newOutbound() {
        return new PeerLink(tls, IDLE_TIMEOUT);
    }

    private static @Nullable SSLContext newContext(@Nullable ClusterKey key) {
        return key == null ? null : key.newContext();
    }

    private void bind(String host, int port) {
        var address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw bindRefusal(host, port, "the host name is unknown");
        }
        ChannelFactory<ServerChannel> channels = loop::newServerChannel;
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop.eventLoop())
                        .channelFactory(channels)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        accept(channel);
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw bindRefusal(host, port, String.valueOf(bound.cause().getMessage()));
        }
        loop.track(bound.channel());
        boolean named =
                NetUtil.createByteArrayFromIpAddressString(host) == null
                        && !host.equalsIgnoreCase("localhost");
        if (named && address.getAddress().isLoopbackAddress()) {
            loopbackWarning =
                    "this node listens on %s, which other machines cannot reach, because its name %s resolves to that address here. Correct /etc/hosts, or write IP addresses in cluster.peers"
                            .formatted(address.getAddress().getHostAddress(), host);
        }
    }

    /** Returns a warning if this node's name has resolved to a loopback address, or null. */
    public @Nullable String loopbackWarning() {
        return loopbackWarning;
    }

    private static RefusedException bindRefusal(String host, int port, String cause) {
        String problem =
                cause.contains("in use")
                        ? "is in use by another program: stop that program, or change this node's"
                                + " port on every node"
                        : "cannot be bound ("
                                + cause
                                + "): check that nodeId selects the entry of this machine";
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "cluster.peers: port %d on %s, which the peer link needs in addition to port %d, %s"
                        .formatted(port, host, port - 1, problem));
    }

    private void accept(Channel channel) {
        RelayIntake.prepare(channel);
        loop.track(channel);
        if (connections.size() >= MAX_CONNECTIONS) {
            LOG.debug("Closing {}: the peer link has {} connections", channel, MAX_CONNECTIONS);
            var _ = channel.close();
            return;
        }
        connections.add(channel);
        channel.closeFuture().addListener(_ -> connections.remove(channel));
        // The timeout follows the codec, so only a complete frame resets it. It therefore also
        // limits the greeting, the TLS handshake and a frame that arrives byte by byte.
        channel.pipeline()
                .addLast(new GreetingHandler(tls, false), new FrameCodec())
                .addLast(IDLE_HANDLER, newIdleHandler())
                .addLast(new RequestHandler());
    }

    private ReadTimeoutHandler newIdleHandler() {
        return new ReadTimeoutHandler(idleTimeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Creates a client for another node's link. It connects when it sends its first request. */
    public PeerClient client(String host, int port) {
        return client(host, port, REQUEST_TIMEOUT);
    }

    /** Like {@link #client(String, int)}, with another limit for the time of each request. */
    public PeerClient client(String host, int port, Duration timeout) {
        return new PeerClient(loop, tls, host, port, timeout);
    }

    /** Returns the way to relay connections to a node. May block to resolve the host name. */
    public RelayTarget relayTarget(int nodeId, String host, int port, Executor background) {
        return new PeerRelayTarget(
                nodeId, () -> new InetSocketAddress(host, port), background, tls);
    }

    public EventLoop eventLoop() {
        return loop.eventLoop();
    }

    /**
     * Sets the handler of broker nodes, which must not block. Until then, they get empty responses.
     */
    public void serveStreams(Function<byte[], CompletionStage<StreamAnswer>> handler) {
        streams = handler;
    }

    public RelayedConnections relayed() {
        return relayed;
    }

    /** Starts to serve the connections that other nodes relay. */
    public void serveRelayed(RelayIntake clients) {
        intake = clients;
    }

    /**
     * Lets connections wait while this node does not serve, so that no TLS handshake is repeated. A
     * relay closes its own when another node leads. A broker node must find that node itself, and
     * so waits only at the leader.
     */
    public void holdConnections(BooleanSupplier isServing, BooleanSupplier isLeader) {
        serving = isServing;
        leading = isLeader;
    }

    /** Sets the handler of {@link FrameKind#ADMIN} requests. It must not block. */
    public void serveAdministration(Function<byte[], CompletionStage<byte[]>> handler) {
        administration = handler;
    }

    /**
     * Sets the handler of a call.
     *
     * @param executor runs the handler; {@code Runnable::run} for one that does not block
     */
    public <Q, R> void serve(PeerCall<Q, R> call, Executor executor, Function<Q, R> handler) {
        handlers.put(
                call.kind(),
                payload ->
                        CompletableFuture.supplyAsync(
                                () -> call.answer(payload, handler), executor));
    }

    /** Closes the port and all connections, and joins the event loop. */
    @Override
    public void close() {
        loop.close();
    }

    private final class RequestHandler extends SimpleChannelInboundHandler<Frame> {
        private boolean isOfNode;

        @Override
        protected void channelRead0(ChannelHandlerContext context, Frame request) {
            if (!context.channel().isWritable()) {
                // A client waits for each response, so this one is not reading them.
                var _ = context.close();
                return;
            }
            if (!isOfNode && request.kind() != FrameKind.RELAY) {
                isOfNode = true;
                RelayIntake.keepForNode(context.channel());
            }
            switch (request.kind()) {
                case RELAY -> relay(context, request.payload(), ADMISSION_RETRIES);
                case STREAM -> stream(context, request.payload(), ADMISSION_RETRIES);
                case ADMIN -> administer(context, request.payload());
                case STATUS, COPY, BUNDLE, JOURNAL, STORAGE, SWITCH ->
                        handle(context, request.kind(), request.payload());
            }
        }

        /** The request may take long, so its connection has no idle timeout and ends with it. */
        private void administer(ChannelHandlerContext context, byte[] request) {
            context.pipeline().remove(ReadTimeoutHandler.class);
            var _ =
                    administration
                            .apply(request)
                            .whenComplete(
                                    (response, failure) -> {
                                        if (failure == null) {
                                            respond(
                                                    context,
                                                    FrameKind.ADMIN,
                                                    response,
                                                    context::close);
                                        } else {
                                            exceptionCaught(context, failure);
                                        }
                                    });
        }

        private void handle(ChannelHandlerContext context, FrameKind kind, byte[] request) {
            Function<byte[], CompletionStage<byte[]>> handler = handlers.get(kind);
            if (handler == null) {
                var _ = context.close();
                return;
            }
            // The connection is not idle while its request runs.
            context.pipeline()
                    .replace(IDLE_HANDLER, IDLE_HANDLER, new ChannelInboundHandlerAdapter());
            var _ =
                    handler.apply(request)
                            .whenComplete(
                                    (response, failure) -> {
                                        if (failure == null) {
                                            respond(
                                                    context,
                                                    kind,
                                                    response,
                                                    () -> watchIdleness(context.channel()));
                                        } else {
                                            exceptionCaught(context, failure);
                                        }
                                    });
        }

        private void watchIdleness(Channel channel) {
            if (channel.isOpen()) { // A closed channel has lost its handlers.
                channel.pipeline().replace(IDLE_HANDLER, IDLE_HANDLER, newIdleHandler());
            }
        }

        private void stream(ChannelHandlerContext context, byte[] request, int retries) {
            var _ =
                    streams.apply(request)
                            .whenCompleteAsync(
                                    (answer, failure) -> {
                                        if (failure != null) {
                                            exceptionCaught(context, failure);
                                        } else if (answer.response().length == 0
                                                && retries > 0
                                                && leading.getAsBoolean()
                                                && mayWait()) {
                                            retryStream(context, request, retries - 1);
                                        } else {
                                            respond(
                                                    context,
                                                    FrameKind.STREAM,
                                                    answer.response(),
                                                    () -> handOver(context.channel(), answer));
                                        }
                                    },
                                    context.executor());
        }

        private boolean mayWait() {
            return !serving.getAsBoolean() && hasSpareConnections();
        }

        private boolean hasSpareConnections() {
            return connections.size() < MAX_CONNECTIONS / 2;
        }

        private void retryStream(ChannelHandlerContext context, byte[] request, int retries) {
            Runnable retry =
                    () -> {
                        if (context.channel().isActive()) {
                            stream(context, request, retries);
                        }
                    };
            var _ =
                    context.executor()
                            .schedule(retry, ADMISSION_RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }

        /**
         * A refused node keeps one of the link's few connections only if it will soon ask again.
         */
        private void handOver(Channel channel, StreamAnswer answer) {
            Consumer<Channel> taker = answer.taker();
            if (taker == null) {
                if (answer.response().length > 0 || !hasSpareConnections()) {
                    var _ = channel.close();
                }
                return;
            }
            channel.config().setAutoRead(false);
            detach(channel);
            channel.deregister().addListener(_ -> taker.accept(channel));
        }

        private void relay(ChannelHandlerContext context, byte[] header, int retries) {
            RelayIntake clients = intake;
            try {
                if (clients == null) {
                    throw new RefusedException(Reason.NOT_READY, "it does not serve clients");
                }
                RelayIntake.Admission admission = clients.admit(header);
                respond(
                        context,
                        FrameKind.RELAY,
                        new RelayResponse(Outcome.ACCEPTED, "").encode(),
                        () -> handOver(context.channel(), admission));
            } catch (RefusedException refused) {
                Outcome outcome =
                        refused.refusal().reason() == Reason.NOT_READY
                                ? Outcome.RETRY
                                : Outcome.REFUSED;
                if (outcome == Outcome.RETRY
                        && retries > 0
                        && context.channel().isActive()
                        && mayWait()) {
                    var _ =
                            context.executor()
                                    .schedule(
                                            () -> relay(context, header, retries - 1),
                                            ADMISSION_RETRY_MILLIS,
                                            TimeUnit.MILLISECONDS);
                    return;
                }
                respond(
                        context,
                        FrameKind.RELAY,
                        new RelayResponse(outcome, refused.refusal().message()).encode(),
                        () -> {});
            }
        }

        /** The other node sends nothing before it has the response, so the codec holds no bytes. */
        private void handOver(Channel channel, RelayIntake.Admission admission) {
            detach(channel);
            relayed.add(admission.relayNodeId(), channel);
            admission.serve(channel);
        }

        private void detach(Channel channel) {
            connections.remove(channel);
            channel.pipeline().remove(this).remove(ReadTimeoutHandler.class);
            channel.pipeline().remove(FrameCodec.class);
        }

        private void respond(
                ChannelHandlerContext context, FrameKind kind, byte[] response, Runnable then) {
            context.writeAndFlush(new Frame(kind, response))
                    .addListener(
                            written -> {
                                if (written.isSuccess()) {
                                    then.run();
                                } else {
                                    exceptionCaught(context, written.cause());
                                }
                            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("Closing peer link connection {}", context.channel(), cause);
            var _ = context.close();
        }
    }
}
