// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.FreePorts;
import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.process.ChildProcess;
import io.mortise.tests.process.KafkaRead;
import io.nats.client.Connection;
import io.nats.client.Nats;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Passive nodes relay all transports, broker nodes serve them, and clients survive a failover. */
@Tag("system")
@Tag("no-rerun")
class NatsFailoverTest {
    private static final long PUBLISH_INTERVAL_NANOS = 100_000;

    @TempDir Path folder;

    @Test
    void clientsContinueAndFlushedMessagesSurvive() throws Exception {
        List<Integer> ports = Stream.generate(FreePorts::next).limit(4).toList();
        List<Integer> transportPorts = Stream.generate(NatsTransports::freePorts).limit(4).toList();
        var transports = new NatsTransports(folder);
        String urls =
                String.join(
                        ",", ports.stream().limit(3).map(it -> "nats://127.0.0.1:" + it).toList());
        try (var cluster =
                new ClusterProcesses(
                        folder, 3, NatsTransports.PLUGINS, "electionTimeoutMillis: 4000")) {
            int brokerNode = cluster.addBrokerNode();
            for (int id = 0; id < ports.size(); id++) {
                cluster.reconfigure(
                        id,
                        "listeners:\n",
                        "$0  nats: {port: "
                                + ports.get(id)
                                + "}\n"
                                + transports.listeners(transportPorts.get(id)));
            }
            int active = cluster.start().awaitInSync();
            BrokerProcess serving = cluster.node(brokerNode);
            cluster.await("the broker node", serving::ready);
            try (var _ =
                    new ServerSocket(ports.get(brokerNode), 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(
                                () ->
                                        cluster.node(active)
                                                .command("plugin", "install", "protocol-nats"))
                        .hasMessageContainingAll(
                                "has failed on another node", "node 1000", "is in use");
                assertThat(cluster.node(active).command("plugin", "list")).contains("is in use");
                cluster.await(
                        "a health report that refers to the log",
                        () ->
                                readiness(serving)
                                        .contains("has failed: this node's log shows the cause"));
                cluster.await("the cause", () -> serving.log().contains("is in use"));
            }
            cluster.stop(brokerNode);
            cluster.restart(brokerNode);
            cluster.await(
                    "NATS on all nodes", () -> ports.stream().allMatch(NatsFailoverTest::greets));

            for (int id : List.of((active + 1) % 3, brokerNode)) {
                cluster.await("the greeting before TLS", () -> greets(transportPorts.get(id)));
                transports.assertAllServe(transportPorts.get(id));
            }

            try (var requester = connected(ports.get(brokerNode), "SUB _INBOX.a.* 1")) {
                assertThat(requester.flush("PUB _INBOX.a.b 1|x")).hasSize(1);
                assertThat(cluster.node(active).command("topic", "describe", "_INBOX"))
                        .contains("MEMORY");
            }

            try (var node = NatsPrograms.node(urls, "failover");
                    var c = NatsPrograms.c(folder, urls, "failover");
                    var jnats = new JavaService(JavaService.options(urls));
                    var publisher = connected(ports.get(brokerNode), "PONG");
                    var subscriber = connected(ports.get(brokerNode), "SUB news 1");
                    var relayed = WireClient.greeted(ports.get((active + 1) % 3))) {
                jnats.work();
                jnats.awaitJobs();
                node.await("READY");
                c.await("READY");
                assertThat(
                                relayed.flush(
                                        "CONNECT {\"verbose\":false}"
                                                + "|PUB kept 1|x".repeat(500)))
                        .isEmpty();

                cluster.kill(active);

                cluster.await("jnats to reconnect", jnats::hasReconnected);
                jnats.work();
                jnats.drain();
                assertThat(node.succeeds()).contains("DONE");
                assertThat(c.succeeds()).contains("DONE");

                assertThat(publisher.flush("PUB news 3|tea")).isEmpty();
                assertThat(subscriber.flush("PONG")).singleElement().asString().contains("tea");
            }
            assertGroupDrains(ports.get(brokerNode));
            int survivor = ports.get(cluster.awaitActive());
            assertGroupHasNoEcho(ports.get(brokerNode), survivor);
            assertGroupHasNoEcho(survivor, ports.get(brokerNode));
            assertOtherSubjectGetsWhatAMemberReturns(ports.get(brokerNode));
            try (var served =
                    new JavaService(
                            JavaService.options("nats://127.0.0.1:" + ports.get(brokerNode)))) {
                served.work();
                served.drain();
            }
            String bootstrap = cluster.node(cluster.awaitActive()).bootstrap();
            assertThat(ChildProcess.run("kcat -C -q -t kept -o beginning -e -b " + bootstrap))
                    .filteredOn("x"::equals)
                    .hasSize(500);
        }
    }

    @Test
    void publishesThroughABrokerNodeAreNeverStoredTwice() throws Exception {
        List<Integer> ports = Stream.generate(FreePorts::next).limit(4).toList();
        try (var cluster = new ClusterProcesses(folder, 3, NatsTransports.PLUGINS)) {
            int brokerNode = cluster.addBrokerNode();
            for (int id = 0; id < ports.size(); id++) {
                cluster.reconfigure(
                        id, "listeners:\n", "$0  nats: {port: " + ports.get(id) + "}\n");
            }
            int first = cluster.start().awaitInSync();
            cluster.await("the broker node", cluster.node(brokerNode)::ready);
            cluster.node(first).command("plugin", "install", "protocol-nats");
            String url = "nats://127.0.0.1:" + ports.get(brokerNode);

            List<Integer> sent = publishDuring(url, "stopped", () -> cluster.stop(first));
            assertThat(stored(cluster, "stopped")).isEqualTo(sent);

            cluster.restart(first);
            int second = cluster.awaitInSync();
            var _ =
                    publishDuring(
                            url,
                            "killed",
                            () -> {
                                cluster.kill(second);
                                return null;
                            });
            assertThat(stored(cluster, "killed")).doesNotHaveDuplicates().isSorted();
        }
    }

    /** Publishes numbers from before a fault until after it, and returns them. */
    private static List<Integer> publishDuring(String url, String subject, Callable<?> fault)
            throws Exception {
        try (var client = Nats.connect(JavaService.options(url).build());
                var background = Executors.newSingleThreadExecutor()) {
            int count = 0;
            client.publish(subject, Integer.toString(count++).getBytes(UTF_8));
            client.flush(JavaService.TIMEOUT);
            Future<?> failing = background.submit(fault);
            while (!failing.isDone()) {
                client.publish(subject, Integer.toString(count++).getBytes(UTF_8));
                LockSupport.parkNanos(PUBLISH_INTERVAL_NANOS);
            }
            failing.get();
            Await.until("a confirmed flush", () -> flushes(client));
            return IntStream.range(0, count).boxed().toList();
        }
    }

    /** Returns false if the connection closes because the outcome of a publish is unknown. */
    private static boolean flushes(Connection client) {
        try {
            client.flush(JavaService.TIMEOUT);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static List<Integer> stored(ClusterProcesses cluster, String topic)
            throws InterruptedException {
        return KafkaRead.all(cluster.node(cluster.awaitActive()).bootstrap(), topic).stream()
                .map(it -> Integer.valueOf(it.value()))
                .toList();
    }

    /** The backlog exceeds the credit of the members, so most of it waits on the active node. */
    private static void assertGroupDrains(int port) throws IOException {
        try (var first = connected(port, "SUB backlog workers 1");
                var second = connected(port, "SUB backlog workers 1");
                var publisher = connected(port, "PONG")) {
            String jobs =
                    IntStream.range(100_000, 105_000)
                            .mapToObj(it -> "PUB backlog 6|" + it)
                            .collect(Collectors.joining("|"));
            assertThat(publisher.flush(jobs)).isEmpty();
            first.send("UNSUB 1");
            second.send("UNSUB 1");

            List<String> received = new ArrayList<>(first.flush("PONG"));
            received.addAll(second.flush("PONG"));
            assertThat(received).hasSize(5_000).doesNotHaveDuplicates();
        }
    }

    /** The other member has an overlapping subject as well, and still gets each message once. */
    private static void assertGroupHasNoEcho(int publisherPort, int otherPort) throws Exception {
        String subject = "peers" + publisherPort + ".jobs";
        List<String> sent = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
        var own = new ConcurrentLinkedQueue<String>();
        var others = new ConcurrentLinkedQueue<String>();
        Connection publisher =
                Nats.connect(
                        JavaService.options("nats://127.0.0.1:" + publisherPort).noEcho().build());
        Connection other =
                Nats.connect(JavaService.options("nats://127.0.0.1:" + otherPort).build());
        publisher
                .createDispatcher(it -> own.add(new String(it.getData(), UTF_8)))
                .subscribe(subject, "peers");
        other.createDispatcher(it -> others.add(new String(it.getData(), UTF_8)))
                .subscribe(subject, "peers")
                .subscribe(subject.replace("jobs", "*"), "peers");
        other.flush(JavaService.TIMEOUT);

        sent.forEach(body -> publisher.publish(subject, body.getBytes(UTF_8)));
        publisher.flush(JavaService.TIMEOUT);
        assertThat(other.drain(JavaService.TIMEOUT).get()).isTrue();
        publisher.publish(subject, "alone".getBytes(UTF_8));
        assertThat(publisher.drain(JavaService.TIMEOUT).get()).isTrue();

        assertThat(own).isEmpty();
        assertThat(others).containsExactlyInAnyOrderElementsOf(sent);
    }

    /** More messages are in transit to the limited member than it accepts. */
    private static void assertOtherSubjectGetsWhatAMemberReturns(int port) throws IOException {
        for (int round = 0; round < 5; round++) {
            String subject = "limited.round" + round;
            try (var limited = connected(port, "SUB " + subject + " workers 1|UNSUB 1 5");
                    var other = connected(port, "SUB limited.* workers 1")) {
                List<String> received =
                        other.flush(("PUB " + subject + " 1|x|").repeat(500) + "UNSUB 1");
                assertThat(received.size() + limited.flush("UNSUB 1").size()).isEqualTo(500);
            }
        }
    }

    private static WireClient connected(int port, String commands) throws IOException {
        var client = WireClient.greeted(port);
        assertThat(client.flush("CONNECT {\"verbose\":false}|" + commands)).isEmpty();
        return client;
    }

    private static String readiness(BrokerProcess node) throws InterruptedException {
        var uri = URI.create("http://127.0.0.1:" + node.adminPort() + "/health/ready");
        try (var http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean greets(int port) {
        try (var _ = WireClient.greeted(port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
