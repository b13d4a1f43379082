// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.SharedFixture;
import io.mortise.tests.process.KafkaRead;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Clients on two broker nodes of one cluster. Kills and cuts are in {@link ClusterFaultsTest}. */
@Timeout(300)
@Tag("system")
@Tag("no-rerun")
class BrokerNodesTest {
    private static EmbeddedCluster cluster;
    private static EmbeddedBroker first;
    private static EmbeddedBroker second;

    @RegisterExtension
    static final SharedFixture FIXTURE =
            new SharedFixture(BrokerNodesTest::start, BrokerNodesTest::stop);

    private static void start(Path folder) throws Exception {
        cluster =
                new EmbeddedCluster(
                                folder,
                                "clients: {events: true}\ntopics: {defaults: {partitions: 4}}")
                        .withKey()
                        .start();
        first = cluster.startBrokerNode(10, "");
        second = cluster.startBrokerNode(11, "");
    }

    private static void stop() {
        first.close();
        second.close();
        cluster.close();
    }

    private static Device device(EmbeddedBroker node, String id) {
        return new Device(node.port("mqtt"), id, true);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static double receivedBytes(EmbeddedBroker node) {
        return metric(node, "mortise_mirror_received_bytes_total");
    }

    private static double metric(EmbeddedBroker node, String name) {
        return node.administration()
                .metrics()
                .lines()
                .filter(it -> it.startsWith(name))
                .mapToDouble(it -> Double.parseDouble(it.substring(it.lastIndexOf(' '))))
                .sum();
    }

    @Test
    void aPublishersOrderHoldsAcrossNodesPartitionsAndNewTopics() throws Exception {
        device(first, "absent").subscribe("+/order/#", 1).close();
        try (var live = device(second, "live").subscribe("+/order/#", 1);
                var publisher = device(first, "ordered")) {
            var random = new Random(1);
            List<String> sent = numbers(5_000);
            for (int i = 0; i < sent.size(); i++) {
                var _ =
                        publisher.publish(
                                "t"
                                        + random.nextInt(1 + i / 1_000)
                                        + "/order/"
                                        + random.nextInt(20),
                                1,
                                sent.get(i));
            }
            assertThat(live.receiveUntil(sent.getLast())).isEqualTo(sent);
            try (var returned = device(second, "absent")) {
                assertThat(returned.receiveUntil(sent.getLast())).isEqualTo(sent);
            }
        }
    }

    @Test
    void aTakeoverMovesTheSessionAndPublishesTheWill() throws Exception {
        try (var watcher = device(first, "takeover-watcher").subscribe("wills/moving", 1)) {
            Device holder = device(first, "moving").subscribe("moving/#", 2);
            for (EmbeddedBroker node : List.of(second, cluster.active(), first)) {
                Device previous = holder;
                holder = device(node, "moving");
                assertThat(holder.sessionPresent()).isTrue();
                Await.until("the end of the previous connection", () -> !previous.isConnected());
                watcher.receiveUntil("moving");
                String text = "to " + node.port("mqtt");
                watcher.publish("moving/a", 2, text).join();
                holder.receiveUntil(text);
            }
            holder.close();
        }
    }

    @Test
    void clientsKeepTheirConnectionsThroughAFailover() throws Exception {
        try (var watcher = device(first, "failover-watcher").subscribe("wills/kept/#", 1);
                var publisher = device(first, "kept/publisher");
                var state = device(first, "kept/state");
                var exact = device(second, "kept/exact").subscribe("exact/a", 2);
                var member = device(second, "kept/member").subscribe("$share/g/exact/a", 1);
                var clean =
                        new Device(second.port("mqtt"), "kept/clean", false)
                                .subscribe("$exclusive/exact/a", 1);
                var background = Executors.newSingleThreadExecutor()) {
            Future<?> failover =
                    background.submit(
                            () -> {
                                cluster.failOver();
                                return null;
                            });
            int count = 0;
            while (!failover.isDone()) {
                var _ = state.retain("state/a", 1, Integer.toString(2 * count));
                var _ = state.retain("state/a", 0, Integer.toString(2 * count + 1));
                publisher.publish("exact/a", 2, Integer.toString(count++)).join();
            }
            failover.get();
            String last = Integer.toString(count);
            publisher.publish("exact/a", 2, last).join();

            assertThat(exact.receiveUntil(last)).isEqualTo(numbers(count + 1));
            assertThat(clean.receiveUntil(last)).isEqualTo(numbers(count + 1));
            assertThat(member.receiveUntil(last)).containsAll(numbers(count + 1));
            state.retain("state/a", 1, Integer.toString(2 * count)).join();
            assertThat(cluster.read("state"))
                    .as("no repeated message replaces a later retained one")
                    .map(it -> Integer.valueOf(it.substring(it.indexOf('=') + 1)))
                    .isSorted()
                    .endsWith(2 * count);
            assertThatThrownBy(() -> watcher.subscribe("$exclusive/exact/a", 1))
                    .hasMessageContaining("SUBACK");
            publisher.publish("wills/kept/none", 1, "none").join();
            assertThat(watcher.receiveUntil("none")).containsExactly("none");
        }
    }

    @Test
    void aPlannedStopStoresEachPublishOnce() throws Exception {
        try (var publisher = device(first, "once-publisher");
                var background = Executors.newSingleThreadExecutor()) {
            publisher.publish("once/a", 1, "0").join();
            Future<?> failover =
                    background.submit(
                            () -> {
                                cluster.failOver();
                                return null;
                            });
            var unanswered = new ArrayDeque<CompletableFuture<?>>();
            int count = 1;
            while (!failover.isDone()) {
                var _ = publisher.publish("once/a", 0, Integer.toString(count++));
                unanswered.add(publisher.publish("once/a", 1, Integer.toString(count++)));
                if (unanswered.size() > 8) {
                    unanswered.remove().join();
                }
            }
            failover.get();
            unanswered.forEach(CompletableFuture::join);

            assertThat(cluster.read("once"))
                    .map(it -> it.substring(it.indexOf('=') + 1))
                    .isEqualTo(numbers(count));
        }
    }

    @Test
    void aFetchAtTheOutdatedEndOfAnUnreadPartitionGetsTheTrueEnd() throws Exception {
        Map<String, Object> config =
                Map.of("bootstrap.servers", cluster.bootstrap(), "linger.ms", 0);
        try (var producer =
                        new KafkaProducer<>(
                                config, new StringSerializer(), new StringSerializer());
                var socket = new Socket(InetAddress.getLoopbackAddress(), first.port("kafka"))) {
            for (int index = 0; index < 4; index++) {
                var record = new ProducerRecord<>("outdated", index, "key", "value");
                producer.send(record).get();
                producer.send(record).get();

                assertThat(fetchedEnd(socket, new TopicPartition("outdated", index), 1))
                        .isEqualTo(2);
            }
        }
    }

    /** Returns the high watermark in the response to a fetch that does not wait. */
    private static long fetchedEnd(Socket socket, TopicPartition partition, long offset)
            throws IOException {
        short version = 12;
        var asked =
                new FetchRequest.PartitionData(
                        Uuid.ZERO_UUID, offset, -1, 1 << 20, Optional.empty());
        var header = new RequestHeader(ApiKeys.FETCH, version, "test", 1);
        byte[] request =
                Utils.toArray(
                        FetchRequest.Builder.forConsumer(version, 0, 1, Map.of(partition, asked))
                                .build(version)
                                .serializeWithHeader(header));
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + request.length)
                                .putInt(request.length)
                                .put(request)
                                .array());
        var in = new DataInputStream(socket.getInputStream());
        var response =
                (FetchResponse)
                        AbstractResponse.parseResponse(
                                ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        return response.data().responses().getFirst().partitions().getFirst().highWatermark();
    }

    @Test
    void aGroupKeepsItsMessagesForAMemberThatRejoinsLate() throws Exception {
        try (var publisher = device(first, "jobs-publisher");
                var late = new PausableClient(second, "jobs-late", "$share/g/jobs/#")) {
            try (var early = new Device(first.port("mqtt"), "jobs-early", false)) {
                early.subscribe("$share/g/jobs/#", 1);
                late.pause();
                cluster.failOver();
                publisher.publish("jobs/a", 1, "rejoined").join();
                early.receiveUntil("rejoined");
            }
            for (String number : numbers(20)) {
                publisher.publish("jobs/a", 1, number).join();
            }
            late.resume();

            Await.until("all jobs", () -> late.received().containsAll(numbers(20)));
        }
    }

    @Test
    void aNodeWhoseEventLoopHangsAtAFailoverLosesItsLease() throws Exception {
        try (var third = cluster.startBrokerNode(15, "");
                var hung = new PausableClient(third, "hung", "hung/#")) {
            Device neighbour = device(third, "neighbour");
            hung.pause();

            cluster.failOver();

            Await.until("the end of the node's connections", () -> !neighbour.isConnected());
            try (var elsewhere = device(first, "neighbour")) {
                assertThat(elsewhere.sessionPresent()).isTrue();
            }
            Await.until("the node's next lease", third::isActive);
            device(third, "newcomer").close();
            hung.resume();
        }
    }

    @Test
    void aNodeReceivesABatchOnceAndOnlyIfItIsRead() throws Exception {
        List<Device> readers =
                IntStream.range(0, 20)
                        .mapToObj(i -> device(second, "reader" + i).subscribe("fanout/#", 1))
                        .toList();
        double before = receivedBytes(second);
        String payload = "x".repeat(10_000);
        try (var publisher = device(first, "fanout")) {
            for (int i = 0; i < 30; i++) {
                publisher.publish("unread/a", 1, payload).join();
                publisher.publish("fanout/a", 1, i + payload).join();
            }
        }
        for (Device reader : readers) {
            assertThat(reader.receiveUntil(29 + payload)).hasSize(30);
            reader.close();
        }
        assertThat(receivedBytes(second) - before).isBetween(300_000.0, 450_000.0);
    }

    @Test
    void operatorsSeeTraceCloseAndBanTheClientsOfBrokerNodes() throws Exception {
        String trace = call("POST", "/traces", "{\"clientId\": \"pump\"}").path("id").asText();
        Device pump = new Device(second.port("mqtt"), "pump", false).subscribe("pumps/#", 1);
        JsonNode row =
                call("GET", "/clients", "")
                        .path("clients")
                        .valueStream()
                        .filter(it -> it.path("name").asText().equals("pump"))
                        .findAny()
                        .orElseThrow();
        String path = "/clients/" + row.path("id").asText();

        assertThat(row.path("node").asInt()).isEqualTo(second.broker().self().id());
        assertThat(call("GET", path, "").toString())
                .contains("pumps/#", "wills/pump", "keep alive");
        assertThat(call("GET", "/traces/" + trace, "").toString()).contains("SUBSCRIBE");
        assertThat(cluster.command(10, "cluster status"))
                .containsPattern(row.path("node").asText() + " +ready");
        call("DELETE", path, "");
        Await.until("the kick", () -> !pump.isConnected());
        Await.until(
                "the event",
                () ->
                        cluster.read("mortise-client-events").stream()
                                .anyMatch(
                                        it ->
                                                it.contains("\"pump\"")
                                                        && it.contains("disconnected")));

        Device again = device(first, "pump").subscribe("pumps/#", 1);
        cluster.command(10, "ban add client pump");
        Await.until("the ban", () -> !again.isConnected());
    }

    private static JsonNode call(String method, String path, String body) throws IOException {
        var response =
                cluster.active()
                        .administration()
                        .handle(
                                new Administration.Request(
                                        method,
                                        "/api/v1" + path,
                                        Map.of(),
                                        "application/json",
                                        body.getBytes(UTF_8)))
                        .toCompletableFuture()
                        .join();
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isLessThan(300);
        return new ObjectMapper().readTree(response.body());
    }

    @Test
    void kafkaSpreadsPartitionsAndFollowsNodesThatComeAndGo() throws Exception {
        String bootstrap = "127.0.0.1:" + first.port("kafka");
        Map<String, Object> config =
                Map.of("bootstrap.servers", bootstrap, "metadata.max.age.ms", 100);
        try (var admin = Admin.create(config);
                var producer =
                        new KafkaProducer<>(
                                config, new StringSerializer(), new StringSerializer());
                var background = Executors.newSingleThreadExecutor()) {
            Await.until("both nodes", () -> cluster.active().broker().brokerNodes().size() == 2);
            admin.createTopics(List.of(new NewTopic("wide", 48, (short) 3))).all().get();
            Map<Integer, Long> led =
                    producer.partitionsFor("wide").stream()
                            .collect(
                                    Collectors.groupingBy(
                                            it -> it.leader().port(), Collectors.counting()));
            assertThat(led).containsOnlyKeys(first.port("kafka"), second.port("kafka"));
            assertThat(led.values()).allMatch(it -> it >= 15);

            Future<?> changes =
                    background.submit(
                            () -> {
                                try (var third = cluster.startBrokerNode(12, "")) {
                                    Await.until(
                                            "a moved partition",
                                            () ->
                                                    producer.partitionsFor("wide").stream()
                                                            .anyMatch(
                                                                    it ->
                                                                            it.leader().port()
                                                                                    == third.port(
                                                                                            "kafka")));
                                }
                                return null;
                            });
            int count = 0;
            for (; !changes.isDone(); count++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>(
                                        "wide", count % 48, null, Integer.toString(count)));
                TimeUnit.MILLISECONDS.sleep(1);
            }
            changes.get();
            producer.flush();
            assertThat(KafkaRead.all(bootstrap, "wide"))
                    .hasSize(count)
                    .allMatch(
                            it ->
                                    it.value()
                                            .equals(
                                                    Long.toString(
                                                            it.offset() * 48 + it.partition())));
        }
    }

    @Test
    void aNodeThatStopsReturnsItsSessionsAndItsLease() throws Exception {
        try (var publisher = device(first, "stop-publisher")) {
            try (var third =
                    cluster.startBrokerNode(
                            13, "clients: {flapping: {enabled: true, maxConnects: 2}}")) {
                device(third, "evicted").subscribe("evicted/#", 1);
                for (int i = 0; i < 3; i++) {
                    device(third, "flapper").close();
                }
                Await.until(
                        "the stored ban",
                        () -> cluster.command(10, "ban list").contains("flapper"));
            }
            publisher.publish("evicted/a", 1, "kept").join();
            try (var moved = device(second, "evicted")) {
                assertThat(moved.receiveUntil("kept")).hasSize(1);
            }
            Await.until(
                    "the end of the lease", () -> cluster.status(10).path("brokers").size() == 2);
        }
    }

    @Test
    void otherProtocolsAreRelayed() throws Exception {
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(first.port("amqp"));
        try (var connection = factory.newConnection()) {
            assertThat(
                            connection
                                    .createChannel()
                                    .queueDeclare("relayed", true, false, false, null)
                                    .getQueue())
                    .isEqualTo("relayed");
        }
    }

    @Test
    void anUploadOfAPluginIsRefusedWithTheRemedy(@TempDir Path folder) throws IOException {
        Path jar = Files.write(folder.resolve("large.jar"), new byte[32 << 20]);

        assertThat(cluster.command(10, "plugin install " + jar)).contains("on a member");
    }

    @Test
    void aSessionThatAStoppedPluginLeftOpenEnds() throws Exception {
        String source =
                """
                package toy;

                import io.mortise.spi.*;
                import io.mortise.spi.broker.*;
                import io.mortise.spi.protocol.*;
                import io.mortise.spi.security.*;
                import java.lang.reflect.Proxy;
                import java.util.concurrent.*;

                public final class Careless implements ProtocolProvider, StatelessProtocolProvider, Protocol {
                    private final ExecutorService loop = Executors.newSingleThreadExecutor();

                    @Override public Protocol startStateless(StatelessProtocolContext context) throws Exception {
                        var receiver = (Receiver) Proxy.newProxyInstance(getClass().getClassLoader(),
                                new Class<?>[] {Receiver.class}, (self, method, arguments) -> null);
                        var request = new Sessions.SessionRequest(Principal.ofBroker(TenantId.DEFAULT), "",
                                "careless-" + context.broker().self().id(), loop, true, 0, 1, null);
                        loop.execute(() -> context.broker().sessions().open(
                                request, receiver, (session, refusal) -> session.start()));
                        return this;
                    }

                    @Override public Protocol start(ProtocolContext context) { return this; }
                    @Override public boolean ready() { return true; }
                    @Override public void drain(long timeoutNanos) { }
                    @Override public void close() { loop.close(); }
                }
                """;
        byte[] jar =
                TestBundle.of("careless")
                        .imports("io.mortise.spi.security")
                        .provider("toy.Careless")
                        .source("toy.Careless", source)
                        .bytes();
        Await.until("the end of other tests' sessions", () -> lentSessions() == 0);
        PluginHost plugins = cluster.active().plugins();
        plugins.install(plugins.receive(new ByteArrayInputStream(jar)));
        Await.until("a session on each node", () -> lentSessions() == 2);

        plugins.uninstall("careless");

        Await.until("the end of the sessions", () -> lentSessions() == 0);
    }

    private static double lentSessions() {
        return metric(cluster.active(), "mortise_sessions_lent");
    }

    @Test
    void aWrongRoleOrDirectoryIsRefused() {
        assertThatThrownBy(() -> cluster.startBrokerNode(0, ""))
                .hasMessageContaining("holds the data of a member");
        assertThatThrownBy(() -> cluster.startBrokerNode(14, "nodeId: 3"))
                .hasMessageContaining("gets its id from the cluster");
        assertThatThrownBy(() -> EmbeddedCluster.builder(cluster.data(14)).config("roles: [meta]"))
                .hasMessageContaining("[broker], [journal] or [standby]");
        assertThatThrownBy(
                        () ->
                                EmbeddedCluster.builder(cluster.data(14))
                                        .config("roles: [broker]\ncluster: {key: cluster.key}"))
                .hasMessageContaining("cluster.meta");
    }
}
