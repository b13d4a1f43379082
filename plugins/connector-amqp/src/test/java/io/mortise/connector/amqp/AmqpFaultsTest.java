// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;
import io.mortise.spi.testing.connector.SourceHarness;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The ways in which RabbitMQ declines a message or ends a consumer. */
@Tag("system")
@Tag("no-rerun")
class AmqpFaultsTest {
    @RegisterExtension static final Rabbit RABBIT = new Rabbit();

    private static SinkHarness sink(List<String> keys, String... settings) {
        var harness = new SinkHarness(new AmqpSink(), "out", RABBIT.settings(settings), "t");
        for (int i = 0; i < keys.size(); i++) {
            harness.append(0, i, keys.get(i), Integer.toString(i).getBytes(UTF_8));
        }
        return harness;
    }

    private static SourceHarness source(String... settings) {
        return new SourceHarness(new AmqpSource(), "in", RABBIT.settings(settings));
    }

    private static void assertRetries(SinkRun run, String why) throws Exception {
        assertThatThrownBy(
                        () -> {
                            run.start();
                            run.put(10);
                        })
                .isInstanceOf(RetriableException.class)
                .hasMessageContaining(why);
        run.stop();
    }

    @Test
    void anUnroutableMessageWaitsAndItsNeighboursAreNotRepeated() throws Exception {
        String queue = RABBIT.queue(Map.of());
        RABBIT.run(it -> it.queueBind(queue, "amq.topic", "t.bound"));
        try (var harness = sink(List.of("bound", "late", "bound"));
                var run = harness.task()) {
            assertRetries(run, "no queue for exchange 'amq.topic' and routing key 't.late'");
            assertRetries(run, "t.late");
            RABBIT.run(it -> it.queueBind(queue, "amq.topic", "t.late"));
            run.finish();
        }
        assertThat(RABBIT.takeBodies(queue)).containsExactlyInAnyOrder("0", "1", "2");
    }

    @ParameterizedTest
    @CsvSource({"reject, '[1, 3]'", "drop, [3]"})
    void anUnroutableMessageIsGivenUpOnRequest(String unroutable, String offsets) throws Exception {
        String queue = RABBIT.queue(Map.of());
        List<String> keys = List.of(queue, "nowhere", queue, "k".repeat(256), queue);
        try (var harness =
                        sink(
                                keys,
                                "queue",
                                "${key}",
                                "unroutable",
                                unroutable,
                                "errors.tolerance",
                                "all");
                var run = harness.task()) {
            run.finish();
            assertThat(run.rejected().stream().map(it -> it.source().offset()).toList())
                    .hasToString(offsets);
        }
        assertThat(RABBIT.takeBodies(queue)).containsExactly("0", "2", "4");
    }

    @Test
    void aFullQueueHoldsTheSinkBack() throws Exception {
        String queue = RABBIT.queue(Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
        try (var harness = sink(List.of("a", "b", "c", "d"), "queue", queue);
                var run = harness.task()) {
            assertRetries(run, "full");
            assertThat(RABBIT.takeBodies(queue)).containsExactly("0", "1");
            run.finish();
            assertThat(RABBIT.takeBodies(queue)).containsExactly("2", "3");
        }
    }

    @Test
    @Tag("deep")
    void anAlarmIsNamedAndRetriesLeaveNoPileOfDuplicates() throws Exception {
        String queue = RABBIT.queue(Map.of());
        try (var harness = sink(List.of("a", "b", "c"), "queue", queue);
                var run = harness.task()) {
            RABBIT.server().control("set_vm_memory_high_watermark", "0");
            try {
                for (int i = 0; i < 10; i++) {
                    assertRetries(run, "blocks publishers: low on memory");
                }
            } finally {
                RABBIT.server().control("set_vm_memory_high_watermark", "0.4");
            }
            run.finish();
        }
        assertThat(RABBIT.takeBodies(queue)).contains("0", "1", "2").hasSizeLessThan(6);
    }

    @Test
    void onlyWhatIsCommittedIsAcknowledged() throws Exception {
        String queue = RABBIT.queue(Map.of());
        RABBIT.publish(queue, List.of("a", "b", "c", "d"));
        try (var harness = source("queues", queue, "prefetch", "3");
                var run = harness.task()) {
            run.start();
            List<SourceRecord> polled = new ArrayList<>();
            ConnectorBroker.await(() -> polled.addAll(run.poll()), () -> "nothing comes");
            assertThat(polled).hasSizeLessThanOrEqualTo(3);
            run.committed(polled.subList(0, 1));
        }
        List<String> left = new ArrayList<>();
        ConnectorBroker.await(
                () -> left.addAll(RABBIT.takeBodies(queue)) && left.size() >= 3, left::toString);
        assertThat(left).contains("b", "c", "d");
    }

    @Test
    void aQueueThatIsMadeAnewIsConsumedAgain() throws Exception {
        String queue = RABBIT.queue(Map.of());
        try (var harness = source("queues", queue);
                var run = harness.task()) {
            run.start();
            RABBIT.run(it -> it.queueDelete(queue));
            assertThatThrownBy(harness::test).hasMessageContaining("no queue '" + queue);
            RABBIT.run(it -> it.queueDeclare(queue, true, false, false, Map.of()));
            RABBIT.publish(queue, List.of("a"));
            run.bring(records -> !records.isEmpty());
            assertThat(harness.records().getFirst().value()).asString(UTF_8).isEqualTo("a");
        }
    }

    @Test
    void aStreamIsNotTakenForAQueue() throws Exception {
        String stream = RABBIT.queue(Map.of("x-queue-type", "stream"));
        RABBIT.publish(stream, List.of("a"));
        try (var harness = source("queues", stream);
                var run = harness.task()) {
            run.start();
            RABBIT.publish(stream, List.of("b"));
            assertThatThrownBy(() -> run.bring(records -> !records.isEmpty()))
                    .hasMessageContaining("set queue.type");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "all"})
    void aStreamPassesDeletedMessagesOnlyIfItToleratesErrors(String tolerance) throws Exception {
        String stream =
                RABBIT.queue(
                        Map.of(
                                "x-queue-type",
                                "stream",
                                "x-max-length-bytes",
                                20_000,
                                "x-stream-max-segment-size-bytes",
                                10_000));
        RABBIT.publish(stream, List.of("read"));
        try (var harness =
                        source(
                                "queues",
                                stream,
                                "queue.type",
                                "stream",
                                "errors.tolerance",
                                tolerance);
                var run = harness.task()) {
            run.bring(records -> records.size() == 1);
            run.stop();
            for (int i = 0; i < 50; i++) {
                RABBIT.publish(stream, List.of("x".repeat(10_000)));
            }
            RABBIT.publish(stream, List.of("last"));
            if (tolerance.equals("none")) {
                assertThatThrownBy(() -> run.bring(records -> records.size() > 1))
                        .hasMessageContainingAll("offsets 1 to ", "--set " + stream + "=");
                assertThat(harness.positions()).containsEntry(stream, "1");
            } else {
                run.bring(records -> new String(records.getLast().value(), UTF_8).equals("last"));
                assertThat(harness.records()).hasSizeLessThan(51);
            }
        }
    }

    @Test
    void aMissingVirtualHostIsRefused() throws Exception {
        try (var harness = sink(List.of(), "connection.uri", RABBIT.server().uri() + "/shop")) {
            assertThatThrownBy(harness::test)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("shop");
        }
    }
}
