// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder.ContentHeader;
import io.mortise.protocol.amqp.codec.method.BasicGetOk;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionCloseOk;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

class ClientConnectionTest {
    private final TestClient client = new TestClient();
    private final ClientConnection connection = client.connection();

    @Test
    void hasAsManyChannelsAsWereAgreed() {
        for (int number : new int[] {1, 7, 3, 7}) {
            client.channel(number);
        }
        assertThatThrownBy(() -> connection.channel(4))
                .isInstanceOf(AmqpException.class)
                .hasMessageContaining("number of channels opened (3)");
        connection.channel(7).closed();
        assertThat(connection.channel(4).state()).isEqualTo(ClientChannel.State.NEW);
    }

    @Test
    void aSilentClientGetsHeartbeatsAndIsLeftAfterTwoItselfMissed() {
        client.seconds(31);
        assertThat(client.received()).containsExactly("heartbeat");
        connection.touch(8);
        client.seconds(119);
        assertThat(client.isConnected()).isTrue();
        assertThat(client.received()).contains("heartbeat");
        client.seconds(3);
        assertThat(client.isConnected()).isFalse();
    }

    /** Who is not read from cannot be heard. */
    @Test
    void aClientThatIsHeldBackIsNotTakenForSilent() {
        client.publisher().publishable(false);
        connection.gate().readEnded();
        client.seconds(300);
        assertThat(client.isConnected()).isTrue();
    }

    @Test
    void anErrorIsSaidOnceAndTheAnswerIsNotWaitedForForEver() {
        AmqpException error = new AmqpException(ReplyCode.FRAME_ERROR, "bad end");
        connection.close(error, null);
        connection.close(error, null);
        assertThat(client.received())
                .containsExactly(new ConnectionClose(501, "FRAME_ERROR - bad end", 0, 0));
        assertThat(client.ended()).isEqualTo(1);
        client.seconds(9);
        assertThat(client.isConnected()).isTrue();
        client.seconds(3);
        assertThat(client.isConnected()).isFalse();
    }

    @Test
    void aGoodbyeIsAnswered() {
        connection.closedByPeer();
        assertThat(client.received()).containsExactly(new ConnectionCloseOk());
        assertThat(client.isConnected()).isFalse();
        assertThat(client.ended()).isEqualTo(1);
        assertThat(connection.accepts()).isFalse();
    }

    @Test
    void aBodyIsCutIntoFramesThatTheClientTakes() {
        connection.tuned(3, 4_096, 0);
        ByteBuf body = Unpooled.wrappedBuffer(new byte[10_000]);
        BasicGetOk method = new BasicGetOk(1, false, "x", "k", 0);
        connection.frames().content(1, method, BasicProperties.NONE.asBuffer(), body);
        assertThat(client.received())
                .containsExactly(
                        method,
                        new ContentHeader(60, 10_000, BasicProperties.NONE),
                        4_088,
                        4_088,
                        1_824);
        connection
                .frames()
                .content(1, method, BasicProperties.NONE.asBuffer(), Unpooled.EMPTY_BUFFER);
        assertThat(client.received())
                .containsExactly(method, new ContentHeader(60, 0, BasicProperties.NONE));
        body.release();
    }
}
