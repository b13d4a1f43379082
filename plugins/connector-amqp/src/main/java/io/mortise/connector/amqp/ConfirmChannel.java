// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Return;

import io.mortise.connector.amqp.Publication.Outcome;
import io.mortise.spi.connector.RetriableException;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A channel with publisher confirms. One thread publishes, and the connection's thread records the
 * confirms and returns.
 */
final class ConfirmChannel {
    private static final int CONFIRM_SECONDS = 60;

    private final RabbitConnection connection;
    private final Channel channel;
    private final String exchange;
    private final boolean mandatory;
    private final NavigableMap<Long, Publication> unconfirmed = new ConcurrentSkipListMap<>();
    private final Semaphore answers = new Semaphore(0);

    ConfirmChannel(RabbitConnection connection, Destination destination, boolean mandatory)
            throws IOException {
        this.connection = connection;
        this.exchange = destination.exchange();
        this.mandatory = mandatory;
        channel = connection.openChannel();
        destination.find(channel);
        channel.addReturnListener(this::returned);
        channel.addConfirmListener(
                (tag, multiple) -> answered(tag, multiple, Outcome.CONFIRMED),
                (tag, multiple) -> answered(tag, multiple, Outcome.NACKED));
        channel.addShutdownListener(_ -> answers.release());
        channel.confirmSelect();
    }

    /**
     * Publishes messages and waits for the outcome of each. After a failure, some messages may have
     * an outcome, and the channel can no longer be used.
     *
     * @throws RetriableException if the connection is blocked or the confirms time out
     * @throws ShutdownSignalException if the channel or the connection was closed
     */
    void publish(List<Publication> window)
            throws IOException, InterruptedException, RetriableException {
        answers.drainPermits();
        for (Publication publication : window) {
            connection.failIfBlocked();
            unconfirmed.put(channel.getNextPublishSeqNo(), publication);
            publication.publish(channel, exchange, mandatory);
        }
        int silentSeconds = 0;
        while (!unconfirmed.isEmpty()) {
            if (!channel.isOpen()) {
                throw channel.getCloseReason();
            }
            if (!answers.tryAcquire(1, TimeUnit.SECONDS)) {
                connection.failIfBlocked();
                if (++silentSeconds == CONFIRM_SECONDS) {
                    throw new RetriableException(
                            "RabbitMQ has not confirmed the published messages within"
                                    + " "
                                    + CONFIRM_SECONDS
                                    + " s",
                            null);
                }
            }
        }
    }

    private void answered(long tag, boolean multiple, Outcome outcome) {
        Map<Long, Publication> meant = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
        meant.values().forEach(it -> it.answer(outcome));
        meant.clear();
        answers.release();
    }

    /** Handles a returned message. RabbitMQ sends the return before the message's confirm. */
    private void returned(Return returned) {
        for (Publication publication : unconfirmed.values()) {
            if (publication.outcome() == Outcome.UNKNOWN && publication.matches(returned)) {
                publication.answer(Outcome.RETURNED);
                return;
            }
        }
        // No exact match: a RabbitMQ plugin has modified the message. Treat every unconfirmed
        // message with this routing key as returned.
        unconfirmed.values().stream()
                .filter(it -> it.routingKey().equals(returned.getRoutingKey()))
                .forEach(it -> it.answer(Outcome.RETURNED));
    }
}
