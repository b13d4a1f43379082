// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.cluster;

import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.DELIVERED_LIVE;
import static io.mortise.tests.cluster.History.Guarantee.STORED_IN_ORDER;
import static io.mortise.tests.cluster.History.Guarantee.STORED_ONCE;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mortise.tests.cluster.History.Outcome;
import io.mortise.tests.cluster.Recorder.Call;
import io.mortise.tests.process.BrokerProcess;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** The workload of RabbitMQ's Java client. */
final class AmqpWorkloads {
    /** The name of the queue and its routing key, and therefore of the topic. */
    private static final String NAME = "amqp-confirms";

    private static final String EXCHANGE = "amq.topic";
    private static final int HEARTBEAT_SECONDS = 2;
    private static final int TIMEOUT_MILLIS = 4_000;
    private static final int SETUP_TIMEOUT_MILLIS = 60_000;
    private static final int PREFETCH = 20;

    private final List<Address> addresses;
    private final Topics topics;

    AmqpWorkloads(ClusterProcesses cluster, Topics topics) {
        this.addresses =
                cluster.addresses(BrokerProcess::amqpPort).stream()
                        .map(Address::parseAddress)
                        .toList();
        this.topics = topics;
    }

    /** The queue and its binding are declared only once, so they must survive the faults, too. */
    Workload confirms()
            throws ExecutionException, InterruptedException, IOException, TimeoutException {
        topics.create(NAME, 1);
        var factory = new ConnectionFactory();
        factory.setHandshakeTimeout(SETUP_TIMEOUT_MILLIS);
        try (Connection connection = factory.newConnection(addresses)) {
            Channel channel = connection.createChannel();
            // A consumer that the client has given up remains until its heartbeats are missed. If
            // it
            // shared the queue with its successor, their deliveries would have no order.
            channel.queueDeclare(
                    NAME, true, false, false, Map.of("x-single-active-consumer", true));
            channel.queueBind(NAME, EXCHANGE, NAME);
        }
        // The publisher never sends a message again, so none may be stored twice.
        return new Workload(
                NAME,
                this::publish,
                this::consume,
                STORED_IN_ORDER,
                STORED_ONCE,
                DELIVERED_IN_ORDER,
                DELIVERED_LIVE);
    }

    private void publish(ClientLoop loop, Recorder recorder) throws Exception {
        Connection connection = connect();
        try {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            loop.repeat(
                    () -> {
                        Call call = recorder.begin();
                        byte[] body = call.value().getBytes(UTF_8);
                        channel.basicPublish(
                                EXCHANGE, NAME, MessageProperties.PERSISTENT_BASIC, body);
                        // A nack does not promise that the message is absent.
                        call.end(channel.waitForConfirms() ? Outcome.DONE : Outcome.UNKNOWN);
                    });
        } finally {
            connection.abort(TIMEOUT_MILLIS);
        }
    }

    private void consume(ClientLoop loop, Recorder recorder) throws Exception {
        Connection connection = connect();
        try {
            Channel channel = connection.createChannel();
            channel.basicQos(PREFETCH);
            channel.basicConsume(
                    NAME,
                    false,
                    (_, delivery) -> {
                        recorder.delivered(new String(delivery.getBody(), UTF_8));
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    },
                    _ -> recorder.failed(new IOException("The broker cancelled the consumer")));
            loop.repeat(
                    () -> {
                        if (!channel.isOpen()) {
                            throw channel.getCloseReason();
                        }
                    });
        } finally {
            connection.abort(TIMEOUT_MILLIS);
        }
    }

    private Connection connect() throws IOException, TimeoutException {
        var factory = new ConnectionFactory();
        factory.setAutomaticRecoveryEnabled(false);
        factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
        factory.setConnectionTimeout(TIMEOUT_MILLIS);
        factory.setHandshakeTimeout(TIMEOUT_MILLIS);
        return factory.newConnection(addresses);
    }
}
