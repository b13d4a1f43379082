// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import static io.mortise.protocol.mqtt.codec.ProtocolVersion.V5;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.protocol.mqtt.codec.Publish;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

class LargeDeliveriesTest {
    private static final int BYTES = LargeDeliveries.SMALL_BYTES + 1;

    @Test
    void largePayloadWaitsForRoomAndReturnsItOnceSent() {
        try (var client = TestClient.connected(V5)) {
            client.broker.responseRoom = 0;
            assertThat(client.broker.receiver().deliver(FakeDelivery.qos(1, 1))).isTrue();
            client.receive(Publish.class);
            assertThat(client.broker.receiver().deliver(large())).isFalse();
            pass(client, 1);
            assertThat(client.session().resumes).isZero();

            client.broker.responseRoom = 1;
            pass(client, 1);
            assertThat(client.session().resumes).isEqualTo(1);
            assertThat(client.broker.receiver().deliver(large())).isTrue();
            assertThat(client.receive(Publish.class).payloadLength()).isEqualTo(BYTES);
            assertThat(client.broker.responseRoom).isEqualTo(1);
        }
    }

    @Test
    void clientThatDoesNotReadIsClosedOnlyWhenThePoolIsEmpty() {
        try (var client = TestClient.connected(V5)) {
            client.channel
                    .pipeline()
                    .addFirst(
                            new ChannelOutboundHandlerAdapter() {
                                @Override
                                public void flush(ChannelHandlerContext context) {
                                    // Nothing leaves the write buffer.
                                }
                            });
            client.broker.responseRoom = BYTES + 1;
            assertThat(client.broker.receiver().deliver(large())).isTrue();
            pass(client, 10);
            assertThat(client.isClosed()).isFalse();

            client.broker.responseRoom--;
            pass(client, 1);
            assertThat(client.isClosed()).isTrue();
            assertThat(client.broker.responseRoom).isEqualTo(BYTES);
        }
    }

    private static FakeDelivery large() {
        FakeDelivery delivery = FakeDelivery.qos(1, 2);
        delivery.payload = Unpooled.wrappedBuffer(new byte[BYTES]);
        return delivery;
    }

    private static void pass(TestClient client, int seconds) {
        for (int i = 0; i < seconds; i++) {
            client.channel.advanceTimeBy(1, TimeUnit.SECONDS);
            client.channel.runScheduledPendingTasks();
        }
    }
}
