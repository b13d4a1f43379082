// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.rest;

import io.mortise.spi.admin.AdminContext;
import io.mortise.spi.admin.AdminProvider;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.Protocol;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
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
        context.listen(
                new ListenerSpec(
                        "kafka-connect", DEFAULT_PORT, Detector.ANY, FIRST_FRAME_TIMEOUT_SECONDS),
                connection -> accept(context, api, connections, connection));
        return new Running(connections);
    }

    private static void accept(
            AdminContext context, Api api, ChannelGroup connections, Connection connection) {
        connections.add(connection.channel());
        ChannelPipeline pipeline = connection.channel().pipeline();
        var gate =
                new CallerGate(context.administration(), context.broker().security(), connection);
        pipeline.addLast(new HttpServerCodec());
        pipeline.addLast(new FlowControlHandler()); // one read may contain several requests
        pipeline.addLast(gate);
        pipeline.addLast(new HttpObjectAggregator(MAX_BODY_BYTES));
        pipeline.addLast(new RequestHandler(context, api, gate::caller));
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
