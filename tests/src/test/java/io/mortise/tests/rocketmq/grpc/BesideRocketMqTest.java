// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.mortise.spi.testing.Await;
import io.mortise.tests.rocketmq.RealRocketMq;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * RocketMQ's own example programs, mqadmin and its 5.x client get from Mortise what they get from
 * RocketMQ.
 */
@Tag("deep")
@Timeout(value = 1800, unit = TimeUnit.SECONDS)
class BesideRocketMqTest {
    private static final String EXAMPLES = "org.apache.rocketmq.example.";
    private static final String SENT = "sendStatus=(\\w+)";

    /** Of a message that a consumer prints. */
    private static final String RECEIVED = "(TAGS=\\w+|body=\\[[^]]*])";

    @TempDir Path folder;

    @Test
    void examplesAndMqadmin() throws Exception {
        try (var peer = RealRocketMq.withProxy(folder);
                GrpcBroker bed = GrpcBroker.start(folder.resolve("mortise"))) {
            assertSame(
                    new Session(bed.broker.port("rocketmq"))::run,
                    new Session(peer.nameServerPort)::run);
        }
    }

    @Test
    void anApplicationOfGrpc() throws Exception {
        try (var peer = RealRocketMq.withProxy(folder);
                GrpcClients theirs =
                        new GrpcClients(
                                "127.0.0.1:" + peer.nameServerPort,
                                "127.0.0.1:" + peer.brokerPort,
                                "127.0.0.1:" + peer.grpcPort);
                GrpcBroker bed = GrpcBroker.start(folder.resolve("mortise"))) {
            assertSame(new GrpcApplication(bed)::run, new GrpcApplication(theirs)::run);
        }
    }

    /** Runs both side by side; each gives its results by step. */
    private static void assertSame(
            Callable<Map<String, List<String>>> mortise,
            Callable<Map<String, List<String>>> rocketMq)
            throws Exception {
        try (var aside = Executors.newSingleThreadExecutor()) {
            var running = aside.submit(mortise);
            Map<String, List<String>> theirs = rocketMq.call();
            Map<String, List<String>> ours = running.get();
            assertSoftly(
                    softly ->
                            theirs.forEach(
                                    (step, result) ->
                                            softly.assertThat(ours.get(step))
                                                    .as(step)
                                                    .isNotEmpty()
                                                    .isEqualTo(result)));
        }
    }

    /**
     * The programs one after the other against one name server, with what each printed that does
     * not depend on time or place.
     */
    private final class Session {
        private final int port;
        private final Map<String, List<String>> results = new LinkedHashMap<>();

        Session(int port) {
            this.port = port;
        }

        Map<String, List<String>> run() throws Exception {
            for (String topic :
                    List.of(
                            "TopicTest",
                            "TagFilterTest",
                            "SqlFilterTest",
                            "BatchTest",
                            "TimerTopic",
                            "TopicTest1234")) {
                mqadmin(
                        "updateTopic -c DefaultCluster -r 4 -w 4 -t " + topic,
                        "(create topic) to \\S+ (success)");
            }
            example("quickstart.Producer", SENT, 1000);
            example("quickstart.Consumer", RECEIVED, 2000);
            example("simple.PopConsumer", RECEIVED, 2000);
            mqadmin("topicStatus -t TopicTest", "(?m)^\\S+ +(\\d+) +(\\d+) +(\\d+) ");
            mqadmin("topicRoute -t TopicTest", "\"(perm|readQueueNums|writeQueueNums)\": ?(\\d+)");
            mqadmin(
                    "updateSubGroup -c DefaultCluster -g desk -r 3 -o true",
                    "(create subscription group) to \\S+ (success)");
            mqadmin(
                    "getConsumerConfig -g desk",
                    "(retryMaxTimes|consumeMessageOrderly|consumeEnable) *= *(\\w+)");
            mqadmin("resetOffsetByTime -g desk -t TopicTest -s now", "(?m)^\\S+ +(\\d+) +(\\d+) *");
            mqadmin("consumerProgress -g desk -t TopicTest", "Diff Total: (\\d+)");

            example("filter.TagFilterProducer", SENT, 60);
            example("filter.TagFilterConsumer", RECEIVED, 80);
            example("filter.SqlFilterProducer", SENT, 10);
            example("filter.SqlFilterConsumer", RECEIVED, 6);
            example("batch.SimpleBatchProducer", SENT, 1);
            mqadmin("queryMsgByKey -t BatchTest -k OrderID002", "(?m)^[0-9A-F]{32,} +\\d+ +(\\d+)");
            example("schedule.TimerMessageProducer", SENT, 10);
            example("schedule.TimerMessageConsumer", "(Receive message)", 10);
            transactions();

            mqadmin(
                    "deleteTopic -c DefaultCluster -t BatchTest",
                    "(delete topic \\[BatchTest]) from (\\w+)");
            // BenchmarkTest is one of RocketMQ's own topics.
            mqadmin("topicList", "(?m)^(?!BenchmarkTest)(\\w+Test\\d*)$");
            return results;
        }

        /** The producer decides nothing until it is asked, and then commits three of its ten. */
        private void transactions() throws Exception {
            try (var producer = new Tool(EXAMPLES + "transaction.TransactionProducer")) {
                results.put("transaction.TransactionProducer", producer.await(SENT, 10));
                String print = "printMsg -t TopicTest1234 -d true";
                for (int i = 0; i < 20 && results.getOrDefault(print, List.of()).size() < 3; i++) {
                    mqadmin(print, "BODY: (Hello RocketMQ \\d)");
                    // RocketMQ may ask again before a commit has taken effect, and stores both.
                    results.put(print, results.get(print).stream().distinct().toList());
                }
            }
        }

        /** Runs it until it has printed so many matches; some examples never end. */
        private void example(String name, String pattern, int count) throws IOException {
            try (var tool = new Tool(EXAMPLES + name)) {
                results.put(name, tool.await(pattern, count));
            }
        }

        private void mqadmin(String command, String pattern) throws Exception {
            try (var tool =
                    new Tool(
                            ("org.apache.rocketmq.tools.command.MQAdminStartup " + command)
                                    .split(" ", -1))) {
                assertThat(tool.process.waitFor(2, TimeUnit.MINUTES)).as(command).isTrue();
                assertThat(Files.readString(tool.output)).as(command).doesNotContain("Exception");
                results.put(command, tool.matches(pattern));
            }
        }

        private final class Tool implements AutoCloseable {
            final Path output = Files.createTempFile(folder, "tool", ".txt");
            final Process process;

            Tool(String... arguments) throws IOException {
                process =
                        new ProcessBuilder(RealRocketMq.tool(port, arguments))
                                .redirectErrorStream(true)
                                .redirectOutput(output.toFile())
                                .start();
            }

            List<String> await(String pattern, int count) throws IOException {
                try {
                    Await.until(count + " of " + pattern, () -> matches(pattern).size() >= count);
                } catch (AssertionError late) {
                    throw new AssertionError(Files.readString(output), late);
                }
                return matches(pattern);
            }

            /** The groups of each match, sorted. */
            List<String> matches(String pattern) {
                try {
                    return Pattern.compile(pattern)
                            .matcher(Files.readString(output))
                            .results()
                            .map(
                                    match ->
                                            IntStream.rangeClosed(1, match.groupCount())
                                                    .mapToObj(match::group)
                                                    .toList()
                                                    .toString())
                            .sorted()
                            .toList();
                } catch (IOException unreadable) {
                    throw new UncheckedIOException(unreadable);
                }
            }

            @Override
            public void close() {
                process.destroyForcibly().onExit().join();
            }
        }
    }
}
