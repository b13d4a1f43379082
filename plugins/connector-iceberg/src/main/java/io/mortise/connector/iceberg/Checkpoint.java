// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * A connector's progress, as stored in the table.
 *
 * @param epoch the epoch of the task that may write
 * @param sequence the number of commits, which makes each checkpoint differ from the previous one
 * @param offsets the next offset by topic and partition
 */
record Checkpoint(long epoch, long sequence, Map<String, Map<Integer, Long>> offsets) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static Checkpoint read(Map<String, String> properties, String name) {
        String json = properties.get(name);
        try {
            return json == null
                    ? new Checkpoint(0, 0, Map.of())
                    : JSON.readValue(json, Checkpoint.class);
        } catch (IOException e) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "table property " + name + " is invalid: " + e.getMessage());
        }
    }

    Checkpoint next(long newEpoch, Map<SinkPartition, Long> moved) {
        Map<String, Map<Integer, Long>> next = new TreeMap<>();
        offsets.forEach((topic, partitions) -> next.put(topic, new TreeMap<>(partitions)));
        moved.forEach(
                (it, offset) ->
                        next.computeIfAbsent(it.topic(), _ -> new TreeMap<>())
                                .put(it.partition(), offset));
        return new Checkpoint(newEpoch, sequence + 1, next);
    }

    Map<SinkPartition, Long> positions() {
        Map<SinkPartition, Long> positions = new HashMap<>();
        for (var topic : offsets.entrySet()) {
            topic.getValue()
                    .forEach(
                            (index, offset) ->
                                    positions.put(
                                            new SinkPartition(topic.getKey(), index), offset));
        }
        return positions;
    }

    String toJson() {
        return JSON.valueToTree(this).toString();
    }
}
