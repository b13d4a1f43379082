// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.rabbitmq.client.Channel;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.tests.cluster.SingleNode;

import jakarta.jms.JMSContext;
import jakarta.jms.Queue;

import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A publisher is held back without stopping the consumers of its connection. */
class BackpressureTest extends Amqp10Fixture {
    private static final long PLENTY = 1L << 30;

    private final AtomicLong usableBytes = new AtomicLong(PLENTY);

    @Override
    EmbeddedBroker.Builder configure(EmbeddedBroker.Builder builder) {
        return super.configure(builder)
                .aroundLogs(
                        (_, files) ->
                                new ForwardingFileLayer(files) {
                                    @Override
                                    public long usableBytes() {
                                        return usableBytes.get();
                                    }
                                });
    }

    @Test
    @SingleNode("A member's disk is full where a single node's is only low")
    void aLowDiskClosesTheWindowUntilThereIsRoom() throws Exception {
        declare("work", Map.of());
        WireClient client = closeLater(new WireClient(broker.port("amqp"))).open(new Open());
        client.attach(WireClient.sender(0, new Target().setAddress("work")));
        client.attach(WireClient.receiver(1, new Source().setAddress("work")));
        usableBytes.set(100 << 20);
        Await.until(
                "a closed window", Duration.ofMillis(20), () -> windowAfterPublish(client) == 0);

        client.send(client.credit(1, 0, 1));
        assertThat(client.expect(Transfer.class).getHandle()).isOne();
        usableBytes.set(PLENTY);
        assertThat(client.expect(Flow.class).getIncomingWindow()).isPositive();
    }

    @Test
    void aJmsTransactionReceivesWhilePublishersHoldAllMemory() {
        JMSContext plain = jms();
        JMSContext mover = jms(JMSContext.SESSION_TRANSACTED, "jms.forceSyncSend=true");
        Queue queue = plain.createQueue("moved");
        plain.createProducer().send(queue, new byte[1 << 20]);
        mover.createProducer().send(queue, new byte[8 << 20]);
        exhaustPublishPool();

        assertThat(mover.createConsumer(queue).receiveBody(byte[].class, WAIT_MILLIS))
                .hasSize(1 << 20);
        mover.commit();
    }

    @Test
    void anAmqp091TransactionReceivesWhilePublishersHoldAllMemory() throws Exception {
        declare("source", Map.of());
        declare("target", Map.of());
        channel.basicPublish("", "source", null, new byte[1 << 20]);
        channel.waitForConfirmsOrDie(WAIT_MILLIS);
        Channel mover = channel.getConnection().createChannel();
        mover.txSelect();
        mover.basicPublish("", "target", null, new byte[8 << 20]);
        mover.basicQos(1); // The reply shows that the broker has read the message.
        exhaustPublishPool();

        var tag = new CompletableFuture<Long>();
        mover.basicConsume(
                "source", (_, it) -> tag.complete(it.getEnvelope().getDeliveryTag()), _ -> {});
        mover.basicAck(tag.get(WAIT_MILLIS, TimeUnit.MILLISECONDS), false);
        mover.txCommit();

        assertThat(channel.basicGet("target", true).getBody()).hasSize(8 << 20);
    }

    private void exhaustPublishPool() {
        closeLater(broker.broker().memory().charge(1L << 40));
    }

    private static long windowAfterPublish(WireClient client) {
        return assertDoesNotThrow(
                () -> {
                    client.publish(0, new AmqpValue<>("job"));
                    client.send(client.window(10).setEcho(true));
                    return client.expect(Flow.class).getIncomingWindow();
                });
    }
}
