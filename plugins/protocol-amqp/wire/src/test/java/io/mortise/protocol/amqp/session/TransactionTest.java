// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.session.Transaction.Held;
import io.mortise.protocol.amqp.session.Unsettled.Settlement;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

class TransactionTest {
    private static final BasicPublish PUBLISH = new BasicPublish(0, "x", "k", false, false);

    private static final Settlement ACKNOWLEDGE =
            (consumer, queueTag, _) -> consumer.consumer().acknowledge(queueTag);

    private static final Settlement REJECT =
            (consumer, queueTag, _) -> consumer.consumer().reject(queueTag);

    private final ClientChannel channel = new TestClient().channel(1);
    private final ChannelConsumer consumer = TestConsumer.of(channel, "a", true);

    @BeforeEach
    void select() {
        channel.selectTransactions();
        for (long queueTag = 11; queueTag <= 13; queueTag++) {
            channel.deliver(consumer, queueTag);
        }
    }

    private Transaction transaction() {
        return Objects.requireNonNull(channel.transaction());
    }

    @Test
    void nothingIsSettledBeforeTheCommit() {
        channel.unsettled().settle(2, transaction().later(REJECT));
        channel.unsettled().settleAll(transaction().later(ACKNOWLEDGE));
        assertThat(TestConsumer.told(consumer)).isEmpty();
        assertThat(transaction().settlements()).isEqualTo(3);
        assertThat(consumer.isSettled()).isFalse();
        assertThat(transaction().settle()).containsExactly(consumer);
        assertThat(TestConsumer.told(consumer))
                .containsExactly("reject 12", "acknowledge 11", "acknowledge 13");
        assertThat(consumer.isSettled()).isTrue();
        assertThat(transaction().settle()).isEmpty();
    }

    @Test
    void afterARollbackTheClientSettlesAgain() {
        channel.unsettled().settle(1, transaction().later(ACKNOWLEDGE));
        channel.unsettled().settle(3, transaction().later(ACKNOWLEDGE));
        transaction().rollback();
        assertThat(transaction().settlements()).isZero();
        assertThat(channel.unsettled().count()).isEqualTo(3);
        assertThat(channel.unsettled().settleUpTo(3, REJECT)).isTrue();
        assertThat(TestConsumer.told(consumer))
                .containsExactly("reject 11", "reject 12", "reject 13");
    }

    @Test
    void messagesAreKeptApartFromWhatTheyCameIn() {
        ByteBuf body = Unpooled.copiedBuffer("one", UTF_8);
        transaction().publish(PUBLISH, BasicProperties.NONE, body, () -> {});
        body.setByte(0, 'x').release();
        assertThat(transaction().messages()).isEqualTo(1);
        List<Held> held = transaction().takeMessages();
        assertThat(held).hasSize(1);
        assertThat(held.getFirst().body().toString(UTF_8)).isEqualTo("one");
        assertThat(held.getFirst().body().release()).isTrue();
        assertThat(transaction().takeMessages()).isEmpty();
    }

    @Test
    void aRollbackForgetsMessagesAndMakesRoom() {
        byte[] part = new byte[1024 * 1024];
        byte[][] parts = new byte[63][];
        Arrays.fill(parts, part);
        ByteBuf most = Unpooled.wrappedBuffer(parts.length, parts);
        ByteBuf more = Unpooled.wrappedBuffer(part, part);
        for (int i = 0; i < 2; i++) {
            transaction().publish(PUBLISH, BasicProperties.NONE, most.duplicate(), () -> {});
            transaction().rollback();
            assertThat(transaction().messages()).isZero();
        }
        transaction().publish(PUBLISH, BasicProperties.NONE, most, () -> {});
        assertThatThrownBy(
                        () -> transaction().publish(PUBLISH, BasicProperties.NONE, more, () -> {}))
                .isInstanceOf(AmqpException.class)
                .hasMessageContaining("a transaction holds at most");
        channel.release();
        assertThat(transaction().messages()).isZero();
    }

    @Test
    void emptyMessagesAreBoundedByTheirNumber() {
        int[] released = {0};
        Runnable publish =
                () ->
                        transaction()
                                .publish(
                                        PUBLISH,
                                        BasicProperties.NONE,
                                        Unpooled.EMPTY_BUFFER,
                                        () -> released[0]++);
        for (int i = 0; i < Transaction.MAX_MESSAGES; i++) {
            publish.run();
        }
        assertThatThrownBy(publish::run).hasMessageContaining("250000 messages");
        channel.release();
        assertThat(released[0]).isEqualTo(Transaction.MAX_MESSAGES + 1);
    }
}
