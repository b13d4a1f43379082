// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** An AMQP 0-9-1 connection that reports a refusal for lack of a right as a result. */
final class AmqpClient implements AutoCloseable {
    interface Request {
        void send(Channel channel) throws Exception;
    }

    private final Connection connection;

    AmqpClient(Stage stage, User user) throws IOException, TimeoutException {
        connection = user.account().amqp(stage.broker(), stage.scenario().tenant());
    }

    /** Sends a request on a new channel, and returns false if the channel closes with 403. */
    boolean attempt(Request request) throws Exception {
        Channel channel = connection.createChannel();
        try {
            request.send(channel);
            channel.close();
            return true;
        } catch (IOException | ShutdownSignalException e) {
            ShutdownSignalException cause = channel.getCloseReason();
            if (cause != null
                    && cause.getReason() instanceof AMQP.Channel.Close close
                    && close.getReplyCode() == AMQP.ACCESS_REFUSED) {
                return false;
            }
            throw e;
        }
    }

    boolean publish(String exchange, String key, Map<String, Object> headers, String text)
            throws Exception {
        return attempt(
                channel -> {
                    channel.confirmSelect();
                    channel.basicPublish(
                            exchange,
                            key,
                            new AMQP.BasicProperties.Builder().headers(headers).build(),
                            text.getBytes(UTF_8));
                    assertThat(channel.waitForConfirms(60_000)).isTrue();
                });
    }

    /** Gets all available messages of a queue. They return to it when the channel closes. */
    Set<String> peek(String queue) throws Exception {
        return get(queue, false);
    }

    /** Gets and removes all available messages of a queue. */
    Set<String> drain(String queue) throws Exception {
        return get(queue, true);
    }

    private Set<String> get(String queue, boolean remove) throws Exception {
        Set<String> marks = new HashSet<>();
        attempt(
                channel -> {
                    for (GetResponse it; (it = channel.basicGet(queue, remove)) != null; ) {
                        marks.addAll(Message.marksIn(it.getBody()));
                    }
                });
        return marks;
    }

    @Override
    public void close() {
        connection.abort();
    }
}
