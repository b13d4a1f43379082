// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.ConnectionQuotas;
import io.mortise.protocol.rocketmq.core.Sender;
import io.mortise.protocol.rocketmq.core.Sent;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.transport.Call;
import io.mortise.protocol.rocketmq.grpc.transport.CallListener;
import io.mortise.protocol.rocketmq.grpc.transport.GrpcConnection;
import io.mortise.protocol.rocketmq.grpc.transport.GrpcStatus;
import io.mortise.protocol.rocketmq.grpc.wire.ClientSettings;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Status;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.ConnectedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Handles one gRPC connection: finds the session of each call and dispatches the call to its
 * method. Behind an HTTP/2 proxy, one connection carries several sessions. Confined to the
 * connection's event loop.
 */
final class GrpcClient extends ChannelInboundHandlerAdapter implements ConnectedClient {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcClient.class);
    private static final AsciiString CLIENT_ID = AsciiString.cached("x-mq-client-id");
    private static final int MAX_SESSIONS = 1024;

    /** The maximum number of messages on one stream that may wait for authentication. */
    private static final int MAX_UNAUTHENTICATED_MESSAGES = 4;

    /** The maximum size of sends that are not yet durable, including those of cancelled calls. */
    private static final long MAX_SENDING_BYTES = 64 * 1024 * 1024;

    /** The size allowed for a request in addition to its message bodies. */
    private static final int ENVELOPE_BYTES = 1024 * 1024;

    /** The session timeout, as in RocketMQ. Clients send a heartbeat every 10 s. */
    private static final long SILENCE_SECONDS = 120;

    private record SessionKey(Principal principal, String clientId) {}

    private final Services services;
    private final Methods methods;
    private final Connection connection;
    private final GrpcAuthenticator login;
    private final ConnectionQuotas quotas;
    private final Sender sender;
    private final long openedNanos;
    private final Map<SessionKey, ClientSession> sessions = new HashMap<>();
    private final ScheduledFuture<?> sweeps;
    private @Nullable GrpcConnection grpc;
    private long sendingBytes;

    GrpcClient(Services services, Methods methods, Connection connection) {
        this.services = services;
        this.methods = methods;
        this.openedNanos = services.clock().nanoTime();
        this.connection = connection;
        this.login = new GrpcAuthenticator(services.broker().security(), connection);
        this.quotas = new ConnectionQuotas(services.broker().quotas());
        this.sender = new Sender(services, loop(), () -> {}); // send() limits the pending bytes
        this.sweeps =
                loop().scheduleWithFixedDelay(
                                this::sweep,
                                SILENCE_SECONDS / 8,
                                SILENCE_SECONDS / 8,
                                TimeUnit.SECONDS);
    }

    EventExecutor loop() {
        return connection.channel().eventLoop();
    }

    /**
     * Like {@link Sender#send}, but refuses the request while too many bytes are waiting to be
     * stored.
     */
    void send(
            Request request,
            String topic,
            int queueId,
            List<RocketMessage> messages,
            Function<Sent, byte[]> response) {
        StatusException.require(
                sendingBytes < MAX_SENDING_BYTES,
                Code.TOO_MANY_REQUESTS,
                "too many bytes sent on this connection are waiting to be stored; retry later");
        long bytes =
                request.bytes().length
                        + messages.stream().mapToLong(each -> each.body().length).sum();
        sendingBytes += bytes;
        Registration charged =
                bytes > MemoryBudget.SMALL_BYTES
                        ? services.broker().memory().charge(bytes)
                        : () -> {};
        sender.send(
                request.caller(),
                topic,
                queueId,
                messages,
                new Sender.Outcome() {
                    @Override
                    public void sent(Sent sent) {
                        charged.close();
                        sendingBytes -= bytes;
                        request.answer(response.apply(sent));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        charged.close();
                        sendingBytes -= bytes;
                        request.answer(StatusException.statusOf(refusal));
                    }
                });
    }

    InetSocketAddress remote() {
        return connection.remote();
    }

    InetSocketAddress local() {
        return (InetSocketAddress) connection.channel().localAddress();
    }

    /** Returns true if the client has too many unread responses to be sent more messages. */
    boolean congested() {
        return grpc != null && grpc.congested();
    }

    /**
     * Starts HTTP/2 when the first bytes arrive, because only then is it known whether the client
     * uses TLS.
     */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (grpc == null) {
            grpc =
                    new GrpcConnection(
                            ctx.channel(),
                            services.settings().maxMessageBytes() + ENVELOPE_BYTES,
                            services.broker().memory(),
                            services.traffic().sentBytes()::add,
                            connection::reportInternalError,
                            this::begin);
        }
        if (message instanceof ByteBuf bytes) {
            services.traffic().receivedBytes().add(bytes.readableBytes());
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause.getCause() instanceof IOException) {
            LOG.debug("The RocketMQ gRPC connection from {} failed", remote(), cause);
        } else {
            LOG.error("The RocketMQ gRPC connection from {} failed", remote(), cause);
            connection.reportInternalError(cause);
        }
        ctx.close();
    }

    private CallListener begin(Call call) {
        Consumer<Request> method = methods.find(call.path());
        if (method == null) {
            call.finish(GrpcStatus.UNIMPLEMENTED, "unknown method " + call.path());
            return _ -> {};
        }
        boolean stream = call.path().equals(Methods.TELEMETRY);
        return new CallListener() {
            private boolean requested;
            private int unjudged;

            @Override
            public void message(byte[] bytes) {
                if (requested && !stream) {
                    call.finish(
                            GrpcStatus.INVALID_ARGUMENT,
                            "this method accepts only one request message");
                } else if (++unjudged > MAX_UNAUTHENTICATED_MESSAGES) {
                    call.finish(
                            GrpcStatus.RESOURCE_EXHAUSTED,
                            "too many commands are waiting for authentication on this stream");
                } else {
                    requested = true;
                    login.admit(
                            call,
                            (admission, refusal) -> {
                                unjudged--;
                                try {
                                    serve(call, bytes, method, admission, refusal);
                                } catch (RuntimeException | LinkageError bug) {
                                    // The login may have completed outside the pipeline.
                                    connection.channel().pipeline().fireExceptionCaught(bug);
                                }
                            });
                }
            }

            @Override
            public void halfClosed() {
                if (stream) {
                    call.finish();
                } else if (!requested) {
                    call.finish(
                            GrpcStatus.INVALID_ARGUMENT,
                            "the call ended without a request message");
                }
            }
        };
    }

    private void serve(
            Call call,
            byte[] bytes,
            Consumer<Request> method,
            @Nullable Admission admission,
            @Nullable Refusal refusal) {
        if (call.ended()) {
            return;
        }
        try {
            if (admission == null) {
                throw new StatusException(
                        Code.UNAUTHORIZED, Objects.requireNonNull(refusal).message());
            }
            method.accept(
                    new Request(
                            call, bytes, session(admission.principal(), call.header(CLIENT_ID))));
        } catch (RuntimeException failure) {
            if (StatusException.isUnexpected(failure)) {
                connection.reportInternalError(failure);
            }
            Status status = StatusException.statusOf(failure);
            call.send(Responses.status(status));
            if (call.path()
                    .equals(Methods.TELEMETRY)) { // Clients ignore the RocketMQ status on this
                // stream, so set the gRPC status too.
                boolean denied =
                        status.code() == Code.UNAUTHORIZED || status.code() == Code.FORBIDDEN;
                call.finish(
                        denied ? GrpcStatus.PERMISSION_DENIED : GrpcStatus.INVALID_ARGUMENT,
                        status.message());
            }
            call.finish();
        }
    }

    private ClientSession session(Principal principal, String clientId) {
        StatusException.require(
                !clientId.isEmpty(),
                Code.CLIENT_ID_REQUIRED,
                "the header x-mq-client-id is missing");
        var key = new SessionKey(principal, clientId);
        ClientSession session = sessions.get(key);
        if (session == null) {
            StatusException.require(
                    sessions.size() < MAX_SESSIONS,
                    Code.TOO_MANY_REQUESTS,
                    "a connection can serve at most " + MAX_SESSIONS + " clients");
            if (!sessions.isEmpty()) {
                services.admit("another client on this connection");
            }
            session =
                    new ClientSession(
                            services,
                            this,
                            new Caller(
                                    services.broker().security(),
                                    principal,
                                    remote().getAddress().getHostAddress(),
                                    quotas.of(principal.tenant()),
                                    connection.meter()),
                            clientId);
            sessions.put(key, session);
            Objects.requireNonNull(grpc).loggedIn();
            connection.established();
            connection.identified(clientId, principal);
        }
        session.seen(services.clock().nanoTime());
        return session;
    }

    /** Removes and ends a client's session. */
    void end(ClientSession session) {
        sessions.values().remove(session);
        session.end();
    }

    /** Ends the sessions that have timed out, and renews the leases of the others. */
    private void sweep() {
        long now = services.clock().nanoTime();
        for (ClientSession each : List.copyOf(sessions.values())) {
            if (now - each.seenNanos() > TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)) {
                each.endTelemetry();
                end(each);
            } else {
                each.holder().renewAll();
            }
        }
        if (sessions.isEmpty() && now - openedNanos >= TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)) {
            goAway();
        }
    }

    /** Closes the connection if one of the revoked principals has a session on it. */
    void revoked(Set<Principal> principals) {
        login.forget();
        if (sessions.keySet().stream().anyMatch(key -> principals.contains(key.principal))) {
            disconnect("its user was removed or changed");
        }
    }

    /**
     * Sends GOAWAY, so that the client starts further calls on a new connection, and closes this
     * one shortly afterwards.
     */
    void goAway() {
        List.copyOf(sessions.values()).forEach(ClientSession::endTelemetry);
        connection.channel().close();
    }

    /** Releases all sessions after the connection has closed. */
    void closed() {
        sweeps.cancel(false);
        quotas.close();
        sessions.values().forEach(ClientSession::end);
        sessions.clear();
    }

    @Override
    public Activity activity() {
        List<Source> sources = new ArrayList<>();
        Map<String, String> details = new LinkedHashMap<>();
        int inFlight = 0;
        for (ClientSession session : sessions.values()) {
            inFlight += session.holder().size();
            ClientSettings settings = session.settings();
            if (settings != null) {
                details.put("type", settings.type().name());
                details.put("language", settings.language());
                details.put("version", settings.version());
                settings.subscriptions()
                        .forEach(
                                each ->
                                        sources.add(
                                                new Source(
                                                        session.names().topic(each.topic()),
                                                        "group "
                                                                + session.names()
                                                                        .group(settings.group())
                                                                + ", "
                                                                + each.filter().expression())));
            }
        }
        return new Activity(sources, inFlight, details, null);
    }

    @Override
    public void disconnect(String reason) {
        LOG.debug("Closing the RocketMQ gRPC connection from {}: {}", remote(), reason);
        connection
                .channel()
                .pipeline()
                .context(this)
                .close(); // bypasses the HTTP/2 handler, which would wait for calls to end
    }
}
