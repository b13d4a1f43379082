// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.convert.Stage;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.kernel.record.PublisherIdentity;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Writes rejected records to the connector's dead-letter topic, with the headers that Kafka Connect
 * adds to such records (KIP-298).
 */
final class DeadLetterWriter {
    static final String TOPIC = ConnectorSettings.DEAD_LETTERS;
    private static final String PREFIX = "__connect.errors.";
    private static final String ORIGIN_TOPIC = PREFIX + "topic";
    private static final String ORIGIN_PARTITION = PREFIX + "partition";
    private static final String ORIGIN_OFFSET = PREFIX + "offset";
    private static final String ORIGIN_TIMESTAMP = PREFIX + "timestamp";
    private static final String CONNECTOR = PREFIX + "connector.name";
    private static final String TASK = PREFIX + "task.id";
    private static final String STAGE = PREFIX + "stage";
    private static final String CLASS = PREFIX + "class.name";
    private static final String WHY = PREFIX + "exception.message";

    /** The error headers that are preserved when a replayed dead letter is rejected again. */
    private static final Set<String> ORIGIN = Set.of(ORIGIN_TOPIC, ORIGIN_PARTITION, ORIGIN_OFFSET);

    private final ConnectorDefinition definition;
    private final String name;
    private final Topics topics;
    private final TaskBackend backend;
    private final Predicate<String> carried;
    private final int task;
    private final String connectorClass;

    /** See {@link SinkConnector#needsOriginalTimestamps}. */
    private final boolean keepsTimestamps;

    /** True if the headers that name a record's publisher are the broker's own. */
    private final boolean keepsPublisher;

    DeadLetterWriter(
            ConnectorDefinition definition,
            String name,
            Topics topics,
            TaskBackend backend,
            Predicate<String> carried,
            int task,
            String connectorClass,
            boolean keepsTimestamps,
            boolean keepsPublisher) {
        this.definition = definition;
        this.name = name;
        this.topics = topics;
        this.backend = backend;
        this.carried = carried;
        this.task = task;
        this.connectorClass = connectorClass;
        this.keepsTimestamps = keepsTimestamps;
        this.keepsPublisher = keepsPublisher;
    }

    /** Returns the dead-letter writer of a task, or null if the connector has no such topic. */
    static @Nullable DeadLetterWriter of(TaskGroup group, int task) {
        String name = topic(group.definition());
        return name == null
                ? null
                : new DeadLetterWriter(
                        group.definition(),
                        name,
                        group.services().topics(),
                        group.backend(),
                        group.sinkTopics()::selects,
                        task,
                        group.connector().getClass().getName(),
                        group.connector() instanceof SinkConnector sink
                                && sink.needsOriginalTimestamps(),
                        group.connector() instanceof SinkConnector sink
                                && PluginCall.call(
                                        group,
                                        () -> sink.needsPublisher(group.settings().connector())));
    }

    /** Returns the name of the dead-letter topic, or null if the connector has none. */
    static @Nullable String topic(ConnectorDefinition definition) {
        return definition.settings().get(TOPIC);
    }

    /** Returns the validation errors of the dead-letter setting. */
    static List<SettingFault> faults(ConnectorDefinition definition) {
        String name = topic(definition);
        if (name != null && definition.topics().contains(name)) {
            return List.of(new SettingFault(TOPIC, "'" + name + "' is one of its topics"));
        }
        return name == null || TopicNames.legal(name)
                ? List.of()
                : List.of(new SettingFault(TOPIC, "'" + name + "' is not a valid topic name"));
    }

    /**
     * Returns the dead-letter topic, creating it if necessary.
     *
     * @throws RefusedException if the topic cannot be created at present
     */
    Topic topic() {
        Topic topic = topics.find(definition.tenant(), name);
        if (topic != null) {
            return topic;
        }
        var spec = new TopicSpec(definition.tenant(), name, -1, Map.of(), false);
        return TaskGroup.unchecked(() -> backend.createTopic(spec, TaskBackend.Creation.AUTOMATIC));
    }

    /**
     * Writes dead letters and blocks until they meet the durability of their topic.
     *
     * @throws RefusedException if any of them could not be written
     */
    void keep(Stage stage, List<RejectedRecord> records, long nowMillis) {
        var _ = TaskGroup.unchecked(() -> append(stage, records, nowMillis));
    }

    private AppendedOffsets append(Stage stage, List<RejectedRecord> records, long nowMillis)
            throws InterruptedException {
        Topic topic = topic();
        TaskGroup.await(topic.opened());
        try (TaskBackend.Appends appends = backend.append(false)) {
            for (RejectedRecord record : records) {
                Partition to =
                        topic.partition(record.source().partition() % topic.partitionCount());
                if (to == null) {
                    throw new RefusedException(Reason.NOT_READY, name + " is not open (yet)");
                }
                ByteBuf batch = batch(stage, record, nowMillis);
                try {
                    appends.add(to, batch, List.of());
                } finally {
                    batch.release();
                }
            }
            return appends.finish(Map.of());
        }
    }

    private ByteBuf batch(Stage stage, RejectedRecord rejected, long nowMillis) {
        SinkRecord record = rejected.source();
        ByteBuf headers = Unpooled.buffer();
        int count = 0;
        for (Header header : headers(stage, rejected)) {
            HeaderEncoder.write(headers, header.name(), NullHeaders.valueOf(header));
            count++;
        }
        ByteBuf batch = Unpooled.directBuffer();
        BatchBuilder builder = new BatchBuilder();
        builder.begin(batch);
        builder.append(nowMillis, wrapped(record.key()), wrapped(record.value()), headers, count);
        builder.finish();
        return batch;
    }

    private static @Nullable ByteBuf wrapped(byte @Nullable [] bytes) {
        return bytes == null ? null : Unpooled.wrappedBuffer(bytes);
    }

    /** Returns a dead letter's headers. One that is rejected again keeps its original location. */
    private List<Header> headers(Stage stage, RejectedRecord rejected) {
        SinkRecord record = rejected.source();
        boolean again = record.topic().equals(name);
        List<Header> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            boolean own = header.name().startsWith(PREFIX);
            if (keepsPublisher && PublisherIdentity.isHeader(header.name())) {
                headers.add(header);
            } else if (!own) {
                headers.add(new Header(harmless(header.name()), header.value()));
            } else if (again && ORIGIN.contains(header.name())) {
                headers.add(header);
            }
        }
        if (!again) {
            headers.add(text(ORIGIN_TOPIC, record.topic()));
        }
        boolean brought = record.offset() == RejectedRecords.NOWHERE;
        if (!again && !brought) {
            headers.add(text(ORIGIN_PARTITION, Integer.toString(record.partition())));
            headers.add(text(ORIGIN_OFFSET, Long.toString(record.offset())));
        }
        if (keepsTimestamps) {
            headers.add(text(ORIGIN_TIMESTAMP, Long.toString(record.timestampMillis())));
        }
        headers.add(text(CONNECTOR, definition.name()));
        headers.add(text(TASK, Integer.toString(task)));
        headers.add(text(STAGE, stage.name()));
        headers.add(text(CLASS, connectorClass));
        headers.add(text(WHY, rejected.why()));
        return headers;
    }

    /** Escapes a client's header name that has a reserved meaning in broker-built batches. */
    private static String harmless(String header) {
        return header.startsWith(HeaderNames.RESERVED_PREFIX) ? "user." + header : header;
    }

    private static Header text(String header, String value) {
        return new Header(header, value.getBytes(UTF_8));
    }

    /** Returns the original topic of a dead letter, or null if it is not from this connector. */
    @Nullable String origin(List<Header> headers) {
        String origin = null;
        boolean ours = false;
        for (Header header : headers) {
            if (header.name().equals(CONNECTOR)) {
                ours = new String(header.value(), UTF_8).equals(definition.name());
            } else if (header.name().equals(ORIGIN_TOPIC)) {
                origin = new String(header.value(), UTF_8);
            }
        }
        return ours && origin != null && carried.test(origin) ? origin : null;
    }

    /** Returns the timestamp with which a dead letter is replayed. */
    long replayedTimestamp(List<Header> headers, long storedMillis) {
        for (Header header : headers) {
            if (keepsTimestamps && header.name().equals(ORIGIN_TIMESTAMP)) {
                try {
                    return Long.parseLong(new String(header.value(), UTF_8));
                } catch (NumberFormatException writtenByAClient) {
                    return storedMillis;
                }
            }
        }
        return storedMillis;
    }

    /** The place of a record in its topic. */
    record Place(String topic, int partition, long offset) {}

    /** Returns the original place of a dead letter, or null if the record is not one. */
    @Nullable Place originalPlace(SinkRecord record) {
        if (!record.topic().equals(name)) {
            return null;
        }
        Map<String, String> texts = new HashMap<>();
        record.headers().forEach(it -> texts.put(it.name(), new String(it.value(), UTF_8)));
        try {
            return new Place(
                    record.origin(),
                    Integer.parseInt(texts.getOrDefault(ORIGIN_PARTITION, "")),
                    Long.parseLong(texts.getOrDefault(ORIGIN_OFFSET, "")));
        } catch (NumberFormatException notWrittenByASink) {
            return null;
        }
    }
}
