// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec.frame;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.impl.AMQImpl;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.method.Method;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Stream;

/** Every method there and back, through this codec and through that of RabbitMQ's Java client. */
class MethodRoundTripTest {
    private static final int EACH = 100;

    private final PayloadDecoder decoder = new PayloadDecoder();

    static Stream<Class<?>> methods() {
        return Arrays.stream(Method.class.getPermittedSubclasses());
    }

    @ParameterizedTest
    @MethodSource("methods")
    void readsWhatItWrote(Class<?> type) {
        for (long seed = 0; seed < EACH; seed++) {
            Method method = new Generator(seed).method(type);
            assertThat(decoder.method(payload(method))).as("seed %d", seed).isEqualTo(method);
        }
    }

    @ParameterizedTest
    @MethodSource("methods")
    void rabbitMqsClientReadsAndWritesTheSame(Class<?> type) throws IOException {
        for (long seed = 0; seed < EACH; seed++) {
            Method method = new Generator(seed).method(type);
            byte[] payload = ByteBufUtil.getBytes(payload(method));
            com.rabbitmq.client.Method theirs = read(payload);
            assertThat(theirs.protocolMethodName()).isEqualTo(method.wireName());
            byte[] answer = ((com.rabbitmq.client.impl.Method) theirs).toFrame(1).getPayload();
            // Tables come back in another order, and some of their numbers wider.
            assertThat(answer.length).as("seed %d", seed).isEqualTo(payload.length);
            Method again = decoder.method(Unpooled.wrappedBuffer(answer));
            assertThat(values(again)).as("seed %d", seed).isEqualTo(values(method));
        }
    }

    private static com.rabbitmq.client.Method read(byte[] payload) throws IOException {
        return AMQImpl.readMethodFrom(new DataInputStream(new ByteArrayInputStream(payload)));
    }

    private static ByteBuf payload(Method method) {
        ByteBuf out = Unpooled.buffer();
        method.write(out);
        return out;
    }

    /** What a method says, whatever the order within its tables. */
    private static Object values(Method method) {
        return Arrays.stream(method.getClass().getRecordComponents())
                .map(
                        component -> {
                            try {
                                Object value = component.getAccessor().invoke(method);
                                return value instanceof FieldTable table ? table.values() : value;
                            } catch (ReflectiveOperationException e) {
                                throw new LinkageError(component.toString(), e);
                            }
                        })
                .toList();
    }
}
