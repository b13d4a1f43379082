// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import com.rabbitmq.client.AMQP.Queue.DeleteOk;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * Runs AMQP 0-9-1 clients that declare durable queues, bind each to a direct exchange and delete
 * them, waiting for each response. Prints the rate of each operation per second.
 */
public final class QueueDeclares {
    private static final String EXCHANGE = "declares";

    /** The handshake timeout. It is long because a broker may listen before it is ready. */
    private static final int HANDSHAKE_MILLIS = 60_000;

    private final List<Connection> connections = new ArrayList<>();
    private final ExecutorService threads;
    private final int queues;

    private QueueDeclares(int port, int clients, int queues) throws IOException, TimeoutException {
        this.threads = Executors.newFixedThreadPool(clients);
        this.queues = queues;
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("localhost");
        factory.setPort(port);
        factory.setHandshakeTimeout(HANDSHAKE_MILLIS);
        for (int i = 0; i < clients; i++) {
            connections.add(factory.newConnection());
        }
    }

    /** One request of a client, for one queue. */
    private interface Request {
        void ask(Channel channel, String queue) throws IOException;
    }

    /**
     * Takes the options {@code port}, {@code connections} and {@code queues} (the total over all
     * connections).
     */
    public static void main(String[] arguments) throws Exception {
        Options options = new Options(arguments);
        QueueDeclares bench =
                new QueueDeclares(
                        options.number("port"),
                        options.number("connections", 1),
                        options.number("queues", 10_000));
        try {
            bench.run();
        } finally {
            bench.close();
        }
    }

    private void run() throws Exception {
        try (Channel channel = connections.getFirst().createChannel()) {
            channel.exchangeDeclare(EXCHANGE, "direct", true);
        }
        long declares =
                perSecond(
                        (channel, queue) ->
                                channel.queueDeclare(queue, true, false, false, Map.of()));
        long binds = perSecond((channel, queue) -> channel.queueBind(queue, EXCHANGE, queue));
        long deletes = perSecond(QueueDeclares::delete);
        System.out.printf("declares=%d binds=%d deletes=%d%n", declares, binds, deletes);
    }

    private static void delete(Channel channel, String queue) throws IOException {
        DeleteOk deleted = channel.queueDelete(queue);
        if (deleted.getMessageCount() != 0) {
            throw new IOException("unexpected messages in queue " + queue);
        }
    }

    private long perSecond(Request request) throws InterruptedException, ExecutionException {
        int each = queues / connections.size();
        List<Future<?>> clients = new ArrayList<>();
        long begun = System.nanoTime();
        for (int i = 0; i < connections.size(); i++) {
            Connection connection = connections.get(i);
            String prefix = "declared-" + i + "-";
            clients.add(
                    threads.submit(
                            () -> {
                                try (Channel channel = connection.createChannel()) {
                                    for (int queue = 0; queue < each; queue++) {
                                        request.ask(channel, prefix + queue);
                                    }
                                }
                                return null;
                            }));
        }
        for (Future<?> client : clients) {
            client.get();
        }
        return 1_000_000_000L * each * connections.size() / (System.nanoTime() - begun);
    }

    private void close() throws IOException {
        threads.shutdown();
        for (Connection connection : connections) {
            connection.close();
        }
    }
}
