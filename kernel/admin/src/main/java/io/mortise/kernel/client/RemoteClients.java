// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.client;

import io.mortise.kernel.client.ClientFrames.ClientActivity;
import io.mortise.kernel.client.ClientFrames.ClientList;
import io.mortise.kernel.client.ClientFrames.CloseClient;
import io.mortise.kernel.client.ClientFrames.DescribeClient;
import io.mortise.kernel.client.ClientFrames.Row;
import io.mortise.kernel.listener.Client;
import io.mortise.kernel.listener.ClientControl;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lists, inspects and closes the clients of a broker node from the active node. */
public final class RemoteClients {
    private RemoteClients() {}

    /** Answers the active node. Called on a broker node, on the stream's event loop. */
    public static void serve(NodeStream stream, Listeners listeners, Executor background) {
        stream.on(Signal.CLIENTS, reply -> background.execute(() -> reply.send(list(listeners))));
        stream.on(
                Op.CLIENT_ACTIVITY,
                DescribeClient::read,
                (request, reply) ->
                        background.execute(
                                () ->
                                        withClient(
                                                listeners,
                                                request.id(),
                                                reply,
                                                it ->
                                                        it.activity()
                                                                .thenApply(ClientActivity::new))));
        stream.on(
                Op.CLIENT_CLOSE,
                CloseClient::read,
                (request, reply) ->
                        background.execute(
                                () ->
                                        withClient(
                                                listeners,
                                                request.id(),
                                                reply,
                                                it ->
                                                        it.close(request.reason())
                                                                .thenApply(_ -> Encoded.EMPTY))));
    }

    private static ClientList list(Listeners listeners) {
        List<Row> rows = new ArrayList<>();
        listeners.eachClient(
                it ->
                        rows.add(
                                new Row(
                                        it.id(),
                                        it.name(),
                                        it.plugin(),
                                        it.listener(),
                                        it.address(),
                                        it.principal(),
                                        it.encrypted(),
                                        it.sinceMillis())));
        return new ClientList(rows);
    }

    private static void withClient(
            Listeners listeners,
            String id,
            Reply reply,
            Function<ClientControl, CompletionStage<? extends Body>> action) {
        List<ClientControl> found = new ArrayList<>();
        listeners.eachClient(
                client -> {
                    if (client.id().equals(id)) {
                        found.add(client.control());
                    }
                });
        if (found.isEmpty()) {
            reply.complete(null);
        } else {
            reply.sendWhenDone(action.apply(found.getFirst()));
        }
    }

    /** Visits the clients of a node, or none if its stream closes. Blocks. */
    public static void visit(int nodeId, NodeStream stream, Consumer<Client> visitor) {
        ByteBuf body = stream.call(Signal.CLIENTS).exceptionally(_ -> Unpooled.EMPTY_BUFFER).join();
        for (Row it : ClientList.read(body).rows()) {
            visitor.accept(
                    new Client(
                            it.id(),
                            it.name(),
                            it.plugin(),
                            it.listener(),
                            it.address(),
                            it.principal(),
                            it.encrypted(),
                            it.sinceMillis(),
                            new Control(nodeId, stream, it.id())));
        }
    }

    private record Control(Integer brokerNode, NodeStream stream, String id)
            implements ClientControl {
        @Override
        public CompletionStage<Activity> activity() {
            return stream.call(new DescribeClient(id))
                    .handle(
                            (body, failure) ->
                                    failure == null ? ClientActivity.read(body).activity() : null)
                    .thenApply(activity -> activity == null ? UNKNOWN : activity);
        }

        @Override
        public CompletionStage<Void> close(String reason) {
            return stream.call(new CloseClient(id, reason)).thenAccept(_ -> {});
        }
    }
}
