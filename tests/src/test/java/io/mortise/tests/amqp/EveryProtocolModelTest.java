// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.amqp;

import static io.mortise.tests.amqp.AddressModel.END;
import static io.mortise.tests.amqp.AddressModel.amqp;
import static io.mortise.tests.amqp.AddressModel.matches;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.testing.Seeds;
import io.mortise.tests.amqp.AddressModel.Level;
import io.nats.client.Dispatcher;
import io.nats.client.Nats;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Publishes to random addresses by MQTT, AMQP, NATS and Kafka, and in a deep run also by JMS and
 * RocketMQ. Each reader must get exactly the messages that it selects, under its own spelling of
 * their address, and in order for each publisher and address.
 */
@Tag("no-rerun")
class EveryProtocolModelTest {
    private static final boolean DEEP = Boolean.getBoolean("mortise.deep");
    private static final int ROUNDS = DEEP ? 100 : 5;
    private static final int MESSAGES = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private enum Publisher {
        MQTT,
        AMQP,
        NATS,
        KAFKA,
        JMS,
        ROCKETMQ
    }

    private record Sent(Publisher publisher, List<Level> address, String body) {}

    /** A received message. Its body has the publisher and the address before a space. */
    private record Arrival(String address, String body) {
        String source() {
            return body.split(" ", 2)[0];
        }
    }

    private record Reader(
            String description,
            Predicate<List<Level>> selects,
            Function<List<Level>, String> spelling,
            BlockingQueue<Arrival> arrivals) {
        void add(String address, byte[] body) {
            arrivals.add(new Arrival(address, new String(body, UTF_8)));
        }
    }

    private final Random random = new Random(Seeds.choose(getClass()));
    private final Deque<AutoCloseable> ofRound = new ArrayDeque<>();
    private final List<Reader> readers = new ArrayList<>();
    private AmqpBroker broker;
    private Connection amqp;
    private Mqtt5BlockingClient mqtt;
    private io.nats.client.Connection nats;
    private KafkaProducer<String, String> producer;
    private KafkaConsumer<String, String> consumer;
    private @Nullable JmsAndRocketMq others;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        List<String> plugins =
                new ArrayList<>(
                        List.of(
                                "protocol-amqp",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-nats",
                                "storage-segment"));
        if (DEEP) {
            plugins.add("protocol-rocketmq");
        }
        broker = AmqpBroker.start(AmqpBroker.builder(data).plugins(plugins.toArray(String[]::new)));
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : AddressModel.TOPICS) {
            var spec = new TopicSpec(TenantId.DEFAULT, topic, 2, Map.of(), false);
            broker.broker().broker().topics().create(spec).toCompletableFuture().join();
            partitions.addAll(List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)));
        }
        amqp = broker.connect();
        mqtt = connectMqtt();
        nats = Nats.connect("nats://127.0.0.1:" + broker.broker().port("nats"));
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + broker.broker().port("kafka"),
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        20,
                        "enable.metrics.push",
                        false);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.assign(partitions);
        others = DEEP ? new JmsAndRocketMq(broker) : null;
    }

    @AfterEach
    void stop() throws Exception {
        try (var _ = broker;
                var _ = amqp;
                var _ = nats;
                var _ = producer;
                var _ = consumer;
                var _ = others) {
            endRound();
            mqtt.disconnect();
        }
    }

    @Test
    void eachReaderGetsExactlyTheMessagesThatItSelects() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            var model = new AddressModel(random, round);
            Channel channel = amqp.createChannel();
            ofRound.push(channel);
            channel.confirmSelect();
            channel.basicQos(2 * MESSAGES);
            for (int i = 0; i < 2; i++) {
                subscribeByMqtt(model);
                bindExchange(model, channel);
            }
            for (int i = 0; i < 6; i++) {
                subscribeByNats(model);
                List<List<Level>> keys = List.of(model.bindingKey(), model.bindingKey(), END);
                declare(channel, /* stream= */ i == 0, keys, "", _ -> false);
            }
            if (others != null) {
                subscribeByJms(model, others);
            }

            List<Sent> sent = publish(model, channel);
            poll(reader("Kafka", _ -> true, AddressModel::kafka), sent.size(), this::pollKafka);
            if (others != null) {
                poll(
                        reader("RocketMQ", _ -> true, AddressModel::rocketMq),
                        sent.size(),
                        others::pollRocketMq);
            }
            for (Reader reader : readers) {
                check(reader, sent);
            }
            endRound();
        }
    }

    private void endRound() throws Exception {
        readers.clear();
        while (!ofRound.isEmpty()) {
            ofRound.pop().close();
        }
    }

    private Reader reader(
            String description,
            Predicate<List<Level>> selects,
            Function<List<Level>, String> spelling) {
        readers.add(new Reader(description, selects, spelling, new LinkedBlockingQueue<>()));
        return readers.getLast();
    }

    private static Predicate<List<Level>> anyOf(List<List<Level>> filters) {
        return address -> filters.stream().anyMatch(it -> matches(it, address));
    }

    private Mqtt5BlockingClient connectMqtt() {
        Mqtt5BlockingClient client =
                Mqtt5Client.builder()
                        .serverHost("127.0.0.1")
                        .serverPort(broker.broker().port("mqtt"))
                        .buildBlocking();
        client.connect();
        return client;
    }

    /**
     * The client gives each subscription an identifier, so each of these has its own connection.
     */
    private void subscribeByMqtt(AddressModel model) {
        List<Level> filter = model.filter(AddressModel.ANY);
        List<List<Level>> filters = matches(filter, END) ? List.of(filter) : List.of(filter, END);
        Reader reader =
                reader("MQTT " + AddressModel.mqtt(filter), anyOf(filters), AddressModel::mqtt);
        Mqtt5BlockingClient client = connectMqtt();
        ofRound.push(client::disconnect);
        client.toAsync()
                .publishes(
                        MqttGlobalPublishFilter.ALL,
                        it -> reader.add(it.getTopic().toString(), it.getPayloadAsBytes()));
        for (List<Level> each : filters) {
            client.subscribeWith()
                    .topicFilter(AddressModel.mqtt(each))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .send();
        }
    }

    private void subscribeByNats(AddressModel model) throws Exception {
        List<Level> filter = model.filter(AddressModel.REST);
        List<List<Level>> filters = matches(filter, END) ? List.of(filter) : List.of(filter, END);
        Reader reader =
                reader("NATS " + AddressModel.nats(filter), anyOf(filters), AddressModel::nats);
        Dispatcher dispatcher =
                nats.createDispatcher(it -> reader.add(it.getSubject(), it.getData()));
        ofRound.push(() -> nats.closeDispatcher(dispatcher));
        filters.forEach(it -> dispatcher.subscribe(AddressModel.nats(it)));
        nats.flush(TIMEOUT);
    }

    /** The body names the address, which is all that a JMS consumer is checked for. */
    private void subscribeByJms(AddressModel model, JmsAndRocketMq clients) {
        List<Level> key = model.bindingKey();
        List<List<Level>> keys = matches(key, END) ? List.of(key) : List.of(key, END);
        Reader reader = reader("JMS " + amqp(key), anyOf(keys), _ -> "");
        ofRound.push(clients.subscribeByJms(keys, body -> reader.add("", body)));
    }

    /** Puts a topic exchange behind amq.topic. Some of its queues are also bound directly. */
    private void bindExchange(AddressModel model, Channel channel) throws IOException {
        String exchange = "behind-" + readers.size();
        channel.exchangeDeclare(exchange, "topic", random.nextBoolean());
        ofRound.push(() -> channel.exchangeDelete(exchange));
        List<List<Level>> outer = List.of(model.bindingKey(), model.bindingKey(), END);
        for (List<Level> key : outer) {
            channel.exchangeBind(exchange, "amq.topic", amqp(key));
        }
        for (int i = 0; i < 3; i++) {
            List<List<Level>> inner =
                    List.of(i == 0 ? List.of(AddressModel.ANY) : model.bindingKey(), END);
            String queue =
                    declare(
                            channel,
                            /* stream= */ random.nextInt(6) == 0,
                            random.nextBoolean() ? List.of(model.bindingKey()) : List.of(),
                            " and " + keys(inner) + " behind " + keys(outer),
                            anyOf(outer).and(anyOf(inner)));
            for (List<Level> key : inner) {
                channel.queueBind(queue, exchange, amqp(key));
            }
        }
    }

    private String declare(
            Channel channel,
            boolean stream,
            List<List<Level>> keys,
            String more,
            Predicate<List<Level>> selectsMore)
            throws IOException {
        String queue = "queue-" + readers.size();
        String type = stream ? "stream" : "classic";
        Reader reader =
                reader(
                        type + " " + keys(keys) + more,
                        anyOf(keys).or(selectsMore),
                        AddressModel::amqp);
        channel.queueDeclare(
                queue, stream || random.nextBoolean(), false, false, Map.of("x-queue-type", type));
        ofRound.push(() -> channel.queueDelete(queue));
        for (List<Level> key : keys) {
            channel.queueBind(queue, "amq.topic", amqp(key));
        }
        channel.basicConsume(
                queue,
                false,
                stream ? Map.of("x-stream-offset", "first") : Map.of(),
                (_, it) -> reader.add(it.getEnvelope().getRoutingKey(), it.getBody()),
                _ -> {});
        return queue;
    }

    private static List<String> keys(List<List<Level>> filters) {
        return filters.stream().map(AddressModel::amqp).toList();
    }

    /**
     * Publishes concurrently by all protocols, and to the last address once everything is
     * acknowledged.
     */
    private List<Sent> publish(AddressModel model, Channel channel) throws Exception {
        List<Sent> sent = new ArrayList<>();
        List<Future<?>> acknowledgements = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            List<Level> address = model.address();
            Publisher publisher = publisher(address);
            sent.add(new Sent(publisher, address, publisher + ":" + amqp(address) + " " + i));
            acknowledgements.add(publish(sent.getLast(), channel));
        }
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        nats.flush(TIMEOUT);
        for (Future<?> acknowledgement : acknowledgements) {
            acknowledgement.get();
        }
        sent.add(new Sent(Publisher.MQTT, END, "MQTT end"));
        publish(sent.getLast(), channel).get();
        return sent;
    }

    private Publisher publisher(List<Level> address) {
        List<Publisher> able = new ArrayList<>(List.of(Publisher.values()));
        if (others == null) {
            able.removeAll(List.of(Publisher.JMS, Publisher.ROCKETMQ));
        } else if (!JmsAndRocketMq.isRocketMqAddress(address)) {
            able.remove(Publisher.ROCKETMQ);
        }
        return able.get(random.nextInt(able.size()));
    }

    private Future<?> publish(Sent message, Channel channel) throws Exception {
        byte[] body = message.body().getBytes(UTF_8);
        List<Level> address = message.address();
        return switch (message.publisher()) {
            case MQTT ->
                    mqtt.toAsync()
                            .publishWith()
                            .topic(AddressModel.mqtt(address))
                            .payload(body)
                            .qos(MqttQos.AT_LEAST_ONCE)
                            .send();
            case AMQP -> {
                channel.basicPublish("amq.topic", amqp(address), null, body);
                yield CompletableFuture.completedFuture(null);
            }
            case NATS -> {
                nats.publish(AddressModel.nats(address), body);
                yield CompletableFuture.completedFuture(null);
            }
            case JMS -> {
                Objects.requireNonNull(others).publishByJms(address, body);
                yield CompletableFuture.completedFuture(null);
            }
            case ROCKETMQ -> {
                Objects.requireNonNull(others).publishByRocketMq(address, body);
                yield CompletableFuture.completedFuture(null);
            }
            case KAFKA -> {
                String[] name = AddressModel.kafka(address).split("/", 2);
                // Without a key, Kafka's producer keeps the order only if it is given a partition.
                yield producer.send(
                        name.length == 1
                                ? new ProducerRecord<>(name[0], 0, null, message.body())
                                : new ProducerRecord<>(name[0], name[1], message.body()));
            }
        };
    }

    private static void poll(
            Reader reader, int count, Consumer<BiConsumer<String, byte[]>> source) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (reader.arrivals().size() < count && System.nanoTime() < deadline) {
            source.accept(reader::add);
        }
    }

    private void pollKafka(BiConsumer<String, byte[]> reader) {
        for (var it : consumer.poll(Duration.ofMillis(100))) {
            reader.accept(
                    it.key() == null ? it.topic() : it.topic() + "/" + it.key(),
                    it.value().getBytes(UTF_8));
        }
    }

    private static void check(Reader reader, List<Sent> sent) throws InterruptedException {
        List<Arrival> expected = new ArrayList<>();
        sent.stream()
                .filter(it -> reader.selects().test(it.address()))
                .forEach(
                        it ->
                                expected.add(
                                        new Arrival(
                                                reader.spelling().apply(it.address()), it.body())));
        List<Arrival> received = new ArrayList<>();
        while (received.size() < expected.size() || !received.contains(expected.getLast())) {
            Arrival next = reader.arrivals().poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (next == null) {
                break;
            }
            received.add(next);
        }
        reader.arrivals().drainTo(received);
        // The sort is stable, so it keeps the order of each source.
        expected.sort(Comparator.comparing(Arrival::source));
        received.sort(Comparator.comparing(Arrival::source));
        assertThat(received).as(reader.description()).containsExactlyElementsOf(expected);
    }
}
