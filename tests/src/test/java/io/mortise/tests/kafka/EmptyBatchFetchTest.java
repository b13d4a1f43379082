// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Which fetches get batches without records: kafka-go fails on them, and other clients need them.
 */
class EmptyBatchFetchTest {
    private static KafkaBroker broker;

    private record Result(
            long firstOffset,
            List<Integer> recordCounts,
            List<String> values,
            boolean reachedEnd) {}

    /** Restarts the broker, so that the topic {@code gaps} is read from files. */
    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        try (var earlier = new KafkaBroker(data, TopicWithGaps.BROKER_CONFIG);
                var admin = earlier.admin()) {
            TopicWithGaps.create(earlier, admin);
        }
        broker = new KafkaBroker(data);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1024, 1 << 20})
    void kafkaGoGetsEveryRecordAndNoEmptyBatch(int maxBytes) throws Exception {
        Result result = read("gaps", 0, 10, FetchMetadata.FINAL_EPOCH, maxBytes);
        assertThat(result.recordCounts()).doesNotContain(0);
        assertThat(result.values())
                .filteredOn(it -> !it.equals("aborted"))
                .isEqualTo(TopicWithGaps.VALUES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void kafkaGoGetsNoEmptyBatchFromMemory(String codec) throws Exception {
        String large = "x".repeat(20_000);
        try (var admin = broker.admin();
                var producer = broker.producer("compression.type", codec)) {
            admin.createTopics(List.of(new NewTopic(codec, 1, (short) 1))).all().get();
            for (String value : List.of("", "", "a", "", "", large, "b", "", "c", "")) {
                producer.send(record(codec, value)).get();
            }
        }
        Result result = read(codec, 0, 10, FetchMetadata.FINAL_EPOCH, 1 << 20);
        assertThat(result.recordCounts()).containsOnly(1);
        assertThat(result.values()).containsExactly("a", large, "b", "c");
    }

    @ParameterizedTest
    @CsvSource({"5, -1", "9, -1", "10, 0", "11, -1", "12, 0"})
    void otherClientsReachTheEnd(int version, int sessionEpoch) throws Exception {
        Result result = read("gaps", 0, version, sessionEpoch, 1024);
        assertThat(result.reachedEnd()).isTrue();
        assertThat(result.values())
                .filteredOn(it -> !it.equals("aborted"))
                .isEqualTo(TopicWithGaps.VALUES);
    }

    @Test
    void kafkaGoGetsABatchOnceIfItsLastRecordsAreDelayed() throws Exception {
        try (var admin = broker.admin();
                var producer = broker.producer("compression.type", "gzip", "linger.ms", 60_000)) {
            admin.createTopics(List.of(new NewTopic("tail", 1, (short) 1))).all().get();
            for (var batch : List.of(List.of("a", "", "", "b", ""), List.of("c", ""))) {
                batch.forEach(value -> producer.send(record("tail", value)));
                producer.flush();
            }
        }
        assertThat(firstOffsetAt("tail", 3)).isZero();
        assertThat(firstOffsetAt("tail", 4)).isEqualTo(5);
        assertThat(firstOffsetAt("tail", 6)).isEqualTo(-1);
    }

    /** Returns the base offset of the first batch that kafka-go gets, or -1. */
    private static long firstOffsetAt(String topic, long offset) throws Exception {
        return read(topic, offset, 10, FetchMetadata.FINAL_EPOCH, 1024).firstOffset();
    }

    /** An empty value stands for a delayed record. */
    private static ProducerRecord<String, String> record(String topic, String value) {
        var record = new ProducerRecord<String, String>(topic, value);
        if (value.isEmpty()) {
            record.headers().add("mortise-delay-ms", "86400000".getBytes(UTF_8));
        }
        return record;
    }

    /** Fetches until ten responses had no batch; each of them may skip only some empty batches. */
    private static Result read(
            String topic, long offset, int version, int sessionEpoch, int maxBytes)
            throws Exception {
        var position =
                new FetchRequestData.FetchPartition()
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(maxBytes);
        var request = new FetchRequestData().setSessionEpoch(sessionEpoch);
        request.topics()
                .add(
                        new FetchRequestData.FetchTopic()
                                .setTopic(topic)
                                .setPartitions(List.of(position)));
        List<Integer> counts = new ArrayList<>();
        List<String> values = new ArrayList<>();
        long first = -1;
        long end = -1;
        try (var wire = new TransactionWire(broker.broker().port("kafka"), "unused")) {
            int withoutBatch = 0;
            while (withoutBatch < 10) {
                wire.ask(request, version);
                var partition =
                        ((FetchResponseData) wire.answer().data())
                                .responses()
                                .getFirst()
                                .partitions()
                                .getFirst();
                assertThat(partition.errorCode()).isZero();
                end = partition.highWatermark();
                withoutBatch++;
                for (RecordBatch batch : ((MemoryRecords) partition.records()).batches()) {
                    withoutBatch = 0;
                    batch.ensureValid();
                    first = first < 0 ? batch.baseOffset() : first;
                    counts.add(batch.countOrNull());
                    position.setFetchOffset(batch.nextOffset());
                    if (!batch.isControlBatch()) {
                        batch.forEach(it -> values.add(Utils.utf8(it.value())));
                    }
                }
            }
        }
        return new Result(first, counts, values, position.fetchOffset() == end);
    }
}
