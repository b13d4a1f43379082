// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import static io.mortise.protocol.rocketmq.grpc.StatusException.require;

import com.google.protobuf.UnsafeByteOperations;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.core.TopicSettings;
import io.mortise.protocol.rocketmq.grpc.wire.Code;
import io.mortise.protocol.rocketmq.grpc.wire.Message;
import io.mortise.protocol.rocketmq.grpc.wire.MessageType;
import io.mortise.protocol.rocketmq.grpc.wire.Resource;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.mapping.MessageIds;
import io.mortise.protocol.rocketmq.mapping.RocketMessage;
import io.mortise.protocol.rocketmq.pop.Popped;
import io.mortise.protocol.rocketmq.pop.Receipt;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBufUtil;
import io.netty.util.NetUtil;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Converts between gRPC messages and the message model shared with remoting, in which system
 * properties are named properties.
 */
final class GrpcMapping {
    private static final String BORN_HOST = "__BORNHOST";
    private static final String TRACE_CONTEXT = "TRACE_CONTEXT";

    /** Keeps the declared encoding of a body that is stored unchanged, for gRPC consumers. */
    private static final String BODY_ENCODING = "__BODY_ENCODING";

    private static final String GZIP = "GZIP";

    /** The property names that have a meaning to the broker or to remoting clients. */
    private static final Set<String> SYSTEM =
            Set.of(
                    Properties.KEYS,
                    Properties.TAGS,
                    Properties.UNIQUE_KEY,
                    Properties.SHARDING_KEY,
                    Properties.DELAY_LEVEL,
                    Properties.TIMER_DELAY_SECONDS,
                    Properties.TIMER_DELAY_MILLIS,
                    Properties.TIMER_DELIVER_MILLIS,
                    Properties.TRANSACTIONAL,
                    Properties.PRODUCER_GROUP,
                    Properties.CHECK_IMMUNITY_SECONDS,
                    Properties.REAL_TOPIC,
                    Properties.RETRY_TOPIC,
                    Properties.ORIGIN_MESSAGE_ID,
                    Properties.CLUSTER,
                    Properties.REGION,
                    Properties.TRACE_ON,
                    Popped.DEAD_TOPIC,
                    Popped.DEAD_MESSAGE_ID,
                    BORN_HOST,
                    TRACE_CONTEXT,
                    BODY_ENCODING,
                    "WAIT",
                    "POP_CK",
                    "MIN_OFFSET",
                    "MAX_OFFSET",
                    "CONSUME_START_TIME");

    private static final List<MessageType> EVERY_TYPE =
            List.of(
                    MessageType.NORMAL,
                    MessageType.FIFO,
                    MessageType.DELAY,
                    MessageType.TRANSACTION);

    // RocketMQ's limits.
    private static final int MAX_USER_PROPERTIES = 128;
    private static final int MAX_PROPERTY_BYTES = 16 * 1024;
    private static final int MAX_GROUP_BYTES = 63;

    private GrpcMapping() {}

    /**
     * Returns the message types that a topic accepts. A topic without a type accepts all of them.
     */
    static List<MessageType> acceptedTypes(TopicSettings topic) {
        return switch (topic.messageType()) {
            case "UNSPECIFIED", "MIXED" -> EVERY_TYPE;
            default -> List.of(MessageType.valueOf(topic.messageType()));
        };
    }

    /**
     * Derives a message's type from its properties. Throws if they conflict with each other or with
     * the declared type.
     */
    static MessageType typeOf(Message message) {
        MessageType claimed = message.type();
        require(
                claimed != MessageType.LITE && claimed != MessageType.PRIORITY,
                Code.NOT_IMPLEMENTED,
                "Mortise does not support lite topics or priority messages");
        boolean fifo = !message.group().isEmpty();
        boolean delayed = message.deliveryMillis() >= 0;
        MessageType type =
                fifo
                        ? MessageType.FIFO
                        : delayed
                                ? MessageType.DELAY
                                : claimed == MessageType.TRANSACTION ? claimed : MessageType.NORMAL;
        require(
                !(fifo && delayed) && (claimed == type || claimed == MessageType.UNSPECIFIED),
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                "the message type conflicts with its properties: only FIFO messages have a message"
                        + " group, only DELAY messages have a delivery timestamp, and each requires"
                        + " it");
        return type;
    }

    /**
     * Validates and converts a producer's message.
     *
     * @param topic the name of its topic, which serves as the producer group of a transaction
     */
    static RocketMessage fromClient(
            Message message,
            String topic,
            DecodedBody body,
            InetSocketAddress from,
            long nowMillis) {
        check(message);
        Map<String, String> properties = new LinkedHashMap<>(message.userProperties());
        put(properties, Properties.TAGS, message.tag());
        put(properties, Properties.KEYS, String.join(" ", message.keys()));
        put(properties, Properties.UNIQUE_KEY, message.id());
        put(properties, Properties.SHARDING_KEY, message.group());
        put(properties, TRACE_CONTEXT, message.traceContext());
        put(properties, BORN_HOST, message.bornHost());
        if (message.deliveryMillis() >= 0) {
            properties.put(
                    Properties.TIMER_DELIVER_MILLIS, Long.toString(message.deliveryMillis()));
        }
        if (message.type() == MessageType.TRANSACTION) {
            properties.put(Properties.TRANSACTIONAL, "true");
            properties.put(Properties.PRODUCER_GROUP, topic);
            if (message.recoveryMillis() > 0) {
                properties.put(
                        Properties.CHECK_IMMUNITY_SECONDS,
                        Long.toString(Math.ceilDiv(message.recoveryMillis(), 1000)));
            }
        }
        if (body.declaresGzip()) {
            properties.put(BODY_ENCODING, GZIP);
        }
        return new RocketMessage(
                properties,
                body.bytes(),
                0,
                message.bornMillis() < 0 ? nowMillis : message.bornMillis(),
                from,
                0);
    }

    private static void check(Message message) {
        require(
                !message.body().isEmpty(),
                Code.MESSAGE_BODY_EMPTY,
                "the message body must not be empty");
        require(
                !message.id().isBlank() && plain(message.id()),
                Code.ILLEGAL_MESSAGE_ID,
                "the message id must not be blank or contain control characters");
        require(
                plain(message.tag()) && message.tag().indexOf('|') < 0,
                Code.ILLEGAL_MESSAGE_TAG,
                "the message tag must not be blank or contain | or control characters");
        require(
                plain(message.group()) && ByteBufUtil.utf8Bytes(message.group()) <= MAX_GROUP_BYTES,
                Code.ILLEGAL_MESSAGE_GROUP,
                "the message group must not be blank, contain control characters or exceed "
                        + MAX_GROUP_BYTES
                        + " bytes");
        long bytes = ByteBufUtil.utf8Bytes(message.tag());
        for (String key : message.keys()) {
            require(
                    plain(key),
                    Code.ILLEGAL_MESSAGE_KEY,
                    "a message key must not be blank or contain control characters");
            bytes += ByteBufUtil.utf8Bytes(key);
        }
        for (Map.Entry<String, String> each : message.userProperties().entrySet()) {
            if (SYSTEM.contains(each.getKey())) {
                throw new StatusException(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        "the property " + each.getKey() + " is reserved as a system property");
            }
            require(
                    Properties.expressible(each.getKey(), each.getValue()),
                    Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                    "a message property must have a name and must not contain U+0001 or U+0002");
            bytes += ByteBufUtil.utf8Bytes(each.getKey()) + ByteBufUtil.utf8Bytes(each.getValue());
        }
        require(
                message.userProperties().size() <= MAX_USER_PROPERTIES
                        && bytes <= MAX_PROPERTY_BYTES,
                Code.MESSAGE_PROPERTIES_TOO_LARGE,
                "a message can have at most "
                        + MAX_USER_PROPERTIES
                        + " properties, and its properties, tag and keys together must not exceed "
                        + MAX_PROPERTY_BYTES
                        + " bytes");
    }

    /** Returns true if the string is empty, or is not blank and has no control characters. */
    private static boolean plain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return false;
            }
        }
        return text.isEmpty() || !text.isBlank();
    }

    private static void put(Map<String, String> properties, String name, String value) {
        if (!value.isEmpty()) {
            properties.put(name, value);
        }
    }

    /**
     * Converts a message of any protocol for a gRPC client.
     *
     * @param otherwiseId supplies the id if the message has none
     */
    static Message toClient(
            Resource topic, int partition, RocketMessage message, Supplier<String> otherwiseId) {
        Map<String, String> properties = message.properties();
        Map<String, String> user = new LinkedHashMap<>(properties);
        user.keySet().removeAll(SYSTEM);
        String keys = properties.getOrDefault(Properties.KEYS, "").strip();
        String group = properties.getOrDefault(Properties.SHARDING_KEY, "");
        String due = properties.getOrDefault(Properties.TIMER_DELIVER_MILLIS, "");
        long dueMillis = !due.isEmpty() && due.matches("[0-9]{1,14}") ? Long.parseLong(due) : -1;
        MessageType type =
                message.transactional()
                        ? MessageType.TRANSACTION
                        : dueMillis >= 0
                                ? MessageType.DELAY
                                : group.isEmpty() ? MessageType.NORMAL : MessageType.FIFO;
        return new Message(
                topic,
                user,
                UnsafeByteOperations.unsafeWrap(message.body()),
                GZIP.equals(properties.get(BODY_ENCODING)),
                type,
                Objects.requireNonNullElseGet(properties.get(Properties.UNIQUE_KEY), otherwiseId),
                properties.getOrDefault(Properties.TAGS, ""),
                keys.isEmpty() ? List.of() : List.of(keys.split(" ", -1)),
                group,
                properties.getOrDefault(TRACE_CONTEXT, ""),
                Objects.requireNonNullElseGet(
                        properties.get(BORN_HOST),
                        () -> NetUtil.toSocketAddressString(message.bornHost())),
                Math.max(0, message.bornMillis()),
                dueMillis,
                -1,
                partition);
    }

    /** Returns the delivery metadata of a message that is not delivered by POP. */
    static Message.Stored stored(RocketMessage message, long offset, long storeMillis) {
        return stored(message, offset, storeMillis, 0, "", -1);
    }

    static Message.Stored stored(Popped popped) {
        Receipt receipt = popped.receipt();
        return stored(
                popped.message(),
                receipt.offset(),
                popped.storeMillis(),
                popped.returns(),
                receipt.handle(),
                receipt.invisibleMillis());
    }

    private static Message.Stored stored(
            RocketMessage message,
            long offset,
            long storeMillis,
            int returns,
            String handle,
            long invisibleMillis) {
        Map<String, String> properties = message.properties();
        return new Message.Stored(
                offset,
                Math.max(0, storeMillis),
                returns + 1,
                handle,
                invisibleMillis,
                properties.getOrDefault(Popped.DEAD_TOPIC, ""),
                properties.getOrDefault(Popped.DEAD_MESSAGE_ID, ""));
    }

    /** Encodes a message from a topic's log as one part of a streamed response. */
    static byte[] response(
            Request request,
            Resource name,
            Topic topic,
            int partition,
            RocketMessage message,
            Message.Stored stored) {
        Supplier<String> byPlace =
                () ->
                        MessageIds.text(
                                request.session().client().local(),
                                MessageIds.position(topic, partition, stored.offset()));
        return Responses.message(toClient(name, partition, message, byPlace), stored);
    }
}
