// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A stream with a retention of 24 hours. It lists children first, and one shard in a page. */
final class MockKinesis extends MockService {
    private static final class Shard {
        final NavigableMap<Long, Map<String, Object>> records = new TreeMap<>();
        final Map<String, Object> listing = new HashMap<>();
        boolean closed;
    }

    private final NavigableMap<String, Shard> shards = new TreeMap<>();
    private long createdSeconds = 1_700_000_000;
    private long sequence;

    MockKinesis() throws IOException {
        open("a");
    }

    /** Opens a shard, and closes its parents. */
    synchronized void open(String id, String... parents) {
        var shard = new Shard();
        shard.listing.put("ShardId", id);
        for (int i = 0; i < parents.length; i++) {
            shard.listing.put(i == 0 ? "ParentShardId" : "AdjacentParentShardId", parents[i]);
            Shard parent = shard(parents[i]);
            parent.closed = true;
            parent.listing.put(
                    "SequenceNumberRange", Map.of("EndingSequenceNumber", "" + sequence));
        }
        shards.put(id, shard);
    }

    private Shard shard(String id) {
        return requireNonNull(shards.get(id), id);
    }

    void put(String shard, String value) {
        put(shard, value.getBytes(UTF_8), Duration.ZERO);
    }

    synchronized void put(String shard, byte[] data, Duration age) {
        sequence += 7;
        shard(shard)
                .records
                .put(
                        sequence,
                        Map.of(
                                "SequenceNumber",
                                "" + sequence,
                                "PartitionKey",
                                "key",
                                "Data",
                                data,
                                "ApproximateArrivalTimestamp",
                                (System.currentTimeMillis() - age.toMillis()) / 1e3));
    }

    synchronized void expireRecords(String shard) {
        shard(shard).records.clear();
    }

    synchronized void expireShard(String shard) {
        shards.remove(shard);
    }

    synchronized void createAgain() {
        createdSeconds++;
        sequence = 0;
        shards.clear();
        open("a");
    }

    @Override
    Object answer(String action, JsonNode request) {
        return switch (action) {
            case "DescribeStreamSummary" ->
                    Map.of(
                            "StreamDescriptionSummary",
                            Map.of(
                                    "StreamCreationTimestamp",
                                    (double) createdSeconds,
                                    "RetentionPeriodHours",
                                    24));
            case "ListShards" -> list(request.path("NextToken").asText(shards.lastKey()));
            case "GetShardIterator" -> {
                long from = request.path("StartingSequenceNumber").asLong();
                boolean after = request.path("ShardIteratorType").asText().startsWith("AFTER");
                yield Map.of(
                        "ShardIterator",
                        request.path("ShardId").asText() + ":" + (after ? from + 1 : from));
            }
            case "GetRecords" ->
                    read(
                            request.path("ShardIterator").asText().split(":", 2),
                            request.path("Limit").asInt());
            default -> throw new IllegalArgumentException(action);
        };
    }

    private Object list(String id) {
        Map<String, Object> page = new HashMap<>(Map.of("Shards", List.of(shard(id).listing)));
        page.put("NextToken", shards.lowerKey(id));
        return page;
    }

    private Object read(String[] iterator, int limit) {
        Shard shard = shard(iterator[0]);
        long next = Long.parseLong(iterator[1]);
        List<Object> records = new ArrayList<>();
        for (var record : shard.records.tailMap(next).entrySet()) {
            if (records.size() < limit) {
                records.add(record.getValue());
                next = record.getKey() + 1;
            }
        }
        Map<String, Object> page =
                new HashMap<>(Map.of("Records", records, "MillisBehindLatest", 0));
        if (!shard.closed || !shard.records.tailMap(next).isEmpty()) {
            page.put("NextShardIterator", iterator[0] + ":" + next);
        }
        return page;
    }
}
