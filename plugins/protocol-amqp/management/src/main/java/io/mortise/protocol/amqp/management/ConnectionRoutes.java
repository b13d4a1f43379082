// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.Transaction;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The routes for {@code /connections}, {@code /channels} and {@code /consumers}. */
final class ConnectionRoutes {
    private static final String CLOSED = "Closed via management plugin";

    private final ManagementContext inside;
    private final Clients clients;
    private final ConsumerRows consumers;
    private final Rates rates;

    private ConnectionRoutes(ManagementContext inside) {
        this.inside = inside;
        this.clients = new Clients(inside.loops());
        this.consumers = new ConsumerRows(inside);
        this.rates = new Rates(inside.context().clock());
    }

    static void add(Routes routes, ManagementContext inside) {
        ConnectionRoutes connections = new ConnectionRoutes(inside);
        routes.add("GET", "/connections", connections::list);
        routes.add("GET", "/vhosts/{vhost}/connections", connections::list);
        routes.add("GET", "/connections/username/{user}", connections::list);
        routes.add("DELETE", "/connections/username/{user}", connections::close);
        routes.add("GET", "/connections/{name}", connections::show);
        routes.add("DELETE", "/connections/{name}", connections::close);
        routes.add("GET", "/connections/{name}/channels", connections::channels);
        routes.add("GET", "/channels", connections::channels);
        routes.add("GET", "/vhosts/{vhost}/channels", connections::channels);
        routes.add("GET", "/channels/{channel}", connections::channel);
        routes.list("/consumers", connections::consumers);
    }

    /** Collects rows, on each event loop, for the connections that the request selects. */
    private List<Map<String, @Nullable Object>> gather(
            Call call, BiConsumer<AmqpConnection, List<Map<String, @Nullable Object>>> what) {
        if (call.has("vhost")) {
            call.seenHost(inside.hosts());
        }
        Predicate<AmqpConnection> asked = asked(call);
        List<Map<String, @Nullable Object>> all =
                clients.gather(
                        (connection, rows) -> {
                            if (asked.test(connection)) {
                                what.accept(connection, rows);
                            }
                        });
        all.sort(Comparator.comparing(row -> String.valueOf(row.get("name"))));
        return all;
    }

    /** Returns the request's connection filter. */
    private static Predicate<AmqpConnection> asked(Call call) {
        Predicate<AmqpConnection> visible = call.caller().connections();
        String user = call.variables().get("user");
        String host = call.variables().get("vhost");
        String name = call.variables().get("name");
        return it ->
                visible.test(it)
                        && (user == null || it.userName().equals(user))
                        && (host == null || it.virtualHost().equals(host))
                        && (name == null || it.name().equals(name));
    }

    // Connections

    private Object list(Call call) {
        return Listing.of(call.query(), gather(call, (it, rows) -> rows.add(row(it))));
    }

    private Object show(Call call) {
        return one(call, gather(call, (it, rows) -> rows.add(row(it))));
    }

    private static Object one(Call call, List<Map<String, @Nullable Object>> rows) {
        if (rows.isEmpty()) {
            throw ApiException.notFound();
        }
        return Listing.columns(call.query(), rows.getFirst());
    }

    private Map<String, @Nullable Object> row(AmqpConnection it) {
        Map<String, Long> bytes = new LinkedHashMap<>();
        bytes.put("recv_oct", it.receivedBytes());
        bytes.put("send_oct", it.outbox().sentBytes());
        Map<String, @Nullable Object> row = about(it);
        FieldValue name = it.properties().get("connection_name");
        if (name != null && name.value() instanceof String text) {
            row.put("user_provided_name", text);
        }
        return rates.add(it, row, bytes);
    }

    private Map<String, @Nullable Object> about(AmqpConnection it) {
        return ManagementJson.object(
                "name", it.name(),
                "user", it.userName(),
                "user_who_performed_action", it.userName(),
                "vhost", it.virtualHost(),
                "node", inside.nodeName(),
                "state", it.isHeldBack() ? "blocked" : "running",
                "recv_cnt", it.reads(),
                "send_cnt", it.outbox().writes(),
                "type", "network",
                "protocol", it.protocol(),
                "auth_mechanism", it.mechanism(),
                "client_properties", Tables.json(it.properties()),
                "connected_at", it.connectedAtMillis(),
                "channels", it.channels().size(),
                "channel_max", it.maxChannels(),
                "frame_max", it.maxFrameBytes(),
                "timeout", it.heartbeatSeconds(),
                "ssl", it.isEncrypted(),
                "host", it.local().getHostString(),
                "port", it.local().getPort(),
                "peer_host", it.remote().getHostString(),
                "peer_port", it.remote().getPort());
    }

    private Object close(Call call) {
        AmqpException why =
                new AmqpException(
                        ReplyCode.CONNECTION_FORCED,
                        call.reason() == null ? CLOSED : call.reason());
        List<Map<String, @Nullable Object>> closed =
                gather(
                        call,
                        (it, rows) -> {
                            rows.add(ManagementJson.object("name", it.name()));
                            it.close(why);
                        });
        if (closed.isEmpty() && call.has("name")) {
            throw ApiException.notFound();
        }
        return Answer.NO_CONTENT;
    }

    // Channels

    private Object channels(Call call) {
        return Listing.of(call.query(), gather(call, this::addChannels));
    }

    private Object channel(Call call) {
        List<Map<String, @Nullable Object>> all = gather(call, this::addChannels);
        all.removeIf(row -> !call.variable("channel").equals(row.get("name")));
        return one(call, all);
    }

    private void addChannels(AmqpConnection it, List<Map<String, @Nullable Object>> rows) {
        it.channels().forEach(channel -> rows.add(row(channel)));
    }

    static String name(AmqpConnection connection, int channel) {
        return connection.name() + " (" + channel + ")";
    }

    private Map<String, @Nullable Object> row(ClientChannel channel) {
        AmqpConnection connection = channel.connection();
        Transaction transaction = channel.transaction();
        Map<String, Long> stats = MessageStats.incoming(channel.flow()::of);
        stats.putAll(MessageStats.outgoing(channel.flow()::of));
        return ManagementJson.object(
                "name", name(connection, channel.number()),
                "number", channel.number(),
                "user", connection.userName(),
                "user_who_performed_action", connection.userName(),
                "vhost", connection.virtualHost(),
                "node", inside.nodeName(),
                "state", "running",
                "confirm", channel.confirms().isSelected(),
                "transactional", transaction != null,
                "consumer_count", channel.consumers().size(),
                "messages_unacknowledged", channel.unsettled().count(),
                "messages_unconfirmed", channel.confirms().unanswered(),
                "messages_uncommitted", transaction == null ? 0 : transaction.messages(),
                "acks_uncommitted", transaction == null ? 0 : transaction.settlements(),
                "prefetch_count", channel.consumerPrefetch(),
                "global_prefetch_count", channel.channelPrefetch(),
                "message_stats", rates.add(channel, new LinkedHashMap<>(), stats),
                "connection_details",
                        ManagementJson.object(
                                "name", connection.name(),
                                "peer_host", connection.remote().getHostString(),
                                "peer_port", connection.remote().getPort()));
    }

    private Object consumers(Call call) {
        return Listing.of(call.query(), gather(call, consumers::add));
    }
}
