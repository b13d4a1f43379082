// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import io.mortise.connections.FrameReservation;
import io.mortise.protocol.kafka.codec.ByteBufReadable;
import io.mortise.protocol.kafka.codec.MalformedRequestException;
import io.mortise.protocol.kafka.codec.RequestHeader;
import io.mortise.protocol.kafka.codec.ResponseFrame;
import io.mortise.protocol.kafka.quota.ClientQuotas;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Quotas;
import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.StatelessProtocolContext;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.timeout.IdleStateEvent;

import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;

/**
 * One Kafka client connection, confined to its event loop. Requests start as they arrive, and
 * responses are sent in request order. Reading pauses while too many requests or request bytes are
 * pending, or while the client does not read its responses.
 */
public final class KafkaConnection extends ChannelInboundHandlerAdapter
        implements ConnectedClient, FrameReservation.Reader {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

    /**
     * The logger, shared by all protocols, that records why connections close. See
     * docs/administration/clients.md.
     */
    private static final Logger CONNECTIONS = LoggerFactory.getLogger("io.mortise.connections");

    private static final int MAX_WAITING_REQUESTS = 128;
    private static final int MAX_WAITING_BYTES = 16 << 20;

    /**
     * Queries that start only when all earlier requests are answered. A result that is computed
     * earlier could be older than the response before it: an end offset below the records just
     * fetched makes a Kafka Streams task wait for ever.
     */
    private static final Set<Api> DEFERRED_APIS =
            Set.of(Api.LIST_OFFSETS, Api.OFFSET_FOR_LEADER_EPOCH, Api.OFFSET_FETCH, Api.METADATA);

    private final Connection connection;
    private final ApiTable apis;
    private final Identity identity;
    private final GroupMembers.Tracker membership;
    private final Traffic traffic;
    private final TenantThrottle tenantThrottle;
    private final Throttle throttle;
    private final MemoryBudget memory;
    private final FrameReservation frameMemory;
    private final ClientInfo notes = new ClientInfo();
    private final EmptyRanges emptyRanges = new EmptyRanges();
    private final ColdFetches coldFetches = new ColdFetches();
    private final Deque<ByteBuf> backlog = new ArrayDeque<>();
    private final Deque<Request<?>> waiting = new ArrayDeque<>();
    private final Runnable flush = this::flush;
    private int waitingBytes;
    private int stalls;
    private boolean flushScheduled;
    private boolean closed;
    private boolean explained;
    private boolean draining;
    private boolean inputEnded;
    private boolean outlastsInput;
    private @Nullable Forwarder forwarder;
    private @Nullable ProduceRoute produceRoute;
    private @Nullable RequestHeader lastHeader;

    /** Creates the handler for an accepted connection. */
    public KafkaConnection(
            Connection connection,
            ApiTable apis,
            Identity identity,
            GroupMembers.Tracker membership,
            Traffic traffic,
            ClientQuotas quotas,
            Quotas tenantQuotas,
            Clock clock,
            MemoryBudget memory) {
        this.connection = connection;
        this.apis = apis;
        this.identity = identity;
        this.membership = membership;
        this.traffic = traffic;
        this.memory = memory;
        this.frameMemory = new FrameReservation(memory, connection.channel().eventLoop(), this);
        this.tenantThrottle = new TenantThrottle(tenantQuotas, this);
        this.throttle = new Throttle(quotas, tenantThrottle, clock, this);
    }

    /** Returns the client's authentication state. */
    public Identity identity() {
        return identity;
    }

    /** Returns the tracker of the client's consumer group. */
    public GroupMembers.Tracker membership() {
        return membership;
    }

    /** Returns the quotas of the client's tenant. */
    public ClientQuota quota() {
        return tenantThrottle.quota();
    }

    TenantThrottle tenantThrottle() {
        return tenantThrottle;
    }

    /** Returns the plugin's traffic counters. */
    public Traffic traffic() {
        return traffic;
    }

    /** Returns the information that the client's requests have provided about it. */
    public ClientInfo notes() {
        return notes;
    }

    /** Returns the ranges without records that the client's fetches have found. */
    public EmptyRanges emptyRanges() {
        return emptyRanges;
    }

    public ColdFetches coldFetches() {
        return coldFetches;
    }

    @Override
    public Activity activity() {
        return notes.activity(waiting.size());
    }

    /** Closes the connection. The Kafka protocol has no disconnect message. */
    @Override
    public void disconnect(String reason) {
        fail(reason);
    }

    @Override
    public void disconnectForStop(String reason) {
        closing(reason);
        drain();
    }

    /** Returns the kernel's view of the connection. */
    public Connection connection() {
        return connection;
    }

    /** Returns the connection's event loop. */
    public EventLoop loop() {
        return connection.channel().eventLoop();
    }

    /** Returns true if files can be sent with sendfile, which is impossible with TLS. */
    public boolean sendFile() {
        return connection.supportsSendFile();
    }

    /** Returns the connection's buffer allocator. */
    public ByteBufAllocator allocator() {
        return connection.channel().alloc();
    }

    /** Returns the reservation for the request that is arriving. */
    public FrameReservation frameMemory() {
        return frameMemory;
    }

    /** Returns the broker's memory budget. */
    public MemoryBudget memory() {
        return memory;
    }

    /**
     * Returns true if the response to this request would be sent immediately. Call on the event
     * loop.
     */
    public boolean isNextToSend(Request<?> request) {
        return isOldest(request) && connection.channel().isWritable();
    }

    /**
     * Returns true if the client is authenticated. Login requests are never large, so any other
     * client is authenticated without SASL before more of its frame is read. Call on the event
     * loop.
     */
    public boolean admitsLargeFrame() {
        if (!isLoggedIn() && stalls == 0) {
            identity.logInWithoutSasl(this, "a large request");
        }
        return isLoggedIn();
    }

    @Override
    public boolean isLoggedIn() {
        return identity.principalIfKnown() != null;
    }

    @Override
    public void memoryGranted() {
        connection.extendFirstFrameTimeout();
        readOrPause();
    }

    @Override
    public void frameStalled(Refusal refusal) {
        if (takesRequests()) {
            fail(refusal.message());
        }
    }

    private boolean takesRequests() {
        return stalls == 0
                && waiting.size() < MAX_WAITING_REQUESTS
                && waitingBytes < MAX_WAITING_BYTES;
    }

    /** Returns true if no request is pending. Call on the event loop. */
    public boolean idle() {
        return waiting.isEmpty() && backlog.isEmpty();
    }

    /**
     * Starts no further request until {@link #resume} is called. Calls may be nested. Call on the
     * event loop.
     */
    public void stall() {
        stalls++;
        connection.channel().config().setAutoRead(false);
    }

    /** Undoes one {@link #stall}. Call on the event loop. */
    public void resume() {
        stalls--;
        startBacklog();
        readOrPause();
        endIfInputIsDone();
    }

    /**
     * A producer with acks=0 may close its connection while its requests wait for a quota or for
     * the active node. Any other client has given up, and must not cost that node a handshake.
     */
    private void endIfInputIsDone() {
        if (inputEnded
                && backlog.isEmpty()
                && (stalls == 0 || (forwarder != null && forwarder.connectsForResponse()))) {
            fail("the client closed the connection");
        }
    }

    /** Returns the route of the produce requests on a broker node. */
    public ProduceRoute produceRoute(StatelessProtocolContext context) {
        if (produceRoute == null) {
            produceRoute = new ProduceRoute(this, context, throttle);
        }
        return produceRoute;
    }

    /** Returns true if all earlier requests are answered. */
    boolean isOldest(Request<?> request) {
        return request.equals(waiting.peek());
    }

    void forward(StatelessProtocolContext context, Request<?> request) {
        if (forwarder == null) {
            forwarder = new Forwarder(this, context, request);
        } else {
            forwarder.forward(request);
        }
    }

    /**
     * Stops accepting requests and closes the connection after the pending responses are sent. Call
     * on the event loop.
     */
    public void drain() {
        draining = true;
        stall();
        endIfDrained();
    }

    private void endIfDrained() {
        if (draining && waiting.isEmpty()) {
            closing("the broker's Kafka plugin is stopping");
            connection
                    .channel()
                    .writeAndFlush(Unpooled.EMPTY_BUFFER)
                    .addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Closes the connection and logs the reason. Call on the event loop. */
    public void fail(String why) {
        if (!closed) {
            closing(why);
            connection.channel().close();
        }
    }

    /** Logs why the connection closes. Only the first reason is logged. */
    private void closing(String why) {
        if (!explained) {
            CONNECTIONS.debug("kafka client at {} closed: {}", connection.remote(), why);
        }
        explained = true;
    }

    /**
     * Closes the connection if it is authenticated as one of {@code principals}. Call on the event
     * loop.
     */
    public void revoke(Set<Principal> principals) {
        if (!identity.isOneOf(principals)) {
            return;
        }
        String why = "the user was removed or the password was changed";
        short changingUsers = Api.ALTER_USER_SCRAM_CREDENTIALS.key();
        if (waiting.stream().anyMatch(it -> it.header().apiKey() == changingUsers)) {
            closing(why);
            drain(); // a client that changes its own password still gets the response
        } else {
            fail(why);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf frame = (ByteBuf) message;
        traffic.receivedBytes().add(Integer.BYTES + frame.readableBytes()); // with length prefix
        if (closed || !ctx.channel().isActive()) {
            frame.release();
        } else if (stalls > 0 || !backlog.isEmpty()) {
            backlog.add(frame);
        } else {
            start(frame);
            readOrPause();
        }
    }

    private void startBacklog() {
        while (stalls == 0 && !closed && !backlog.isEmpty()) {
            start(backlog.remove());
        }
    }

    private void start(ByteBuf frame) {
        Request<ApiMessage> request = null;
        try {
            if (identity.expectsRawToken()) {
                identity.onRawToken(this, frame);
                return;
            }
            ApiTable.Entry entry = entry(frame);
            if (entry == null) {
                return;
            }
            if (!identity.mayCall(entry.api())) {
                backlog.addFirst(frame.retain());
                identity.logInWithoutSasl(this, "API key " + RequestHeader.peekApiKey(frame));
                return;
            }
            request = read(entry, frame.retain());
            waiting.add(request);
            waitingBytes += request.frameBytes();
            membership.onRequest(request);
            if (request.message() instanceof ProduceRequestData produce && produce.acks() == 0) {
                outlastInput();
            }
            if (entry.api() != Api.PRODUCE && !entry.forwarded()) {
                request.releaseFrame(); // only record bytes reference the frame
            }
            if (waiting.size() > 1 && DEFERRED_APIS.contains(entry.api())) {
                defer(entry, request);
            } else {
                throttle.handle(entry, request);
            }
        } catch (MalformedRequestException e) {
            fail(e.getMessage());
        } catch (RuntimeException e) {
            failInternally(request, e);
        } finally {
            frame.release();
        }
    }

    /** Keeps the connection open after the end of its input, until {@link #endIfInputIsDone}. */
    private void outlastInput() {
        if (!outlastsInput) {
            outlastsInput = true;
            connection.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        }
    }

    private void defer(ApiTable.Entry entry, Request<ApiMessage> request) {
        request.defer(
                () -> {
                    try {
                        if (!closed) {
                            throttle.handle(entry, request);
                        }
                    } catch (RuntimeException e) {
                        failInternally(request, e);
                    }
                });
    }

    private void failInternally(@Nullable Request<?> request, RuntimeException cause) {
        LOG.error(
                "Unexpected error while handling Kafka request {}; closing the " + "connection",
                request == null ? "?" : request.header(),
                cause);
        fail("internal error");
    }

    private ApiTable.@Nullable Entry entry(ByteBuf frame) {
        if (!RequestHeader.isReadable(frame)) {
            throw new MalformedRequestException(
                    "request of " + frame.readableBytes() + " bytes is too short for a header");
        }
        short key = RequestHeader.peekApiKey(frame);
        short version = RequestHeader.peekApiVersion(frame);
        ApiTable.Entry entry = apis.find(key);
        if (entry != null && entry.api().supports(version)) {
            return entry;
        }
        if (key == Api.API_VERSIONS.key()) {
            answerUnknownApiVersions(frame);
            return null;
        }
        throw new MalformedRequestException(
                "API key " + key + " version " + version + " is not supported");
    }

    /**
     * Responds to an unsupported ApiVersions version in version 0, with UNSUPPORTED_VERSION and the
     * supported APIs (KIP-511).
     */
    private void answerUnknownApiVersions(ByteBuf frame) {
        short key = frame.readShort();
        short version = frame.readShort();
        RequestHeader asVersion0 = new RequestHeader(key, (short) 0, frame.readInt(), "");
        LOG.debug(
                "Unsupported ApiVersions v{} from {}; responding with v0",
                version,
                connection.remote());
        Request<ApiMessage> request =
                new Request<>(
                        this,
                        Api.API_VERSIONS,
                        asVersion0,
                        new ApiVersionsRequestData(),
                        frame.retain());
        waiting.add(request);
        request.respond(apis.unsupportedVersion());
    }

    /** Reports the client id and principal to the kernel after either has changed. */
    void identified() {
        RequestHeader header = lastHeader;
        connection.identified(header == null ? "" : header.clientId(), identity.principalIfKnown());
    }

    private Request<ApiMessage> read(ApiTable.Entry entry, ByteBuf frame) {
        int start = frame.readerIndex();
        Api api = entry.api();
        short version = RequestHeader.peekApiVersion(frame);
        try {
            RequestHeader header =
                    RequestHeader.read(frame, api.requestHeaderVersion(version), lastHeader);
            boolean renamed =
                    lastHeader == null || !lastHeader.clientId().equals(header.clientId());
            lastHeader = header;
            if (renamed) {
                identified();
            }
            ApiMessage message = api.newRequest();
            message.read(new ByteBufReadable(frame), version);
            return new Request<>(this, api, header, message, frame.readerIndex(start));
        } catch (RuntimeException e) {
            frame.release();
            throw new MalformedRequestException(
                    api + " v" + version + " is malformed: " + e.getMessage());
        }
    }

    void onAnswered() {
        boolean wrote = false;
        Request<?> first;
        while (!closed && (first = waiting.peek()) != null && first.isAnswered()) {
            waiting.remove();
            waitingBytes -= first.frameBytes();
            ResponseFrame response = first.takeResponse();
            if (response != null) {
                traffic.sentBytes().add(response.sizeInBytes());
                response.write(connection.channel(), memory);
                wrote = true;
            }
        }
        if (!waiting.isEmpty()) {
            waiting.element().startIfDeferred();
        }
        if (wrote) {
            scheduleFlush();
        }
        if (draining) {
            endIfDrained();
        } else {
            readOrPause();
        }
    }

    /** Writes bytes without a response header, and takes ownership of them. */
    void writeRaw(ByteBuf bytes) {
        traffic.sentBytes().add(bytes.readableBytes());
        connection.channel().writeAndFlush(bytes);
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop().execute(flush);
        }
    }

    private void flush() {
        flushScheduled = false;
        connection.channel().flush();
    }

    private void readOrPause() {
        Channel channel = connection.channel();
        boolean read = takesRequests() && !frameMemory.isWaiting() && channel.isWritable();
        // A socket whose input has ended may no longer be registered with epoll.
        if (!inputEnded && channel.config().isAutoRead() != read) {
            channel.config().setAutoRead(read);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        readOrPause();
        ctx.fireChannelWritabilityChanged();
    }

    /**
     * Closes an idle connection. A live client refreshes its metadata more often than the idle
     * timeout.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof IdleStateEvent && stalls == 0 && !frameMemory.isWaiting() && idle()) {
            closing("the connection was idle for longer than connections.max.idle.ms");
            ctx.close();
        } else if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            endIfInputIsDone();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing("the client closed the connection");
        closed = true;
        identity.forgetExpiry();
        throttle.close();
        tenantThrottle.close();
        coldFetches.close();
        membership.close();
        waiting.forEach(Request::cancel);
        waiting.clear();
        backlog.forEach(ByteBuf::release);
        backlog.clear();
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof MalformedRequestException) {
            fail(String.valueOf(cause.getMessage()));
        } else if (cause instanceof IOException) {
            closing(cause.toString());
            ctx.close();
        } else {
            LOG.error(
                    "Unexpected error on the Kafka connection from {}; closing it",
                    connection.remote(),
                    cause);
            connection.reportInternalError(cause);
            ctx.close();
        }
    }

    /**
     * Returns true if the connection is closed, so no response can be sent. Call on the event loop.
     */
    public boolean closed() {
        return closed;
    }

    boolean inEventLoop() {
        return loop().inEventLoop();
    }

    void execute(Runnable task) {
        loop().execute(task);
    }
}
