// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.qpid.protonj2.codec.encoders.ProtonEncoderFactory;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The load of {@link JmsFlow} without transactions, from clients that write many frames at once.
 * Qpid JMS writes each message by itself, and is slower than the brokers.
 */
public final class Amqp10Flow {
    private static final int IN_FLIGHT = 1_000;
    private static final int MAX_UNCONSUMED = 5_000;
    private static final byte[] MESSAGE =
            Amqp10Client.encode(
                    ProtonEncoderFactory.create(),
                    new Header().setDurable(true),
                    new Data(new byte[1024]));

    private final Amqp10Client producer;
    private final Amqp10Client consumer;
    private final Semaphore unconsumed = new Semaphore(MAX_UNCONSUMED);

    /** The number of messages after which the consumer stops. */
    private volatile int end;

    private int sent;
    private long confirmed;
    private long creditEnd;
    private long windowEnd;
    private int received;

    private Amqp10Flow(Amqp10Client producer, Amqp10Client consumer) {
        this.producer = producer;
        this.consumer = consumer;
    }

    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        try (var producer =
                        new Amqp10Client(
                                options.number("port"), Role.SENDER, options.text("queue"));
                var consumer =
                        new Amqp10Client(
                                options.number("port"), Role.RECEIVER, options.text("queue"))) {
            consumer.grant(0, IN_FLIGHT);
            TimedLoad.report(options, new Amqp10Flow(producer, consumer)::run);
        }
    }

    private long run(long endNanos) throws Exception {
        int before = sent;
        end = Integer.MAX_VALUE;
        try (var thread = Executors.newSingleThreadExecutor()) {
            Future<Integer> consumed = thread.submit(this::consume);
            while (System.nanoTime() - endNanos < 0) {
                produce();
            }
            end = sent + 1;
            produce();
            while (confirmed < sent) {
                readAnswer();
            }
            return (long) consumed.get() - before;
        }
    }

    private void produce() throws IOException, InterruptedException {
        while (sent >= Math.min(confirmed + IN_FLIGHT, Math.min(creditEnd, windowEnd))) {
            readAnswer();
        }
        if (!unconsumed.tryAcquire(1, TimeUnit.MINUTES)) {
            throw new IOException("messages are missing");
        }
        producer.send(
                new Transfer()
                        .setHandle(0)
                        .setDeliveryId(sent)
                        .setDeliveryTag(Integer.toString(sent).getBytes(UTF_8))
                        .setMessageFormat(0)
                        .setSettled(false),
                MESSAGE);
        sent++;
    }

    private void readAnswer() throws IOException {
        switch (producer.next()) {
            case Flow flow -> {
                windowEnd = flow.getNextIncomingId() + flow.getIncomingWindow();
                creditEnd =
                        flow.hasHandle()
                                ? flow.getDeliveryCount() + flow.getLinkCredit()
                                : creditEnd;
            }
            case Disposition it when it.getState() instanceof Accepted ->
                    confirmed += it.hasLast() ? it.getLast() - it.getFirst() + 1 : 1;
            case Object other -> throw new IOException(other.toString());
        }
    }

    private int consume() throws IOException {
        while (received < end) {
            if (consumer.next() instanceof Transfer transfer) {
                consumer.send(
                        new Disposition()
                                .setRole(Role.RECEIVER)
                                .setFirst(transfer.getDeliveryId())
                                .setSettled(true)
                                .setState(Accepted.getInstance()));
                unconsumed.release();
                if (++received % (IN_FLIGHT / 2) == 0) {
                    consumer.grant(received, IN_FLIGHT);
                }
            }
        }
        return received;
    }
}
