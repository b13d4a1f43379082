// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.ConnectorStatus.PartitionLag;
import io.mortise.kernel.connector.link.LinkFinding.Kind;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask;
import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Finds what the linked topics lack of their source, for one {@link LinkCheck}. */
final class TopicFindings {
    private final LinkHandle link;
    private final Map<String, Topic> linked;
    private final LinkFindings findings;
    private final Set<String> unreadable = new HashSet<>();

    TopicFindings(LinkHandle link, Map<String, Topic> linked, LinkFindings findings) {
        this.link = link;
        this.linked = linked;
        this.findings = findings;
    }

    /** Adds the topics that the source does not describe, each with the reason. */
    void addUnreadable(Map<String, String> reasons) {
        unreadable.addAll(reasons.keySet());
        reasons.forEach((topic, why) -> findings.ofTopic(Kind.TOPIC_UNREADABLE, topic, why, 0));
    }

    /** Compares the copies with two consecutive descriptions of the source. */
    void compare(Map<String, RemoteTopic> before, Map<String, RemoteTopic> now) {
        Map<String, String> stored = link.stored();
        for (String name : linked.keySet()) {
            if (!now.containsKey(name) && !unreadable.contains(name)) {
                findings.ofTopic(
                        Kind.TOPIC_UNREADABLE,
                        name,
                        "the link does not select or find topic '%s' in the source".formatted(name),
                        0);
            }
        }
        for (RemoteTopic remote : now.values()) {
            String name = remote.name();
            Topic local = linked.get(name);
            long lag = lag(local, remote);
            String divergence = local == null ? null : divergence(local, remote, stored);
            if (hasGrown(before.get(name), remote)) {
                findings.ofTopic(
                        Kind.PRODUCERS,
                        name,
                        "topic '%s' still grows in the source".formatted(name),
                        lag);
            } else if (divergence != null) {
                findings.ofTopic(Kind.TOPIC_DIVERGED, name, divergence, 0);
            } else if (local == null || local.partitionCount() < remote.partitions().size()) {
                findings.ofTopic(
                        Kind.TOPIC_NOT_COPIED,
                        name,
                        "topic '%s' is not copied, or lacks partitions".formatted(name),
                        lag);
            } else {
                addLag(local, remote);
            }
            addHeldMessages(remote);
        }
    }

    /** Only a Mortise has delayed messages, and releases before 0.10.0 do not count them. */
    private void addHeldMessages(RemoteTopic remote) {
        String reported = remote.configs().get(HeldMessages.COUNT_CONFIG);
        long count = reported == null ? 0 : Long.parseLong(reported);
        if (count > 0) {
            findings.ofTopic(
                    Kind.DELAYED_MESSAGES,
                    remote.name(),
                    "topic '%s' has delayed messages that still wait in the source: %d"
                            .formatted(remote.name(), count),
                    count);
        } else if (reported == null && remote.configs().containsKey(HeldMessages.DELAY_CONFIG)) {
            findings.ofLink(
                    Kind.DELAYED_MESSAGES,
                    "the source is a Mortise that does not report whether delayed messages still"
                            + " wait there");
        }
    }

    private static boolean hasGrown(@Nullable RemoteTopic earlier, RemoteTopic now) {
        return earlier == null
                || !earlier.id().equals(now.id())
                || !ends(earlier).equals(ends(now));
    }

    private static List<Long> ends(RemoteTopic topic) {
        return topic.partitions().stream().map(Range::highWatermark).toList();
    }

    /** Returns the number of the source's offsets that a copy lacks, committed or not. */
    static long lag(@Nullable Topic local, RemoteTopic remote) {
        long lag = 0;
        for (int i = 0; i < remote.partitions().size(); i++) {
            Range range = remote.partitions().get(i);
            long end =
                    local == null || i >= local.partitionCount()
                            ? range.start()
                            : LinkTopics.partition(local, i).highWatermark();
            lag += Math.max(0, range.highWatermark() - end);
        }
        return lag;
    }

    private void addLag(Topic local, RemoteTopic remote) {
        long lag = 0;
        for (int i = 0; i < local.partitionCount(); i++) {
            Range range = remote.partitions().get(i);
            lag += Math.max(0, range.end() - LinkTopics.partition(local, i).highWatermark());
            long blocked = range.highWatermark() - range.end();
            if (blocked > 0) {
                findings.ofPartition(
                        Kind.OPEN_TRANSACTION,
                        local.name(),
                        i,
                        OpenTransactions.describe(LinkCheckpoint.key(local.name(), i), range),
                        blocked);
            }
        }
        if (lag > 0) {
            findings.ofTopic(
                    Kind.LAG,
                    local.name(),
                    "topic '%s' lacks %d offsets".formatted(local.name(), lag),
                    lag);
        }
    }

    /** Returns why a copy can never become complete, or null. */
    private static @Nullable String divergence(
            Topic local, RemoteTopic remote, Map<String, String> stored) {
        for (int i = 0; i < local.partitionCount(); i++) {
            LinkCheckpoint checkpoint = LinkCheckpoint.find(stored, local, i);
            if (i >= remote.partitions().size()
                    || (checkpoint != null
                            && !LinkCheckpoint.isSame(checkpoint.remoteId(), remote))) {
                return "the source has another topic '%s' than the one that was copied"
                        .formatted(local.name());
            }
            if ((checkpoint != null && checkpoint.text().equals(LinkTask.DIVERGED))
                    || LinkTopics.partition(local, i).logEndOffset()
                            > remote.partitions().get(i).highWatermark()) {
                return "the source has lost copied records of partition %s-%d"
                        .formatted(local.name(), i);
            }
        }
        return null;
    }

    /** Adds the records and tombstones that the link knows or suspects that it has missed. */
    void addMissed() {
        Map<String, String> stored = link.stored();
        for (Topic local : linked.values()) {
            for (int i = 0; i < local.partitionCount(); i++) {
                LinkedPartition partition = LinkTopics.partition(local, i);
                String prefix = "partition %s-%d: ".formatted(local.name(), i);
                MissedRange missed = MissedRange.find(stored, partition);
                if (missed != null) {
                    findings.ofPartition(
                            Kind.MISSED_RECORDS, local.name(), i, prefix + missed.describe(), 0);
                }
                if (SourceTombstones.isInDoubt(stored, partition)) {
                    findings.ofPartition(
                            Kind.MISSED_DELETIONS,
                            local.name(),
                            i,
                            prefix + SourceTombstones.DOUBT,
                            0);
                }
            }
        }
    }

    /** Adds the lags that the link's tasks last knew, for a source that cannot be read. */
    static void addLastKnownLags(
            ConnectorStatus status, Collection<Topic> linked, LinkFindings findings) {
        long ageSeconds =
                status.lag().stream()
                        .mapToLong(it -> Objects.requireNonNullElse(it.staleSeconds(), 0L))
                        .max()
                        .orElse(0);
        for (Topic local : linked) {
            long lag = lastKnownLag(status, local);
            if (lag > 0) {
                findings.ofTopic(
                        Kind.LAST_KNOWN_LAG,
                        local.name(),
                        "topic '%s' lacks %d offsets that the source had %d s ago"
                                .formatted(local.name(), lag, ageSeconds),
                        lag);
            }
        }
    }

    /** Returns the offsets that a copy lacks of the ends that its task last read, or -1. */
    static long lastKnownLag(ConnectorStatus status, Topic local) {
        List<PartitionLag> known =
                status.lag().stream()
                        .filter(it -> it.topic().equals(local.name()))
                        .filter(it -> it.partition() < local.partitionCount())
                        .toList();
        long lag = 0;
        for (PartitionLag it : known) {
            long end = LinkTopics.partition(local, it.partition()).logEndOffset();
            lag += Math.max(0, it.position() + it.lag() - end);
        }
        return known.size() < local.partitionCount() ? -1 : lag;
    }
}
