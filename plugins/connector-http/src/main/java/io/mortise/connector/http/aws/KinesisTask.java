// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.connector.http.aws.KinesisStream.Description;
import io.mortise.connector.http.aws.KinesisStream.Entry;
import io.mortise.connector.http.aws.KinesisStream.Shard;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reads the shards of a stream in turn, each after its parents, so that the records of a partition
 * key keep their order.
 *
 * <p>The position {@code STREAM} is {@code CREATED@MILLIS}: when the stream was created, and when
 * its shards were last listed. Each shard has the position {@code STREAM/CREATED/SHARD}, so a new
 * stream of the same name never inherits one. A poll either lists the shards or returns records.
 * The broker stores the positions after a listing, which includes those of idle and ended shards.
 */
final class KinesisTask implements SourceTask {
    private static final long LIST_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final TaskContext context;
    private final Clock clock;
    private final String name;

    /** The positions that the broker has, or gets with the current poll. */
    private final Map<String, String> stored = new HashMap<>();

    /** The listed shards by id. The one that was read last is at the end. */
    private final SequencedMap<String, ShardReader> readers = new LinkedHashMap<>();

    private final List<SourcePosition> moved = new ArrayList<>();
    private final List<String> removed = new ArrayList<>();
    private final List<InputGap> gaps = new ArrayList<>();
    private @Nullable AwsClient client;
    private String prefix = "";
    private long retentionMillis;
    private long nextListNanos;

    KinesisTask(TaskContext context) {
        this.context = context;
        this.clock = context.plugin().clock();
        this.name = context.settings().text(KinesisSource.STREAM);
    }

    @Override
    public void start(Map<String, String> positions) {
        client = new AwsClient(context, AwsClient.Service.KINESIS);
        stored.putAll(positions);
        nextListNanos = clock.nanoTime();
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        long startNanos = clock.nanoTime();
        if (startNanos - nextListNanos >= 0) {
            listShards();
            nextListNanos = clock.nanoTime() + LIST_INTERVAL_NANOS;
            return List.of();
        }
        for (ShardReader reader : List.copyOf(readers.values())) {
            long nowNanos = clock.nanoTime();
            if (nowNanos - startNanos > POLL_NANOS) {
                break;
            }
            if (reader.isDue(nowNanos)
                    && reader.shard().parents().stream().allMatch(this::hasEnded)) {
                readers.putLast(reader.shard().id(), reader);
                List<SourceRecord> records = read(reader, nowNanos);
                if (!records.isEmpty() || reader.position().isEnd() || !gaps.isEmpty()) {
                    return records;
                }
            }
        }
        return List.of();
    }

    private boolean hasEnded(String shard) {
        ShardReader reader = readers.get(shard);
        return reader == null || reader.position().isEnd();
    }

    private List<SourceRecord> read(ShardReader reader, long nowNanos) throws Exception {
        String partition = prefix + reader.shard().id();
        ShardPosition before = reader.position();
        ShardReader.Result result = reader.read(retentionMillis, nowNanos);
        if (result.overtaken()) {
            gaps.add(expired(partition, before, ShardPosition.EARLIEST_TEXT));
        }
        if (result.overtaken() || reader.position().isEnd()) {
            nextListNanos = nowNanos; // stores the position, and finds the children
        }
        return result.entries().stream().map(it -> record(reader.shard(), it)).toList();
    }

    private SourceRecord record(Shard shard, Entry entry) {
        String position = new ShardPosition(entry.sequence(), entry.arrivalMillis()).text();
        stored.put(prefix + shard.id(), position);
        return new SourceRecord(
                context.settings().text(AwsSettings.TOPIC),
                -1,
                -1,
                entry.key().getBytes(UTF_8),
                entry.data(),
                List.of(
                        new Header("kinesis.shard", shard.id().getBytes(UTF_8)),
                        new Header("kinesis.sequence", entry.sequence().getBytes(UTF_8)),
                        new Header(
                                "kinesis.arrival.ms",
                                Long.toString(entry.arrivalMillis()).getBytes(UTF_8))),
                new SourcePosition(prefix + shard.id(), position));
    }

    private void listShards() throws Exception {
        var stream = new KinesisStream(requireNonNull(client, "not started"), name);
        Description description = stream.describe();
        long nowMillis = description.timeMillis();
        String created = Long.toString(description.createdSeconds());
        prefix = name + "/" + created + "/";
        retentionMillis = description.retentionMillis();
        ShardPosition listed =
                ShardPosition.parse(
                        name, stored.getOrDefault(name, ShardPosition.EARLIEST_TEXT), nowMillis);
        if (!listed.sequence().isEmpty() && !listed.sequence().equals(created)) {
            gaps.add(
                    new InputGap(
                            "stream %s was deleted and created again, so its records after %s may be missing"
                                    .formatted(
                                            name, Instant.ofEpochMilli(listed.readUntilMillis())),
                            1,
                            remedy(name, ShardPosition.EARLIEST_TEXT)));
            readers.clear();
            listed = new ShardPosition(created, nowMillis);
        }
        Set<String> ids = description.shards().stream().map(Shard::id).collect(Collectors.toSet());
        storeReaders();
        readers.keySet().retainAll(ids);
        removeExpiredShards(nowMillis, ids);
        for (Shard shard : description.shards()) {
            String partition = prefix + shard.id();
            // All records of a new shard are later than the previous listing.
            String position =
                    stored.getOrDefault(
                            partition, new ShardPosition("", listed.readUntilMillis()).text());
            readers.computeIfAbsent(
                            shard.id(),
                            _ ->
                                    new ShardReader(
                                            stream,
                                            shard,
                                            ShardPosition.parse(partition, position, nowMillis),
                                            clock.nanoTime()))
                    .update(shard);
        }
        storeReaders();
        store(name, new ShardPosition(created, nowMillis));
    }

    private void storeReaders() {
        readers.forEach((id, reader) -> store(prefix + id, reader.position()));
    }

    /**
     * Removes the positions of an earlier stream of this name, and of the shards that Kinesis no
     * longer lists. Such a shard is a gap unless it was read to its end.
     */
    private void removeExpiredShards(long nowMillis, Set<String> listed) {
        for (String partition : List.copyOf(stored.keySet())) {
            boolean ofThisStream = partition.startsWith(prefix);
            if (!partition.startsWith(name + "/")
                    || (ofThisStream && listed.contains(partition.substring(prefix.length())))) {
                continue;
            }
            String position = requireNonNull(stored.remove(partition));
            removed.add(partition);
            if (ofThisStream && !position.equals(ShardPosition.END_TEXT)) {
                gaps.add(
                        expired(
                                partition,
                                ShardPosition.parse(partition, position, nowMillis),
                                ShardPosition.END_TEXT));
            }
        }
    }

    private void store(String partition, ShardPosition position) {
        if (!position.text().equals(stored.put(partition, position.text()))) {
            moved.add(new SourcePosition(partition, position.text()));
        }
    }

    private InputGap expired(String partition, ShardPosition position, String resumeAt) {
        return new InputGap(
                "Kinesis may have deleted unread records of %s, which was read until %s"
                        .formatted(partition, Instant.ofEpochMilli(position.readUntilMillis())),
                1,
                remedy(partition, resumeAt));
    }

    private String remedy(String partition, String position) {
        return "To continue without them, pause the connector, run 'mortise connector positions %s --set %s=%s', and resume it"
                .formatted(context.connector(), partition, position);
    }

    @Override
    public List<InputGap> gaps() {
        List<InputGap> found = List.copyOf(gaps);
        gaps.clear();
        return found;
    }

    @Override
    public List<SourcePosition> positions() {
        List<SourcePosition> positions = List.copyOf(moved);
        moved.clear();
        return positions;
    }

    @Override
    public List<String> removedPartitions() {
        List<String> partitions = List.copyOf(removed);
        removed.clear();
        return partitions;
    }

    @Override
    public void stop() {
        try (AwsClient _ = client) {
            client = null;
            stored.clear();
            readers.clear();
            moved.clear();
            removed.clear();
            gaps.clear();
        }
    }

    @Override
    public void close() {
        stop();
    }
}
