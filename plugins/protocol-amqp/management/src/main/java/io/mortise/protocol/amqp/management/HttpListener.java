// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.connections.http.HttpPipeline;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.protocol.ProtocolContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.util.concurrent.ImmediateEventExecutor;

/** An HTTP listener of the plugin. */
public final class HttpListener implements AutoCloseable {
    private static final int FIRST_FRAME_TIMEOUT_SECONDS = 10;
    private static final int MAX_BODY_BYTES = 32 * 1024 * 1024;

    private final ProtocolContext context;
    private final Responder responder;
    private final ChannelGroup connections =
            new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final RequestPermits turns = new RequestPermits();
    private final HttpPipeline http;
    private final Registration listener;

    /**
     * Opens the listener, which serves requests when this returns.
     *
     * @param name the listener's name in mortise.yaml
     * @throws io.mortise.spi.RefusedException as {@link ProtocolContext#listen}
     */
    public HttpListener(ProtocolContext context, String name, int port, Responder responder) {
        this.context = context;
        this.responder = responder;
        this.http =
                new HttpPipeline(
                        context.broker().memory(),
                        _ -> Runtime.getRuntime().maxMemory() / 12,
                        RequestHandler::refusedBody);
        ListenerSpec spec = new ListenerSpec(name, port, Detector.ANY, FIRST_FRAME_TIMEOUT_SECONDS);
        this.listener = context.listen(spec, this::accept);
    }

    private void accept(Connection connection) {
        connections.add(connection.channel());
        var login = new ResponderLogin(responder, context.scheduler(), connection);
        var stages = http.addTo(connection, login, new HttpObjectAggregator(MAX_BODY_BYTES));
        connection
                .channel()
                .pipeline()
                .addLast(new RequestHandler(context.scheduler(), stages, turns));
    }

    @Override
    public void close() {
        listener.close();
        connections.close();
    }
}
