// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

import io.mortise.connections.FrameAssembler;
import io.mortise.connections.FrameReservation;
import io.mortise.protocol.rocketmq.codec.Command;
import io.mortise.protocol.rocketmq.codec.Frames;
import io.mortise.protocol.rocketmq.codec.MalformedException;
import io.mortise.protocol.rocketmq.codec.ResponseCode;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.ConnectionQuotas;
import io.mortise.protocol.rocketmq.core.Listening;
import io.mortise.protocol.rocketmq.core.QueueReaders;
import io.mortise.protocol.rocketmq.core.Sender;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A remoting client connection. Requests start in arrival order, and responses are sent in
 * completion order. Confined to the connection's event loop, unless a method states otherwise.
 */
public final class RemotingConnection extends ChannelInboundHandlerAdapter
        implements FrameAssembler.Frames, FrameReservation.Reader, ConnectedClient {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingConnection.class);

    /** RocketMQ's maximum frame size. */
    private static final int MAX_FRAME_BYTES = 16 << 20;

    /** The number of unanswered requests at which reading from the connection pauses. */
    private static final int MAX_OPEN_REQUESTS = 32_768;

    /** The number of concurrent log reads at which reading from the connection pauses. */
    private static final int MAX_READS = 32;

    /** Allows pull responses for several queues to be buffered before reading pauses. */
    private static final WriteBufferWaterMark WRITE_BUFFER =
            new WriteBufferWaterMark(128 << 10, 512 << 10);

    private static final int SWEEP_SECONDS = 10;

    /**
     * The idle timeout in sweeps: two minutes, as in RocketMQ. Clients send a heartbeat every 30
     * seconds.
     */
    private static final int MAX_SILENT_SWEEPS = 12;

    private final Connection connection;
    private final Channel channel;
    private final Services services;
    private final Clients clients;
    private final Handler handler;
    private final RemotingAuthenticator login;
    private final ConnectionQuotas quotas;
    private final Sender sender;
    private final QueueReaders readers;
    private final InetSocketAddress storeHost;
    private final FrameReservation memory;
    private final FrameAssembler assembler;
    private final Map<Integer, CompletableFuture<Command>> calls = new HashMap<>();
    private final Set<Runnable> waits = new LinkedHashSet<>();
    private final Runnable flush = this::flush;
    private final Future<?> sweeping;
    private int openRequests;
    private int reads;
    private int silentSweeps;
    private int nextOpaque;
    private boolean binary;
    private boolean verifying;
    private boolean reading;
    private boolean paused;
    private boolean flushing;
    private boolean ending;

    public RemotingConnection(
            Connection connection, Services services, Clients clients, Handler handler) {
        this.connection = connection;
        this.channel = connection.channel();
        channel.config().setWriteBufferWaterMark(WRITE_BUFFER);
        this.services = services;
        this.clients = clients;
        this.handler = handler;
        this.memory = new FrameReservation(services.broker().memory(), loop(), this);
        this.assembler = new FrameAssembler(memory);
        this.quotas = new ConnectionQuotas(services.broker().quotas());
        this.login = new RemotingAuthenticator(services.broker().security(), connection, quotas);
        this.sender = new Sender(services, loop(), this::resume);
        this.storeHost = storeHost(endpoint(), (InetSocketAddress) channel.localAddress());
        this.readers = new QueueReaders(services, loop(), storeHost);
        this.sweeping =
                loop().scheduleWithFixedDelay(
                                this::sweep, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Returns the broker address for message ids, which can hold an IP address but not a host name.
     */
    private static InetSocketAddress storeHost(
            Broker.Endpoint advertised, InetSocketAddress local) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(advertised.host());
        return new InetSocketAddress(
                literal == null ? local.getAddress() : literal, advertised.port());
    }

    /** Returns the connection's event loop. Thread-safe. */
    public EventLoop loop() {
        return channel.eventLoop();
    }

    /** Returns the underlying connection. Thread-safe. */
    public Connection connection() {
        return connection;
    }

    /** Returns the endpoint that is advertised to this client. */
    public Broker.Endpoint endpoint() {
        return Listening.endpoint(services.broker(), connection);
    }

    /** Returns the broker address that is encoded in message ids. Thread-safe. */
    public InetSocketAddress storeHost() {
        return storeHost;
    }

    /** Returns the client's address as {@code host:port}. Thread-safe. */
    public String address() {
        return connection.remote().getAddress().getHostAddress()
                + ":"
                + connection.remote().getPort();
    }

    public Sender sender() {
        return sender;
    }

    public QueueReaders readers() {
        return readers;
    }

    /**
     * Returns true if messages can be sent to the client: the connection is writable and is not
     * closing.
     */
    public boolean takesMessages() {
        return !ending && channel.isWritable();
    }

    public boolean ending() {
        return ending;
    }

    /**
     * Runs {@code end} when the connection closes or the plugin stops, unless the registration is
     * closed first.
     */
    public Registration whileOpen(Runnable end) {
        waits.add(end);
        return () -> waits.remove(end);
    }

    /**
     * Counts a log read towards the limit of concurrent reads. The registration must be closed
     * exactly once.
     */
    public Registration beginRead() {
        reads++;
        return () -> {
            reads--;
            resume();
        };
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            silentSweeps = 0;
            services.traffic().receivedBytes().add(bytes.readableBytes());
            read(bytes);
        } finally {
            bytes.release();
        }
    }

    private void read(ByteBuf bytes) {
        reading = true;
        try {
            assembler.read(bytes, channel.alloc(), this);
        } finally {
            reading = false;
        }
        paused = !accepts();
        if (!isHeldBack()) {
            memory.releaseCompleted();
        }
        channel.config().setAutoRead(!paused && !memory.isWaiting());
    }

    /**
     * Returns true while a received request is waiting for authentication or is blocked by
     * backpressure.
     */
    private boolean isHeldBack() {
        return verifying || sender.blocked();
    }

    /**
     * Returns true once a request was authenticated. The signature covers the body, so a first
     * request of any size must be read completely.
     */
    @Override
    public boolean isLoggedIn() {
        return login.hasSucceeded();
    }

    @Override
    public void memoryGranted() {
        connection.extendFirstFrameTimeout();
        if (!ending) {
            read(Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    public void frameStalled(Refusal refusal) {
        if (!isHeldBack()) {
            disconnect(refusal.message());
        }
    }

    private void resume() {
        if (!reading && !isHeldBack()) {
            memory.releaseCompleted();
        }
        if (paused && !reading && accepts()) {
            paused = false;
            loop().execute(
                            () -> {
                                if (!ending) {
                                    read(Unpooled.EMPTY_BUFFER);
                                }
                            });
        }
    }

    @Override
    public boolean accepts() {
        return !ending
                && !verifying
                && !sender.blocked()
                && openRequests < MAX_OPEN_REQUESTS
                && reads < MAX_READS
                && channel.isWritable();
    }

    @Override
    public int length(ByteBuf in) {
        if (in.readableBytes() < Integer.BYTES) {
            return 0;
        }
        int length = in.getInt(in.readerIndex());
        int most =
                Math.max(
                        MAX_FRAME_BYTES,
                        services.settings().maxMessageBytes() + Frames.MAX_HEADER_BYTES);
        if (length < Integer.BYTES || length > most) {
            disconnect("invalid frame length of " + length + " bytes; the limit is " + most);
            return -1;
        }
        return Integer.BYTES + length;
    }

    @Override
    public void frame(ByteBuf in, int length) {
        Command command;
        try {
            command = Frames.decode(in.readSlice(length).skipBytes(Integer.BYTES));
        } catch (MalformedException malformed) {
            disconnect(malformed.getMessage());
            return;
        }
        if (command.response()) {
            CompletableFuture<Command> call = calls.remove(command.opaque());
            if (call != null) {
                call.complete(command);
            }
            return;
        }
        binary = command.binary();
        Caller known = login.known(command);
        if (known == null) {
            verify(command);
        } else {
            begin(new Request(this, command, known, null));
        }
    }

    private void verify(Command command) {
        verifying = true;
        login.verify(
                command,
                (caller, refusal) -> {
                    verifying = false;
                    if (ending) {
                        return;
                    }
                    if (caller != null) {
                        connection.identified(clients.idOf(this), caller.principal());
                        connection.established();
                    }
                    begin(new Request(this, command, caller, refusal));
                    resume();
                });
    }

    private void begin(Request request) {
        openRequests++;
        try {
            handler.handle(request);
        } catch (RuntimeException failure) {
            request.fail(failure);
        }
    }

    void answered() {
        openRequests--;
        resume();
        closeIfDone();
    }

    /** Writes a frame. All frames of one event-loop iteration are flushed together. */
    void write(
            boolean binaryHeader,
            int code,
            int opaque,
            int flag,
            @Nullable String remark,
            ByteBuf body,
            @Nullable Object... fields) {
        ByteBuf head = channel.alloc().ioBuffer(384);
        Frames.encode(head, binaryHeader, code, opaque, flag, remark, body.readableBytes(), fields);
        services.traffic().sentBytes().add(head.readableBytes() + (long) body.readableBytes());
        channel.write(head, channel.voidPromise());
        if (body.isReadable()) {
            channel.write(body, channel.voidPromise());
        } else {
            body.release();
        }
        if (!flushing) {
            flushing = true;
            loop().execute(flush);
        }
    }

    private void flush() {
        flushing = false;
        channel.flush();
    }

    /**
     * Sends a one-way request to the client. A request with a body is dropped while the connection
     * is not writable. Thread-safe.
     */
    public void sendOneWay(int code, byte[] body, @Nullable Object... fields) {
        execute(
                () -> {
                    if (body.length == 0 ? !ending : takesMessages()) {
                        write(
                                binary,
                                code,
                                nextOpaque++,
                                Command.ONE_WAY,
                                null,
                                Unpooled.wrappedBuffer(body),
                                fields);
                    }
                });
    }

    /**
     * Sends a request to the client. Thread-safe.
     *
     * @return the response; fails with a {@link Rejection} if none arrives within ten seconds
     */
    public CompletionStage<Command> call(int code, byte[] body, @Nullable Object... fields) {
        var call = new CompletableFuture<Command>();
        Runnable giveUp =
                () ->
                        call.completeExceptionally(
                                new Rejection(
                                        ResponseCode.CONSUME_MSG_TIMEOUT,
                                        "the client at " + address() + " did not respond"));
        boolean running =
                execute(
                        () -> {
                            if (!takesMessages()) {
                                giveUp.run();
                                return;
                            }
                            int opaque = nextOpaque++;
                            Future<?> timeout =
                                    loop().schedule(giveUp, SWEEP_SECONDS, TimeUnit.SECONDS);
                            Registration waiting = whileOpen(giveUp);
                            calls.put(opaque, call);
                            call.whenComplete(
                                    (_, _) -> {
                                        calls.remove(opaque);
                                        timeout.cancel(false);
                                        waiting.close();
                                    });
                            write(
                                    binary,
                                    code,
                                    opaque,
                                    0,
                                    null,
                                    Unpooled.wrappedBuffer(body),
                                    fields);
                        });
        if (!running) {
            giveUp.run();
        }
        return call;
    }

    private boolean execute(Runnable task) {
        try {
            loop().execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        resume();
    }

    private void sweep() {
        readers.closeIdle();
        if (!memory.isWaiting() && ++silentSweeps > MAX_SILENT_SWEEPS) {
            disconnect("no data received for two minutes");
        }
    }

    /** Closes the connection if one of the revoked principals has used it. Thread-safe. */
    public void revoke(Set<Principal> principals) {
        execute(
                () -> {
                    if (login.actsForOneOf(principals)) {
                        disconnect("its user was removed or the user's secret changed");
                    }
                });
    }

    /**
     * Stops reading and closes the connection once all received requests are answered. Thread-safe.
     */
    public void drain() {
        execute(
                () -> {
                    endWaits();
                    closeIfDone();
                });
    }

    private void endWaits() {
        ending = true;
        List.copyOf(waits).forEach(Runnable::run);
    }

    private void closeIfDone() {
        if (ending && openRequests == 0) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> channel.close());
        }
    }

    @Override
    public Activity activity() {
        return clients.activityOf(this);
    }

    @Override
    public void disconnect(String reason) {
        LOG.debug("Closing the RocketMQ connection of {}: {}", address(), reason);
        ending = true;
        channel.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException) && !(cause.getCause() instanceof IOException)) {
            LOG.error("The RocketMQ connection of {} failed", address(), cause);
            connection.reportInternalError(cause);
        }
        disconnect(cause.toString());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        endWaits();
        sweeping.cancel(false);
        clients.left(this);
        quotas.close();
        readers.close();
        assembler.release();
        memory.release();
    }
}
