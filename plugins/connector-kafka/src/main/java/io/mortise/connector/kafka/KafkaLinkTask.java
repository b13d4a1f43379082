// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Reads the committed records of a link's partitions, each from the end of its copy.
 *
 * <p>The checkpoint of a partition is the leader epoch of the last batch that was read, with which
 * the consumer detects a truncated log. A partition that has lost copied records gets the
 * checkpoint {@link #DIVERGED} and is never read again, because its offsets will be reused.
 */
final class KafkaLinkTask implements LinkTask {
    private static final Duration WAIT = Duration.ofMillis(500);
    private static final String NO_EPOCH = "-1";

    /** The polls in which a single partition should answer a fetch. */
    private static final int PROBE_POLLS = 10;

    private final Settings settings;
    private final Bandwidth bandwidth;
    private final ReplacedTopics replaced;
    private final BrokerBuiltRecords built = new BrokerBuiltRecords(_ -> true);
    private final MetadataWatch watch = new MetadataWatch(built);
    private final Map<TopicPartition, Cursor> cursors = new HashMap<>();
    private final Map<String, RemoteTopic> topics = new HashMap<>();
    private final List<Span> spans = new ArrayList<>();
    private final Map<String, String> omittedTopics = new TreeMap<>();
    private final Set<String> forbiddenGroups = new TreeSet<>();
    private final Set<TopicPartition> diverged = new HashSet<>();

    /** The partitions that ended before their copies at the last assignment. */
    private final Set<TopicPartition> shorter = new HashSet<>();

    /** The topics that the link's user may not read. They are tried again at each assignment. */
    private final Set<String> unreadable = new TreeSet<>();

    /** The partitions whose next batch cannot be fetched, each with its warning. */
    private final Map<TopicPartition, String> oversized = new HashMap<>();

    /** The codec of the last record that was polled from each topic. */
    private final Map<String, CompressionType> codecs = new HashMap<>();

    /** The last range of each partition that was deleted unread. Kept across reconnections. */
    private final Map<TopicPartition, Range> missed = new HashMap<>();

    /** The records of the last poll that a trusted source has built. */
    private final Set<SourceRecord> trusted = Collections.newSetFromMap(new IdentityHashMap<>());

    private @Nullable KafkaConsumer<byte[], byte[]> consumer;
    private @Nullable OversizedResponses responses;
    private @Nullable Admin admin;
    private @Nullable RemoteTopics remote;

    /** Notices metadata updates, of which the consumer informs its deserializers. */
    private static final class MetadataWatch extends BrokerBuiltRecords.Deserializer
            implements ClusterResourceListener {
        private final AtomicBoolean updated = new AtomicBoolean();

        MetadataWatch(BrokerBuiltRecords built) {
            built.super();
        }

        @Override
        public void onUpdate(ClusterResource cluster) {
            updated.set(true);
        }
    }

    /** Notes the codec of each record that has a value. */
    private final class CodecWatch extends BrokerBuiltRecords.Deserializer {
        CodecWatch() {
            built.super();
        }

        @Override
        public byte[] deserialize(String topic, Headers headers, ByteBuffer data) {
            codecs.put(topic, built.currentCodec());
            return super.deserialize(topic, headers, data);
        }
    }

    KafkaLinkTask(TaskContext context) {
        this.settings = context.settings();
        this.bandwidth = new Bandwidth(settings, context.count(), context.plugin().clock());
        this.replaced = new ReplacedTopics(settings, topics, bandwidth, context.plugin().clock());
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        cursors.clear();
        topics.clear();
        shorter.clear();
        oversized.clear();
        try {
            admin = Admin.create(LinkClients.admin(settings));
            remote = new RemoteTopics(admin, settings);
            Map<String, Object> config = LinkClients.consumer(settings);
            bandwidth.limitFetches(config);
            consumer = new KafkaConsumer<>(config, watch, new CodecWatch());
            built.observe(consumer);
            responses = OversizedResponses.of(consumer, bandwidth::received);
        } catch (RuntimeException e) {
            throw explain(e);
        }
    }

    @Override
    public List<RemoteTopic> topics(Predicate<String> share) throws Exception {
        List<RemoteTopic> described;
        omittedTopics.clear();
        try {
            described = remote.describe(share, omittedTopics);
        } catch (ExecutionException e) {
            throw explain(e);
        }
        for (RemoteTopic topic : described) {
            requireSameId(topic.name(), topic.id());
        }
        topics.clear();
        described.forEach(it -> topics.put(it.name(), it));
        codecs.keySet().retainAll(topics.keySet());
        return described;
    }

    @Override
    public Set<String> unavailableTopics() {
        return remote.unavailable();
    }

    @Override
    public String sourceCompression(String topic) {
        return codecs.getOrDefault(topic, CompressionType.NONE).name;
    }

    /**
     * Makes a refused login retriable, so that the link resumes by itself after a password change.
     */
    private static Exception explain(Exception failure) {
        Exception explained = Cluster.explain(failure);
        return explained.getCause() instanceof SaslAuthenticationException refusal
                ? new RetriableException(String.valueOf(explained.getMessage()), refusal)
                : explained;
    }

    /** Restarts the task, and so discards what it has fetched, if a topic has been replaced. */
    private void requireSameId(String name, @Nullable UUID id) throws RetriableException {
        RemoteTopic known = topics.get(name);
        if (known != null && !known.id().equals(id)) {
            throw new RetriableException("topic '" + name + "' was deleted in the source", null);
        }
    }

    @Override
    public void identifyByContent(Set<String> names, Copies copies) {
        replaced.watch(names, copies);
    }

    @Override
    public void assign(List<Cursor> assigned) {
        Map<TopicPartition, Cursor> before = Map.copyOf(cursors);
        cursors.clear();
        diverged.clear();
        unreadable.clear();
        for (Cursor cursor : assigned) {
            var partition = new TopicPartition(cursor.topic(), cursor.partition());
            if (cursor.checkpoint().equals(DIVERGED)) {
                diverged.add(partition);
            } else {
                cursors.put(partition, cursor);
            }
        }
        missed.keySet().retainAll(cursors.keySet());
        consumer.assign(cursors.keySet());
        cursors.forEach(
                (partition, cursor) -> {
                    if (!cursor.equals(before.get(partition)) || isPastOversizedBatch(cursor)) {
                        oversized.remove(partition);
                        replaced.doubt(List.of(partition));
                        consumer.resume(List.of(partition));
                        consumer.seek(partition, seekTarget(cursor));
                    }
                });
        oversized.keySet().retainAll(cursors.keySet());
        findShorterLogs();
    }

    /** Returns true if the source has deleted the batch at which a partition is stopped. */
    private boolean isPastOversizedBatch(Cursor cursor) {
        return oversized.containsKey(new TopicPartition(cursor.topic(), cursor.partition()))
                && range(cursor).start() > cursor.offset();
    }

    private Range range(Cursor cursor) {
        return topics.get(cursor.topic()).partitions().get(cursor.partition());
    }

    private static OffsetAndMetadata seekTarget(Cursor cursor) {
        Optional<Integer> epoch =
                Optional.of(cursor.checkpoint())
                        .filter(it -> !it.isEmpty() && !it.equals(NO_EPOCH))
                        .map(Integer::valueOf);
        return new OffsetAndMetadata(cursor.offset(), epoch, "");
    }

    /**
     * Finds the logs that have twice in a row ended before their copies. The consumer cannot, if
     * the source's leader epoch has gone back too: it ignores such metadata as stale.
     */
    private void findShorterLogs() {
        Set<TopicPartition> before = Set.copyOf(shorter);
        shorter.clear();
        for (Map.Entry<TopicPartition, Cursor> each : List.copyOf(cursors.entrySet())) {
            Cursor cursor = each.getValue();
            Range range = range(cursor);
            if (Math.max(range.start(), range.end()) < cursor.offset()) {
                shorter.add(each.getKey());
            }
        }
        shorter.stream().filter(before::contains).forEach(this::diverge);
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        try {
            return cursors.isEmpty() ? List.of() : fetch();
        } catch (KafkaException | ExecutionException e) {
            throw explain(e);
        }
    }

    private List<SourceRecord> fetch() throws Exception {
        List<SourceRecord> records = new ArrayList<>();
        built.clear();
        trusted.clear();
        try {
            if (!awaitBandwidth()) {
                pollInto(records);
            }
        } catch (LogTruncationException e) {
            stillRead(e.partitions()).forEach(this::diverge);
        } catch (OffsetOutOfRangeException e) {
            for (TopicPartition partition : stillRead(e.partitions())) {
                skipOrDiverge(partition);
            }
        } catch (TopicAuthorizationException e) {
            unreadable.addAll(e.unauthorizedTopics());
            cursors.keySet().removeIf(it -> unreadable.contains(it.topic()));
            consumer.assign(cursors.keySet());
        }
        if (responses.takeRefusedBytes() > 0) {
            pauseOversizedPartition();
        }
        return records;
    }

    private List<TopicPartition> stillRead(Set<TopicPartition> partitions) {
        return partitions.stream().filter(cursors::containsKey).toList();
    }

    /**
     * Waits for a while and returns true if the bandwidth is used up. The consumer keeps polling
     * meanwhile, because a response that has begun to arrive would otherwise time out.
     */
    private boolean awaitBandwidth() {
        Duration pause = bandwidth.pause();
        if (pause.isZero()) {
            return false;
        }
        consumer.pause(cursors.keySet());
        try {
            consumer.poll(Collections.min(List.of(pause.plusMillis(1), WAIT)));
        } finally {
            consumer.resume(
                    cursors.keySet().stream().filter(it -> !oversized.containsKey(it)).toList());
        }
        return true;
    }

    /**
     * Finds a partition whose next batch exceeds the limit of responses, and so blocks all that are
     * fetched with it. The refused response does not name it, so each that lags is fetched alone,
     * beginning with the topics that allow the largest batches.
     */
    private void pauseOversizedPartition() {
        List<Cursor> suspects =
                cursors.entrySet().stream()
                        .filter(it -> !oversized.containsKey(it.getKey()))
                        .map(Map.Entry::getValue)
                        .filter(it -> range(it).end() > it.offset())
                        .sorted(Comparator.comparingLong(this::maxBatchBytes).reversed())
                        .toList();
        for (Cursor cursor : suspects) {
            var partition = new TopicPartition(cursor.topic(), cursor.partition());
            int bytes = refusedBytes(partition, cursor.offset());
            if (bytes > 0) {
                consumer.pause(List.of(partition));
                oversized.put(
                        partition,
                        "partition %s is stopped at offset %d, because its next batch has about %d bytes. Raise consumer.fetch.max.bytes to that size"
                                .formatted(partition, cursor.offset(), bytes));
                return;
            }
        }
    }

    private long maxBatchBytes(Cursor cursor) {
        return Long.parseLong(
                topics.get(cursor.topic()).configs().getOrDefault("max.message.bytes", "0"));
    }

    /**
     * Returns the size of the response to a fetch of one partition if it is refused, otherwise 0.
     */
    private int refusedBytes(TopicPartition partition, long offset) {
        var probe =
                new KafkaConsumer<>(
                        LinkClients.consumer(settings),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        try {
            OversizedResponses watched = OversizedResponses.of(probe, bandwidth::received);
            probe.assign(List.of(partition));
            probe.seek(partition, offset);
            int bytes = 0;
            for (int i = 0; i < PROBE_POLLS && bytes == 0; i++) {
                if (!probe.poll(WAIT).nextOffsets().isEmpty()) {
                    return 0;
                }
                bytes = watched.takeRefusedBytes();
            }
            return bytes;
        } catch (OffsetOutOfRangeException | TopicAuthorizationException _) {
            return 0; // The task's own consumer handles these.
        } finally {
            probe.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** The consumer has moved past the gathered records, also if a later poll has failed. */
    private void pollInto(List<SourceRecord> records) throws Exception {
        var polls = new GatheredPolls(Integer.MAX_VALUE);
        replaced.beforePoll(cursors.keySet());
        try {
            polls.gather(consumer, WAIT, () -> bandwidth.pause().isZero());
        } finally {
            ConsumerRecords<byte[], byte[]> polled = polls.result();
            stopReplacedTopics(polled.nextOffsets().keySet());
            for (TopicPartition from : stillRead(polled.nextOffsets().keySet())) {
                collect(from, polled.records(from), polled.nextOffsets().get(from), records);
            }
        }
    }

    /** Keeps the records of a topic that was created again out of its predecessor's copy. */
    private void stopReplacedTopics(Set<TopicPartition> polled) throws Exception {
        Set<TopicPartition> compared = polled;
        // Only after a metadata update can the consumer fetch a topic with another id.
        if (watch.updated.getAndSet(false)) {
            Map<String, UUID> ids = remote.ids();
            for (String name : topics.keySet()) {
                requireSameId(name, ids.get(name));
            }
            compared = cursors.keySet();
            replaced.doubt(compared);
        }
        Set<String> names = replaced.find(compared, polled);
        if (!names.isEmpty()) {
            cursors.keySet().stream()
                    .filter(it -> names.contains(it.topic()))
                    .toList()
                    .forEach(this::diverge);
        }
    }

    private void collect(
            TopicPartition from,
            List<ConsumerRecord<byte[], byte[]>> polled,
            OffsetAndMetadata next,
            List<SourceRecord> records) {
        long[] offsets = new long[polled.size()];
        int count = 0;
        for (ConsumerRecord<byte[], byte[]> record : polled) {
            offsets[count++] = record.offset();
            records.add(
                    new SourceRecord(
                            from.topic(),
                            from.partition(),
                            record.timestamp(),
                            record.key(),
                            record.value(),
                            LinkClients.headers(record),
                            null));
            if (built.contains(record) && trustsSource(from.topic())) {
                trusted.add(records.getLast());
            }
        }
        String epoch = next.leaderEpoch().map(String::valueOf).orElse(NO_EPOCH);
        long remoteEnd = next.offset() + consumer.currentLag(from).orElse(0);
        spans.add(new Span(move(from, next.offset(), epoch), offsets, remoteEnd));
    }

    /** Fails unless the user has chosen, because a copied record cannot be corrected. */
    private boolean trustsSource(String topic) {
        if (!settings.has(KafkaLink.TRUSTED)) {
            throw new IllegalStateException(
                    ("topic '%s' has messages that a Mortise has received by another protocol than"
                         + " Kafka's. Set %s to true to keep their properties, or to false to copy"
                         + " those as ordinary headers")
                            .formatted(topic, KafkaLink.TRUSTED));
        }
        return settings.flag(KafkaLink.TRUSTED);
    }

    @Override
    public boolean isBrokerBuilt(SourceRecord record) {
        return !trusted.isEmpty() && trusted.contains(record);
    }

    private Cursor move(TopicPartition partition, long offset, String checkpoint) {
        var cursor = new Cursor(partition.topic(), partition.partition(), offset, checkpoint);
        cursors.put(partition, cursor);
        return cursor;
    }

    /** Handles an offset that is before the remote log's start or after its end. */
    private void skipOrDiverge(TopicPartition partition)
            throws ExecutionException, InterruptedException {
        long offset = cursors.get(partition).offset();
        long start = remote.startOffset(partition);
        if (start > offset) {
            missed.put(partition, new Range(offset, start, start));
            spans.add(new Span(move(partition, start, NO_EPOCH), new long[0], -1));
            consumer.seek(partition, start);
        } else {
            diverge(partition);
        }
    }

    private void diverge(TopicPartition partition) {
        Cursor last = move(partition, cursors.get(partition).offset(), DIVERGED);
        spans.add(new Span(last, new long[0], -1));
        diverged.add(partition);
        cursors.remove(partition);
        consumer.assign(cursors.keySet());
    }

    @Override
    public List<Span> spans() {
        List<Span> all = List.copyOf(spans);
        spans.clear();
        return all;
    }

    @Override
    public Map<String, List<GroupOffset>> groupOffsets() throws Exception {
        Set<TopicPartition> continued = new HashSet<>(cursors.keySet());
        continued.removeAll(shorter);
        forbiddenGroups.clear();
        try {
            return new RemoteGroups(admin, settings.list(KafkaLink.GROUPS))
                    .offsets(continued, forbiddenGroups);
        } catch (ExecutionException e) {
            throw new RetriableException(String.valueOf(Cluster.explain(e).getMessage()), e);
        }
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (TopicPartition partition : diverged) {
            warnings.add(
                    ("partition %s is stopped, because the source has lost records that were"
                         + " copied, or has replaced the topic. Delete the topic here to copy it"
                         + " again")
                            .formatted(partition));
        }
        missed.forEach(
                (partition, range) ->
                        warnings.add(
                                ("the source deleted the offsets %d to %d of partition %s before"
                                                + " they were copied. Restart the link to clear"
                                                + " this warning")
                                        .formatted(range.start(), range.end() - 1, partition)));
        for (String topic : unreadable) {
            warnings.add(
                    "topic '%s' is not copied: the link's user needs Read on it".formatted(topic));
        }
        warnings.addAll(oversized.values());
        warnings.addAll(omittedTopics.values());
        for (String group : forbiddenGroups) {
            warnings.add(
                    "group '%s' does not follow: the link's user needs Describe on it"
                            .formatted(group));
        }
        return warnings;
    }

    @Override
    public void stop() {
        spans.clear();
        if (consumer != null) {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
            consumer = null;
        }
        if (admin != null) {
            admin.close(Duration.ZERO);
            admin = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
