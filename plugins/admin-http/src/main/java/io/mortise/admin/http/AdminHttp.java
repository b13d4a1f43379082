// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.connections.http.HttpPipeline;
import io.mortise.connections.http.RequestAggregator;
import io.mortise.spi.admin.AdminContext;
import io.mortise.spi.admin.AdminProvider;
import io.mortise.spi.admin.PassiveAdminContext;
import io.mortise.spi.admin.PassiveAdminProvider;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.concurrent.ImmediateEventExecutor;

/** The entry point of the plugin, which opens the listener {@code admin}. */
public final class AdminHttp implements AdminProvider, PassiveAdminProvider {
    private static final int DEFAULT_PORT = 8080;
    private static final int FIRST_FRAME_TIMEOUT_SECONDS = 10;
    private static final ListenerSpec LISTENER =
            new ListenerSpec("admin", DEFAULT_PORT, Detector.ANY, FIRST_FRAME_TIMEOUT_SECONDS);

    /**
     * The lower bound of the limit for JSON bodies. It is enough for a message of 16 MB in base64.
     */
    private static final long MIN_JSON_LIMIT_BYTES = 24 << 20;

    @Override
    public Protocol start(AdminContext context) {
        var server = new Server(KernelServices.of(context), context.config());
        context.listen(
                LISTENER,
                connection -> {
                    server.connections.add(connection.channel());
                    // The next request of a relayed connection may be for the relaying node.
                    server.addHandlers(connection, connection.relayEndpoint() == null);
                });
        return server;
    }

    @Override
    public Protocol startPassive(PassiveAdminContext context) {
        var server = new Server(KernelServices.of(context), context.config());
        context.listen(
                LISTENER,
                connection -> {
                    server.connections.add(connection.channel());
                    var router =
                            new PassiveRouter(
                                    context,
                                    connection,
                                    server.connections,
                                    () -> server.addHandlers(connection, false));
                    connection.channel().pipeline().addLast(router);
                });
        return server;
    }

    private static long heapLimit(HttpRequest request) {
        long heap = Runtime.getRuntime().maxMemory();
        boolean upload = request.uri().startsWith("/api/v1/plugins");
        return upload ? heap / 3 : Math.max(MIN_JSON_LIMIT_BYTES, heap / 12);
    }

    /** The running plugin, which closes its connections when it stops. */
    private static final class Server implements Protocol {
        private final ChannelGroup connections =
                new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
        private final ChannelGroup streams =
                new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
        private final KernelServices kernel;
        private final HttpPipeline http;
        private final int maxBodyBytes;

        Server(KernelServices kernel, PluginConfig config) {
            this.kernel = kernel;
            this.http =
                    new HttpPipeline(
                            kernel.memory(),
                            AdminHttp::heapLimit,
                            (status, why) ->
                                    Responses.problem(status, why.reason(), why.message()));
            this.maxBodyBytes =
                    Math.toIntExact(Math.min(Integer.MAX_VALUE, config.integer("maxBodyBytes")));
        }

        /**
         * Adds the handlers that answer a connection's requests.
         *
         * @param persistent false to close the connection after its first response
         */
        void addHandlers(Connection connection, boolean persistent) {
            var callers =
                    new CallerResolver(kernel.administration(), kernel.security(), connection);
            var stages =
                    http.addTo(
                            connection,
                            callers,
                            new RequestAggregator(
                                    maxBodyBytes, () -> Responses.tooLarge(maxBodyBytes)),
                            new WebSocketUpgrades(connection, connections));
            connection
                    .channel()
                    .pipeline()
                    .addLast(
                            new ResourceHandler(
                                    connection, kernel, callers, stages, streams, persistent));
        }

        @Override
        public boolean ready() {
            return true;
        }

        @Override
        public void drain(long timeoutNanos) {
            connections.close();
        }

        @Override
        public void close() {
            connections.close();
        }
    }
}
