// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.handler.Declarations;
import io.mortise.protocol.amqp.handler.Names;
import io.mortise.protocol.amqp.handler.Topology;
import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.protocol.amqp.v10.message.FieldConversion;
import io.mortise.protocol.amqp.v10.message.NodeAddress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One request to {@code /management}. It has the rights and checks of the same declaration in AMQP
 * 0-9-1.
 */
record ManagementCall(Amqp10Connection connection, String method, String uri, Map<?, ?> body) {
    private static final Response NO_CONTENT = new Response(204, null);

    /** An HTTP status and the value of the response's body. */
    record Response(int status, @Nullable Object body) {}

    CompletionStage<Response> run() {
        connection.services().access().entrance(connection);
        String[] parts = uri.split("\\?", 2);
        String[] path = parts[0].split("/", 5);
        String segment = path.length > 2 ? path[2] : "";
        if (path.length > 2) {
            path[2] = "*";
        }
        Topology topology = connection.services().topology();
        return switch (method + " " + String.join("/", path) + (parts.length > 1 ? "?" : "")) {
            case "GET /queues/*" -> describe(200, Topology.find(connection, host(), name(segment)));
            case "PUT /queues/*" -> declareQueue(name(segment));
            case "DELETE /queues/*" ->
                    topology.deleteQueue(connection, name(segment), false, false)
                            .thenApply(ManagementCall::counted);
            case "DELETE /queues/*/messages" ->
                    topology.purge(connection, name(segment)).thenApply(ManagementCall::counted);
            case "PUT /exchanges/*" ->
                    done(
                            after(host().autoDeletions().ofExchanges())
                                    .thenCompose(
                                            _ ->
                                                    topology.declareExchange(
                                                            connection, exchange(name(segment)))));
            case "DELETE /exchanges/*" ->
                    done(topology.deleteExchange(connection, name(segment), false));
            case "POST /bindings" -> done(topology.bind(connection, binding()));
            case "DELETE /bindings/*" -> done(topology.unbind(connection, binding(segment, ";")));
            case "GET /bindings?" -> CompletableFuture.completedFuture(listBindings(parts[1]));
            default -> throw ConditionException.notImplemented(method + " " + uri);
        };
    }

    private VirtualHost host() {
        return connection.enteredHost();
    }

    private static String name(String segment) {
        return NodeAddress.checkName(NodeAddress.decode(segment));
    }

    private static CompletionStage<Response> done(CompletionStage<?> change) {
        return change.thenApply(_ -> NO_CONTENT);
    }

    private static Response counted(long messages) {
        return new Response(200, Map.of("message_count", UnsignedLong.valueOf(messages)));
    }

    /**
     * Waits for an automatic deletion, so that a declaration does not find an object that is about
     * to go.
     */
    private CompletionStage<Void> after(@Nullable CompletionStage<?> deletion) {
        return deletion == null
                ? Link.DONE
                : deletion.thenRunAsync(() -> {}, connection.executor());
    }

    private <T> T field(String name, Class<T> type, T absent) {
        Object value = body.get(name);
        if (value != null && !type.isInstance(value)) {
            throw ConditionException.invalid(
                    "the field '" + name + "' must be a " + type.getSimpleName());
        }
        return value == null ? absent : type.cast(value);
    }

    private boolean flag(String name, boolean absent) {
        return field(name, Boolean.class, absent);
    }

    private String text(String name) {
        return NodeAddress.checkName(field(name, String.class, ""));
    }

    private FieldTable arguments() {
        return FieldConversion.toTable(field("arguments", Map.class, Map.of()));
    }

    private CompletionStage<Response> declareQueue(String name) {
        boolean named = !name.isEmpty();
        DeclaredQueue.Request wanted =
                host().typed(
                                new DeclaredQueue.Request(
                                        named
                                                ? name
                                                : Names.random(
                                                        "amq.gen",
                                                        connection.services().context().random()),
                                        flag("durable", true),
                                        flag("auto_delete", false),
                                        flag("exclusive", false) ? connection : null,
                                        arguments()));
        return after(host().autoDeletions().ofQueue(name))
                .thenCompose(
                        _ ->
                                connection
                                        .services()
                                        .topology()
                                        .declareQueue(connection, wanted, named))
                .thenCompose(made -> describe(made.created() ? 201 : 200, made.queue()));
    }

    private CompletionStage<Response> describe(int status, DeclaredQueue queue) {
        queue.used();
        String node = connection.services().nodeName();
        return queue.queue()
                .counts(connection.executor())
                .thenApply(
                        counts -> {
                            Map<String, Object> info = new LinkedHashMap<>();
                            info.put("name", queue.name());
                            info.put("vhost", host().name());
                            info.put("durable", queue.durable());
                            info.put("auto_delete", queue.autoDelete());
                            info.put("exclusive", queue.owner() != null);
                            info.put("type", queue.flowType().name().toLowerCase(Locale.ROOT));
                            info.put("arguments", FieldConversion.fromTable(queue.arguments()));
                            info.put("leader", node);
                            info.put("replicas", new String[] {node});
                            info.put(
                                    "message_count",
                                    UnsignedLong.valueOf(
                                            queue.isStream()
                                                    ? host().streams().size(queue)
                                                    : counts.ready()));
                            info.put("consumer_count", UnsignedInteger.valueOf(counts.consumers()));
                            return new Response(status, info);
                        });
    }

    private Exchange exchange(String name) {
        return Declarations.exchange(
                new ExchangeDeclare(
                        0,
                        name,
                        field("type", String.class, "direct"),
                        false,
                        flag("durable", true),
                        flag("auto_delete", false),
                        flag("internal", false),
                        false,
                        arguments()));
    }

    private Binding binding() {
        boolean toQueue = body.get("destination_queue") != null;
        return new Binding(
                text("source"),
                toQueue,
                text(destinationField(toQueue)),
                text("binding_key"),
                arguments());
    }

    private static String destinationField(boolean toQueue) {
        return toQueue ? "destination_queue" : "destination_exchange";
    }

    /** Parses the parameters of a query, or of the location that {@link #row} writes. */
    private static Binding binding(String parameters, String separator) {
        Map<String, String> values = new HashMap<>();
        for (String parameter : parameters.split(separator, -1)) {
            String[] pair = parameter.split("=", 2);
            values.put(pair[0], pair.length == 2 ? pair[1] : "");
        }
        boolean toQueue = values.containsKey("dstq");
        return new Binding(
                name(values.getOrDefault("src", "")),
                toQueue,
                name(values.getOrDefault(toQueue ? "dstq" : "dste", "")),
                name(values.getOrDefault("key", "")),
                table(values.getOrDefault("args", "")));
    }

    private static FieldTable table(String hex) {
        try {
            return hex.isEmpty()
                    ? FieldTable.EMPTY
                    : FieldTable.read(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
        } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
            throw ConditionException.invalid("the location of the binding is invalid");
        }
    }

    /**
     * Answers a query. A plus sign is a space, as in a form. If that matches nothing, it stands for
     * itself, because RabbitMQ's Java client does not encode it.
     */
    private Response listBindings(String query) {
        List<Map<String, Object>> rows = rows(binding(query.replace("+", "%20"), "&"));
        return new Response(
                200, rows.isEmpty() && query.contains("+") ? rows(binding(query, "&")) : rows);
    }

    private List<Map<String, Object>> rows(Binding like) {
        connection.services().topology().checkBinding(connection, like);
        Collection<Binding> candidates =
                like.toQueue()
                        ? host().table().bindingsTo(like.destination())
                        : host().table().bindings();
        return candidates.stream()
                .filter(
                        it ->
                                like.equals(
                                        new Binding(
                                                it.source(),
                                                it.toQueue(),
                                                it.destination(),
                                                it.routingKey(),
                                                like.arguments())))
                .map(ManagementCall::row)
                .toList();
    }

    private static Map<String, Object> row(Binding binding) {
        ByteBuf arguments = Unpooled.buffer();
        binding.arguments().write(arguments);
        String location =
                "/bindings/src=%s;%s=%s;key=%s;args=%s"
                        .formatted(
                                NodeAddress.encode(binding.source()),
                                binding.toQueue() ? "dstq" : "dste",
                                NodeAddress.encode(binding.destination()),
                                NodeAddress.encode(binding.routingKey()),
                                ByteBufUtil.hexDump(arguments));
        return Map.of(
                "source",
                binding.source(),
                destinationField(binding.toQueue()),
                binding.destination(),
                "binding_key",
                binding.routingKey(),
                "arguments",
                FieldConversion.fromTable(binding.arguments()),
                "location",
                location);
    }
}
