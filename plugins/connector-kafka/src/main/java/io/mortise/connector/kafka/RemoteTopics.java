// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.connector.LinkTask.Range;
import io.mortise.spi.connector.LinkTask.RemoteTopic;
import io.mortise.spi.connector.Settings;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Describes the remote topics that a link selects. Methods block. */
final class RemoteTopics {
    private final Admin admin;
    private final List<String> names;
    private final Predicate<String> selection;
    private final List<String> excludedConfigs;
    private final Set<String> unavailable = new TreeSet<>();

    RemoteTopics(Admin admin, Settings settings) {
        this.admin = admin;
        this.names = settings.list(KafkaSource.TOPICS);
        this.selection = selection(settings);
        this.excludedConfigs = settings.list(KafkaLink.EXCLUDED_CONFIGS);
    }

    /** Returns a filter for the topic names that a link's settings select. */
    static Predicate<String> selection(Settings settings) {
        List<String> names = settings.list(KafkaSource.TOPICS);
        return names.isEmpty()
                ? Pattern.compile(settings.text(KafkaSource.PATTERN)).asMatchPredicate()
                : names::contains;
    }

    /** Returns the ids of the selected topics by name. Internal topics are never selected. */
    Map<String, UUID> ids() throws ExecutionException, InterruptedException {
        Map<String, UUID> ids = new TreeMap<>();
        for (TopicListing topic : admin.listTopics().listings().get()) {
            String name = topic.name();
            if (selection.test(name)) {
                ids.put(name, uuid(topic.topicId()));
            }
        }
        return ids;
    }

    private static UUID uuid(Uuid id) {
        return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /**
     * Describes the selected topics of one task.
     *
     * @param omitted receives the topics that are omitted, each with the reason
     */
    List<RemoteTopic> describe(Predicate<String> share, Map<String, String> omitted)
            throws ExecutionException, InterruptedException {
        List<String> found = ids().keySet().stream().filter(share).toList();
        names.stream()
                .filter(it -> share.test(it) && !found.contains(it))
                .forEach(
                        it ->
                                omitted.put(
                                        it,
                                        "the source has no topic '%s', or the link's user may not describe it"
                                                .formatted(it)));
        var configs =
                admin.describeConfigs(found.stream().map(RemoteTopics::resource).toList()).values();
        Map<String, TopicDescription> topics = new TreeMap<>();
        for (TopicDescription topic : admin.describeTopics(found).allTopicNames().get().values()) {
            // A request for the offsets of such a partition would hold up those of all others.
            topic.partitions().stream()
                    .filter(it -> it.leader() == null || it.leader().isEmpty())
                    .findFirst()
                    .ifPresentOrElse(
                            it ->
                                    omitted.put(
                                            topic.name(),
                                            "topic '%s' is not copied while its partition %d has no leader in the source"
                                                    .formatted(topic.name(), it.partition())),
                            () -> topics.put(topic.name(), topic));
        }
        // Read before the offsets, so that a message which becomes due meanwhile is in one of them.
        Map<String, String> heldCounts = heldCounts(topics.keySet(), configs);
        ListOffsetsResult starts =
                offsets(topics.values(), OffsetSpec.earliest(), IsolationLevel.READ_COMMITTED);
        ListOffsetsResult ends =
                offsets(topics.values(), OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        ListOffsetsResult highs =
                offsets(topics.values(), OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        List<RemoteTopic> described = new ArrayList<>();
        for (TopicDescription topic : topics.values()) {
            String name = topic.name();
            try {
                Config config = configs.get(resource(name)).get();
                Map<String, String> linked = RemoteConfigs.linked(config, excludedConfigs);
                linked.compute(HeldMessages.COUNT_CONFIG, (_, _) -> heldCounts.get(name));
                described.add(
                        new RemoteTopic(
                                name,
                                uuid(topic.topicId()),
                                linked,
                                ranges(topic, starts, ends, highs)));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof AuthorizationException)) {
                    throw e;
                }
                omitted.put(
                        name,
                        "topic '%s' is not copied: the link's user needs DescribeConfigs on it"
                                .formatted(name));
            }
        }
        unavailable.clear();
        found.stream().filter(omitted::containsKey).forEach(unavailable::add);
        return described;
    }

    /** Returns the topics that the last description has omitted although the source has them. */
    Set<String> unavailable() {
        return Set.copyOf(unavailable);
    }

    /** Returns the number of held messages of those topics for which a Mortise reports it. */
    private Map<String, String> heldCounts(
            Set<String> topics, Map<ConfigResource, KafkaFuture<Config>> configs)
            throws InterruptedException {
        Map<String, ConfigResource> asked = new HashMap<>();
        for (String topic : topics) {
            if (valueOf(configs.get(resource(topic)), HeldMessages.DELAY_CONFIG) != null) {
                asked.put(topic, resource(topic + "/" + HeldMessages.COUNT_CONFIG));
            }
        }
        var answers = admin.describeConfigs(asked.values()).values();
        Map<String, String> counts = new HashMap<>();
        for (Map.Entry<String, ConfigResource> each : asked.entrySet()) {
            String count = valueOf(answers.get(each.getValue()), HeldMessages.COUNT_CONFIG);
            if (count != null) {
                counts.put(each.getKey(), count);
            }
        }
        return counts;
    }

    /** Returns null if the resource lacks the config, or cannot be described. */
    private static @Nullable String valueOf(@Nullable KafkaFuture<Config> answer, String name)
            throws InterruptedException {
        try {
            ConfigEntry entry = Objects.requireNonNull(answer).get().get(name);
            return entry == null ? null : entry.value();
        } catch (ExecutionException _) {
            return null;
        }
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private ListOffsetsResult offsets(
            Collection<TopicDescription> topics, OffsetSpec which, IsolationLevel level) {
        Map<TopicPartition, OffsetSpec> request = new HashMap<>();
        for (TopicDescription topic : topics) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                request.put(new TopicPartition(topic.name(), i), which);
            }
        }
        return admin.listOffsets(request, new ListOffsetsOptions(level));
    }

    private static List<Range> ranges(
            TopicDescription topic,
            ListOffsetsResult starts,
            ListOffsetsResult ends,
            ListOffsetsResult highs)
            throws ExecutionException, InterruptedException {
        List<Range> ranges = new ArrayList<>();
        for (int i = 0; i < topic.partitions().size(); i++) {
            var partition = new TopicPartition(topic.name(), i);
            ranges.add(
                    new Range(
                            starts.partitionResult(partition).get().offset(),
                            ends.partitionResult(partition).get().offset(),
                            highs.partitionResult(partition).get().offset()));
        }
        return ranges;
    }

    /** Returns the first offset of a partition. */
    long startOffset(TopicPartition partition) throws ExecutionException, InterruptedException {
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
