// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.source;

import static io.mortise.connector.redis.client.RedisClient.bytes;
import static io.mortise.connector.redis.client.RedisClient.text;
import static io.mortise.connector.redis.source.StreamPosition.UNKNOWN;

import io.mortise.connector.redis.client.RedisClient;
import io.mortise.connector.redis.client.ReplyTooLargeException;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import redis.clients.jedis.Protocol.Command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Reads each stream starting after its last committed entry id. In a consumer group, Redis also
 * tracks delivered entries until they are acknowledged; redelivered entries that the broker has
 * already committed are skipped.
 */
final class StreamTask implements SourceTask {
    private static final int MAX_ENTRIES = 1_000;
    private static final int WAIT_MILLIS = 250;
    private static final String BEGINNING = "0-0";

    /** The XREADGROUP id that requests entries not yet delivered to any consumer. */
    private static final String NEW = ">";

    private final TaskContext context;
    private final Settings settings;
    private final String group;
    private final boolean latest;

    /**
     * The last id read from each stream. In a group, this is the last redelivered id, or {@link
     * #NEW} once all pending entries have been read.
     */
    private final Map<String, String> lastReadIds = new LinkedHashMap<>();

    private Map<String, String> committed = Map.of();

    /** The position after the last record of each stream. In a group, Redis keeps the count. */
    private final Map<String, StreamPosition> reached = new HashMap<>();

    /** The count of the group in each stream, including the gaps that have been reported. */
    private final Map<String, Long> groupCounts = new HashMap<>();

    private final List<InputGap> gaps = new ArrayList<>();
    private final boolean tolerant;

    /** The positions that no record has reported to the broker, by stream. */
    private final Map<String, String> unreportedPositions = new LinkedHashMap<>();

    private @Nullable RedisClient client;

    /** The number of entries to request; reduced after a reply that was too large. */
    private int count = MAX_ENTRIES;

    StreamTask(TaskContext context) {
        this.context = context;
        this.settings = context.settings();
        this.tolerant = settings.text("errors.tolerance").equals("all");
        this.group = settings.text(SourceSettings.GROUP);
        this.latest = settings.text(SourceSettings.STARTUP).equals(SourceSettings.LATEST);
    }

    @Override
    public void start(Map<String, String> positions) throws RetriableException {
        RedisClient opened = RedisClient.open(context);
        client = opened;
        committed = Map.copyOf(positions);
        lastReadIds.clear();
        groupCounts.clear();
        gaps.clear();
        unreportedPositions.clear();
        for (String stream : settings.list(SourceSettings.STREAMS)) {
            String last = positions.get(stream);
            if (last == null) {
                last = latest ? lastEntry(opened, stream) : BEGINNING;
                unreportedPositions.put(stream, last);
            }
            StreamPosition position = StreamPosition.parse(last);
            last = position.id();
            reached.put(stream, group.isEmpty() ? position : new StreamPosition(last, UNKNOWN));
            if (!group.isEmpty()) {
                join(opened, stream, last);
                last = BEGINNING;
            }
            lastReadIds.put(stream, last);
        }
    }

    private static String lastEntry(RedisClient open, String stream) throws RetriableException {
        byte[][] arguments = {bytes(stream), bytes("+"), bytes("-"), bytes("COUNT"), bytes(1)};
        List<?> last = (List<?>) open.ask(Command.XREVRANGE, arguments);
        return last == null || last.isEmpty()
                ? BEGINNING
                : text(((List<?>) last.getFirst()).getFirst());
    }

    private void join(RedisClient open, String stream, String from) throws RetriableException {
        try {
            open.ask(
                    Command.XGROUP,
                    bytes("CREATE"),
                    bytes(stream),
                    bytes(group),
                    bytes(from),
                    bytes("MKSTREAM"));
        } catch (RefusedException e) {
            if (!e.refusal().message().contains("BUSYGROUP")) { // the group exists
                throw e;
            }
        }
    }

    @Override
    public List<SourceRecord> poll() throws RetriableException {
        RedisClient open = client;
        if (open == null) {
            throw new IllegalStateException("poll before start");
        }
        if (latest && !unreportedPositions.isEmpty()) {
            return List.of(); // positions() is called only after an empty poll
        }
        if (!group.isEmpty()) {
            checkGroup(open);
            if (!gaps.isEmpty()) {
                return List.of(); // A read would move the group past the gap.
            }
        }
        List<?> streams = (List<?>) read(open);
        List<SourceRecord> records = new ArrayList<>();
        for (Object answer : streams == null ? List.of() : streams) {
            List<?> stream = (List<?>) answer;
            String name = text(stream.getFirst());
            List<?> entries = (List<?>) stream.get(1);
            if (entries.isEmpty()) {
                lastReadIds.put(name, NEW); // all pending entries have been read
            }
            for (Object entry : entries) {
                add(open, name, (List<?>) entry, records);
            }
        }
        return records;
    }

    private @Nullable Object read(RedisClient open) throws RetriableException {
        List<byte[]> arguments = new ArrayList<>();
        if (!group.isEmpty()) {
            String consumer = "mortise-" + context.qualifiedName();
            arguments.addAll(List.of(bytes("GROUP"), bytes(group), bytes(consumer)));
        }
        arguments.addAll(List.of(bytes("COUNT"), bytes(count)));
        arguments.addAll(List.of(bytes("BLOCK"), bytes(WAIT_MILLIS), bytes("STREAMS")));
        lastReadIds.keySet().forEach(name -> arguments.add(bytes(name)));
        lastReadIds.values().forEach(id -> arguments.add(bytes(id)));
        try {
            // In one round trip, so that hardly any entry is trimmed between the check and the
            // read.
            List<String> checked = group.isEmpty() ? List.copyOf(lastReadIds.keySet()) : List.of();
            for (String stream : checked) {
                open.send(Command.XINFO, bytes("STREAM"), bytes(stream));
            }
            open.send(
                    group.isEmpty() ? Command.XREAD : Command.XREADGROUP,
                    arguments.toArray(byte[][]::new));
            List<Object> answers = open.answers();
            Object reply = RedisClient.checked(answers.getLast());
            for (int i = 0; i < checked.size(); i++) {
                check(checked.get(i), StreamInfo.of(answers.get(i)));
            }
            count = Math.min(MAX_ENTRIES, count + 1);
            return reply;
        } catch (RetriableException e) {
            if (e.getCause() instanceof ReplyTooLargeException) {
                count = Math.max(1, count / 4);
            }
            throw e;
        }
    }

    /** Compares the number of entries that were read with the number that Redis has added. */
    private void check(String stream, @Nullable StreamInfo info) {
        StreamPosition position = Objects.requireNonNull(reached.get(stream));
        long expected = info == null ? UNKNOWN : info.countUpTo(position.id());
        if (expected == UNKNOWN || expected == position.count()) {
            return;
        }
        if (position.count() != UNKNOWN && expected > position.count()) {
            gaps.add(
                    gap(
                            stream,
                            expected - position.count(),
                            "pause the connector, run 'mortise connector positions %s --set %s=%s', and resume it"
                                    .formatted(context.connector(), stream, position.id())));
        }
        var corrected = new StreamPosition(position.id(), expected);
        reached.put(stream, corrected);
        unreportedPositions.put(stream, corrected.text(context.featureLevel()));
    }

    /** Finds the entries that were trimmed before any consumer of the group received them. */
    private void checkGroup(RedisClient open) throws RetriableException {
        for (String stream : lastReadIds.keySet()) {
            // In this order, a read by another consumer between the two is not taken for a gap.
            open.send(Command.XINFO, bytes("STREAM"), bytes(stream));
            open.send(Command.XINFO, bytes("GROUPS"), bytes(stream));
            List<Object> answers = open.answers();
            StreamInfo info = StreamInfo.of(answers.getFirst());
            StreamPosition position = StreamInfo.positionOf(group, answers.getLast());
            if (info != null && position != null && position.count() != UNKNOWN) {
                long expected = info.countUpTo(position.id());
                long missing =
                        expected - Math.max(position.count(), groupCounts.getOrDefault(stream, 0L));
                if (missing > 0) {
                    groupCounts.put(stream, expected);
                    gaps.add(
                            gap(
                                    stream,
                                    missing,
                                    "run 'XGROUP SETID %s %s %s' in Redis, and restart the connector"
                                            .formatted(stream, group, position.id())));
                }
            }
        }
    }

    private static InputGap gap(String stream, long entries, String remedy) {
        return new InputGap(
                "%d entries of stream %s were trimmed or deleted before they were read"
                        .formatted(entries, stream),
                entries,
                "To continue without them, " + remedy);
    }

    @Override
    public List<InputGap> gaps() {
        List<InputGap> found = List.copyOf(gaps);
        gaps.clear();
        return found;
    }

    private void add(RedisClient open, String stream, List<?> entry, List<SourceRecord> records)
            throws RetriableException {
        String id = text(entry.getFirst());
        if (!NEW.equals(lastReadIds.get(stream))) {
            lastReadIds.put(stream, id);
        }
        String done = committed.get(stream);
        boolean deleted = entry.get(1) == null;
        boolean stored =
                done != null && StreamPosition.compare(id, StreamPosition.parse(done).id()) <= 0;
        if (!group.isEmpty() && (deleted || stored)) {
            if (!stored) {
                gaps.add(
                        gap(
                                stream,
                                1,
                                "run 'XACK %s %s %s' in Redis, and restart the connector"
                                        .formatted(stream, group, id)));
            }
            if (stored || tolerant) {
                open.ask(Command.XACK, bytes(stream), bytes(group), bytes(id));
            }
            return;
        }
        StreamPosition position = Objects.requireNonNull(reached.get(stream)).next(id);
        reached.put(stream, position);
        unreportedPositions.remove(stream);
        List<Header> headers = new ArrayList<>();
        byte[] value = Entry.value((List<?>) entry.get(1), headers);
        records.add(
                new SourceRecord(
                        SourceSettings.topic(settings, stream),
                        -1,
                        -1,
                        bytes(stream), // as the key, keeps the stream's entries in order
                        value,
                        headers,
                        new SourcePosition(stream, position.text(context.featureLevel()))));
    }

    /** Reports the start positions, so that a restart before the first entry resumes from them. */
    @Override
    public List<SourcePosition> positions() {
        List<SourcePosition> first = new ArrayList<>();
        unreportedPositions.forEach((stream, id) -> first.add(new SourcePosition(stream, id)));
        unreportedPositions.clear();
        return first;
    }

    @Override
    public void committed(List<SourceRecord> records) throws RetriableException {
        if (group.isEmpty() || records.isEmpty() || client == null) {
            return;
        }
        for (SourceRecord record : records) {
            SourcePosition position = record.position();
            if (position != null) {
                client.send(
                        Command.XACK,
                        bytes(position.partition()),
                        bytes(group),
                        bytes(position.offset()));
            }
        }
        for (Object answer : client.answers()) {
            RedisClient.checked(answer);
        }
    }

    @Override
    public void stop() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() {
        stop();
    }
}
