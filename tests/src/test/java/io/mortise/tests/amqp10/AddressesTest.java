// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import jakarta.jms.JMSContext;

import org.apache.qpid.protonj2.types.messaging.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

/** Tests plain addresses and those of RabbitMQ's version 1. */
class AddressesTest extends Amqp10Fixture {
    private static final Object A = Conversation.data("a");

    private String converse(Conversation.Script script) throws Exception {
        return Conversation.run(broker.port("amqp"), script);
    }

    @ParameterizedTest
    @CsvSource({
        "prices, prices,",
        "/queue/jobs, jobs,",
        "/queue/a%2Fb%20, a/b%20,",
        "/amq/queue/work, /amq/queue/work,",
        "work, /queue, work",
        "work, /exchange//work,",
        "/exchange/amq.direct/red, /exchange/amq.direct/red, green",
        "/exchange/amq.direct/blue, /exchange/amq.direct, blue",
        "/exchange/amq.fanout, /exchange/amq.fanout,",
        "/topic/plant.*, /topic/plant.temp,"
    })
    void aMessageArrives(String source, String target, String subject) throws Exception {
        Properties properties = new Properties().setSubject(subject);

        assertThat(converse(it -> it.from(source).to(target).send(properties, A).take()))
                .isEqualTo("accepted, a");
    }

    @Test
    void aSenderCreatesADurableQueue() throws Exception {
        assertThat(converse(it -> it.to("early").send(A))).isEqualTo("accepted");

        assertThat(channel.queueDeclare("early", true, false, false, Map.of()).getMessageCount())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/amq/queue/none", "/queues/none", "/exchange/none/k", "amq.gen-gone"})
    void otherAddressesCreateNothing(String address) throws Exception {
        assertThat(converse(it -> it.to(address))).isEqualTo("amqp:not-found");
        assertThat(converse(it -> it.from(address))).isEqualTo("amqp:not-found");
    }

    @Test
    void theQueueOfAReceiverEndsWithItsLink() throws Exception {
        assertThat(converse(it -> it.from("/exchange/amq.direct/gone").detach())).isEmpty();

        Await.until("the deletion", () -> !isRouted("/exchange/amq.direct/gone"));
    }

    private boolean isRouted(String address) {
        try {
            return !converse(it -> it.to(address).send(A)).equals("released");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void jmsUsesAnExchangeAsAQueue() {
        JMSContext context = jms();
        var destination = context.createQueue("/exchange/amq.direct/jms");
        var consumer = context.createConsumer(destination);

        send(context, destination, "text");

        assertThat(consumer.receiveBody(String.class, WAIT_MILLIS)).isEqualTo("text");
    }
}
