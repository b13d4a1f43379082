// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.cluster.EmbeddedCluster;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.tenants.Transport.Client;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;

/**
 * Measures how exactly the rates of tenants hold, and prints the figures. Needs a quiet machine.
 */
@Tag("deep")
@Timeout(600)
class QuotaRatesTest {
    private static final String PUBLISH = "publish.bytes.per.second";
    private static final String CONSUME = "consume.bytes.per.second";
    private static final int RATE = 1_000_000;
    private static final Duration WARM_UP = Duration.ofSeconds(4);
    private static final Duration MEASURED = Duration.ofSeconds(15);
    private static final List<Transport> PROTOCOLS =
            List.of(
                    Transport.MQTT,
                    Transport.KAFKA,
                    Transport.AMQP,
                    Transport.ROCKETMQ,
                    Transport.ROCKETMQ_GRPC,
                    Transport.HTTP_AND_POP);

    /** Clients that each run as fast as the broker lets them. */
    private static final class Load implements AutoCloseable {
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final Map<String, LongAdder> messages = new LinkedHashMap<>();
        private final List<Future<?>> runs = new ArrayList<>();
        private volatile boolean stopped;

        void add(String name, Client client) {
            LongAdder count = messages.computeIfAbsent(name, _ -> new LongAdder());
            runs.add(
                    threads.submit(
                            () -> {
                                try (client) {
                                    while (!stopped) {
                                        count.add(client.step().run());
                                    }
                                }
                                return null;
                            }));
        }

        /** Returns the bytes of payload a second for each name. */
        Map<String, Long> measure() throws Exception {
            Thread.sleep(WARM_UP);
            messages.values().forEach(LongAdder::reset);
            long start = System.nanoTime();
            Thread.sleep(MEASURED);
            double seconds = (System.nanoTime() - start) / 1e9;
            Map<String, Long> rates = new LinkedHashMap<>();
            messages.forEach(
                    (name, count) ->
                            rates.put(
                                    name,
                                    Math.round(
                                            count.doubleValue()
                                                    * Transport.MESSAGE_BYTES
                                                    / seconds)));
            stopped = true;
            for (Future<?> run : runs) {
                run.get();
            }
            return rates;
        }

        @Override
        public void close() {
            stopped = true;
            threads.close();
        }
    }

    private static void assertHolds(String what, long quota, Map<String, Long> rates) {
        long total = rates.values().stream().mapToLong(it -> it).sum();
        System.out.printf("%s: %d of %d bytes/s %s%n", what, total, quota, rates);
        assertThat(total).as(what).isCloseTo(quota, withinPercentage(10));
        assertThat(rates.values()).as("no client starves").allMatch(it -> it > 0);
    }

    @Test
    void ratesHoldOverAllProtocols(@TempDir Path data) throws Exception {
        try (EmbeddedBroker broker = LimitedTenant.startBroker(data)) {
            var tenant = LimitedTenant.create(broker, "acme", "orders");
            tenant.limit(broker, PUBLISH, RATE);
            try (var load = new Load()) {
                for (Transport transport : PROTOCOLS) {
                    load.add(
                            transport.name(),
                            transport.producer(tenant.account(), broker, "orders"));
                }
                assertHolds("publish", RATE, load.measure());
            }

            tenant.limit(broker, CONSUME, RATE / 2);
            try (var load = new Load()) {
                for (Transport transport : PROTOCOLS) {
                    load.add(
                            transport.name(),
                            transport.consumer(tenant.account(), broker, "orders"));
                }
                load.add("producers", Transport.MQTT.producer(tenant.account(), broker, "orders"));
                load.add("producers", Transport.AMQP.producer(tenant.account(), broker, "orders"));
                Map<String, Long> rates = load.measure();
                rates.remove("producers");
                assertHolds("consume", RATE / 2, rates);
            }
        }
    }

    @Test
    void aNeighbourOverItsQuotaLeavesATenantItsRate(@TempDir Path data) throws Exception {
        try (EmbeddedBroker broker = LimitedTenant.startBroker(data)) {
            var quiet = LimitedTenant.create(broker, "quiet", "orders");
            var noisy = LimitedTenant.create(broker, "noisy", "orders");
            long demand;
            try (var load = new Load()) {
                flood(load, "noisy", noisy, broker);
                demand = load.measure().get("noisy");
            }
            quiet.limit(broker, PUBLISH, RATE);
            noisy.limit(broker, PUBLISH, demand / 10);
            try (var load = new Load()) {
                flood(load, "noisy", noisy, broker);
                flood(load, "quiet", quiet, broker);
                Map<String, Long> rates = load.measure();
                assertHolds("the neighbour", demand / 10, Map.of("noisy", rates.get("noisy")));
                assertHolds("beside it", RATE, Map.of("quiet", rates.get("quiet")));
            }
        }
    }

    private static void flood(Load load, String name, LimitedTenant tenant, EmbeddedBroker broker)
            throws Exception {
        for (Transport transport :
                List.of(Transport.MQTT, Transport.KAFKA, Transport.AMQP, Transport.ROCKETMQ)) {
            load.add(name, transport.producer(tenant.account(), broker, "orders"));
        }
    }

    @Test
    void ratesHoldOverAllNodes(@TempDir Path folder) throws Exception {
        try (var cluster =
                new EmbeddedCluster(
                                folder,
                                "topics: {defaults: {partitions: 1}}\n" + QuickPasswords.CONFIG,
                                (_, builder) ->
                                        builder.plugins(
                                                "storage-segment",
                                                "auth-builtin",
                                                "protocol-mqtt",
                                                "protocol-kafka"))
                        .start()) {
            cluster.awaitInSync();
            EmbeddedBroker active = cluster.active();
            var tenant = LimitedTenant.create(active, "acme", "orders");
            tenant.limit(active, PUBLISH, RATE / 4);
            tenant.limit(active, CONSUME, RATE / 2);
            try (EmbeddedBroker first = cluster.startBrokerNode(10, "");
                    EmbeddedBroker second = cluster.startBrokerNode(11, "");
                    var load = new Load()) {
                List<EmbeddedBroker> nodes = List.of(active, first, second);
                for (int i = 0; i < nodes.size(); i++) {
                    for (Transport transport : List.of(Transport.MQTT, Transport.KAFKA)) {
                        load.add(
                                "to " + transport + i,
                                transport.consumer(tenant.account(), nodes.get(i), "orders"));
                        load.add(
                                "from " + transport + i,
                                transport.producer(tenant.account(), nodes.get(i), "orders"));
                    }
                }
                Map<String, Long> published = load.measure();
                Map<String, Long> consumed = new LinkedHashMap<>(published);
                published.keySet().removeIf(it -> it.startsWith("to "));
                consumed.keySet().removeAll(published.keySet());
                assertHolds("publish on three nodes", RATE / 4, published);
                assertHolds("consume on three nodes", RATE / 2, consumed);
            }
        }
    }
}
