// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.core.JmsTemplate;

import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The cases of {@link ClientLibrariesTest} for Qpid JMS under Spring. */
interface SpringJmsCases {
    @ParameterizedTest
    @MethodSource("endpoints")
    default void jmsTemplateSendsBrowsesAndSelects(ClientEndpoint endpoint) {
        JmsTemplate template = template(endpoint);
        String queue = endpoint.name("template");
        template.convertAndSend(queue, "text");
        template.convertAndSend(
                queue,
                Map.of("size", 7),
                message -> {
                    message.setIntProperty("size", 7);
                    return message;
                });

        Integer waiting =
                template.browse(
                        queue,
                        (_, browser) ->
                                Collections.list((Enumeration<?>) browser.getEnumeration()).size());
        assertThat(waiting).isEqualTo(2);
        assertThat(template.receiveSelectedAndConvert(queue, "size > 5"))
                .isEqualTo(Map.of("size", 7));
        assertThat(template.receiveAndConvert(queue)).isEqualTo("text");
        template.setReceiveTimeout(JmsTemplate.RECEIVE_TIMEOUT_NO_WAIT);
        assertThat(template.receive(queue)).isNull();
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    default void aTransactedJmsListenerRepliesAfterARollback(ClientEndpoint endpoint)
            throws Exception {
        var containers = new DefaultJmsListenerContainerFactory();
        containers.setConnectionFactory(endpoint.jms());
        containers.setSessionTransacted(true);
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        containers.setErrorHandler(failures::add);
        try (var application = new AnnotationConfigApplicationContext()) {
            application.registerBean(
                    "jmsListenerContainerFactory",
                    DefaultJmsListenerContainerFactory.class,
                    () -> containers);
            application.register(OrderListener.class);
            application.refresh();

            Message reply =
                    template(endpoint)
                            .sendAndReceive(
                                    "spring-orders", session -> session.createTextMessage("order"));

            assertThat(requireNonNull(reply).getBody(String.class)).isEqualTo("order, attempt 2");
            assertThat(failures).hasSize(1);
        }
    }

    private static JmsTemplate template(ClientEndpoint endpoint) {
        var template = new JmsTemplate(endpoint.jms());
        template.setReceiveTimeout(Amqp10Fixture.WAIT_MILLIS);
        return template;
    }

    /** Fails at the first delivery of each message, and answers the second. */
    @EnableJms
    class OrderListener {
        @JmsListener(destination = "spring-orders")
        public String onOrder(TextMessage order) throws JMSException {
            if (!order.getJMSRedelivered()) {
                throw new IllegalStateException("the first attempt fails");
            }
            return order.getText() + ", attempt " + order.getIntProperty("JMSXDeliveryCount");
        }
    }
}
