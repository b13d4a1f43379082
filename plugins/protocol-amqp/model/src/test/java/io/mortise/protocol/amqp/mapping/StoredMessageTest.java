// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.testing.stubs.StoredMessageStub;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What becomes of a message's properties on the log, for readers of AMQP and of others. */
class StoredMessageTest {
    private final OutboundMapping outbound = new OutboundMapping();

    /** A message as it lies on the log. */
    private record Stored(Address address, List<Header> all, long remainingExpirySeconds)
            implements Delivery, StoredMessageStub {
        @Override
        public ByteBuf payload() {
            return Unpooled.EMPTY_BUFFER;
        }

        @Override
        public List<Header> headers() {
            return all.stream()
                    .filter(it -> !it.name().startsWith(HeaderNames.RESERVED_PREFIX))
                    .toList();
        }

        @Override
        public @Nullable ByteBuf reserved(char letter) {
            for (Header header : all) {
                if (header.name().equals(HeaderNames.RESERVED_PREFIX + letter)) {
                    return Unpooled.wrappedBuffer(header.value());
                }
            }
            return null;
        }

        @Override
        public int qos() {
            return 1;
        }

        @Override
        public boolean retained() {
            return false;
        }

        @Override
        public boolean duplicate() {
            return false;
        }

        @Override
        public int deliveryId() {
            return 0;
        }

        @Override
        public int[] subscriptionIdentifiers() {
            return new int[0];
        }

        @Override
        public boolean utf8Payload() {
            return false;
        }

        @Override
        public long timestampMillis() {
            return 5_000;
        }

        @Override
        public @Nullable ReferenceCounted attachment(int kind) {
            return null;
        }

        @Override
        public void attach(int kind, ReferenceCounted encoding) {
            throw new UnsupportedOperationException();
        }
    }

    private static Stored store(String exchange, String key, BasicProperties properties) {
        var origin = new EncodedOrigin(exchange, key);
        return new Stored(Address.of("any"), InboundMapping.headers(origin, properties), -1);
    }

    private BasicProperties load(Delivery stored) {
        outbound.load(stored);
        return BasicProperties.read(outbound.properties().duplicate());
    }

    private static Map<String, String> texts(Delivery stored) {
        Map<String, String> texts = new LinkedHashMap<>();
        stored.headers().forEach(it -> texts.put(it.name(), new String(it.value(), UTF_8)));
        return texts;
    }

    @Test
    void consumersGetEveryPropertyBack() {
        FieldTable headers =
                FieldTable.of(Map.of("n", 5, "deep", Map.of("list", List.of(1L, "two", true))));
        BasicProperties sent =
                BasicProperties.NONE
                        .change()
                        .text(Property.CONTENT_TYPE, "text/plain")
                        .text(Property.CORRELATION_ID, "c-1")
                        .text(Property.EXPIRATION, "60000")
                        .number(Property.PRIORITY, 7)
                        .number(Property.DELIVERY_MODE, 1)
                        .headers(headers)
                        .build();
        for (String key : List.of("a.b", "a.b", "", "ä")) { // the same twice: it is kept
            assertThat(load(store("x", key, sent))).isEqualTo(sent);
            assertThat(outbound.exchange()).isEqualTo("x");
            assertThat(outbound.routingKey()).isEqualTo(key);
        }
        assertThat(load(store("", "q", BasicProperties.NONE))).isEqualTo(BasicProperties.NONE);
        assertThat(outbound.exchange()).isEmpty();
    }

    @Test
    void otherProtocolsSeeTextsAndTheirOwnNamesStayTheirs() {
        Map<String, @Nullable Object> headers = new LinkedHashMap<>();
        headers.put("n", 5);
        headers.put("at", Instant.ofEpochSecond(0));
        headers.put("list", List.of(1));
        headers.put("nothing", null);
        headers.put("content-type", "mine");
        headers.put("m.x", "mine too");
        headers.put("user.reply-to", "and this");
        BasicProperties sent =
                BasicProperties.NONE
                        .change()
                        .text(Property.CONTENT_TYPE, "text/plain")
                        .text(Property.REPLY_TO, "answers")
                        .headers(FieldTable.of(headers))
                        .build();
        Stored stored = store("x", "k", sent);
        assertThat(texts(stored))
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of(
                                "content-type", "text/plain",
                                "reply-to", "answers",
                                "n", "5",
                                "at", "1970-01-01T00:00:00Z",
                                "user.content-type", "mine",
                                "user.m.x", "mine too",
                                "user.user.reply-to", "and this"));
    }

    @Test
    void theBrokerKnowsLifetimeAndPriority() {
        BasicProperties sent =
                BasicProperties.NONE
                        .change()
                        .text(Property.EXPIRATION, "60000")
                        .number(Property.PRIORITY, 200)
                        .build();
        Stored stored = store("x", "k", sent);
        assertThat(stored.reserved('x')).isEqualTo(Unpooled.copyLong(60_000));
        assertThat(stored.reserved('p')).isEqualTo(Unpooled.wrappedBuffer(new byte[] {-56}));
        assertThat(store("x", "k", BasicProperties.NONE).reserved('x')).isNull();
    }

    @Test
    void aMessageOfMqttHasTheSamePropertiesHere() {
        List<Header> headers =
                List.of(
                        new Header("content-type", "text/plain".getBytes(UTF_8)),
                        new Header("correlation-id", ByteBuffer.allocate(300).array()),
                        new Header("reply-to", new byte[] {-1}),
                        new Header("user.content-type", "mine".getBytes(UTF_8)),
                        new Header("colour", "blue".getBytes(UTF_8)));
        BasicProperties shown = load(new Stored(Address.of("a/b"), headers, 7));
        assertThat(outbound.exchange()).isEqualTo("amq.topic");
        assertThat(outbound.routingKey()).isEqualTo("a.b");
        assertThat(shown.text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
        assertThat(shown.text(Property.EXPIRATION)).isEqualTo("7000");
        assertThat(shown.number(Property.DELIVERY_MODE, 0)).isEqualTo(2);
        assertThat(shown.number(Property.TIMESTAMP, 0)).isEqualTo(5);
        assertThat(shown.has(Property.CORRELATION_ID)).isFalse(); // too long for one
        assertThat(shown.has(Property.REPLY_TO)).isFalse(); // no text
        assertThat(shown.headers().values())
                .containsOnlyKeys("correlation-id", "reply-to", "content-type", "colour");
        assertThat(shown.headers().values().get("reply-to").type()).isEqualTo('x');
        assertThat(shown.headers().values().get("content-type").value()).isEqualTo("mine");
    }

    @Test
    void aCountThatIsAddedChangesNothingElse() {
        BasicProperties sent =
                BasicProperties.NONE
                        .change()
                        .text(Property.MESSAGE_ID, "m")
                        .headers(FieldTable.of(Map.of("own", 1)))
                        .build();
        outbound.load(store("x", "k", sent));
        outbound.addHeader("x-delivery-count", 3);
        BasicProperties shown = BasicProperties.read(outbound.properties().duplicate());
        assertThat(shown.text(Property.MESSAGE_ID)).isEqualTo("m");
        assertThat(shown.headers()).isEqualTo(sent.headers().with("x-delivery-count", 3L));
    }
}
