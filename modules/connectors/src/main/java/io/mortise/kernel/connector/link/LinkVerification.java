// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.SourceTopics;
import io.mortise.kernel.connector.TaskThread;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Compares the topics of a link with their source, on a thread of its own. It finds the first
 * difference of each topic. Only {@link #report} and {@link #cancel} may be called by other
 * threads.
 */
public final class LinkVerification {
    private static final Logger LOG = LoggerFactory.getLogger(LinkVerification.class);

    /** The idle timeout of a verification, measured from the last request for its report. */
    private static final long ABANDONED_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final int MAX_NAMED_DIFFERENCES = 20;

    private final String id;
    private final LinkHandle link;
    private final Clock clock;
    private final List<TopicReport> topics = new CopyOnWriteArrayList<>();
    private final AtomicLong read = new AtomicLong();

    /** The partitions that were found equal, although the link may have missed tombstones. */
    private final List<Partition> cleared = new ArrayList<>();

    private volatile Outcome outcome = new Outcome(State.RUNNING, "");
    private volatile long askedNanos;
    private volatile boolean cancelled;

    /** The state of a verification. */
    public enum State {
        RUNNING,
        EQUAL,
        DIFFERENT,
        /** A side could not be read. */
        FAILED
    }

    /**
     * The progress or the result.
     *
     * @param message the differences or the failure, or empty
     * @param read the number of records that have been read from the source
     * @param topics the topics that were found equal
     */
    public record Report(
            String id, State state, String message, long read, List<TopicReport> topics) {}

    /**
     * A topic without a difference.
     *
     * @param records the number of records that both sides have
     * @param deletedHere the number of the source's records that were deleted here
     * @param deletedInSource the number of the copy's offsets before the source's start
     * @param lag the number of the source's offsets beyond the copy
     */
    public record TopicReport(
            String topic, long records, long deletedHere, long deletedInSource, long lag) {}

    private record Outcome(State state, String message) {}

    private LinkVerification(LinkHandle link) {
        this.link = link;
        this.id = Long.toHexString(link.group().plugin().random().nextLong());
        this.clock = link.group().plugin().clock();
        this.askedNanos = clock.nanoTime();
    }

    /**
     * Starts to compare the topics with the given names and prefixes, and closes the link at the
     * end.
     */
    static LinkVerification start(LinkHandle link, List<String> wanted) {
        var verification = new LinkVerification(link);
        link.group().plugin().scheduler().execute(() -> verification.run(wanted));
        return verification;
    }

    Report report() {
        askedNanos = clock.nanoTime();
        Outcome now = outcome;
        return new Report(id, now.state, now.message, read.get(), List.copyOf(topics));
    }

    boolean isRunning() {
        return outcome.state == State.RUNNING;
    }

    void cancel() {
        cancelled = true;
    }

    private void run(List<String> wanted) {
        try (link) {
            String difference = compareAll(wanted);
            if (!cleared.isEmpty()) {
                requireWanted();
                link.change(store -> store.write(SourceTombstones.clear(store.all(), cleared)));
            }
            outcome =
                    difference == null
                            ? new Outcome(State.EQUAL, "")
                            : new Outcome(State.DIFFERENT, difference);
        } catch (Exception | Error e) { // Otherwise the state would stay RUNNING.
            var redaction = link.group().settings().redaction();
            String why =
                    e instanceof RefusedException refused
                            ? refused.refusal().message()
                            : Objects.requireNonNullElse(e.getMessage(), e.toString());
            LOG.debug("The verification of link {} has failed", link.name(), redaction.apply(e));
            outcome = new Outcome(State.FAILED, TaskThread.readable(redaction.apply(why)));
        }
    }

    /** Describes the first difference of each topic, or returns null if there is none. */
    private @Nullable String compareAll(List<String> wanted) throws Exception {
        Map<String, Topic> locals = link.linkedTopics();
        Map<String, Promotion> marks = Promotion.all(link.stored());
        Set<String> names = new TreeSet<>(locals.keySet());
        names.addAll(marks.keySet());
        link.remote()
                .topics(it -> SourceTopics.isAllowed(wanted, it))
                .forEach(it -> names.add(it.name()));
        Map<String, String> unreadable =
                link.remote().unreadableTopics(it -> SourceTopics.isAllowed(wanted, it));
        names.addAll(unreadable.keySet());
        names.removeIf(link.selection(wanted, names, "linked").negate());
        List<String> differences = new ArrayList<>();
        for (String name : names) {
            Promotion mark = marks.get(name);
            Topic local = mark == null ? locals.get(name) : link.local(mark);
            if (mark != null && local == null && !wanted.contains(name)) {
                continue; // It was deleted after its promotion, and is no longer a copy.
            }
            String difference =
                    local == null
                            ? unreadable.getOrDefault(
                                    name, "topic '%s' has no copy here".formatted(name))
                            : compare(local, mark != null);
            if (difference != null) {
                differences.add(difference);
            }
        }
        int unnamed = differences.size() - MAX_NAMED_DIFFERENCES;
        if (unnamed > 0) {
            differences.subList(MAX_NAMED_DIFFERENCES, differences.size()).clear();
            differences.add("further topics that differ: " + unnamed);
        }
        return differences.isEmpty() ? null : String.join("; ", differences);
    }

    private @Nullable RemoteTopic describe(String topic) throws Exception {
        return link.remote().topics(topic::equals).stream().findAny().orElse(null);
    }

    private @Nullable String compare(Topic local, boolean promoted) throws Exception {
        Map<String, String> stored = link.stored();
        long[] ends = new long[local.partitionCount()]; // Before the source's, which only grow.
        for (int i = 0; i < ends.length; i++) {
            ends[i] =
                    promoted
                            ? PromotedPosition.of(stored, local.name(), i).promotedAt()
                            : LinkTopics.partition(local, i).highWatermark();
        }
        RemoteTopic remote = describe(local.name());
        if (remote == null) {
            return "the link does not select or find topic '%s' in the source"
                    .formatted(local.name());
        }
        if (!promoted && remote.partitions().size() != ends.length) {
            return "topic '%s' has %d partitions here, but %d in the source"
                    .formatted(local.name(), ends.length, remote.partitions().size());
        }
        var sum = new TopicReport(local.name(), 0, 0, 0, 0);
        for (int i = 0; i < Math.min(ends.length, remote.partitions().size()); i++) {
            LinkedPartition partition = LinkTopics.partition(local, i);
            Range range = remote.partitions().get(i);
            String difference = knownDifference(partition, remote, ends[i], stored);
            if (difference != null) {
                return "partition %s-%d: %s".formatted(local.name(), i, difference);
            }
            boolean decidable =
                    !promoted
                            && SourceTombstones.isDecidable(
                                    stored, partition, ends[i] >= range.end(), clock.wallMillis());
            var comparison =
                    new PartitionComparison(
                            new SourceSide(local.name(), i, range.start()),
                            new CopySide(partition),
                            Math.min(ends[i], range.end()),
                            isCompacted(local, remote),
                            it -> promoted || it.offset() < partition.sourceStart(),
                            PartitionComparison.MAX_SUSPECTS);
            try {
                comparison.run();
            } catch (PartitionComparison.DifferenceException e) {
                return "partition %s-%d, %s".formatted(local.name(), i, e.getMessage());
            }
            if (decidable) {
                cleared.add(partition);
            }
            sum =
                    new TopicReport(
                            local.name(),
                            sum.records + comparison.equal(),
                            sum.deletedHere + comparison.deleted(),
                            sum.deletedInSource
                                    + Math.max(
                                            0,
                                            Math.min(range.start(), ends[i])
                                                    - partition.logStartOffset()),
                            sum.lag
                                    + (promoted
                                            ? 0
                                            : Math.max(0, range.highWatermark() - ends[i])));
        }
        topics.add(sum);
        return null;
    }

    /** Returns a difference that shows without reading records, or null. */
    private static @Nullable String knownDifference(
            Partition partition, RemoteTopic remote, long end, Map<String, String> stored) {
        LinkCheckpoint checkpoint =
                LinkCheckpoint.find(stored, partition.topic(), partition.index());
        if (checkpoint != null && !LinkCheckpoint.isSame(checkpoint.remoteId(), remote)) {
            return "the source has another topic of this name than the one that was copied";
        }
        long remoteEnd = remote.partitions().get(partition.index()).highWatermark();
        if (remoteEnd < end) {
            return "the source ends at offset %d, but the copy at %d".formatted(remoteEnd, end);
        }
        MissedRange missed = MissedRange.find(stored, partition);
        return missed == null ? null : missed.describe();
    }

    private static boolean isCompacted(Topic local, RemoteTopic remote) {
        return (local.config("cleanup.policy") + remote.configs().get("cleanup.policy"))
                .contains("compact");
    }

    private void requireWanted() {
        if (cancelled || clock.nanoTime() - askedNanos > ABANDONED_NANOS) {
            throw new RefusedException(Reason.NOT_READY, "the verification was abandoned");
        }
    }

    /** A partition of the source. */
    private final class SourceSide implements PartitionComparison.Side {
        private final String topic;
        private final int index;
        private long start;

        SourceSide(String topic, int index, long start) {
            this.topic = topic;
            this.index = index;
            this.start = start;
        }

        @Override
        public Callable<@Nullable SinkRecord> read(long from, long to) {
            var records = new RemoteRecords(link.remote(), clock, topic, index, from, to);
            return () -> {
                requireWanted();
                SinkRecord record = records.next();
                start = records.start() > from ? Math.max(start, records.start()) : start;
                read.addAndGet(record == null ? 0 : 1);
                return record;
            };
        }

        @Override
        public long start() {
            return start;
        }

        @Override
        public long end() throws Exception {
            RemoteTopic now = describe(topic);
            return now == null ? 0 : now.partitions().get(index).end();
        }
    }

    /** A partition of the copy. */
    private final class CopySide implements PartitionComparison.Side {
        private final Partition partition;

        CopySide(Partition partition) {
            this.partition = partition;
        }

        @Override
        public Callable<@Nullable SinkRecord> read(long from, long to) {
            var records = new LocalRecords(partition, link.group().services().scheduler(), from);
            return () -> {
                requireWanted();
                return records.next(to);
            };
        }

        @Override
        public long start() {
            return partition.logStartOffset();
        }

        @Override
        public long end() {
            return partition.lastStableOffset();
        }
    }
}
