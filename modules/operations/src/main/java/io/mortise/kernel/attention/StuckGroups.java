// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.attention;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.GroupLag;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.load.GroupMetrics.PolledGroup;
import io.mortise.kernel.node.Finding;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroups.Assignment;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the consumer groups that make no progress in some partition. One thread at a time updates
 * it, and any thread may read it.
 *
 * <p>A lag alone proves nothing, because a group never commits past the marker of the last
 * transaction, or past aborted records. A partition is therefore stuck only if its log has a
 * committed record at or after the group's position. If it is unknown where a consumer began, only
 * the records count that have arrived since it was seen.
 */
public final class StuckGroups {
    private static final Finding.Kind STUCK =
            new Finding.Kind(
                    40,
                    "group-stuck",
                    0,
                    "Start or correct its consumers, skip records with 'mortise group reset', or"
                        + " use 'mortise group delete-offsets' if it no longer reads the topic");

    /** Longer than the 30 s at which Kafka Streams commits. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(44);

    /** A group whose consumers left longer ago is idle, like one that had none. */
    private static final long ABANDONED_NANOS = TimeUnit.DAYS.toNanos(1);

    /** Further partitions are checked in the next samples. */
    private static final int MAX_READS_PER_SAMPLE = 200;

    private record Key(String protocol, TenantId tenant, String group) {}

    /** A partition in which a group is stuck. */
    public record Stall(
            String topic,
            int partition,
            long offset,
            long lag,
            GroupLag.Basis basis,
            boolean hasConsumer,
            long lastedNanos) {}

    /** One group in one partition. */
    private static final class Progress {
        long position;
        long sinceNanos;

        /** The offsets from the position up to this one hold no record for consumers. */
        long unreadFrom;

        /** The stable end of the log at {@link #sinceNanos}. */
        long dueEnd;

        boolean stuck;
        int samplesWithConsumer;
        long consumerNanos;

        void restart(long from, long end, long now) {
            unreadFrom = from;
            dueEnd = end;
            sinceNanos = now;
            stuck = false;
        }
    }

    private final Topics topics;
    private final MessageBrowser browser;
    private final Clock clock;
    private Map<Key, Map<Assignment, Progress>> progress = Map.of();
    private int readsLeft;
    private volatile Map<Key, List<Stall>> stalls = Map.of();

    public StuckGroups(Topics topics, MessageBrowser browser, Clock clock) {
        this.topics = topics;
        this.browser = browser;
        this.clock = clock;
    }

    /** Returns the partitions in which a group is stuck. */
    public List<Stall> of(String protocol, TenantId tenant, String group) {
        return stalls.getOrDefault(new Key(protocol, tenant, group), List.of());
    }

    public Stream<Finding> findings() {
        return stalls.entrySet().stream().map(it -> finding(it.getKey(), it.getValue()));
    }

    private static Finding finding(Key key, List<Stall> all) {
        Stall worst = all.stream().max(Comparator.comparingLong(Stall::lag)).orElseThrow();
        boolean exact = isExact(worst.basis());
        String cause =
                "%s at %soffset %d of %s-%d, with a lag of %s%d%s%s"
                        .formatted(
                                worst.hasConsumer()
                                        ? "it makes no progress"
                                        : "its consumers have left",
                                exact ? "" : "or before ",
                                worst.offset(),
                                worst.topic(),
                                worst.partition(),
                                exact ? "" : "at least ",
                                worst.lag(),
                                worst.basis() == GroupLag.Basis.COMMITTED
                                        ? ""
                                        : "; it has never committed there",
                                all.size() == 1 ? "" : "; " + all.size() + " partitions are stuck");
        return new Finding(
                STUCK,
                key.tenant(),
                key.group(),
                cause,
                Finding.link("groups", key.group())
                        + "?protocol="
                        + URLEncoder.encode(key.protocol(), UTF_8),
                worst.lastedNanos(),
                call ->
                        call.allows(Operation.DESCRIBE, ResourceType.GROUP, key.group())
                                && call.allows(
                                        Operation.DESCRIBE, ResourceType.TOPIC, worst.topic()));
    }

    private static boolean isExact(GroupLag.Basis basis) {
        return basis == GroupLag.Basis.COMMITTED || basis == GroupLag.Basis.STARTED;
    }

    /** Takes a sample of all groups. May block. */
    public void update(List<PolledGroup> groups) {
        readsLeft = MAX_READS_PER_SAMPLE;
        Map<Key, Map<Assignment, Progress>> next = new HashMap<>();
        Map<Key, List<Stall>> found = new HashMap<>();
        for (PolledGroup polled : groups) {
            var key = new Key(polled.protocol(), polled.tenant(), polled.group().name());
            Map<Assignment, Progress> before = progress.get(key);
            // The groups that this node has never seen at work cost no memory.
            if (before != null || !polled.group().members().isEmpty()) {
                Map<Assignment, Progress> after = new HashMap<>();
                List<Stall> stuck = sample(polled, before == null ? Map.of() : before, after);
                next.put(key, after);
                if (!stuck.isEmpty()) {
                    found.put(key, stuck);
                }
            }
        }
        progress = next;
        stalls = found;
    }

    private List<Stall> sample(
            PolledGroup polled, Map<Assignment, Progress> before, Map<Assignment, Progress> after) {
        Group group = polled.group();
        Set<Assignment> assigned =
                group.members().stream()
                        .flatMap(it -> it.assignments().stream())
                        .collect(Collectors.toSet());
        List<Stall> stuck = new ArrayList<>();
        for (GroupLag.PartitionLag each :
                GroupLag.of(topics, polled.tenant(), group, _ -> true).partitions()) {
            Partition log = each.log();
            if (log == null) {
                continue;
            }
            Assignment at = each.assignment();
            // RocketMQ's clients assign the partitions themselves.
            boolean hasConsumer =
                    assigned.isEmpty()
                            ? each.committed() && !group.members().isEmpty()
                            : assigned.contains(at);
            long now = clock.nanoTime();
            Progress state = advance(before.get(at), each, log, now);
            after.put(at, state);
            if (isStuck(state, hasConsumer, log, now)) {
                long offset = Math.max(state.unreadFrom, log.logStartOffset());
                stuck.add(
                        new Stall(
                                at.topic(),
                                at.partition(),
                                offset,
                                isExact(each.basis()) ? each.lag() : each.end() - offset,
                                each.basis(),
                                hasConsumer,
                                now - state.sinceNanos));
            }
        }
        return stuck;
    }

    private static Progress advance(
            @Nullable Progress known, GroupLag.PartitionLag partition, Partition log, long now) {
        Progress state = known == null ? new Progress() : known;
        Position position = partition.position();
        long end = log.lastStableOffset();
        // Any other position follows the log's start, which is not progress.
        boolean exact = isExact(partition.basis());
        long done = exact ? position.offset() + position.confirmedBeyond() : -1;
        boolean unread = !exact && state.samplesWithConsumer == 0;
        if (known == null || unread || done != state.position || done >= end) {
            state.position = done;
            state.restart(!exact || done >= end ? end : position.offset(), end, now);
        } else if (state.unreadFrom >= state.dueEnd || log.logStartOffset() >= end) {
            state.restart(Math.max(state.unreadFrom, log.logStartOffset()), end, now);
        }
        return state;
    }

    private boolean isStuck(Progress state, boolean hasConsumer, Partition log, long now) {
        if (hasConsumer) {
            state.samplesWithConsumer++;
            state.consumerNanos = now;
        }
        // A consumer that was seen only once is a tool or a short job.
        if (state.samplesWithConsumer < 2 || now - state.consumerNanos > ABANDONED_NANOS) {
            return false;
        }
        if (!state.stuck && now - state.sinceNanos >= STUCK_NANOS && readsLeft-- > 0) {
            check(state, log, now);
        }
        return state.stuck;
    }

    /** Looks for a record that has been waiting since the position last moved. */
    private void check(Progress state, Partition log, long now) {
        long from = Math.max(state.unreadFrom, log.logStartOffset());
        boolean overtaken = from >= state.dueEnd && from < log.lastStableOffset(); // by retention
        if (overtaken || log.mayReadRemotely(from)) {
            state.stuck = true;
            return;
        }
        try {
            MessageBrowser.Found found =
                    browser.read(
                            new MessageBrowser.Query(List.of(log), _ -> true, 1, 1),
                            new TreeMap<>(Map.of(log.index(), from)));
            long first =
                    found.messages().isEmpty()
                            ? found.next().getOrDefault(log.index(), from)
                            : found.messages().getFirst().offset();
            if (!found.messages().isEmpty() && first < state.dueEnd) {
                state.stuck = true;
            } else {
                state.restart(first, log.lastStableOffset(), now);
            }
        } catch (RefusedException _) {
            // The log is unavailable, so the next sample tries again.
        }
    }
}
