// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static io.mortise.tests.amqp10.WireClient.receiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.amqp.ForeignProgram;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;

import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.Map;

/** Messages that a consumer gives up on, or leaves unsettled. */
class UnprocessedMessagesTest extends Amqp10Fixture {
    private static final Map<String, Object> TWO_ATTEMPTS =
            Map.of("x-queue-type", "quorum", "x-delivery-limit", 1);

    /** Rolls back "bad" until Qpid JMS gives up on it, and then processes a later message. */
    private void giveUp(Queue queue) {
        JMSContext context =
                jms(JMSContext.SESSION_TRANSACTED, "jms.redeliveryPolicy.maxRedeliveries=2");
        JMSConsumer consumer = context.createConsumer(queue);
        JMSContext producer = jms();
        send(producer, queue, "bad");
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(consumer.receiveBody(String.class, WAIT_MILLIS)).isEqualTo("bad");
            context.rollback();
        }
        assertThat(drain(consumer)).isEmpty();
        send(producer, queue, "good");
        assertThat(drain(consumer)).containsExactly("good");
        context.commit();
    }

    @Test
    void anUndeliverableMessageStaysForOtherConsumers() throws Exception {
        Queue queue = declare("payments", Map.of());
        giveUp(queue);
        // The fourth attempt is the one that Qpid JMS refused, and the link has had no further one.
        var message = jms().createConsumer(queue).receive(WAIT_MILLIS);
        assertThat(message.getBody(String.class)).isEqualTo("bad");
        assertThat(message.getIntProperty("JMSXDeliveryCount")).isEqualTo(5);
    }

    @Test
    void anUndeliverableMessageIsDeadLetteredIfTheQueueHasATarget() throws Exception {
        Queue dead = declare("dead", Map.of());
        Queue queue =
                declare(
                        "routed",
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
        giveUp(queue);
        assertThat(jms().createConsumer(dead).receiveBody(String.class, WAIT_MILLIS))
                .isEqualTo("bad");
        assertThat(drain(jms(), queue)).isEmpty();
    }

    @Test
    void aDeadLetterThatReachesNoQueueIsLogged() throws Exception {
        try (var log = new CapturedLog()) {
            giveUp(declare("misrouted", Map.of("x-dead-letter-exchange", "missing")));
            Await.until(
                    "the warning",
                    () -> log.text().contains("exchange 'missing' in vhost '/' are dropped"));
        }
    }

    private WireClient consume(String queue, int credit) throws IOException {
        WireClient client = closeLater(new WireClient(broker.port("amqp"))).open(new Open());
        client.attach(receiver(0, new Source().setAddress(queue)));
        client.send(client.credit(0, 0, credit));
        return client;
    }

    @Test
    @Tag("system") // takes 10 001 messages
    void aLinkWithTooManyUndeliverableMessagesIsDetached() throws Exception {
        int count = 10_001;
        declare("refused", Map.of());
        for (int i = 0; i < count; i++) {
            channel.basicPublish("", "refused", null, new byte[1]);
        }
        channel.waitForConfirmsOrDie(WAIT_MILLIS);
        WireClient client = consume("refused", 2 * count);
        client.send(client.window(2 * count));
        for (int i = 0; i < count; i++) {
            client.settle(client.expect(Transfer.class).getDeliveryId(), new Modified(false, true));
        }
        assertThat(client.expect(Detach.class).getError().getCondition())
                .isEqualTo(AmqpError.RESOURCE_LIMIT_EXCEEDED);
        assertThat(channel.messageCount("refused")).isEqualTo(count);
    }

    private String runProtonReceivers(String queue, int count, String action) throws Exception {
        ForeignProgram.needPython("proton");
        return ForeignProgram.run(
                ForeignProgram.CLIENTS.resolve("python"),
                "amqp://127.0.0.1:" + broker.port("amqp"),
                ForeignProgram.PYTHON,
                "proton_receivers.py",
                queue,
                Integer.toString(count),
                action);
    }

    @Test
    void anOrderlyCloseCountsNoAttemptForPrefetchedMessages() throws Exception {
        send(jms(), declare("jobs", TWO_ATTEMPTS), "a", "b", "c", "d", "e");
        assertThat(runProtonReceivers("jobs", 5, "accept"))
                .contains("received a:0 b:0 c:0 d:0 e:0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"fail", "roll-back"})
    void onlyTheMessageThatFailsReachesTheDeliveryLimit(String action) throws Exception {
        send(jms(), declare(action, TWO_ATTEMPTS), "poison", "next");
        assertThat(runProtonReceivers(action, 3, action))
                .contains("received poison:0 poison:1 next:0");
    }

    @Test
    void aLostConnectionCountsAnAttempt() throws Exception {
        send(jms(), declare("crashing", TWO_ATTEMPTS), "poison");
        WireClient first = consume("crashing", 1);
        first.expect(Transfer.class);
        first.close();
        WireClient second = consume("crashing", 1);
        second.expect(Transfer.class);
        assertThat(second.section(Header.class).getDeliveryCount()).isOne();
    }
}
