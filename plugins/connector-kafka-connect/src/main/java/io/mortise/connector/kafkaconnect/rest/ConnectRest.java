// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import io.mortise.connections.http.HttpPipeline;
import io.mortise.connections.http.RequestAggregator;
import io.mortise.spi.admin.AdminContext;
import io.mortise.spi.admin.AdminProvider;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;

/** Entry point of the REST API, which opens the listener {@code kafka-connect}. */
public final class ConnectRest implements AdminProvider {
    private static final int DEFAULT_PORT = 8083;
    private static final int FIRST_FRAME_TIMEOUT_SECONDS = 10;
    private static final int MAX_BODY_BYTES = 1 << 20;

    @Override
    public Protocol start(AdminContext context) {
        ChannelGroup connections = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
        var api = new Api(context.broker().clusterId());
        var http =
                new HttpPipeline(
                        context.broker().memory(),
                        _ -> Long.MAX_VALUE,
                        (status, why) -> Answer.error(status.code(), why.message()).response());
        context.listen(
                new ListenerSpec(
                        "kafka-connect", DEFAULT_PORT, Detector.ANY, FIRST_FRAME_TIMEOUT_SECONDS),
                connection -> {
                    connections.add(connection.channel());
                    accept(context, api, http, connection);
                });
        return new Running(connections);
    }

    private static void accept(
            AdminContext context, Api api, HttpPipeline http, Connection connection) {
        var login =
                new RestLogin(context.administration(), context.broker().security(), connection);
        var stages =
                http.addTo(
                        connection,
                        login,
                        new RequestAggregator(
                                MAX_BODY_BYTES,
                                () ->
                                        Answer.error(
                                                        413,
                                                        "the request body exceeds the limit of 1"
                                                                + " MB")
                                                .response()));
        connection.channel().pipeline().addLast(new RequestHandler(context, api, stages));
    }

    /** The running REST API, which closes its connections when it is drained or closed. */
    private record Running(ChannelGroup connections) implements Protocol {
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
