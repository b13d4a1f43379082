// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.connections.ConnectionSet;
import io.mortise.protocol.rocketmq.core.Listening;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.pop.PopQueues;
import io.mortise.protocol.rocketmq.tls.OptionalTls;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.netty.channel.Channel;

import java.util.function.Consumer;

/** Owns the gRPC listener and its connections for one plugin instance. Thread-safe. */
public final class GrpcServer implements Registration {
    private static final ListenerSpec LISTENER =
            new ListenerSpec("rocketmq-grpc", 8081, Detector.ANY, 30);

    private final Services services;
    private final OptionalTls tls;
    private final Methods methods;
    private final ConnectionSet<GrpcClient> clients = new ConnectionSet<>();
    private final Registration revocations;

    public GrpcServer(Services services, PopQueues pop, OptionalTls tls) {
        this.services = services;
        this.tls = tls;
        this.methods = new Methods(services, pop);
        this.revocations =
                services.broker()
                        .security()
                        .onRevoked(principals -> tell(client -> client.revoked(principals)));
    }

    /** Opens the listener. */
    public Registration listen() {
        return Listening.open(services.context(), LISTENER, this::accept);
    }

    private void accept(Connection connection) {
        Channel channel = connection.channel();
        var client = new GrpcClient(services, methods, connection);
        clients.add(channel, client);
        services.traffic().connections().incrementAndGet();
        channel.closeFuture()
                .addListener(
                        _ -> {
                            services.traffic().connections().decrementAndGet();
                            client.closed();
                        });
        tls.add(channel, "h2");
        channel.pipeline().addLast(client);
    }

    private void tell(Consumer<GrpcClient> task) {
        clients.forEach(client -> client.loop().execute(() -> task.accept(client)));
    }

    /** Sends each client GOAWAY, and waits up to {@code timeoutNanos} for their calls to end. */
    public void drain(long timeoutNanos) {
        long deadline = services.clock().nanoTime() + timeoutNanos;
        tell(GrpcClient::goAway);
        clients.awaitClosed(services.clock(), deadline);
    }

    @Override
    public void close() {
        revocations.close();
    }
}
