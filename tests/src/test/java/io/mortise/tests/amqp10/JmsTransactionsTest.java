// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.process.KafkaRead;

import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Transacted sessions of Qpid JMS. */
class JmsTransactionsTest extends Amqp10Fixture {
    @Override
    EmbeddedBroker.Builder configure(EmbeddedBroker.Builder builder) {
        return builder.plugins(
                "protocol-amqp", "protocol-mqtt", "protocol-kafka", "storage-segment");
    }

    private JMSContext transacted() {
        return jms(JMSContext.SESSION_TRANSACTED);
    }

    @Test
    void aMoveTakesEffectAtTheCommit() throws Exception {
        JMSContext plain = jms();
        JMSContext mover = transacted();
        Queue from = plain.createQueue("from");
        Queue to = plain.createQueue("to");
        Topic audit = plain.createTopic("audit.moves");
        JMSConsumer auditor = plain.createConsumer(audit);
        send(plain, from, "a", "b");
        for (String text : drain(mover, from)) {
            send(mover, to, text);
            send(mover, audit, text);
        }
        assertThat(drain(plain, to)).isEmpty();
        assertThat(drain(auditor)).isEmpty();
        mover.commit();
        mover.commit();
        assertThat(drain(auditor)).containsExactly("a", "b");
        restart();
        assertThat(drain(jms(), from)).isEmpty();
        assertThat(drain(jms(), to)).containsExactly("a", "b");
    }

    @Test
    void aDelayedMessageToATopicReachesEveryProtocolWhenItIsDue() throws Exception {
        Mqtt5BlockingClient mqtt =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.port("mqtt"))
                        .buildBlocking();
        mqtt.connect();
        closeLater(mqtt::disconnect);
        var publishes = closeLater(mqtt.publishes(MqttGlobalPublishFilter.ALL));
        mqtt.subscribeWith().topicFilter("alarms/#").send();
        JMSContext context = transacted();
        Topic topic = context.createTopic("alarms.wake");
        JMSConsumer subscriber = jms().createConsumer(topic);

        context.createProducer().setDeliveryDelay(1_000).send(topic, "dropped");
        context.rollback();
        context.createProducer().setDeliveryDelay(3_600_000).send(topic, "late");
        context.createProducer().setDeliveryDelay(2_000).send(topic, "due");
        context.commit();

        assertThat(
                        publishes
                                .receive(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                                .orElseThrow()
                                .getPayloadAsBytes())
                .asString(UTF_8)
                .isEqualTo("due");
        assertThat(subscriber.receiveBody(String.class, WAIT_MILLIS)).isEqualTo("due");
        assertThat(drain(subscriber)).isEmpty();
        assertThat(KafkaRead.all("127.0.0.1:" + broker.port("kafka"), "alarms"))
                .map(ConsumerRecord::value)
                .containsExactly("due");
    }

    @Test
    void aRollbackDropsTheSendsAndRedeliversInOrder() throws Exception {
        JMSContext context = transacted();
        Queue queue = context.createQueue("rolled");
        send(context, queue, "a", "b");
        context.commit();
        JMSConsumer consumer = context.createConsumer(queue);
        consumer.receive(WAIT_MILLIS);
        send(context, queue, "dropped");
        context.rollback();
        Message again = consumer.receive(WAIT_MILLIS);
        assertThat(again.getBody(String.class)).isEqualTo("a");
        assertThat(again.getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        assertThat(consumer.receive(WAIT_MILLIS).getJMSRedelivered()).isFalse();
        context.close();
        assertThat(drain(jms(), queue)).containsExactly("a", "b");
    }

    @Test
    void aQueueThatFilledBeforeTheCommitRollsEverythingBack() throws Exception {
        Queue bounded =
                declare("bounded", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        JMSContext plain = jms();
        JMSContext context = jms(JMSContext.SESSION_TRANSACTED, "jms.forceSyncSend=true");
        Queue work = plain.createQueue("work");
        send(plain, work, "job");
        assertThat(drain(context, work)).hasSize(1);
        send(context, work, "result");
        send(context, bounded, "result");
        send(plain, bounded, "filler");
        assertThatThrownBy(context::commit)
                .hasCauseInstanceOf(TransactionRolledBackException.class)
                .hasMessageContaining("is full");
        assertThat(drain(plain, work)).containsExactly("job");
        assertThat(drain(plain, bounded)).containsExactly("filler");
    }

    @Test
    void aRefusedSendFailsTheCommit() throws Exception {
        channel.exchangeDeclare("vanishing", "fanout");
        JMSContext context = transacted();
        Queue queue = context.createQueue("partial");
        send(context, queue, "dropped");
        send(context, context.createTopic("/exchanges/vanishing"), "refused");
        channel.exchangeDelete("vanishing");
        assertThatThrownBy(context::commit).hasMessageContaining("vanishing");
        context.createProducer().setDeliveryDelay(3_600_000).send(queue, "delayed");
        send(context, queue, "next");
        context.commit();
        assertThat(drain(jms(), queue)).containsExactly("next");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplyToARequesterThatIsGoneDoesNotFailTheCommit(boolean topic) throws Exception {
        JMSContext service = transacted();
        Queue requests = service.createQueue("quotes");
        try (JMSContext requester = factory().createContext()) {
            requester
                    .createProducer()
                    .setJMSReplyTo(
                            topic
                                    ? requester.createTemporaryTopic()
                                    : requester.createTemporaryQueue())
                    .send(requests, "price?");
        }
        JMSConsumer consumer = service.createConsumer(requests);

        send(service, consumer.receive(WAIT_MILLIS).getJMSReplyTo(), "3 EUR");
        service.commit();

        assertThat(drain(consumer)).isEmpty();
    }

    @Test
    void aRollbackRereadsAStream() throws Exception {
        Queue stream = declare("audit", Map.of("x-queue-type", "stream"));
        JMSContext context = transacted();
        JMSConsumer consumer = context.createConsumer(stream);
        assertThat(drain(consumer)).isEmpty();
        send(jms(), stream, "a", "b", "c");
        assertThat(consumer.receiveBody(String.class, WAIT_MILLIS)).isEqualTo("a");
        context.commit();
        assertThat(consumer.receiveBody(String.class, WAIT_MILLIS)).isEqualTo("b");

        context.rollback();

        assertThat(consumer.receive(WAIT_MILLIS).getJMSRedelivered()).isTrue();
        assertThat(drain(consumer)).containsExactly("c");
    }

    @Test
    void aTransactionOverItsLimitIsRolledBack() throws Exception {
        JMSContext context = transacted();
        Queue queue = context.createQueue("huge");
        for (int i = 0; i < 33; i++) {
            context.createProducer().send(queue, new byte[1 << 20]);
        }
        assertThatThrownBy(context::commit).hasMessageContaining("commit sooner");
        assertThat(channel.messageCount("huge")).isZero();
    }
}
