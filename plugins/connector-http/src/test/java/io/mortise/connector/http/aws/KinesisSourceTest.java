// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kit, resharding and gaps, against a mock: no emulator expires records or ends a shard. */
@Tag("system")
class KinesisSourceTest extends SourceConnectorTck {
    private static final Duration EXPIRED = Duration.ofHours(25);
    private static final String SHARD = "orders/1700000000/a";

    private final MockKinesis stream = new MockKinesis();

    KinesisSourceTest() throws IOException {}

    @Override
    protected SourceConnector connector() {
        return new KinesisSource();
    }

    @Override
    protected Map<String, String> settings() {
        return stream.settings("stream", "orders");
    }

    @Override
    protected void give(List<Long> numbers) {
        numbers.forEach(it -> stream.put("a", "{\"id\": " + it + "}"));
    }

    @AfterEach
    void close() {
        stream.close();
    }

    @Override
    protected void away() {
        stream.setAway(true);
    }

    @Override
    protected void back() {
        stream.setAway(false);
    }

    private SourceHarness harness(String tolerance) {
        return new SourceHarness(
                connector(),
                "copy",
                stream.settings("stream", "orders", "errors.tolerance", tolerance));
    }

    /** Runs a new task until the topic has a number of records, and returns their values. */
    private static List<String> bring(SourceHarness harness, int count) throws Exception {
        try (SourceRun run = harness.task()) {
            run.bring(records -> records.size() >= count);
        }
        return harness.records().stream()
                .map(it -> new String(requireNonNull(it.value()), UTF_8))
                .toList();
    }

    @Test
    void recordKeepsItsBytesAndKey() throws Exception {
        byte[] data = {0, -1, -128, 10};
        stream.put("a", data, Duration.ZERO);
        try (SourceHarness harness = harness("none")) {
            bring(harness, 1);
            SourceRecord record = harness.records().getFirst();
            assertThat(record.value()).isEqualTo(data);
            assertThat(record.key()).asString().isEqualTo("key");
        }
    }

    @Test
    void parentsAreReadBeforeTheirChildren() throws Exception {
        try (SourceHarness harness = harness("none");
                SourceRun run = harness.task()) {
            stream.put("a", "1");
            run.bring(records -> records.size() == 1);
            stream.put("a", "2");
            stream.open("b", "a");
            stream.open("c", "a");
            stream.put("c", "3");
            run.bring(records -> records.size() == 3);
            run.stop();
            for (int i = 0; i < 1_500; i++) { // more than one read returns
                stream.put("c", "4");
            }
            stream.open("d", "b", "c");
            stream.put("d", "5");
            assertThat(bring(harness, 1_504)).hasSize(1_504).isSorted();

            stream.expireShard("a");
            stream.put("d", "6");
            assertThat(bring(harness, 1_505)).hasSize(1_505).isSorted();
            assertThat(harness.positions()).doesNotContainKey(SHARD).hasSize(4);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"records", "shard", "stream"})
    void lossStopsTheSourceUntilItsRemedyIsApplied(String lost) throws Exception {
        try (SourceHarness harness = harness("none")) {
            readOneAndLose(harness, lost);
            Throwable failure = catchThrowable(() -> bring(harness, 2));
            assertThat(failure).isInstanceOf(RefusedException.class);
            assertThat(harness.records()).hasSize(1);

            Matcher remedy =
                    Pattern.compile("positions copy --set (\\S+)=(\\w+)")
                            .matcher(String.valueOf(failure.getMessage()));
            assertThat(remedy.find()).as(failure.getMessage()).isTrue();
            harness.setPosition(remedy.group(1), remedy.group(2));
            assertThat(bring(harness, 2)).containsExactly("read", "later");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"records", "shard", "stream"})
    void toleratedLossIsPassed(String lost) throws Exception {
        try (SourceHarness harness = harness("all")) {
            readOneAndLose(harness, lost);
            assertThat(bring(harness, 2)).containsExactly("read", "later");
            assertThat(harness.positions()).as("the stream and its only shard").hasSize(2);
        }
    }

    private void readOneAndLose(SourceHarness harness, String lost) throws Exception {
        stream.put("a", "read".getBytes(UTF_8), EXPIRED);
        bring(harness, 1);
        stream.put("a", "lost".getBytes(UTF_8), EXPIRED);
        switch (lost) {
            case "records" -> stream.expireRecords("a");
            case "stream" -> stream.createAgain();
            default -> {
                stream.open("b", "a");
                stream.expireShard("a");
            }
        }
        stream.put(lost.equals("shard") ? "b" : "a", "later");
    }

    @Test
    void oldPositionIsNoGapWhileItsRecordExists() throws Exception {
        try (SourceHarness harness = harness("none")) {
            stream.put("a", "old".getBytes(UTF_8), EXPIRED);
            bring(harness, 1);
            stream.put("a", "new");
            assertThat(bring(harness, 2)).containsExactly("old", "new");
        }
    }

    @Test
    void idleShardStoresTheTimeOfItsLastRead() throws Exception {
        try (SourceHarness harness = harness("none");
                SourceRun run = harness.task()) {
            stream.put("a", "old".getBytes(UTF_8), EXPIRED);
            stream.open("b");
            run.bring(records -> records.size() == 1);
            String first = harness.positions().get(SHARD);
            stream.put("b", "other");
            run.bring(records -> records.size() == 2);
            stream.open("c", "b"); // causes a listing, which otherwise takes a minute
            stream.put("c", "child");
            run.bring(records -> records.size() == 3);
            assertThat(harness.positions().get(SHARD)).isNotEqualTo(first);
            run.stop();

            stream.expireRecords("a");
            stream.put("a", "new");
            assertThat(bring(harness, 4)).containsExactly("old", "other", "child", "new");
        }
    }

    @Test
    void passingErrorsLoseAndRepeatNothing() throws Exception {
        try (SourceHarness harness = harness("none");
                SourceRun run = harness.task()) {
            List<String> errors =
                    List.of(
                            "ExpiredIteratorException",
                            "ProvisionedThroughputExceededException",
                            "Unheard");
            for (String error : errors) {
                stream.failOnce("GetRecords", error);
                stream.put("a", error);
                run.bring(records -> records.size() > errors.indexOf(error));
            }
            assertThat(bring(harness, 0)).isEqualTo(errors);
            stream.failOnce("GetRecords", "AccessDeniedException");
            assertThatThrownBy(() -> run.bring(_ -> false)).hasMessageContaining("AccessDenied");
        }
    }
}
