// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.JsonBytes;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.loop.DirectPublisher;
import io.mortise.kernel.delivery.loop.DirectPublisher.Published;
import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.AddressText;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Quotas;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Tracing;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Publishes the message in a request's body, or a list of messages in order. */
final class MessagePublishing {
    private static final byte AT_MOST_ONCE = 0;
    private static final byte AT_LEAST_ONCE = 1;
    private static final byte EXACTLY_ONCE = 2;
    private static final long MAX_EXPIRY_SECONDS = 0xFFFF_FFFFL;

    private final Topics topics;
    private final DirectPublisher publisher;
    private final PublishSpans spans;
    private final Quotas quotas;

    MessagePublishing(Topics topics, DirectPublisher publisher, Tracing tracing, Quotas quotas) {
        this.quotas = quotas;
        this.spans = new PublishSpans(tracing);
        this.topics = topics;
        this.publisher = publisher;
    }

    /**
     * Returns when all messages are as durable as their topics require. For QoS 0, waits only until
     * the offset is assigned.
     */
    Object publish(AdminCall call) {
        var sequence = new PublishSequence();
        List<AdminCall.Body> bodies =
                call.bodies(
                        "topic",
                        "key",
                        "keyBase64",
                        "partition",
                        "value",
                        "valueBase64",
                        "headers",
                        "qos",
                        "retain",
                        "expirySeconds");
        List<Draft> drafts =
                bodies.stream().map(Draft::of).toList(); // Validate all before publishing any.
        awaitQuota(call, drafts);
        List<CompletableFuture<Published>> sent = new ArrayList<>();
        for (Draft draft : drafts) {
            sent.add(publish(call, sequence, draft).toCompletableFuture());
        }
        List<Object> rows = new ArrayList<>();
        for (int i = 0; i < sent.size(); i++) {
            rows.add(row(drafts.get(i), outcome(sent, i)));
        }
        return Map.of("messages", rows);
    }

    /** Charges all messages to the tenant and waits for its rate, or refuses all of them. */
    private void awaitQuota(AdminCall call, List<Draft> drafts) {
        long delayNanos;
        try (ClientQuota quota = quotas.attach(call.tenant())) {
            delayNanos =
                    quota.isLimited()
                            ? quota.admitPublish(drafts.stream().mapToLong(Draft::bytes).sum())
                            : 0;
        }
        if (delayNanos > 0) {
            sleep(delayNanos);
        }
    }

    private static void sleep(long nanos) {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.SHUTTING_DOWN, "the broker is stopping");
        }
    }

    private static Published outcome(List<CompletableFuture<Published>> sent, int index) {
        try {
            return sent.get(index).join();
        } catch (CompletionException failed) {
            if (sent.size() > 1 && failed.getCause() instanceof RefusedException refused) {
                long others =
                        sent.stream()
                                .filter(it -> it.handle((done, why) -> why == null).join())
                                .count();
                throw new RefusedException(
                        refused.refusal().reason(),
                        "message %d of %d: %s (%d of them are published)"
                                .formatted(
                                        index + 1,
                                        sent.size(),
                                        refused.refusal().message(),
                                        others));
            }
            throw failed;
        }
    }

    private static Map<String, Object> row(Draft draft, Published published) {
        Topic topic = published.topic();
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("topic", topic == null ? draft.topic : topic.name());
        row.put("partition", published.partition());
        row.put("offset", published.offset());
        return row;
    }

    private CompletionStage<Published> publish(
            AdminCall call, PublishSequence sequence, Draft draft) {
        Address address = draft.address();
        return spans.around(
                call,
                address == null ? Address.of(draft.topic) : address,
                draft.value,
                draft.headers,
                headers -> publish(call, sequence, draft, address, headers));
    }

    private CompletionStage<Published> publish(
            AdminCall call,
            PublishSequence sequence,
            Draft draft,
            @Nullable Address address,
            List<Header> headers) {
        byte[] value = draft.value;
        if (address != null && value != null) {
            return publisher.publish(
                    call.principal(),
                    call.rights().host(),
                    new Message(
                            address,
                            Unpooled.wrappedBuffer(value),
                            headers,
                            draft.qos,
                            draft.retain,
                            draft.expirySeconds),
                    sequence);
        }
        if (draft.retain || draft.expirySeconds >= 0 || draft.qos != AT_LEAST_ONCE) {
            throw AdminCall.invalid(
                    "'retain' and 'expirySeconds' need a value, a key that is a part of an MQTT"
                            + " topic, and no 'partition'; so does a 'qos' other than 1");
        }
        if (draft.key != null) {
            call.rights().requireKeyNotDenied(call.tenant(), draft.topic, draft.key);
        }
        Topic topic = topic(call, draft.topic);
        if (draft.partition >= topic.partitionCount()) {
            throw AdminCall.invalid(
                    "topic '%s' has no partition %d: its partitions are 0 to %d"
                            .formatted(topic.name(), draft.partition, topic.partitionCount() - 1));
        }
        return publisher.append(
                topic,
                draft.partition,
                draft.key,
                value == null ? null : Unpooled.wrappedBuffer(value),
                headers);
    }

    private Topic topic(AdminCall call, String name) {
        call.require(Operation.WRITE, ResourceType.TOPIC, name);
        Topic topic = topics.find(call.tenant(), name);
        if (TopicNames.internal(name) || topic != null && topic.internal()) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "topic '" + name + "' is internal: publishing is refused");
        }
        if (topic != null) {
            // An earlier message may just have created it. The append reports a failed opening.
            topic.opened().toCompletableFuture().exceptionally(_ -> null).join();
            return topic;
        }
        call.require(Operation.CREATE, ResourceType.TOPIC, name);
        return topics.createAutomatically(call.tenant(), name).toCompletableFuture().join();
    }

    /** One message of a request. */
    private record Draft(
            String topic,
            byte @Nullable [] key,
            int partition,
            byte @Nullable [] value,
            List<Header> headers,
            byte qos,
            boolean retain,
            long expirySeconds) {
        static Draft of(AdminCall.Body body) {
            String topic = body.text("topic");
            byte[] key = JsonBytes.get(body, "key");
            byte[] value = JsonBytes.get(body, "value");
            int partition = body.integer("partition", -1);
            if (value == null && !body.mentions("value")) {
                throw AdminCall.invalid(
                        "'value' is missing; use null for a record without a value");
            }
            if ((key != null || partition >= 0 || value == null) && !TopicNames.legal(topic)) {
                throw AdminCall.invalid(
                        "'%s' is not a valid topic name: with 'key', 'partition' or a null 'value', name"
                                        .formatted(topic)
                                + " the topic alone");
            }
            return new Draft(
                    topic,
                    key,
                    partition,
                    value,
                    headers(body),
                    qos(body, topic),
                    body.flag("retain"),
                    expiry(body));
        }

        /** Returns the size that is charged to the tenant's rate. */
        long bytes() {
            long bytes =
                    (long) topic.length()
                            + (key == null ? 0 : key.length)
                            + (value == null ? 0 : value.length);
            for (Header header : headers) {
                bytes += (long) header.name().length() + header.value().length;
            }
            return bytes;
        }

        private static byte qos(AdminCall.Body body, String topic) {
            // Reserved topics are not stored, so they cannot offer QoS 1.
            boolean reserved = AddressMapping.isReserved(topic.split("/", 2)[0]);
            int qos = body.integer("qos", reserved ? AT_MOST_ONCE : AT_LEAST_ONCE);
            if (qos < AT_MOST_ONCE || qos > EXACTLY_ONCE) {
                throw AdminCall.invalid("'qos' must be 0, 1 or 2, not " + qos);
            }
            return (byte) qos;
        }

        private static long expiry(AdminCall.Body body) {
            long seconds = body.number("expirySeconds", -1);
            if (seconds > MAX_EXPIRY_SECONDS || seconds < 0 && body.has("expirySeconds")) {
                throw AdminCall.invalid("'expirySeconds' must be from 0 to " + MAX_EXPIRY_SECONDS);
            }
            return seconds;
        }

        private static List<Header> headers(AdminCall.Body body) {
            List<Header> headers = new ArrayList<>();
            for (AdminCall.Body each : body.objects("headers", "name", "value", "valueBase64")) {
                String name = each.text("name");
                byte[] value = JsonBytes.get(each, "value");
                boolean reserved = name.startsWith(HeaderNames.RESERVED_PREFIX);
                headers.add(
                        new Header(
                                reserved ? "user." + name : name,
                                value == null ? new byte[0] : value));
            }
            return List.copyOf(headers);
        }

        /**
         * Returns the address to publish to, or null if the message can only be appended as a plain
         * record.
         */
        @Nullable Address address() {
            if (partition >= 0) {
                return null;
            }
            byte[] name = topic.getBytes(UTF_8);
            byte[] bytes = name;
            if (key != null && topic.equals(TopicNames.CATCH_ALL)) {
                bytes = key;
            } else if (key != null) {
                bytes = new byte[name.length + 1 + key.length];
                System.arraycopy(name, 0, bytes, 0, name.length);
                bytes[name.length] = '/';
                System.arraycopy(key, 0, bytes, name.length + 1, key.length);
            }
            if (AddressText.legal(bytes, 0, bytes.length)
                    && AddressText.levels(bytes) <= AddressText.MAX_LEVELS) {
                return Address.of(bytes);
            }
            if (key != null) {
                return null;
            }
            throw AdminCall.invalid(
                    "'"
                            + topic
                            + "' cannot be published to: it has wildcards or control characters, or"
                            + " is too long");
        }
    }
}
