// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.SourceTopics;
import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.partition.LinkedPartition;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Creates the local topics of one task of a link, and makes their partitions and configs follow the
 * source. Confined to the task's thread.
 */
final class LinkTopics {
    /** The maximum number of partitions that one task copies. */
    static final int MAX_PARTITIONS = 10_000;

    private final BrokerTopics topics;
    private final ConnectorDefinition link;
    private final boolean followsDeletions;
    private final Predicate<String> share;

    /** A remote topic and its copy. */
    record Pair(RemoteTopic remote, Topic local) {}

    /**
     * Creates the manager of a task's topics.
     *
     * @param share accepts the names of the topics that belong to the task
     */
    LinkTopics(
            BrokerTopics topics,
            ConnectorDefinition link,
            boolean followsDeletions,
            Predicate<String> share) {
        this.topics = topics;
        this.link = link;
        this.followsDeletions = followsDeletions;
        this.share = share;
    }

    /**
     * Returns the topics that can be copied. One that cannot does not hold up the others.
     *
     * @param stored the link's checkpoints
     * @param warnings receives each reason why a topic differs from its source
     */
    List<Pair> follow(List<RemoteTopic> remotes, Map<String, String> stored, List<String> warnings)
            throws InterruptedException {
        List<Pair> pairs = new ArrayList<>();
        int partitions = 0;
        Set<String> promoted = Promotion.all(stored).keySet();
        for (RemoteTopic remote : remotes) {
            if (promoted.contains(remote.name())) {
                continue;
            }
            try {
                if (partitions + remote.partitions().size() > MAX_PARTITIONS) {
                    throw refused(
                            "a task copies at most %d partitions. Raise tasks.max"
                                    .formatted(MAX_PARTITIONS));
                }
                pairs.add(new Pair(remote, follow(remote, stored, warnings)));
                partitions += remote.partitions().size();
            } catch (RefusedException e) {
                if (e.refusal().remedy() != Remedy.FIX_REQUEST
                        && e.refusal().reason() != Reason.QUOTA_EXCEEDED) {
                    throw e;
                }
                warnings.add(
                        "topic '%s' is not copied: %s"
                                .formatted(remote.name(), e.refusal().message()));
            }
        }
        warnOfOrphans(remotes, promoted, warnings);
        return pairs;
    }

    private Topic follow(RemoteTopic remote, Map<String, String> stored, List<String> warnings)
            throws InterruptedException {
        if (!mayWrite(link, remote.name())) {
            throw refused("the link may not write to it");
        }
        Map<String, String> given = new HashMap<>(remote.configs());
        given.remove(HeldMessages.COUNT_CONFIG);
        Map<String, String> configs = new HashMap<>(BrokerTopics.normalized(given));
        configs.remove(HeldMessages.DELAY_CONFIG); // See SourceDelay.
        int partitions = remote.partitions().size();
        Topic local = topics.find(link.tenant(), remote.name());
        if (local == null) {
            var spec = new TopicSpec(link.tenant(), remote.name(), partitions, configs, false);
            return TaskGroup.await(topics.createLinked(spec, link.name()));
        }
        if (local.partitionCount() > partitions) {
            throw refused(
                    "it has %d partitions here, but %d in the source. Delete it here to copy it"
                            .formatted(local.partitionCount(), partitions));
        }
        if (link.name().equals(LinkOwner.of(local))) {
            requireSameSource(local, remote, stored);
            reconfigure(local, configs, warnings);
        } else {
            requireAdoptable(local, remote);
            TaskGroup.await(topics.configureLinked(local.id(), configs, link.name()));
        }
        if (local.partitionCount() < partitions) {
            TaskGroup.await(topics.growLinked(local.id(), partitions, link.name()));
        }
        return local;
    }

    /** Returns true if a link's definition allows it to write to a topic. */
    static boolean mayWrite(ConnectorDefinition link, String topic) {
        return SourceTopics.isAllowed(link.topics(), topic)
                && !topic.equals(TopicNames.CLIENT_EVENTS);
    }

    private static void requireAdoptable(Topic local, RemoteTopic remote)
            throws InterruptedException {
        String owner = LinkOwner.of(local);
        if (owner != null) {
            throw refused("it belongs to link '" + owner + "'");
        }
        if (local.internal()) {
            throw refused("it is internal to this broker");
        }
        if (local.id().uuid().equals(remote.id())) {
            throw refused("the source is this cluster, or a restored backup of it");
        }
        if (!local.configs().getOrDefault(HeldMessages.DELAY_CONFIG, "0").equals("0")) {
            throw refused("it has a " + HeldMessages.DELAY_CONFIG + " here. Reset that config");
        }
        TaskGroup.await(local.opened());
        for (int i = 0; i < local.partitionCount(); i++) {
            if (partition(local, i).logEndOffset() > 0) {
                throw refused(
                        "it has had records here. Delete it here, or leave it out of the link");
            }
        }
    }

    private static void requireSameSource(
            Topic local, RemoteTopic remote, Map<String, String> stored) {
        for (int i = 0; i < local.partitionCount(); i++) {
            LinkCheckpoint checkpoint = LinkCheckpoint.find(stored, local, i);
            if (checkpoint != null && !LinkCheckpoint.isSame(checkpoint.remoteId(), remote)) {
                throw refused(
                        "the source has another topic of this name than the one that was copied."
                                + " Delete the copy to replace it");
            }
        }
    }

    private void reconfigure(Topic local, Map<String, String> configs, List<String> warnings)
            throws InterruptedException {
        var changes =
                LinkConfigs.between(
                        key -> local.configs().getOrDefault(key, local.config(key)),
                        configs,
                        followsDeletions);
        if (!changes.withheld().isEmpty()) {
            warnings.add(
                    ("topic '%s' keeps more than its source, which has %s. Set that on the topic,"
                                    + " or let the link follow deletions")
                            .formatted(local.name(), changes.withheld()));
        }
        try {
            if (!changes.applied().isEmpty()) {
                TaskGroup.await(topics.configureLinked(local.id(), changes.applied(), link.name()));
            }
        } catch (RefusedException e) {
            warnings.add(
                    "topic '%s' does not have its source's %s: %s"
                            .formatted(local.name(), changes.applied(), e.refusal().message()));
        }
    }

    private void warnOfOrphans(
            List<RemoteTopic> remotes, Set<String> promoted, List<String> warnings) {
        Set<String> names = remotes.stream().map(RemoteTopic::name).collect(Collectors.toSet());
        topics.all(link.tenant()).stream()
                .filter(it -> link.name().equals(LinkOwner.of(it)))
                .map(Topic::name)
                .filter(it -> share.test(it) && !names.contains(it) && !promoted.contains(it))
                .sorted()
                .map(
                        ("topic '%s' is no longer copied, because the link does not select or find"
                                        + " it in the source")
                                ::formatted)
                .forEach(warnings::add);
    }

    /** Returns a partition, or throws a retriable {@link RefusedException} if it is not open. */
    static LinkedPartition partition(Topic topic, int index) {
        if (topic.partition(index) instanceof LinkedPartition partition) {
            return partition;
        }
        throw new RefusedException(
                Reason.NOT_READY, "partition " + topic.name() + "-" + index + " is not open (yet)");
    }

    private static RefusedException refused(String why) {
        return new RefusedException(Reason.INVALID_REQUEST, why);
    }
}
