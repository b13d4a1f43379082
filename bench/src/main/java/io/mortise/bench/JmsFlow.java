// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.qpid.jms.JmsConnectionFactory;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Sends persistent messages of 1 KB through one queue with Qpid JMS, and prints one line of
 * results. A message counts when it is consumed. With {@code --transaction} above 0, both sides
 * commit after that many messages. A lost or refused message fails the run.
 */
public final class JmsFlow implements CompletionListener {
    private static final int MAX_UNCONFIRMED = 1_000;
    private static final int MAX_UNCONSUMED = 5_000;
    private static final byte[] BODY = new byte[1024];

    private final Semaphore unconfirmed = new Semaphore(MAX_UNCONFIRMED);
    private final Semaphore unconsumed = new Semaphore(MAX_UNCONSUMED);
    private final int transaction;
    private final Session sending;
    private final Session receiving;
    private final MessageProducer producer;
    private long received;

    private JmsFlow(Connection sender, Connection receiver, String queue, int transaction)
            throws JMSException {
        this.transaction = transaction;
        int mode = transaction > 0 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE;
        sending = sender.createSession(mode);
        receiving = receiver.createSession(mode);
        producer = sending.createProducer(sending.createQueue(queue));
        receiving.createConsumer(receiving.createQueue(queue)).setMessageListener(_ -> onMessage());
        receiver.start();
    }

    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        var factory =
                new JmsConnectionFactory(
                        "guest", "guest", "amqp://127.0.0.1:" + options.number("port"));
        try (Connection sender = factory.createConnection();
                Connection receiver = factory.createConnection()) {
            var flow =
                    new JmsFlow(
                            sender, receiver, options.text("queue"), options.number("transaction"));
            TimedLoad.report(options, flow::run);
        }
    }

    private long run(long endNanos) throws JMSException, InterruptedException {

        long sent = 0;
        while (System.nanoTime() - endNanos < 0) {
            int count = Math.max(1, transaction);
            take(unconsumed, count);
            for (int i = 0; i < count; i++) {
                send();
            }
            if (transaction > 0) {
                sending.commit();
            }
            sent += count;
        }
        take(unconsumed, MAX_UNCONSUMED);
        unconsumed.release(MAX_UNCONSUMED);
        return sent;
    }

    private void send() throws JMSException, InterruptedException {
        BytesMessage message = sending.createBytesMessage();
        message.writeBytes(BODY);
        if (transaction > 0) {
            producer.send(message);
        } else {
            take(unconfirmed, 1);
            producer.send(message, this);
        }
    }

    private static void take(Semaphore permits, int count) throws InterruptedException {
        if (!permits.tryAcquire(count, 1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("messages are missing");
        }
    }

    private void onMessage() {
        try {
            if (transaction > 0 && ++received % transaction == 0) {
                receiving.commit();
            }
            unconsumed.release();
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void onCompletion(Message message) {
        unconfirmed.release();
    }

    @Override
    public void onException(Message message, Exception failure) {
        System.err.println("A message was refused: " + failure);
    }
}
