// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.impl.DefaultExceptionHandler;

import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.TimeoutException;

/**
 * A connection to RabbitMQ without automatic recovery. The broker restarts the task instead, so
 * delivery tags and confirms never outlive their channel. Not thread-safe.
 */
final class RabbitConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RabbitConnection.class);
    private static final int ANSWER_MILLIS = 20_000;
    private static final int CLOSE_MILLIS = 2_000;
    private static final int HEARTBEAT_SECONDS = 20;

    /** One byte more than the default maximum message size of RabbitMQ 3. */
    private static final int MAX_BODY_BYTES = (128 << 20) + 1;

    private final Connection connection;
    private volatile @Nullable Socket socket;
    private volatile @Nullable String alarm;

    /**
     * Connects to one of the nodes.
     *
     * @throws Exception if connecting fails, as classified by {@link Failures#explain}
     */
    RabbitConnection(TaskContext context) throws Exception {
        var endpoint = new Endpoint(context.settings());
        String name = "mortise-" + context.connector() + "-" + context.index();
        try {
            connection = configure(endpoint.factory()).newConnection(endpoint.nodes(), name);
        } catch (IOException | TimeoutException | ShutdownSignalException e) {
            closeSocket();
            throw Failures.explain(e);
        }
        connection.addBlockedListener(
                reason -> {
                    LOG.warn("{}: RabbitMQ blocks publishers: {}", name, reason);
                    alarm = reason;
                },
                () -> alarm = null);
    }

    private ConnectionFactory configure(ConnectionFactory factory) {
        factory.setAutomaticRecoveryEnabled(false);
        factory.setConnectionTimeout(ANSWER_MILLIS / 2);
        factory.setHandshakeTimeout(ANSWER_MILLIS);
        factory.setChannelRpcTimeout(ANSWER_MILLIS);
        factory.setShutdownTimeout(CLOSE_MILLIS);
        factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
        factory.setMaxInboundMessageBodySize(MAX_BODY_BYTES);
        factory.setSocketConfigurator(factory.getSocketConfigurator().andThen(it -> socket = it));
        factory.setExceptionHandler(
                new DefaultExceptionHandler() {
                    @Override
                    public void handleUnexpectedConnectionDriverException(
                            Connection failed, Throwable cause) {
                        closeSocket(); // frees a publisher that is stuck in a write
                    }
                });
        return factory;
    }

    Channel openChannel() throws IOException {
        return connection.openChannel().orElseThrow(() -> new IOException("no channel is free"));
    }

    /** Returns the maximum frame size in bytes. A message's properties must fit in one frame. */
    int frameMax() {
        return connection.getFrameMax() == 0 ? Integer.MAX_VALUE : connection.getFrameMax();
    }

    /** Returns true if RabbitMQ has blocked the connection because of a memory or disk alarm. */
    boolean blocked() {
        return alarm != null && connection.isOpen();
    }

    void failIfBlocked() throws RetriableException {
        String reason = alarm;
        if (reason != null && connection.isOpen()) {
            throw new RetriableException("RabbitMQ blocks publishers: " + reason, null);
        }
    }

    @Override
    public void close() {
        if (blocked()) {
            closeSocket(); // RabbitMQ would not read the close request
        }
        connection.abort(CLOSE_MILLIS);
    }

    private void closeSocket() {
        try (Socket open = socket) {
            if (open != null) {
                open.setSoLinger(true, 0);
            }
        } catch (IOException closed) {
            LOG.debug("The socket was closed already", closed);
        }
    }
}
