// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.QueueBrowser;

import org.apache.qpid.jms.JmsConnectionFactory;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** AMQP 1.0 with Qpid JMS: queue browsers, topic subscribers and producers. */
final class JmsPath implements AccessPath {
    private static final String PATH = "AMQP 1.0";

    private final Stage stage;
    private final User user;
    private final JMSContext jms;
    private final Map<String, Optional<JMSConsumer>> subscribers = new LinkedHashMap<>();

    JmsPath(Stage stage, User user) {
        this.stage = stage;
        this.user = user;
        String uri =
                "amqp://127.0.0.1:%d?jms.connectTimeout=60000&jms.forceSyncSend=true&amqp.saslMechanisms=PLAIN&amqp.vhost=vhost:%s"
                        .formatted(stage.broker().port("amqp"), stage.scenario().tenant());
        this.jms =
                new JmsConnectionFactory(uri).createContext(user.name(), user.account().secret());
    }

    @Override
    public void subscribe() throws Exception {
        for (String filter : stage.sample(Topology.FILTERS)) {
            subscribers.put(
                    filter,
                    attempt(() -> jms.createConsumer(jms.createTopic(Names.amqpKey(filter)))));
        }
    }

    @Override
    public void read() throws Exception {
        for (var entry : subscribers.entrySet()) {
            String filter = entry.getKey();
            stage.probes()
                    .read(
                            PATH,
                            user,
                            "the topic " + Names.amqpKey(filter),
                            stage.topology().boundBy(filter),
                            it -> stage.model().subscribe(user, filter, it),
                            () -> entry.getValue().map(JmsPath::drain).orElse(Set.of()));
            entry.getValue().ifPresent(JMSConsumer::close);
        }
        for (String queue : stage.sample(Topology.QUEUES)) {
            stage.probes()
                    .read(
                            PATH,
                            user,
                            "the queue " + queue,
                            stage.topology().inQueue(queue),
                            it -> stage.model().consume(user, queue, it),
                            () -> attempt(() -> browse(queue)).orElse(Set.of()));
        }
    }

    /**
     * Returns the marks that have arrived. The broker closes a subscriber that loses its right, as
     * at the first copy in the topic of an exchange. It then sees no more, like a refused one.
     */
    private static Set<String> drain(JMSConsumer consumer) {
        Set<String> marks = new HashSet<>();
        try {
            for (jakarta.jms.Message it; (it = consumer.receiveNoWait()) != null; ) {
                marks.addAll(marksIn(it));
            }
        } catch (JMSRuntimeException e) {
            if (!isRefusal(e)) {
                throw e;
            }
        }
        return marks;
    }

    private Set<String> browse(String queue) throws JMSException {
        Set<String> marks = new HashSet<>();
        try (QueueBrowser browser = jms.createBrowser(jms.createQueue(queue))) {
            for (var messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
                marks.addAll(marksIn((jakarta.jms.Message) messages.nextElement()));
            }
        }
        return marks;
    }

    private static Set<String> marksIn(jakarta.jms.Message message) {
        try {
            return message.isBodyAssignableTo(String.class)
                    ? Message.marksIn(message.getBody(String.class))
                    : Message.marksIn(message.getBody(byte[].class));
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void write() throws Exception {
        write(
                jms.createQueue("salaries"),
                "amq.default/salaries",
                stage.model().writeExchange(user, ""));
        write(
                jms.createQueue("/exchanges/orders/new"),
                "amq.exchange.orders/new",
                stage.model().writeExchange(user, "orders"));
        for (String address : stage.sample(stage.topology().targets())) {
            write(
                    jms.createTopic(Names.amqpKey(address)),
                    address,
                    stage.model().writeKey(user, address));
        }
    }

    private void write(Destination destination, String address, Verdict verdict) throws Exception {
        stage.probes()
                .write(
                        PATH,
                        user,
                        destination.toString(),
                        address,
                        verdict,
                        it ->
                                attempt(() -> jms.createProducer().send(destination, it))
                                        .isPresent());
    }

    /** Returns the result of a request, or nothing if it is refused for lack of a right. */
    private static <T> Optional<T> attempt(Callable<T> request) throws Exception {
        try {
            return Optional.of(request.call());
        } catch (JMSException | JMSRuntimeException e) {
            if (isRefusal(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static boolean isRefusal(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("amqp:unauthorized-access")
                || (failure.getCause() != null && isRefusal(failure.getCause()));
    }

    @Override
    public void close() {
        jms.close();
    }
}
