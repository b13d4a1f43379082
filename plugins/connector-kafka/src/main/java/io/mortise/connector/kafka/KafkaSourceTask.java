// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.mapping.Bridge;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.MessageDeadline;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;

import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Reads this task's share of the remote partitions, each from its committed position. */
final class KafkaSourceTask implements SourceTask {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaSourceTask.class);
    private static final int BATCH_RECORDS = 2_000;
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final int TIMEOUT_MILLIS = 20_000;
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int NO_EPOCH = -1;

    private final TaskContext context;

    /** The polled records to which a Mortise broker has given a lifetime. */
    private final BrokerBuiltRecords built =
            new BrokerBuiltRecords(it -> it.lastHeader(HeaderNames.EXPIRY) != null);

    private final Settings settings;
    private final Pattern pattern;
    private final boolean samePartition;
    private final Bridge bridge;
    private final long maxAgeMillis;
    private final FetchLimit fetchLimit;
    private final Map<TopicPartition, Position> next = new HashMap<>();

    /** The selected remote topics, including those whose partitions other tasks read. */
    private final Map<String, Integer> partitionCounts = new HashMap<>();

    /** The unreported positions that no record carries: of new partitions and skipped records. */
    private final List<SourcePosition> found = new ArrayList<>();

    /** The unreported gaps. */
    private final List<InputGap> gaps = new ArrayList<>();

    private @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private long looked;

    /** Polls are joined up to this many records, unless the user has chosen their size. */
    private int enoughRecords;

    /**
     * The next offset to read from a partition, stored as "OFFSET TOPIC-ID LEADER-EPOCH".
     *
     * @param topicId distinguishes the topic from an earlier one with the same name; empty if
     *     unknown
     * @param leaderEpoch that of the record before the offset, with which the consumer detects a
     *     truncated log
     */
    private record Position(long offset, String topicId, int leaderEpoch) {
        static Position parse(String text) {
            String[] parts = text.split(" ", 3);
            return new Position(
                    Long.parseLong(parts[0]),
                    parts.length < 2 ? "" : parts[1],
                    parts.length < 3 ? NO_EPOCH : Integer.parseInt(parts[2]));
        }

        String text() {
            return leaderEpoch != NO_EPOCH
                    ? offset + " " + topicId + " " + leaderEpoch
                    : (offset + " " + topicId).strip();
        }

        Position movedTo(long nextOffset, Optional<Integer> epoch) {
            return new Position(nextOffset, topicId, epoch.orElse(NO_EPOCH));
        }

        OffsetAndMetadata seekTarget() {
            return new OffsetAndMetadata(
                    offset,
                    leaderEpoch == NO_EPOCH ? Optional.empty() : Optional.of(leaderEpoch),
                    "");
        }

        boolean isOf(String id) {
            return topicId.isEmpty() || id.isEmpty() || topicId.equals(id);
        }
    }

    KafkaSourceTask(TaskContext context) {
        this.context = context;
        settings = context.settings();
        pattern = Pattern.compile(settings.text(KafkaSource.PATTERN));
        samePartition = settings.text(KafkaSource.PARTITION).equals("same");
        bridge = Bridge.ofSource(context, settings.text("bootstrap.servers"));
        maxAgeMillis = settings.integer(KafkaSource.MAX_AGE);
        Object fetchBytes =
                Cluster.config(settings, KafkaSource.CONSUMER).get(AnswerLimit.FETCH_BYTES);
        fetchLimit = new FetchLimit(Long.parseLong(String.valueOf(fetchBytes).strip()));
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        next.clear();
        found.clear();
        positions.forEach((name, offset) -> next.put(partition(name), Position.parse(offset)));
        try {
            connect(positions.isEmpty() && settings.text(KafkaSource.BEGIN).equals("latest"));
        } catch (Exception e) {
            throw Cluster.explain(e);
        }
    }

    private void connect(boolean atTheirEnd) throws Exception {
        Map<String, Object> config = Cluster.config(settings, KafkaSource.CONSUMER);
        config.putIfAbsent("isolation.level", "read_committed");
        boolean configured =
                config.putIfAbsent("max.poll.records", GatheredPolls.POLL_RECORDS) != null;
        enoughRecords = configured ? 1 : BATCH_RECORDS;
        config.putIfAbsent("default.api.timeout.ms", TIMEOUT_MILLIS);
        config.putIfAbsent("allow.auto.create.topics", false);
        config.put("enable.auto.commit", false);
        config.put("auto.offset.reset", "none");
        config.put(AnswerLimit.FETCH_BYTES, fetchLimit.bytes());
        config.put("group.protocol", "classic"); // See BrokerBuiltRecords. No group is joined.
        consumer = new KafkaConsumer<>(config, built.new Deserializer(), built.new Deserializer());
        built.observe(consumer);
        discoverPartitions(atTheirEnd);
        fetchLimit.begin(receivedBytes(), completedFetches());
    }

    private long receivedBytes() {
        return metric("consumer-metrics", "incoming-byte-total");
    }

    private long completedFetches() {
        return metric("consumer-fetch-manager-metrics", "fetch-total");
    }

    private long metric(String group, String name) {
        return consumer.metrics().values().stream()
                .filter(it -> it.metricName().group().equals(group))
                .filter(it -> it.metricName().name().equals(name))
                .mapToLong(it -> ((Number) it.metricValue()).longValue())
                .sum();
    }

    private static TopicPartition partition(String name) {
        int dash = name.lastIndexOf('-');
        return new TopicPartition(
                name.substring(0, dash), Integer.parseInt(name.substring(dash + 1)));
    }

    /** Discovers this task's partitions and assigns them to the consumer. */
    private void discoverPartitions(boolean atTheirEnd) throws Exception {
        looked = context.plugin().clock().nanoTime();
        Map<String, String> ids = topicIds();
        Set<TopicPartition> mine = new HashSet<>();
        partitionCounts.clear();
        consumer.listTopics()
                .forEach(
                        (topic, partitions) -> {
                            if (ids.containsKey(topic) && wanted(topic)) {
                                partitionCounts.put(topic, partitions.size());
                                for (PartitionInfo each : partitions) {
                                    mine.add(new TopicPartition(topic, each.partition()));
                                }
                            }
                        });
        mine.removeIf(it -> Math.floorMod(it.hashCode(), context.count()) != context.index());
        Set<TopicPartition> fresh = new HashSet<>();
        for (TopicPartition partition : mine) {
            Position known = next.get(partition);
            String id = ids.get(partition.topic());
            if (known != null && known.isOf(id)) {
                next.put(partition, new Position(known.offset(), id, known.leaderEpoch()));
            } else {
                fresh.add(partition);
            }
        }
        if (fresh.isEmpty() && mine.equals(consumer.assignment())) {
            return;
        }
        consumer.assign(mine);
        Map<TopicPartition, Long> begin =
                atTheirEnd ? consumer.endOffsets(fresh) : consumer.beginningOffsets(fresh);
        begin.forEach(
                (partition, at) ->
                        found.add(
                                move(
                                        partition,
                                        new Position(at, ids.get(partition.topic()), NO_EPOCH))));
        mine.forEach(it -> consumer.seek(it, next.get(it).seekTarget()));
    }

    /** Returns topic ids by name. Includes internal topics only if topics are listed explicitly. */
    private Map<String, String> topicIds() throws Exception {
        var options =
                new ListTopicsOptions()
                        .listInternal(settings.has(KafkaSource.TOPICS))
                        .timeoutMs(TIMEOUT_MILLIS);
        Map<String, Object> config = Cluster.config(settings, KafkaSource.CONSUMER);
        Map<String, String> ids = new HashMap<>();
        for (var topic : Cluster.ask(config, admin -> admin.listTopics(options).listings().get())) {
            ids.put(
                    topic.name(),
                    topic.topicId().equals(Uuid.ZERO_UUID) ? "" : topic.topicId().toString());
        }
        return ids;
    }

    private SourcePosition move(TopicPartition partition, Position position) {
        next.put(partition, position);
        return new SourcePosition(partition.toString(), position.text());
    }

    private boolean wanted(String topic) {
        List<String> topics = settings.list(KafkaSource.TOPICS);
        return topics.isEmpty() ? pattern.matcher(topic).matches() : topics.contains(topic);
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        List<SourceRecord> records = new ArrayList<>();
        try {
            if (fetchLimit.isDue() && fetchLimit.adjust(receivedBytes(), completedFetches())) {
                LOG.info(
                        "Connector {}: fetching up to {} bytes at a time, to suit the line",
                        context.connector(),
                        fetchLimit.bytes());
                stop();
                connect(false);
            } else if (context.plugin().clock().nanoTime() - looked >= LOOK_NANOS) {
                discoverPartitions(false);
            }
            if (!found.isEmpty()) {
                return records; // commit these positions before any later record
            }
            if (consumer.assignment().isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(WAIT.toMillis());
                return records;
            }
            pollInto(records);
        } catch (LogTruncationException truncated) {
            truncated.partitions().forEach(it -> rewind(it, truncated.divergentOffsets().get(it)));
            looked -= LOOK_NANOS; // the topic may also have been created again
        } catch (OffsetOutOfRangeException outside) {
            if (records.isEmpty() && found.isEmpty()) { // Otherwise the next poll fails again.
                restart(outside.offsetOutOfRangePartitions());
            }
        } catch (Exception e) {
            throw Cluster.explain(e);
        }
        return records;
    }

    /** Has the next poll resume partitions at their start, because their logs lack the offsets. */
    private void restart(Map<TopicPartition, Long> offsets) throws Exception {
        Map<String, String> ids;
        Map<TopicPartition, Long> starts;
        try {
            ids = topicIds();
            starts = consumer.beginningOffsets(offsets.keySet());
        } catch (Exception e) {
            throw Cluster.explain(e);
        }
        offsets.forEach(
                (partition, offset) -> {
                    long start = starts.get(partition);
                    if (offset < start
                            && next.get(partition).isOf(ids.getOrDefault(partition.topic(), ""))) {
                        gaps.add(gap(partition, offset, start));
                    } else {
                        LOG.warn(
                                "Connector {}: the remote partition {} no longer has offset {};"
                                        + " resuming from its start",
                                context.connector(),
                                partition,
                                offset);
                    }
                });
        offsets.keySet().forEach(next::remove);
        looked -= LOOK_NANOS; // the next poll looks up their start offsets and topic ids
    }

    private InputGap gap(TopicPartition partition, long from, long start) {
        return InputGap.ofOffsets(
                context.connector(),
                partition.toString(),
                from,
                start,
                "were deleted in the remote cluster before they were read",
                Long.toString(start));
    }

    @Override
    public List<InputGap> gaps() {
        List<InputGap> all = List.copyOf(gaps);
        gaps.clear();
        return all;
    }

    /** The consumer has moved past the gathered records, also if a later poll has failed. */
    private void pollInto(List<SourceRecord> records) {
        var polls = new GatheredPolls(enoughRecords);
        long began = context.plugin().clock().nanoTime();
        try {
            polls.gather(consumer, WAIT);
            fetchLimit.polled(context.plugin().clock().nanoTime() - began);
        } finally {
            ConsumerRecords<byte[], byte[]> polled = polls.result();
            polled.nextOffsets().forEach((it, end) -> select(it, polled.records(it), end, records));
            built.clear();
        }
    }

    /**
     * Continues where the remote log differs from what was read, or at its start if that is
     * unknown.
     */
    private void rewind(TopicPartition partition, @Nullable OffsetAndMetadata divergence) {
        Position read = next.remove(partition);
        LOG.warn(
                "Connector {}: the remote partition {} has lost records below offset {}; resuming"
                        + " from {}",
                context.connector(),
                partition,
                read.offset(),
                divergence == null ? "its start" : "offset " + divergence.offset());
        if (divergence != null) {
            found.add(move(partition, read.movedTo(divergence.offset(), divergence.leaderEpoch())));
            consumer.seek(partition, divergence);
        }
    }

    @Override
    public List<SourcePosition> positions() {
        List<SourcePosition> all = List.copyOf(found);
        found.clear();
        return all;
    }

    /**
     * Adds the records of one partition that are neither too old nor this bridge's own.
     *
     * @param end the consumer's position, which is also past transaction markers and aborted
     *     records. It is stored, so that their deletion is not taken for a gap
     */
    private void select(
            TopicPartition from,
            List<ConsumerRecord<byte[], byte[]>> polled,
            OffsetAndMetadata end,
            List<SourceRecord> selected) {
        long oldest = context.plugin().clock().wallMillis() - maxAgeMillis;
        int expired = 0;
        String destination = localName(from.topic());
        Position last = next.get(from).movedTo(end.offset(), end.leaderEpoch());
        SourcePosition unreported = polled.isEmpty() ? move(from, last) : null;
        for (ConsumerRecord<byte[], byte[]> record : polled) {
            List<Header> headers = new ArrayList<>();
            for (var header : record.headers()) {
                headers.add(NullHeaders.of(header.key(), header.value()));
            }
            unreported =
                    move(
                            from,
                            record.offset() == polled.getLast().offset()
                                    ? last
                                    : last.movedTo(record.offset() + 1, record.leaderEpoch()));
            if (bridge.wouldReturn(headers, destination)) {
                continue;
            }
            if (built.contains(record)) {
                headers =
                        MessageDeadline.with(
                                headers, MessageDeadline.ofLifetime(headers, record.timestamp()));
            }
            if (maxAgeMillis > 0 && record.timestamp() >= 0 && record.timestamp() < oldest) {
                expired++;
            } else {
                selected.add(incoming(record, bridge.mark(headers, from.topic()), unreported));
                unreported = null;
            }
        }
        if (unreported != null) {
            found.add(unreported);
        }
        if (expired > 0) {
            LOG.warn(
                    "Connector {}: skipped {} records of {} before offset {} that are older than"
                            + " max.age.ms",
                    context.connector(),
                    expired,
                    from,
                    next.get(from).offset());
        }
    }

    private SourceRecord incoming(
            ConsumerRecord<byte[], byte[]> record, List<Header> headers, SourcePosition position) {
        return new SourceRecord(
                localName(record.topic()),
                samePartition ? record.partition() : -1,
                record.timestamp(),
                record.key(),
                record.value(),
                headers,
                position);
    }

    private String localName(String remoteTopic) {
        return settings.text(KafkaSource.TOPIC).replace("${topic}", remoteTopic);
    }

    @Override
    public Map<String, String> originConfig(String topic) throws Exception {
        List<String> origins =
                partitionCounts.keySet().stream()
                        .filter(it -> localName(it).equals(topic))
                        .toList();
        if (origins.isEmpty()) {
            return Map.of(); // A transform has changed the name.
        }
        Map<String, String> config =
                RemoteConfigs.of(
                        describeConfigs(origins), settings.text(KafkaSource.CONFIGS).equals("all"));
        if (samePartition) {
            int partitions = origins.stream().mapToInt(partitionCounts::get).max().orElseThrow();
            config.put("partitions", Integer.toString(partitions));
        }
        return config;
    }

    /** Returns nothing if the remote cluster does not reveal the configs. */
    private Collection<Config> describeConfigs(List<String> topics) throws Exception {
        List<ConfigResource> resources =
                topics.stream()
                        .map(it -> new ConfigResource(ConfigResource.Type.TOPIC, it))
                        .toList();
        var options = new DescribeConfigsOptions().timeoutMs(TIMEOUT_MILLIS);
        try {
            return Cluster.ask(
                    Cluster.config(settings, KafkaSource.CONSUMER),
                    admin -> admin.describeConfigs(resources, options).all().get().values());
        } catch (ExecutionException e) {
            Exception explained = Cluster.explain(e);
            if (explained instanceof RetriableException
                    || explained instanceof InterruptedException) {
                throw explained;
            }
            LOG.warn(
                    "Connector {}: cannot read the configs of {}, so the copy gets the default"
                            + " retention. Allow DescribeConfigs there. {}",
                    context.connector(),
                    topics,
                    explained.getMessage());
            return List.of();
        }
    }

    @Override
    public void stop() {
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            consumer = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
