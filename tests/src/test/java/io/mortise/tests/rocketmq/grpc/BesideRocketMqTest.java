// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.rocketmq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;
import io.mortise.tests.amqp.ForeignProgram;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * RocketMQ's own example programs and mqadmin, unchanged, get from Mortise what they get from
 * RocketMQ.
 */
@EnabledIfSystemProperty(named = "mortise.deep", matches = "true")
@Timeout(value = 1800, unit = TimeUnit.SECONDS)
class BesideRocketMqTest {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final String LIBS = ROOT.resolve("bench/target/peers/rocketmq").toString();
    private static final String EXAMPLES = "org.apache.rocketmq.example.";
    private static final String SENT = "sendStatus=(\\w+)";

    /** Of a message that a consumer prints. */
    private static final String RECEIVED = "(TAGS=\\w+|body=\\[[^]]*])";

    @TempDir Path folder;

    @Test
    void sameResults() throws Exception {
        ForeignProgram.run(folder, "", peer("fetch", LIBS).toArray(String[]::new));
        String home = folder.resolve("rocketmq").toString();
        try (GrpcBroker bed = GrpcBroker.start(folder.resolve("mortise"));
                var aside = Executors.newSingleThreadExecutor()) {
            var running = aside.submit(new Session(bed.broker.port("rocketmq"))::run);
            int port = freePort();
            ForeignProgram.run(
                    folder,
                    "",
                    peer("start", LIBS, home, "" + port, "" + freePort()).toArray(String[]::new));
            Map<String, List<String>> theirs = new Session(port).run();
            Map<String, List<String>> ours = running.get();

            theirs.forEach(
                    (step, result) ->
                            assertThat(ours.get(step)).as(step).isNotEmpty().isEqualTo(result));
        } finally {
            ForeignProgram.run(folder, "", peer("stop", home).toArray(String[]::new));
        }
    }

    private static List<String> peer(String... arguments) {
        Stream<String> script =
                Stream.of(
                        "env",
                        "JAVA=" + Path.of(System.getProperty("java.home"), "bin/java"),
                        "ROCKETMQ_HEAP=512m",
                        "ROCKETMQ_JAVA_OPTS=-XX:TieredStopAtLevel=1",
                        "ROCKETMQ_CONF=transactionTimeOut=500\ntransactionCheckInterval=500",
                        "bash",
                        ROOT.resolve("bench/peers/rocketmq.sh").toString());
        return Stream.concat(script, Stream.of(arguments)).toList();
    }

    /** RocketMQ's broker also takes the port two below its own. */
    private static int freePort() throws IOException {
        while (true) {
            try (var own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    var _ =
                            new ServerSocket(
                                    own.getLocalPort() - 2, 1, InetAddress.getLoopbackAddress())) {
                return own.getLocalPort();
            } catch (BindException taken) {
                // another one, then
            }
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
                List<String> command = new ArrayList<>(peer("tool", LIBS, "" + port));
                command.addAll(List.of(arguments));
                process =
                        new ProcessBuilder(command)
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
