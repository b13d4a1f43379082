// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Publishes JSON documents of 1 KB with the ids {@code --from} to {@code --to} (exclusive), by MQTT
 * at QoS 1 or by Kafka with acks=all, and waits until a connector has written each to {@code
 * --database} once. With {@code --protocol=sql} it inserts rows into the table {@code TOPIC_source}
 * instead, for change capture.
 */
public final class PipelineFlow {
    private static final int DEVICES = 8;
    private static final int ROWS_PER_TRANSACTION = 500;

    /** The maximum number of unacknowledged messages per device. */
    private static final int CREDIT = 100;

    private static final String NOTE = "a reading of a device in hall nine, ".repeat(26);

    /** The prefix that JsonConverter requires before a document if the sink needs a schema. */
    private static final String SCHEMA =
            """
            {"schema":{"type":"struct","fields":[{"field":"id","type":"int64"},\
            {"field":"device","type":"string"},{"field":"temperature","type":"double"},\
            {"field":"millis","type":"int64"},{"field":"note","type":"string"}]},"payload":\
            """;

    private PipelineFlow() {}

    public static void main(String[] arguments) throws Exception {
        var options = new Options(arguments);
        int rows = options.number("to") - options.number("from");
        try (PipelineTarget target =
                PipelineTarget.open(options.text("database"), options.text("topic"))) {
            long begun = System.nanoTime();
            switch (options.text("protocol")) {
                case "mqtt" -> publish(options);
                case "sql" -> insert(options);
                default -> produce(options);
            }
            target.await(options.number("to"));
            System.out.printf("RESULT rate=%.0f%n", rows * 1e9 / (System.nanoTime() - begun));
            target.check(options.number("to"));
        }
    }

    private static String document(int id) {
        return "{\"id\":"
                + id
                + ",\"device\":\"device-"
                + id % DEVICES
                + "\",\"temperature\":"
                + id % 40
                + ".5,\"millis\":"
                + (1_700_000_000_000L + id)
                + ",\"note\":\""
                + NOTE
                + "\"}";
    }

    private static void insert(Options options) throws SQLException {
        String table = options.text("topic") + "_source";
        try (Connection connection =
                        DriverManager.getConnection(options.text("database"), "root", "");
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE IF NOT EXISTS "
                            + table
                            + " (id bigint PRIMARY KEY, device varchar(20), temperature double,"
                            + " price decimal(10,2), taken datetime(6), note varchar(1000))");
            int end = options.number("to");
            for (int first = options.number("from"); first < end; first += ROWS_PER_TRANSACTION) {
                statement.execute(
                        """
                        INSERT INTO %s
                        WITH RECURSIVE ids (id) AS (SELECT %d UNION ALL SELECT id + 1 FROM ids WHERE id + 1 < %d)
                        SELECT id, CONCAT('device-', MOD(id, %d)), MOD(id, 40) + 0.5, id / 100, NOW(6), '%s' FROM ids
                        """
                                .formatted(
                                        table,
                                        first,
                                        Math.min(end, first + ROWS_PER_TRANSACTION),
                                        DEVICES,
                                        NOTE));
            }
        }
    }

    private static void produce(Options options) {
        Map<String, Object> config =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + options.number("port"),
                        "batch.size",
                        131_072);
        boolean schema = options.text("database").startsWith("jdbc:");
        String topic = options.text("topic");
        int end = options.number("to");
        try (var producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int id = options.number("from"); id < end; id++) {
                String value = schema ? SCHEMA + document(id) + "}" : document(id);
                producer.send(
                        new ProducerRecord<>(
                                topic,
                                ("device-" + id % DEVICES).getBytes(UTF_8),
                                value.getBytes(UTF_8)));
            }
        }
    }

    private static void publish(Options options) throws InterruptedException {
        var unacknowledged = new CountDownLatch(options.number("to") - options.number("from"));
        var loop =
                new MultiThreadIoEventLoopGroup(
                        1, Thread.ofPlatform().daemon().factory(), EpollIoHandler.newFactory());
        for (int i = 0; i < DEVICES; i++) {
            new Bootstrap()
                    .group(loop)
                    .channel(EpollSocketChannel.class)
                    .handler(new Device(i, options, unacknowledged))
                    .connect("127.0.0.1", options.number("port"))
                    .sync();
        }
        if (!unacknowledged.await(5, TimeUnit.MINUTES)) {
            throw new IllegalStateException(
                    unacknowledged.getCount() + " messages were not acknowledged");
        }
    }

    /** Publishes every eighth document. */
    private static final class Device extends MqttClient {
        private final String topic;
        private final int end;
        private final CountDownLatch unacknowledged;
        private int next;
        private int credit;

        Device(int index, Options options, CountDownLatch unacknowledged) {
            super("device-" + index);
            this.topic = options.text("topic") + "/device-" + index;
            this.next = options.number("from") + index;
            this.end = options.number("to");
            this.unacknowledged = unacknowledged;
        }

        @Override
        void connected() {
            credit = CREDIT;
        }

        @Override
        void acknowledged() {
            credit++;
            unacknowledged.countDown();
        }

        @Override
        void turnEnded() {
            ByteBuf out = context().alloc().directBuffer();
            for (; credit > 0 && next < end; credit--, next += DEVICES) {
                byte[] payload = document(next).getBytes(UTF_8);
                int length = 4 + topic.length() + payload.length;
                out.writeByte(0x32).writeByte(length | 0x80).writeByte(length >> 7);
                text(out, topic).writeShort(1 + next / DEVICES % 0xFFFF).writeBytes(payload);
            }
            context().writeAndFlush(out);
        }
    }
}
