// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.map;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.amqp.core.AcknowledgeMode;
import org.springframework.amqp.core.Binding;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageListener;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.QueueBuilder;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.amqp.rabbit.config.RetryInterceptorBuilder;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.connection.CorrelationData;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.DirectMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.amqp.rabbit.listener.adapter.MessageListenerAdapter;
import org.springframework.amqp.rabbit.retry.RejectAndDontRequeueRecoverer;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Spring AMQP: listener containers, retries, dead letters, confirms, calls with an answer. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class SpringTest {
    private static final long PATIENCE_MILLIS = 20_000;

    @TempDir Path data;

    private AmqpBroker broker;
    private CachingConnectionFactory connections;
    private RabbitAdmin admin;
    private RabbitTemplate template;

    @BeforeEach
    void start() throws Exception {
        broker = AmqpBroker.start(data);
        connections = new CachingConnectionFactory("127.0.0.1", broker.broker().port("amqp"));
        connections.setPublisherConfirmType(CachingConnectionFactory.ConfirmType.CORRELATED);
        connections.setPublisherReturns(true);
        admin = new RabbitAdmin(connections);
        template = new RabbitTemplate(connections);
        template.setMandatory(true);
        template.setReceiveTimeout(PATIENCE_MILLIS);
        template.setReplyTimeout(PATIENCE_MILLIS);
    }

    @AfterEach
    void stop() {
        template.stop(); // its listener for replies would go on reconnecting during later tests
        connections.destroy();
        broker.close();
    }

    @Test
    void whatFailsThreeTimesIsADeadLetter() throws Exception {
        Queue dead = QueueBuilder.durable("orders.dead").build();
        Queue orders =
                QueueBuilder.durable("orders")
                        .deadLetterExchange("")
                        .deadLetterRoutingKey(dead.getName())
                        .build();
        TopicExchange events = new TopicExchange("events");
        Binding binding = BindingBuilder.bind(orders).to(events).with("order.#");
        admin.declareExchange(events);
        admin.declareQueue(dead);
        admin.declareQueue(orders);
        admin.declareBinding(binding);

        Map<String, Integer> tries = new ConcurrentHashMap<>();
        var container = new SimpleMessageListenerContainer(connections);
        container.setConcurrentConsumers(2);
        container.setAdviceChain(
                RetryInterceptorBuilder.stateless()
                        .maxRetries(2)
                        .backOffOptions(10, 1, 10)
                        .recoverer(new RejectAndDontRequeueRecoverer())
                        .build());
        listen(
                container,
                orders,
                message -> {
                    String order = text(message);
                    tries.merge(order, 1, Integer::sum);
                    if (order.equals("bad")) {
                        throw new IllegalStateException("as it should");
                    }
                });
        List<CorrelationData> confirms = new ArrayList<>();
        for (String order : List.of("one", "bad", "two")) {
            CorrelationData correlation = new CorrelationData(order);
            template.convertAndSend("events", "order.new", order, correlation);
            confirms.add(correlation);
        }
        for (CorrelationData correlation : confirms) {
            assertThat(correlation.getFuture().get(20, TimeUnit.SECONDS).ack()).isTrue();
        }
        Message letter = template.receive(dead.getName());
        container.stop();

        assertThat(letter).isNotNull();
        assertThat(text(letter)).isEqualTo("bad");
        assertThat(letter.getMessageProperties().getXDeathHeader())
                .singleElement()
                .asInstanceOf(map(String.class, Object.class))
                .containsEntry("queue", "orders")
                .containsEntry("reason", "rejected")
                .containsEntry("exchange", "events")
                .containsEntry("count", 1L);
        assertThat(tries).containsExactlyInAnyOrderEntriesOf(Map.of("one", 1, "two", 1, "bad", 3));
    }

    @Test
    void callsAreAnswered() {
        Queue calls = new Queue("calls", false);
        admin.declareQueue(calls);
        var container = new DirectMessageListenerContainer(connections);
        var answering = new MessageListenerAdapter(new Upper(), "answer");
        listen(container, calls, answering);
        for (int i = 0; i < 20; i++) {
            assertThat(template.convertSendAndReceive("", "calls", "call " + i))
                    .isEqualTo("CALL " + i);
        }
        container.stop();
    }

    /** What a listener adapter calls by name. */
    public static final class Upper {
        public String answer(String call) {
            return call.toUpperCase(Locale.ROOT);
        }
    }

    @Test
    void whatIsUnroutableComesBackBeforeItIsConfirmed() throws Exception {
        CorrelationData correlation = new CorrelationData("lost");
        template.convertAndSend("", "nowhere", "lost", correlation);
        assertThat(correlation.getFuture().get(20, TimeUnit.SECONDS).ack()).isTrue();
        assertThat(correlation.getReturned()).isNotNull();
        assertThat(correlation.getReturned().getReplyCode()).isEqualTo(312);
    }

    private static void listen(
            AbstractMessageListenerContainer container, Queue queue, MessageListener listener) {
        container.setQueues(queue);
        container.setMessageListener(listener);
        container.setAcknowledgeMode(AcknowledgeMode.AUTO);
        container.afterPropertiesSet();
        container.start();
    }

    private static String text(Message message) {
        return new String(message.getBody(), StandardCharsets.UTF_8);
    }
}
