// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A small factory with a shop: sensors speak MQTT, orders come by Kafka, shipments and invoices go
 * through AMQP queues. Its clients stay connected until it is closed.
 */
final class ExampleLoad implements AutoCloseable {
    /** Rejected from the queue {@code invoices}, and now in {@code invoices.dead}. */
    static final int DEAD_LETTERS = 7;

    private static final List<String> ITEMS = List.of("hinge", "bracket", "dowel", "drawer rail");

    private final RealClients clients;
    private final List<Mqtt5BlockingClient> sensors = new ArrayList<>();
    private final KafkaProducer<String, String> orders;
    private final KafkaConsumer<String, String> billing;
    private final Channel warehouse;
    private final Random random = new Random(1);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Future<?> traffic;
    private int ticks;
    private int order = 48_200;

    ExampleLoad(BrokerProcess broker) throws Exception {
        clients = new RealClients(broker);
        connectMqtt();
        orders = clients.producer("order-service");
        orders.send(nextOrder()).get();
        billing = clients.consumer("billing");
        billing.subscribe(List.of("orders"));
        Await.until("the first order", () -> !billing.poll(Duration.ofMillis(100)).isEmpty());
        billing.commitSync();
        warehouse = clients.amqp("warehouse");
        declareQueues(clients.amqp("invoice-worker"));
        traffic = timer.scheduleWithFixedDelay(this::tick, 0, 200, TimeUnit.MILLISECONDS);
    }

    private void connectMqtt() {
        Mqtt5BlockingClient gateway = clients.mqtt("gateway-north");
        gateway.connectWith().sessionExpiryInterval(86_400).send();
        gateway.subscribeWith().topicFilter("commands/north/#").qos(MqttQos.AT_LEAST_ONCE).send();
        gateway.disconnect();
        Mqtt5BlockingClient dashboard = clients.mqtt("dashboard");
        dashboard
                .connectWith()
                .willPublish()
                .topic("status/dashboard")
                .payload(bytes("offline"))
                .applyWillPublish()
                .send();
        dashboard
                .toAsync()
                .subscribeWith()
                .topicFilter("factory/#")
                .callback(_ -> {})
                .send()
                .join();
        for (int line = 1; line <= 4; line++) {
            Mqtt5BlockingClient sensor = clients.mqtt("sensor-line" + line);
            sensor.connect();
            sensor.publishWith()
                    .topic("status/line" + line)
                    .payload(bytes("running"))
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .retain(true)
                    .send();
            sensors.add(sensor);
        }
    }

    private void declareQueues(Channel worker) throws Exception {
        worker.queueDeclare("shipments", true, false, false, null);
        worker.queueBind("shipments", "amq.topic", "shipments.#");
        worker.basicConsume("shipments", true, (_, _) -> {}, _ -> {});
        worker.queueDeclare("invoices.dead", true, false, false, null);
        worker.queueDeclare(
                "invoices",
                true,
                false,
                false,
                Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "invoices.dead"));
        for (int i = 0; i < DEAD_LETTERS; i++) {
            String invoice =
                    json(
                            "{'invoice':%d,'total':%.2f,'vatId':null}",
                            7_310 + 3 * i, 400 * random.nextDouble());
            worker.basicPublish("", "invoices", null, bytes(invoice));
            worker.waitForConfirmsOrDie();
            GetResponse taken = worker.basicGet("invoices", false);
            worker.basicReject(taken.getEnvelope().getDeliveryTag(), false);
        }
    }

    private void tick() {
        ticks++;
        for (int i = amount(14, 90); i > 0; i--) {
            int line = random.nextInt(sensors.size());
            boolean heat = random.nextBoolean();
            String reading =
                    heat
                            ? json("{'celsius':%.1f,'ok':true}", 58 + 9 * random.nextDouble())
                            : json(
                                    "{'rpm':%d,'load':%.2f}",
                                    1_400 + random.nextInt(90), random.nextDouble());
            sensors.get(line)
                    .publishWith()
                    .topic("factory/line" + (line + 1) + (heat ? "/temp" : "/spindle"))
                    .payload(bytes(reading))
                    .send();
        }
        for (int i = amount(7, 55); i > 0; i--) {
            orders.send(nextOrder());
        }
        billing.poll(Duration.ZERO);
        try {
            for (int i = amount(3, 130); i > 0; i--) {
                warehouse.basicPublish(
                        "amq.topic",
                        "shipments.eu",
                        null,
                        bytes(json("{'order':%d,'state':'packed'}", order - i)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Messages of this tick: about {@code usual}, in a slow wave. */
    private int amount(int usual, double ticksOfWave) {
        return (int) (usual * (1 + 0.3 * Math.sin(ticks / ticksOfWave)) + random.nextDouble());
    }

    private ProducerRecord<String, String> nextOrder() {
        String item = ITEMS.get(random.nextInt(ITEMS.size()));
        String value =
                json(
                        "{'order':%d,'item':'%s','quantity':%d}",
                        ++order, item, 1 + random.nextInt(40));
        return new ProducerRecord<>("orders", "customer-" + random.nextInt(900), value);
    }

    private static String json(String form, Object... values) {
        return String.format(Locale.ROOT, form, values).replace('\'', '"');
    }

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    /** Ends the messages, and throws if they had failed. The clients stay. */
    void quiet() {
        if (traffic.state() == Future.State.FAILED) {
            throw new AssertionError(traffic.exceptionNow());
        }
        timer.close();
    }

    @Override
    public void close() throws Exception {
        timer.close();
        clients.close();
    }
}
