// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.impl.AMQContentHeader;
import com.rabbitmq.client.impl.AMQImpl;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.Property;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder.ContentHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;

@SuppressWarnings("JavaUtilDate") // the other client speaks it
class BasicPropertiesTest {
    private final PayloadDecoder decoder = new PayloadDecoder();

    @Test
    void rabbitMqsClientReadsAndWritesTheSame() throws IOException {
        for (long seed = 0; seed < 2_000; seed++) {
            BasicProperties properties = new Generator(seed).properties();
            byte[] payload = header(properties, seed);
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(payload));
            AMQContentHeader theirs = AMQImpl.readContentHeaderFrom(in);
            assertThat(theirs.getBodySize()).isEqualTo(seed);
            byte[] answer = theirs.toFrame(1, seed).getPayload();
            ContentHeader again = decoder.header(Unpooled.wrappedBuffer(answer));
            assertThat(again.bodySize()).isEqualTo(seed);
            assertThat(again.properties()).as("seed %d", seed).isEqualTo(properties);
        }
    }

    @Test
    void readsEachProperty() throws IOException {
        AMQP.BasicProperties theirs =
                new AMQP.BasicProperties.Builder()
                        .contentType("text/plain")
                        .headers(Map.of("a", 1))
                        .deliveryMode(2)
                        .priority(9)
                        .correlationId("c")
                        .replyTo("r")
                        .expiration("60000")
                        .timestamp(Date.from(Instant.ofEpochSecond(5_000)))
                        .userId("u")
                        .clusterId("last")
                        .build();
        BasicProperties ours =
                decoder.header(Unpooled.wrappedBuffer(theirs.toFrame(1, 0).getPayload()))
                        .properties();
        assertThat(ours.text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
        assertThat(ours.text(Property.CONTENT_ENCODING)).isNull();
        assertThat(ours.headers().get("a")).isEqualTo(new FieldValue('I', 1L));
        assertThat(ours.number(Property.DELIVERY_MODE, 1)).isEqualTo(2);
        assertThat(ours.number(Property.PRIORITY, 0)).isEqualTo(9);
        assertThat(ours.text(Property.CORRELATION_ID)).isEqualTo("c");
        assertThat(ours.text(Property.REPLY_TO)).isEqualTo("r");
        assertThat(ours.text(Property.EXPIRATION)).isEqualTo("60000");
        assertThat(ours.number(Property.TIMESTAMP, -1)).isEqualTo(5_000);
        assertThat(ours.text(Property.USER_ID)).isEqualTo("u");
        assertThat(ours.text(Property.CLUSTER_ID)).isEqualTo("last");
    }

    @Test
    void changesOneAndKeepsTheRest() {
        for (long seed = 0; seed < 500; seed++) {
            BasicProperties before = new Generator(seed).properties();
            BasicProperties after = before.change().text(Property.REPLY_TO, "there").build();
            assertThat(after.text(Property.REPLY_TO)).isEqualTo("there");
            assertThat(after.headers()).isEqualTo(before.headers());
            BasicProperties.Builder back = after.change();
            back.text(Property.REPLY_TO, before.text(Property.REPLY_TO));
            assertThat(back.build()).as("seed %d", seed).isEqualTo(before);
        }
    }

    @Test
    void refusesWhatIsNotThere() {
        // Content type says 5 bytes, 1 follows; a flag that no property has; bytes too many.
        for (String wrong : List.of("80000561", "0002", "00000100", "800001616161")) {
            ByteBuf in = Unpooled.buffer().writeShort(60).writeShort(0).writeLong(1);
            in.writeBytes(ByteBufUtil.decodeHexDump(wrong));
            assertThatThrownBy(() -> decoder.header(in))
                    .as(wrong)
                    .isInstanceOfSatisfying(
                            AmqpException.class,
                            e -> assertThat(e.code()).isEqualTo(ReplyCode.SYNTAX_ERROR));
        }
    }

    private static byte[] header(BasicProperties properties, long bodySize) {
        ByteBuf frame = Unpooled.buffer();
        Frames.writeHeader(1, bodySize, properties.asBuffer(), frame);
        return ByteBufUtil.getBytes(frame, 7, frame.readableBytes() - Frames.OVERHEAD);
    }
}
