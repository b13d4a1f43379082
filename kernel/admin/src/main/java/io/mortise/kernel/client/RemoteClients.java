// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.client;

import io.mortise.kernel.cluster.NodeJson;
import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.NodeStream.Reply;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.listener.Client;
import io.mortise.kernel.listener.ClientControl;
import io.mortise.kernel.listener.Listeners;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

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
        stream.on(
                Op.CLIENTS,
                (_, reply) ->
                        background.execute(
                                () -> {
                                    ByteBuf all = Wire.body();
                                    listeners.eachClient(client -> write(all, client));
                                    reply.send(all);
                                }));
        stream.on(
                Op.CLIENT_ACTIVITY,
                (body, reply) ->
                        background.execute(
                                () ->
                                        withClient(
                                                listeners,
                                                body,
                                                reply,
                                                it -> it.activity().thenApply(NodeJson::body))));
        stream.on(
                Op.CLIENT_CLOSE,
                (body, reply) ->
                        background.execute(
                                () ->
                                        withClient(
                                                listeners,
                                                body,
                                                reply,
                                                it ->
                                                        it.close(Wire.getText(body))
                                                                .thenApply(_ -> Wire.body()))));
    }

    private static void withClient(
            Listeners listeners,
            ByteBuf body,
            Reply reply,
            Function<ClientControl, CompletionStage<ByteBuf>> action) {
        String id = Wire.getText(body);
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

    private static void write(ByteBuf out, Client client) {
        List.of(client.id(), client.name(), client.plugin(), client.listener(), client.address())
                .forEach(it -> Wire.putText(out, it));
        putPrincipal(out, client.principal())
                .writeBoolean(client.encrypted())
                .writeLong(client.sinceMillis());
    }

    static ByteBuf putPrincipal(ByteBuf out, @Nullable Principal principal) {
        out.writeBoolean(principal != null);
        return principal == null
                ? out
                : Wire.putText(Wire.putText(out, principal.tenant().name()), principal.name())
                        .writeBoolean(principal.anonymous());
    }

    static @Nullable Principal getPrincipal(ByteBuf in) {
        return in.readBoolean()
                ? new Principal(new TenantId(Wire.getText(in)), Wire.getText(in), in.readBoolean())
                : null;
    }

    /** Visits the clients of a node, or none if its stream closes. Blocks. */
    public static void visit(int nodeId, NodeStream stream, Consumer<Client> visitor) {
        ByteBuf in = stream.call(Op.CLIENTS, Wire.body()).exceptionally(_ -> Wire.body()).join();
        while (in.isReadable()) {
            String id = Wire.getText(in);
            visitor.accept(
                    new Client(
                            id,
                            Wire.getText(in),
                            Wire.getText(in),
                            Wire.getText(in),
                            Wire.getText(in),
                            getPrincipal(in),
                            in.readBoolean(),
                            in.readLong(),
                            new Control(nodeId, stream, id)));
        }
    }

    private record Control(Integer brokerNode, NodeStream stream, String id)
            implements ClientControl {
        @Override
        public CompletionStage<Activity> activity() {
            return stream.call(Op.CLIENT_ACTIVITY, Wire.putText(Wire.body(), id))
                    .handle(
                            (body, failure) ->
                                    failure == null && body.isReadable()
                                            ? NodeJson.decode(body, Activity.class)
                                            : UNKNOWN);
        }

        @Override
        public CompletionStage<Void> close(String reason) {
            return stream.call(Op.CLIENT_CLOSE, Wire.putText(Wire.putText(Wire.body(), id), reason))
                    .thenAccept(_ -> {});
        }
    }
}
