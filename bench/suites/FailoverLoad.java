// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The clients of cluster.sh's failovers. Each sends one message at a time and waits for its
 * acknowledgement. It runs from its source, because RocketMQ's jars have a Netty of their own.
 *
 * <p>Arguments: {@code PROTOCOL=PORT,PORT,...} for each client, or {@code sessions COUNT PORT} to
 * store MQTT sessions. Each line of input is {@code KILL PID} or {@code TERM PID}. The program
 * sends that signal, and prints the longest time without an acknowledgement after it for each
 * client.
 */
final class FailoverLoad {
    private static final String HOST = "127.0.0.1";
    private static final byte[] BODY = new byte[100];
    private static final int SEND_INTERVAL_MILLIS = 20;
    private static final int RETRY_MILLIS = 100;

    /** A client has recovered after so many acknowledgements. */
    private static final int RECOVERED_ACKNOWLEDGEMENTS = 50;

    /** One client and its acknowledgements. */
    private static final class Client {
        final String protocol;
        final List<Integer> ports;
        private int attempts;
        private long lastNanos;
        private long longestNanos;
        private long count;

        Client(String argument) {
            String[] parts = argument.split("[=,]");
            protocol = parts[0];
            ports = Arrays.stream(parts).skip(1).map(Integer::valueOf).toList();
        }

        int nextPort() {
            return ports.get(attempts++ % ports.size());
        }

        String addresses(String separator) {
            return ports.stream().map(it -> HOST + ":" + it).collect(Collectors.joining(separator));
        }

        synchronized void beginMeasuring() {
            lastNanos = System.nanoTime();
            longestNanos = 0;
        }

        synchronized long count() {
            return count;
        }

        synchronized String result() {
            return protocol + "=" + TimeUnit.NANOSECONDS.toMillis(longestNanos);
        }

        /** Sends until a call fails. */
        void repeat(Callable<?> send) throws Exception {
            while (true) {
                send.call();
                synchronized (this) {
                    long now = System.nanoTime();
                    longestNanos = Math.max(longestNanos, now - lastNanos);
                    lastNanos = now;
                    count++;
                }
                Thread.sleep(SEND_INTERVAL_MILLIS);
            }
        }

        /** Calls the action again after each failure. */
        void retry(Callable<?> action) throws InterruptedException {
            while (true) {
                try {
                    action.call();
                } catch (Exception failed) {
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        }
    }

    public static void main(String[] arguments) throws Exception {
        if (arguments[0].equals("sessions")) {
            storeSessions(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
            return;
        }
        List<Client> clients = Arrays.stream(arguments).map(Client::new).toList();
        var threads = Executors.newCachedThreadPool();
        clients.forEach(it -> threads.submit(() -> run(it)));
        awaitRecovery(clients);
        System.out.println("ready");
        for (String line; (line = IO.readln()) != null; ) {
            ProcessHandle node = ProcessHandle.of(Long.parseLong(line.substring(5))).orElseThrow();
            clients.forEach(Client::beginMeasuring);
            var _ = line.startsWith("KILL") ? node.destroyForcibly() : node.destroy();
            node.onExit().get();
            awaitRecovery(clients);
            System.out.println(
                    clients.stream().map(Client::result).collect(Collectors.joining(" ")));
        }
        Runtime.getRuntime().halt(0);
    }

    private static void awaitRecovery(List<Client> clients) throws InterruptedException {
        List<Long> before = clients.stream().map(Client::count).toList();
        for (int i = 0; i < clients.size(); i++) {
            while (clients.get(i).count() < before.get(i) + RECOVERED_ACKNOWLEDGEMENTS) {
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private static Void run(Client client) throws Exception {
        switch (client.protocol) {
            case "kafka" -> kafka(client);
            case "mqtt" -> client.retry(() -> mqtt(client));
            case "amqp" -> client.retry(() -> amqp(client));
            case "rocketmq" -> rocketMq(client);
            default -> throw new IllegalArgumentException(client.protocol);
        }
        return null;
    }

    private static void kafka(Client client) throws InterruptedException {
        var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                client.addresses(","),
                                "enable.metrics.push",
                                false),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
        var record = new ProducerRecord<byte[], byte[]>("failover", BODY);
        client.retry(
                () -> {
                    client.repeat(() -> producer.send(record).get());
                    return null;
                });
    }

    private static void rocketMq(Client client) throws Exception {
        var producer = new DefaultMQProducer("failover");
        producer.setNamesrvAddr(client.addresses(";"));
        producer.setPollNameServerInterval(1_000);
        producer.start();
        client.retry(
                () -> {
                    client.repeat(() -> producer.send(new Message("failover", BODY)));
                    return null;
                });
    }

    private static Void amqp(Client client) throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost(HOST);
        factory.setPort(client.nextPort());
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection();
        try {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("failover", true, false, false, null);
            client.repeat(
                    () -> {
                        channel.basicPublish(
                                "", "failover", MessageProperties.PERSISTENT_BASIC, BODY);
                        channel.waitForConfirmsOrDie();
                        return null;
                    });
            return null;
        } finally {
            connection.abort(RETRY_MILLIS);
        }
    }

    private static Void mqtt(Client client) throws Exception {
        try (Socket socket = connect(client.nextPort(), "failover", true)) {
            client.repeat(
                    () ->
                            exchange(
                                    socket,
                                    0x32,
                                    out -> {
                                        out.writeUTF("failover/mqtt");
                                        out.writeShort(1);
                                        out.write(BODY);
                                    }));
            return null;
        }
    }

    private static void storeSessions(int count, int port) throws Exception {
        try (var threads = Executors.newFixedThreadPool(200, Thread.ofVirtual().factory())) {
            List<Future<?>> results = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                String device = "device-" + i;
                results.add(
                        threads.submit(
                                () -> {
                                    try (Socket socket = connect(port, device, false)) {
                                        socket.setSoLinger(
                                                true,
                                                0); // Otherwise the local ports would run out.
                                        return exchange(
                                                socket,
                                                0x82,
                                                out -> {
                                                    out.writeShort(1);
                                                    out.writeUTF("commands/" + device);
                                                    out.writeByte(1);
                                                });
                                    }
                                }));
            }
            for (Future<?> result : results) {
                result.get();
            }
        }
    }

    private static Socket connect(int port, String clientId, boolean clean) throws IOException {
        var socket = new Socket(HOST, port);
        try {
            socket.setTcpNoDelay(true);
            byte[] connack =
                    exchange(
                            socket,
                            0x10,
                            out -> {
                                out.writeUTF("MQTT");
                                out.write(new byte[] {4, (byte) (clean ? 2 : 0), 0, 0});
                                out.writeUTF(clientId);
                            });
            if (connack[1] != 0) {
                throw new IOException("the connection was refused with the code " + connack[1]);
            }
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw failed;
        }
    }

    private interface Body {
        void write(DataOutputStream out) throws IOException;
    }

    /** Sends an MQTT packet of less than 128 bytes, and returns the body of the response. */
    private static byte[] exchange(Socket socket, int type, Body body) throws IOException {
        var bytes = new ByteArrayOutputStream();
        bytes.write(new byte[] {(byte) type, 0});
        body.write(new DataOutputStream(bytes));
        byte[] packet = bytes.toByteArray();
        packet[1] = (byte) (packet.length - 2);
        socket.getOutputStream().write(packet);
        var in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readUnsignedShort() & 0xFF];
        in.readFully(response);
        return response;
    }
}
