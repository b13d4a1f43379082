// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.partition.LogDiscards;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds what the deletion of a topic, or a change of its configs, would discard. */
public final class TopicLosses {
    private TopicLosses() {}

    /** Keeps {@link #ofDeletion} from growing until the result is closed. */
    public static Registration seal(Topic topic) {
        return LogDiscards.seal(TopicFigures.partitions(topic).toList());
    }

    /**
     * Returns all messages of a topic, including those that are not acknowledged yet.
     *
     * @param noun names the topic in the findings
     */
    public static Loss ofDeletion(Topic topic, String noun) {
        long count = 0;
        long ends = 0;
        for (Partition partition : TopicFigures.partitions(topic).toList()) {
            long unwritten = partition.logEndOffset() - partition.highWatermark();
            count += TopicFigures.messagesIn(partition) + Math.max(0, unwritten);
            ends += partition.logEndOffset();
        }
        var counted =
                new Loss(
                        count,
                        0,
                        List.of("%s has %d messages".formatted(noun, count)),
                        List.of(Loss.mark(topic.id().toString(), ends)));
        int unavailable = TopicFigures.unavailablePartitions(topic);
        String uncounted =
                "%s has uncounted messages in %d unavailable partitions"
                        .formatted(noun, unavailable);
        return Loss.sum(
                List.of(
                        count == 0 ? Loss.NONE : counted,
                        unavailable == 0 ? Loss.NONE : Loss.finding(uncounted)));
    }

    /**
     * Returns the loss by a change of configs. An unavailable partition counts as one message that
     * is lost at once. Blocks.
     *
     * @param changes valid configs; a null value resets one
     */
    public static Loss ofChange(
            BrokerTopics topics, Topic topic, Map<String, @Nullable String> changes) {
        Map<String, String> defaults = new HashMap<>();
        topics.configKeys()
                .forEach(it -> defaults.put(it.name(), Objects.toString(it.defaultValue(), "")));
        Map<String, String> changed = new HashMap<>(topic.configs());
        changes.forEach(
                (key, value) -> {
                    changed.remove(key);
                    if (value != null) {
                        changed.putAll(BrokerTopics.normalized(Map.of(key, value)));
                    }
                });
        var before = new Retention(topic.configs(), defaults);
        var after = new Retention(changed, defaults);
        List<String> reductions = after.reductionsSince(before);
        if (reductions.isEmpty()) {
            return Loss.NONE;
        }
        long count = TopicFigures.unavailablePartitions(topic);
        long stored = count;
        for (Partition partition : TopicFigures.partitions(topic).toList()) {
            long messages = TopicFigures.messagesIn(partition);
            count +=
                    Math.clamp(
                            after.firstKept(partition) - partition.logStartOffset(), 0, messages);
            stored += messages;
        }
        return Loss.byRule(topic.id() + " " + reductions, count, stored, reductions);
    }
}
