// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.MessageAnnotations;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

class ReceivedMessageTest {
    private final TypeCodec codec = TypeCodec.amqp();

    private byte[] encode(Object... sections) {
        ByteBuf out = Unpooled.buffer();
        Arrays.stream(sections).forEach(it -> codec.write(it, out));
        return ByteBufUtil.getBytes(out);
    }

    private ReceivedMessage parse(byte[] bytes) {
        return new ReceivedMessage(codec, bytes, 0, bytes.length);
    }

    @Test
    void theStoredHeadersHaveTheirFormat() {
        ReceivedMessage message =
                parse(
                        HexFormat.of()
                                .parseHex(
                                        "005370c006034150075209"
                                                + "005372c10502a3016141"
                                                + "005377a1026869"
                                                + "00537840"));
        assertThat(message.content().toString(UTF_8)).isEqualTo("hi");
        assertThat(HexFormat.of().formatHex(message.sections().toBytes()))
                .isEqualTo(
                        "070700000009000000010000000400000005"
                                + "a3016141"
                                + "005377a102"
                                + "00537840");
    }

    @Test
    void nestingAndPropertiesAreLimitedButNotTheBody() {
        Object nested = List.of();
        for (int i = 0; i < 40; i++) {
            nested = List.of(nested);
        }
        byte[] deep = encode(new ApplicationProperties(Map.of("a", nested)));
        assertThatThrownBy(() -> parse(deep)).hasMessageContaining("deeper than 32");
        assertThatThrownBy(() -> parse(encode(new Properties().setSubject("s".repeat(200_000)))))
                .hasMessageContaining("at most 131072 bytes");
        assertThat(parse(encode(new AmqpValue<>(nested))).bodyKind())
                .isEqualTo(ReceivedMessage.BodyKind.ENCODED);
    }

    @Test
    void aMutatedMessageIsRefusedOrKeptWhole() {
        byte[] valid =
                encode(
                        new Header().setDurable(true).setTimeToLive(5),
                        new MessageAnnotations(Map.of(Symbol.valueOf("x-cc"), List.of("k"))),
                        new Properties()
                                .setMessageId(new UUID(1, 2))
                                .setCorrelationId(new Binary(new byte[2]))
                                .setUserId(new byte[1])
                                .setTo("/queues/a%20b")
                                .setReplyTo("r")
                                .setContentType("t"),
                        new ApplicationProperties(
                                new TreeMap<>(
                                        Map.of(
                                                "a",
                                                new String[] {"x"},
                                                "b",
                                                Map.of(1, 2.0),
                                                "c",
                                                Symbol.valueOf("s")))),
                        new AmqpValue<>("body"));
        var random = new Random(1);
        int kept = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = valid.clone();
            for (int i = random.nextInt(3); i >= 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            kept += isKeptWhole(bytes) ? 1 : 0;
        }
        assertThat(kept).isBetween(1_000, 19_000);
    }

    private boolean isKeptWhole(byte[] bytes) {
        ReceivedMessage message;
        BasicProperties mapped;
        try {
            message = parse(bytes);
            message.routingKeys(message.address(null).key());
            mapped = PublishMapping.map(message, "client", 0);
        } catch (ConditionException _) {
            return false;
        }
        StoredSections stored =
                StoredSections.read(Unpooled.wrappedBuffer(mapped.logHeaders().getFirst().value()));
        assertThat(bytes)
                .endsWith(
                        ByteBufUtil.getBytes(
                                Unpooled.wrappedBuffer(
                                        stored.prefix(), message.content(), stored.footer())));
        assertThat(BasicProperties.read(mapped.asBuffer())).isEqualTo(mapped);
        return true;
    }

    @Test
    void propertiesMustFitOneFrameOfAmqp091() {
        Map<String, Object> many = new HashMap<>();
        IntStream.range(0, 12_000).forEach(it -> many.put("p" + it, 1L));
        ReceivedMessage message = parse(encode(new ApplicationProperties(many)));
        assertThatThrownBy(() -> PublishMapping.map(message, "client", 0))
                .hasMessageContaining("encoding of AMQP 0-9-1");
    }
}
