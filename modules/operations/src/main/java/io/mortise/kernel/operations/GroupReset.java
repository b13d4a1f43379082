// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.GroupLag;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroups.Assignment;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Computes the new positions that a reset request asks for. Does not change the group. */
final class GroupReset {
    /** A topic's id, a partition, and the range of offsets that the group may skip in it. */
    private static final Pattern BOUND =
            Pattern.compile(
                    "(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}):(\\d{1,9}):(\\d{1,18}):(\\d{1,18})");

    private enum Target {
        EARLIEST,
        LATEST,
        TIME,
        OFFSET,
        /** The offset after the next record that the group would read. */
        NEXT
    }

    /**
     * The change of one position.
     *
     * @param from the current offset, or null if the group has none in the partition
     * @param lag the lag after the reset
     */
    record Move(String topic, int partition, @Nullable Long from, long to, long lag) {}

    private final AdminCall call;
    private final Topics topics;
    private final MessageBrowser browser;
    private final Target target;
    private final long timestampMillis;
    private final long offset;
    private final @Nullable String onlyTopic;
    private final int onlyPartition;
    private final Guard guard;

    /** The offsets from which the group has records pending. Filled by {@link #moves}. */
    private final Map<Assignment, Long> pendingFrom = new HashMap<>();

    private GroupReset(AdminCall call, Topics topics, MessageBrowser browser, AdminCall.Body body) {
        this.browser = browser;
        this.call = call;
        this.topics = topics;
        this.target = body.choice("to", Target.class, Target.LATEST);
        this.timestampMillis = argument(body, "timestamp", target == Target.TIME, "time");
        this.offset = argument(body, "offset", target == Target.OFFSET, "offset");
        this.onlyTopic = body.optional("topic");
        this.onlyPartition = body.integer("partition", -1);
        this.guard = Guard.of(body);
    }

    /**
     * Parses the request. Refuses a body that has no target, or has members that do not apply to
     * the target.
     */
    static GroupReset of(AdminCall call, Topics topics, MessageBrowser browser) {
        AdminCall.Body body =
                call.body(Guard.members("to", "timestamp", "offset", "topic", "partition"));
        if (!body.has("to")) {
            throw AdminCall.invalid("'to' is missing: use earliest, latest, time, offset or next");
        }
        if (body.has("partition") && (!body.has("topic") || body.integer("partition", 0) < 0)) {
            throw AdminCall.invalid("'partition' is counted from 0, and needs a 'topic'");
        }
        var reset = new GroupReset(call, topics, browser, body);
        if (reset.target == Target.NEXT && !body.has("partition")) {
            throw AdminCall.invalid("'to': 'next' needs a 'topic' and a 'partition'");
        }
        return reset;
    }

    private static long argument(AdminCall.Body body, String name, boolean needed, String target) {
        long value = body.number(name, -1);
        if (needed && value < 0) {
            throw AdminCall.invalid("'to': '%s' needs '%s', 0 or more".formatted(target, name));
        }
        if (!needed && body.has(name)) {
            throw AdminCall.invalid("'%s' is allowed only with 'to': '%s'".formatted(name, target));
        }
        return value;
    }

    /** Returns true if the request is a dry run. */
    boolean isPreview() {
        return guard.isPreview();
    }

    /** Returns the answer, in which the records that the group skips are the loss. */
    Object answer(List<Move> moves) {
        long skipped = moves.stream().mapToLong(it -> it.to - firstSkipped(it)).sum();
        List<String> bounds = isPreview() ? moves.stream().map(this::bound).toList() : List.of();
        return guard.answer(Map.of("positions", moves), Loss.of(skipped, bounds));
    }

    /** Returns the first offset that a move skips, or its target if it skips none. */
    private long firstSkipped(Move move) {
        var at = new Assignment(move.topic, move.partition);
        return Math.min(pendingFrom.getOrDefault(at, move.to), move.to);
    }

    private String bound(Move move) {
        return existing(move.topic).id().uuid()
                + (":" + move.partition)
                + (":" + firstSkipped(move))
                + (":" + move.to);
    }

    /**
     * Returns the changes for the requested topic, or else for all partitions that count towards
     * the group's lag. Never empty.
     */
    List<Move> moves(Group group) {
        Map<String, Map<Integer, @Nullable Long>> now = new TreeMap<>();
        for (var each : GroupLag.of(topics, call.tenant(), group, _ -> true).partitions()) {
            Assignment at = each.assignment();
            long from = each.position().offset();
            pendingFrom.put(at, from);
            now.computeIfAbsent(at.topic(), _ -> new TreeMap<>())
                    .put(at.partition(), each.committed() ? from : null);
        }
        List<Move> moves = new ArrayList<>();
        List<String> confirmed = guard.bounds();
        if (confirmed != null) {
            confirmed.forEach(it -> moves.add(confirmedMove(it, now)));
        } else if (onlyTopic == null) {
            now.forEach(
                    (name, offsets) -> {
                        Topic topic = readable(name);
                        if (topic != null) {
                            offsets.forEach((index, from) -> moves.add(move(topic, index, from)));
                        }
                    });
        } else {
            Topic topic = existing(onlyTopic);
            Map<Integer, @Nullable Long> offsets = now.getOrDefault(onlyTopic, Map.of());
            IntStream indexes =
                    onlyPartition < 0
                            ? IntStream.range(0, topic.partitionCount())
                            : IntStream.of(onlyPartition);
            indexes.forEach(index -> moves.add(move(topic, index, offsets.get(index))));
        }
        if (moves.isEmpty()) {
            throw AdminCall.invalid(
                    "group '" + group.name() + "' has no positions: name a 'topic'");
        }
        return moves;
    }

    /** Refuses to skip records that the group had already passed at the time of the preview. */
    private Move confirmedMove(String bound, Map<String, Map<Integer, @Nullable Long>> now) {
        Matcher shown = Guard.parse(BOUND, bound);
        Topic found = topics.find(new TopicId(UUID.fromString(shown.group(1))));
        if (found == null || !found.tenant().equals(call.tenant())) {
            throw Guard.outdated("a topic of the reset has been deleted");
        }
        Topic topic = existing(found.name());
        int index = Integer.parseInt(shown.group(2));
        long to = Long.parseLong(shown.group(4));
        Long from = now.getOrDefault(topic.name(), Map.of()).get(index);
        Long pending = pendingFrom.get(new Assignment(topic.name(), index));
        if (pending != null && pending < Long.parseLong(shown.group(3))) {
            throw Guard.outdated(
                    "the group's offset in %s-%d is now %d, so the reset would skip more records"
                            .formatted(topic.name(), index, pending));
        }
        return moveTo(partition(topic, index), from, to);
    }

    private Topic existing(String name) {
        Topic topic = readable(name);
        if (topic == null) {
            throw new RefusedException(Reason.UNKNOWN_TOPIC, "there is no topic '" + name + "'");
        }
        return topic;
    }

    private @Nullable Topic readable(String name) {
        call.require(Operation.READ, ResourceType.TOPIC, name);
        return topics.find(call.tenant(), name);
    }

    private Move move(Topic topic, int index, @Nullable Long from) {
        Partition partition = partition(topic, index);
        long wanted =
                switch (target) {
                    case EARLIEST -> 0;
                    case LATEST -> Long.MAX_VALUE;
                    case OFFSET -> offset;
                    case NEXT ->
                            nextRecord(
                                            partition,
                                            pendingFrom.getOrDefault(
                                                    new Assignment(topic.name(), index), 0L))
                                    + 1;
                    case TIME ->
                            MessageBrowser.at(List.of(partition), timestampMillis)
                                    .firstEntry()
                                    .getValue();
                };
        return moveTo(partition, from, wanted);
    }

    /** Returns the offset of the first committed record at or after the given one. */
    private long nextRecord(Partition partition, long from) {
        long start = Math.max(from, partition.logStartOffset());
        MessageBrowser.Found found =
                browser.read(
                        new MessageBrowser.Query(List.of(partition), _ -> true, 1, 1),
                        new TreeMap<>(Map.of(partition.index(), start)));
        if (found.messages().isEmpty()) {
            throw AdminCall.invalid(
                    "found no record to skip in %s-%d from offset %d on"
                            .formatted(partition.topic().name(), partition.index(), start));
        }
        return found.messages().getFirst().offset();
    }

    /** Clamps an offset outside the log to its start or end, as Kafka's own tool does. */
    private static Move moveTo(Partition partition, @Nullable Long from, long wanted) {
        long end = partition.highWatermark();
        long to = Math.min(Math.max(wanted, partition.logStartOffset()), end);
        return new Move(partition.topic().name(), partition.index(), from, to, end - to);
    }

    private static Partition partition(Topic topic, int index) {
        if (index >= topic.partitionCount()) {
            throw AdminCall.invalid(
                    "topic '%s' has no partition %d: its partitions are 0 to %d"
                            .formatted(topic.name(), index, topic.partitionCount() - 1));
        }
        Partition partition = topic.partition(index);
        if (partition == null) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "partition %s-%d is currently unavailable".formatted(topic.name(), index));
        }
        return partition;
    }
}
