// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Encodes exchanges, bindings, policies and topic permissions as metadata definitions: {@code
 * exchange/<tenant>/<name>} with the declaration, {@code binding/<tenant>/<encoded binding>} with
 * an empty text, {@code policy/<tenant>/<name>} and {@code operator-policy/<tenant>/<name>} with
 * the policy, and {@code topic-permission/<tenant>/<user and exchange>} with the expressions.
 * Structured values are field tables in base64. The messages of recent-history exchanges are
 * transient definitions named {@code recent/<tenant>/<number>/<exchange>}. The {@link CopyMarks}
 * are named {@code copies/<tenant>/<topic>}, and the {@link FormerTaps} {@code
 * tapped/<tenant>/<topic>/<queue>}.
 */
final class StoredDefinition {
    private static final String EXCHANGE = "exchange/";
    private static final String BINDING = "binding/";
    private static final String RECENT = "recent/";
    private static final String POLICY = "policy/";
    private static final String OPERATOR_POLICY = "operator-policy/";
    private static final String TOPIC_PERMISSION = "topic-permission/";
    private static final String COPY_MARK = "copies/";
    private static final String FORMER_TAP = "tapped/";
    private static final String AUTHOR = "author";
    private static final String KEY_RESTRICTED = "key-restricted";

    private StoredDefinition() {}

    /** Receives decoded definitions. */
    interface Reader {
        /** Receives an exchange, which is null if it was deleted. */
        void exchange(TenantId tenant, String name, @Nullable Exchange it);

        void binding(TenantId tenant, Binding binding, boolean present);

        /** Receives an encoded message of an exchange's history, or null if it was dropped. */
        default void recentMessage(
                TenantId tenant, String exchange, long number, @Nullable String text) {}

        /** Receives the mark of a topic, or null if it was removed. */
        default void copyMark(TenantId tenant, String topic, @Nullable String mark) {}

        /** Receives an entry of the {@link FormerTaps}. */
        default void formerTap(TenantId tenant, String entry, boolean present) {}

        /** Receives a policy, which is null if it was deleted. */
        void policy(TenantId tenant, Policies.Kind kind, String name, @Nullable Policy it);

        /** Receives a user's topic permission for an exchange, which is null if it was deleted. */
        void topicPermission(
                TenantId tenant, String user, String exchange, @Nullable TopicPermission it);
    }

    static String name(TenantId tenant, Exchange exchange) {
        return EXCHANGE + tenant.name() + "/" + exchange.name();
    }

    static String text(Exchange exchange) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", exchange.type().wireName());
        fields.put("auto-delete", exchange.autoDelete());
        fields.put("internal", exchange.internal());
        fields.put("arguments", exchange.arguments());
        return write(fields);
    }

    static String name(TenantId tenant, Binding binding) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("source", binding.source());
        fields.put("queue", binding.toQueue());
        fields.put("destination", binding.destination());
        fields.put("key", binding.routingKey());
        fields.put("arguments", binding.arguments());
        return BINDING + tenant.name() + "/" + write(fields);
    }

    static String name(TenantId tenant, String exchange, long recentMessage) {
        return RECENT + tenant.name() + "/" + recentMessage + "/" + exchange;
    }

    static String name(TenantId tenant, Policies.Kind kind, String policy) {
        String prefix = kind == Policies.Kind.POLICY ? POLICY : OPERATOR_POLICY;
        return prefix + tenant.name() + "/" + policy;
    }

    static String nameOfCopyMark(TenantId tenant, String topic) {
        return COPY_MARK + tenant.name() + "/" + topic;
    }

    static String nameOfFormerTap(TenantId tenant, String entry) {
        return FORMER_TAP + tenant.name() + "/" + entry;
    }

    /** Encodes a policy. Equal policies have the same text. */
    static String text(Policy policy) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("pattern", policy.pattern());
        fields.put("apply-to", policy.target().wireName());
        fields.put("priority", policy.priority());
        fields.put("definition", new TreeMap<>(policy.definition()));
        if (policy.keyRestricted()) {
            fields.put(KEY_RESTRICTED, true);
        }
        if (policy.author() != null) {
            fields.put(AUTHOR, policy.author().text());
        }
        return write(fields);
    }

    static String name(TenantId tenant, String user, String exchange) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("user", user);
        fields.put("exchange", exchange);
        return TOPIC_PERMISSION + tenant.name() + "/" + write(fields);
    }

    static String text(TopicPermission permission) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("write", permission.write());
        fields.put("read", permission.read());
        return write(fields);
    }

    static void read(String name, @Nullable String text, Reader reader) {
        int from = name.indexOf('/') + 1;
        int to = name.indexOf('/', from);
        TenantId tenant = new TenantId(name.substring(from, to));
        String rest = name.substring(to + 1);
        if (name.startsWith(EXCHANGE)) {
            reader.exchange(tenant, rest, text == null ? null : exchange(rest, read(text)));
        } else if (name.startsWith(BINDING)) {
            reader.binding(tenant, binding(read(rest)), text != null);
        } else if (name.startsWith(RECENT)) {
            int slash = rest.indexOf('/');
            reader.recentMessage(
                    tenant,
                    rest.substring(slash + 1),
                    Long.parseLong(rest.substring(0, slash)),
                    text);
        } else if (name.startsWith(POLICY) || name.startsWith(OPERATOR_POLICY)) {
            boolean operators = name.startsWith(OPERATOR_POLICY);
            Policies.Kind kind = operators ? Policies.Kind.OPERATOR_POLICY : Policies.Kind.POLICY;
            reader.policy(tenant, kind, rest, text == null ? null : policy(rest, read(text)));
        } else if (name.startsWith(COPY_MARK)) {
            reader.copyMark(tenant, rest, text);
        } else if (name.startsWith(FORMER_TAP)) {
            reader.formerTap(tenant, rest, text != null);
        } else if (name.startsWith(TOPIC_PERMISSION)) {
            FieldTable whose = read(rest);
            String user = string(whose, "user");
            String exchange = string(whose, "exchange");
            reader.topicPermission(
                    tenant,
                    user,
                    exchange,
                    text == null ? null : topicPermission(user, exchange, read(text)));
        }
    }

    private static Policy policy(String name, FieldTable fields) {
        Map<String, Object> definition = new LinkedHashMap<>();
        table(fields, "definition")
                .values()
                .forEach((key, value) -> definition.put(key, plain(value)));
        return new Policy(
                name,
                string(fields, "pattern"),
                Policy.Target.of(string(fields, "apply-to")),
                (Long) value(fields, "priority"),
                definition,
                fields.get(KEY_RESTRICTED) != null,
                fields.get(AUTHOR) == null ? null : RouteAuthor.of(string(fields, AUTHOR)));
    }

    private static Object plain(FieldValue value) {
        return value.value() instanceof List<?> list
                ? list.stream().map(it -> plain((FieldValue) it)).toList()
                : Objects.requireNonNull(value.value());
    }

    private static Exchange exchange(String name, FieldTable fields) {
        return new Exchange(
                name,
                Objects.requireNonNull(ExchangeType.of(string(fields, "type"))),
                true,
                flag(fields, "auto-delete"),
                flag(fields, "internal"),
                table(fields, "arguments"));
    }

    private static Binding binding(FieldTable fields) {
        return new Binding(
                string(fields, "source"),
                flag(fields, "queue"),
                string(fields, "destination"),
                string(fields, "key"),
                table(fields, "arguments"));
    }

    private static TopicPermission topicPermission(
            String user, String exchange, FieldTable fields) {
        return new TopicPermission(user, exchange, string(fields, "write"), string(fields, "read"));
    }

    private static Object value(FieldTable fields, String name) {
        FieldValue value = Objects.requireNonNull(fields.get(name), name);
        return Objects.requireNonNull(value.value(), name);
    }

    static String string(FieldTable fields, String name) {
        return (String) value(fields, name);
    }

    static boolean flag(FieldTable fields, String name) {
        return (Boolean) value(fields, name);
    }

    private static FieldTable table(FieldTable fields, String name) {
        return (FieldTable) value(fields, name);
    }

    private static String write(Map<String, Object> fields) {
        return write(FieldTable.of(fields));
    }

    static String write(FieldTable fields) {
        ByteBuf out = Unpooled.buffer();
        fields.write(out);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(ByteBufUtil.getBytes(out));
    }

    static FieldTable read(String text) {
        return FieldTable.read(Unpooled.wrappedBuffer(Base64.getUrlDecoder().decode(text)));
    }
}
