// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicGet;
import io.mortise.protocol.amqp.codec.method.BasicGetOk;
import io.mortise.protocol.amqp.codec.method.BasicNack;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The routes that publish and get messages, and the aliveness test. */
final class MessageRoutes {
    private static final String BASE64 = "base64";
    private static final String TEST_QUEUE = "aliveness-test";

    /** A response takes no further message once it holds this much. */
    private static final long MAX_GET_BYTES =
            Math.min(Runtime.getRuntime().maxMemory() / 32, 64 << 20);

    /** The heap that a message takes beside its properties and payload. */
    private static final int ROW_BYTES = 512;

    private final ManagementContext inside;
    private final VirtualHosts hosts;

    private MessageRoutes(ManagementContext inside) {
        this.inside = inside;
        this.hosts = inside.hosts();
    }

    static void add(Routes routes, ManagementContext inside) {
        MessageRoutes messages = new MessageRoutes(inside);
        routes.add("POST", "/exchanges/{vhost}/{name}/publish", messages::publish);
        routes.add("POST", "/queues/{vhost}/{name}/get", messages::get);
        routes.add("GET", "/aliveness-test/{vhost}", messages::test);
    }

    private Object publish(Call call) {
        Principal actor = call.actor(hosts);
        Fields body = call.body();
        String text = body.text("payload");
        byte[] payload =
                switch (body.text("payload_encoding")) {
                    case "string" -> text.getBytes(StandardCharsets.UTF_8);
                    case BASE64 -> Base64.getDecoder().decode(text);
                    default ->
                            throw ApiException.badRequest(
                                    "unsupported_encoding: " + body.text("payload_encoding"));
                };
        String exchange = ExchangeRoutes.name(call, "name");
        var method = new BasicPublish(0, exchange, body.text("routing_key"), true, false);
        BasicProperties properties = properties(body.object("properties"));
        try (ClientQuota quota = inside.broker().quotas().attach(actor.tenant())) {
            quota.admitPublish(
                    0); // The client charges the message, but closes before it would wait.
        }
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            InProcessClient.Reply reply = client.publish(method, properties, payload);
            if (!(reply.method() instanceof BasicAck)) {
                throw ApiException.badRequest("the broker refused the message");
            }
            return ManagementJson.object("routed", !reply.returned());
        }
    }

    private Object get(Call call) {
        Principal actor = call.actor(hosts);
        String queue = call.variable("name");
        if (hosts.of(actor.tenant()).queue(queue) == null) {
            throw ApiException.notFound();
        }
        Fields body = call.body();
        long count = body.number("count", 1);
        long truncate = body.number("truncate", Integer.MAX_VALUE);
        boolean base64 = BASE64.equals(body.optional("encoding"));
        String mode = body.text("ackmode");
        boolean requeue = mode.endsWith("_requeue_true");
        if (!mode.matches("(ack|reject)_requeue_(true|false)")) {
            throw ApiException.badRequest("unsupported ackmode '" + mode + "'");
        }
        boolean acknowledged = mode.equals("ack_requeue_false");
        List<Object> messages = new ArrayList<>();
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            long bytes = 0;
            while (messages.size() < count && bytes < MAX_GET_BYTES) {
                InProcessClient.Reply reply = client.call(new BasicGet(0, queue, acknowledged));
                if (!(reply.method() instanceof BasicGetOk got)) {
                    break;
                }
                messages.add(message(got, reply, base64, truncate));
                bytes +=
                        Math.clamp(truncate, 0, reply.body().length)
                                + (long) reply.properties().asBuffer().readableBytes()
                                + ROW_BYTES;
            }
            if (!acknowledged && !messages.isEmpty()) {
                client.tell(new BasicNack(0, true, requeue));
                // A passive declaration is answered only after the nack has taken effect.
                client.call(
                        new QueueDeclare(
                                0, queue, true, false, false, false, false, FieldTable.EMPTY));
            }
        }
        return messages;
    }

    private static Object message(
            BasicGetOk got, InProcessClient.Reply reply, boolean base64, long truncate) {
        byte[] body = reply.body();
        byte[] shown =
                truncate >= body.length ? body : Arrays.copyOf(body, (int) Math.max(0, truncate));
        String text = base64 ? null : text(shown);
        return ManagementJson.object(
                "payload_bytes", body.length,
                "redelivered", got.redelivered(),
                "exchange", got.exchange(),
                "routing_key", got.routingKey(),
                "message_count", got.messageCount(),
                "properties", json(reply.properties()),
                "payload", text == null ? Base64.getEncoder().encodeToString(shown) : text,
                "payload_encoding", text == null ? BASE64 : "string");
    }

    private static @Nullable String text(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException _) {
            return null;
        }
    }

    /** Runs the aliveness test, which declares a queue, publishes a message and gets it. */
    private Object test(Call call) {
        Principal actor = call.actor(hosts);
        try (InProcessClient client = inside.connect(call.caller(), actor)) {
            client.call(QueueRoutes.declaration(TEST_QUEUE, new Fields(Map.of())));
            var publish = new BasicPublish(0, "", TEST_QUEUE, false, false);
            byte[] payload = "test_message".getBytes(StandardCharsets.UTF_8);
            client.publish(publish, BasicProperties.NONE, payload);
            if (client.call(new BasicGet(0, TEST_QUEUE, true)).method() instanceof BasicGetOk) {
                return ManagementJson.object("status", "ok");
            }
        }
        return new Answer(
                503,
                ManagementJson.object(
                        "status", "failed", "reason", "the test message was not received"));
    }

    // Properties, under their AMQP names with underscores

    private static String name(Property property) {
        return property.name().toLowerCase(Locale.ROOT);
    }

    private static BasicProperties properties(Map<String, @Nullable Object> json) {
        BasicProperties.Builder properties = BasicProperties.NONE.change();
        Fields fields = new Fields(json);
        for (Property property : Property.values()) {
            String name = name(property);
            if (json.get(name) == null) {
                continue;
            }
            switch (property) {
                case HEADERS -> properties.headers(Tables.of(fields.object(name)));
                case DELIVERY_MODE, PRIORITY, TIMESTAMP ->
                        properties.number(property, fields.number(name, 0));
                default -> properties.text(property, fields.text(name));
            }
        }
        return properties.build();
    }

    private static Map<String, @Nullable Object> json(BasicProperties properties) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        for (Property property : Property.values()) {
            if (!properties.has(property)) {
                continue;
            }
            json.put(
                    name(property),
                    switch (property) {
                        case HEADERS -> Tables.json(properties.headers());
                        case DELIVERY_MODE, PRIORITY, TIMESTAMP -> properties.number(property, 0);
                        default -> properties.text(property);
                    });
        }
        return json;
    }
}
