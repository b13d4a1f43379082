// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The requests with which a source reads one stream. All times are those of the server. */
final class KinesisStream {
    private static final int MAX_SHARDS = 1_000;
    private static final int MAX_RECORDS = 1_000;

    /**
     * A shard.
     *
     * @param parents the shards that were split or merged to create it
     * @param closed true if it gets no more records
     */
    record Shard(String id, List<String> parents, boolean closed) {}

    /**
     * The state of a stream.
     *
     * @param createdSeconds distinguishes streams that have had the same name
     * @param timeMillis a time before the shards were listed
     */
    record Description(
            long createdSeconds, long retentionMillis, long timeMillis, List<Shard> shards) {}

    /** A record. */
    @SuppressWarnings("ArrayRecordComponent") // passed through, never compared
    record Entry(String sequence, long arrivalMillis, String key, byte[] data) {}

    /**
     * The result of a read, which can be empty before the end of a shard.
     *
     * @param next the iterator for the next read, or null at the end of a closed shard
     * @param behindMillis how far {@code next} is before the present, or -1 if that is unknown
     */
    record Page(List<Entry> entries, @Nullable String next, long timeMillis, long behindMillis) {}

    private final AwsClient client;
    private final String name;

    KinesisStream(AwsClient client, String name) {
        this.client = client;
        this.name = name;
    }

    Description describe() throws Exception {
        Map<String, String> request = Map.of("StreamName", name);
        JsonNode summary =
                client.call("DescribeStreamSummary", request).required("StreamDescriptionSummary");
        long timeMillis = client.serverMillis();
        List<Shard> shards = new ArrayList<>();
        while (true) {
            JsonNode page = client.call("ListShards", request);
            page.required("Shards").forEach(it -> shards.add(shard(it)));
            if (shards.size() > MAX_SHARDS) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "stream " + name + " has more than " + MAX_SHARDS + " shards");
            }
            if (!page.hasNonNull("NextToken")) {
                return new Description(
                        summary.required("StreamCreationTimestamp").asLong(),
                        TimeUnit.HOURS.toMillis(summary.required("RetentionPeriodHours").asLong()),
                        timeMillis,
                        shards);
            }
            request = Map.of("NextToken", page.path("NextToken").asText());
        }
    }

    private static Shard shard(JsonNode listed) {
        return new Shard(
                listed.required("ShardId").asText(),
                Stream.of("ParentShardId", "AdjacentParentShardId")
                        .filter(listed::hasNonNull)
                        .map(it -> listed.path(it).asText())
                        .toList(),
                listed.path("SequenceNumberRange").hasNonNull("EndingSequenceNumber"));
    }

    /** Returns an iterator after a record, or at the oldest one if {@code sequence} is empty. */
    String iteratorAfter(String shard, String sequence) throws Exception {
        return iterator(
                shard, sequence.isEmpty() ? "TRIM_HORIZON" : "AFTER_SEQUENCE_NUMBER", sequence);
    }

    private String iterator(String shard, String type, String sequence) throws Exception {
        Map<String, String> request =
                new HashMap<>(
                        Map.of("StreamName", name, "ShardId", shard, "ShardIteratorType", type));
        if (!sequence.isEmpty()) {
            request.put("StartingSequenceNumber", sequence);
        }
        return client.call("GetShardIterator", request).required("ShardIterator").asText();
    }

    /** Returns true if the shard shows that it still has a record. */
    boolean contains(String shard, String sequence) throws Exception {
        List<Entry> first = read(iterator(shard, "AT_SEQUENCE_NUMBER", sequence), 1).entries();
        return !first.isEmpty() && first.getFirst().sequence().equals(sequence);
    }

    Page read(String iterator) throws Exception {
        return read(iterator, MAX_RECORDS);
    }

    private Page read(String iterator, int limit) throws Exception {
        JsonNode result =
                client.call("GetRecords", Map.of("ShardIterator", iterator, "Limit", limit));
        List<Entry> entries = new ArrayList<>();
        for (JsonNode record : result.required("Records")) {
            entries.add(entry(record));
        }
        return new Page(
                entries,
                result.path("NextShardIterator").textValue(),
                client.serverMillis(),
                result.path("MillisBehindLatest").asLong(-1));
    }

    private static Entry entry(JsonNode record) throws IOException {
        return new Entry(
                record.required("SequenceNumber").asText(),
                Math.round(record.required("ApproximateArrivalTimestamp").asDouble() * 1_000),
                record.path("PartitionKey").asText(),
                record.required("Data").binaryValue());
    }
}
