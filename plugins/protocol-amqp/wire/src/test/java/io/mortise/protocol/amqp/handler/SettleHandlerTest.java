// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicNack;
import io.mortise.protocol.amqp.codec.method.BasicRecover;
import io.mortise.protocol.amqp.codec.method.BasicRecoverOk;
import io.mortise.protocol.amqp.codec.method.BasicReject;
import io.mortise.protocol.amqp.session.ChannelConsumer;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.TestClient;
import io.mortise.protocol.amqp.session.TestConsumer;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SettleHandlerTest {
    private final SettleHandler handler = new SettleHandler();
    private final TestClient client = new TestClient();
    private final ClientChannel channel = client.channel(1);
    private final ChannelConsumer consumer = TestConsumer.of(channel, "a", true);

    @BeforeEach
    void deliver() {
        channel.add(consumer);
        for (long queueTag = 11; queueTag <= 14; queueTag++) {
            channel.deliver(consumer, queueTag);
        }
    }

    @Test
    void oneOrAllUpToOneIsSettled() {
        handler.onAck(channel, new BasicAck(2, false));
        handler.onAck(channel, new BasicAck(3, true));
        assertThat(TestConsumer.told(consumer))
                .containsExactly("acknowledge 12", "acknowledge up to 13");
        handler.onNack(channel, new BasicNack(0, true, true));
        assertThat(TestConsumer.told(consumer)).containsExactly("release 14");
        assertThat(channel.unsettled().count()).isZero();
    }

    @Test
    void whatIsRefusedComesBackOrDies() {
        handler.onNack(channel, new BasicNack(1, false, true));
        handler.onNack(channel, new BasicNack(2, false, false));
        handler.onReject(channel, new BasicReject(3, true));
        handler.onReject(channel, new BasicReject(4, false));
        assertThat(TestConsumer.told(consumer))
                .containsExactly("release 11", "reject 12", "fail 13", "reject 14");
    }

    @Test
    void aTagIsGoodOnce() {
        handler.onAck(channel, new BasicAck(1, false));
        for (long tag : new long[] {1, 5, -1}) {
            assertThatThrownBy(() -> handler.onAck(channel, new BasicAck(tag, false)))
                    .isInstanceOf(AmqpException.class)
                    .hasMessageContaining("unknown delivery tag " + Long.toUnsignedString(tag));
        }
        assertThatThrownBy(() -> handler.onAck(channel, new BasicAck(0, false)))
                .hasMessageContaining("unknown delivery tag 0");
    }

    @Test
    void everythingUnsettledComesBackByRecover() {
        handler.onRecover(channel, new BasicRecover(true));
        assertThat(TestConsumer.told(consumer))
                .containsExactly("release 11", "release 12", "release 13", "release 14");
        assertThat(client.received()).containsExactly(new BasicRecoverOk());
        assertThatThrownBy(() -> handler.onRecover(channel, new BasicRecover(false)))
                .hasMessageContaining("requeue=false");
    }

    @Test
    void inATransactionNothingIsSettledYet() {
        channel.selectTransactions();
        handler.onAck(channel, new BasicAck(2, true));
        handler.onReject(channel, new BasicReject(3, false));
        assertThat(TestConsumer.told(consumer)).isEmpty();
        assertThatThrownBy(() -> handler.onAck(channel, new BasicAck(2, false)))
                .hasMessageContaining("unknown delivery tag 2");
        assertThat(channel.transaction()).isNotNull();
        channel.transaction().settle();
        assertThat(TestConsumer.told(consumer))
                .containsExactly("acknowledge 11", "acknowledge 12", "reject 13");
    }
}
