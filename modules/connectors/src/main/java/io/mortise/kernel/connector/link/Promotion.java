// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.kernel.connector.TaskGroup;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The stored mark of a topic that a link no longer copies. The stored form is "STATE LOCAL-ID
 * REMOTE-ID MILLIS DELAY SKIPS". A mark is stored before the topic's owner changes, and {@link
 * #settle} completes that change, also after a crash.
 *
 * @param promotedMillis the time before the topic became writable, since the Unix epoch
 * @param delayMillis the {@code delivery.delay.ms} that the topic gets when it becomes writable
 * @param skips true if a forced return leaves out the records that the source refuses
 */
record Promotion(
        String topic,
        PromotionState state,
        UUID localId,
        UUID remoteId,
        long promotedMillis,
        long delayMillis,
        boolean skips) {
    static final String KEY_PREFIX = "promoted:";

    /** Tells a mark from a position of another connector that happens to have such a key. */
    private static final Pattern STORED =
            Pattern.compile(
                    "(PROMOTED|REVERSED|REVERTING|REVERTED)("
                            + " \\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}){2}"
                            + "( [0-9]{1,18}){2} (true|false)");

    /** Returns the marks among a link's positions, by topic. */
    static Map<String, Promotion> all(Map<String, String> stored) {
        Map<String, Promotion> all = new TreeMap<>();
        stored.forEach(
                (key, value) -> {
                    if (key.startsWith(KEY_PREFIX) && STORED.matcher(value).matches()) {
                        String topic = key.substring(KEY_PREFIX.length());
                        String[] parts = value.split(" ", 6);
                        all.put(
                                topic,
                                new Promotion(
                                        topic,
                                        PromotionState.valueOf(parts[0]),
                                        UUID.fromString(parts[1]),
                                        UUID.fromString(parts[2]),
                                        Long.parseLong(parts[3]),
                                        Long.parseLong(parts[4]),
                                        Boolean.parseBoolean(parts[5])));
                    }
                });
        return all;
    }

    /** Gives the topics of some marks the owner that their states require. */
    static void settle(Collection<Promotion> marks, BrokerTopics topics, ConnectorDefinition link)
            throws InterruptedException {
        Map<TopicId, Long> released = new HashMap<>();
        for (Promotion mark : marks) {
            Topic local = mark.local(topics, link);
            if (local == null) {
                continue;
            }
            if (mark.state.isWritable() && link.name().equals(LinkOwner.of(local))) {
                released.put(local.id(), mark.delayMillis);
            } else if (!mark.state.isWritable() && LinkOwner.of(local) == null) {
                TaskGroup.await(topics.configureLinked(local.id(), Map.of(), link.name()));
            }
        }
        if (!released.isEmpty()) {
            TaskGroup.await(topics.releaseLinked(released, link.name()));
        }
    }

    /** Returns the topic that was promoted, or null if it has been deleted. */
    @Nullable Topic local(BrokerTopics topics, ConnectorDefinition link) {
        Topic local = topics.find(link.tenant(), topic);
        return local != null && local.id().uuid().equals(localId) ? local : null;
    }

    /** Returns true unless the source has replaced the topic. */
    boolean isOf(RemoteTopic remote) {
        return LinkCheckpoint.isSame(remoteId, remote);
    }

    Promotion with(PromotionState changed) {
        return new Promotion(topic, changed, localId, remoteId, promotedMillis, delayMillis, false);
    }

    Promotion withDelay(long millis) {
        return new Promotion(topic, state, localId, remoteId, promotedMillis, millis, skips);
    }

    Promotion skipping() {
        return new Promotion(topic, state, localId, remoteId, promotedMillis, delayMillis, true);
    }

    String key() {
        return KEY_PREFIX + topic;
    }

    String stored() {
        return state
                + " "
                + localId
                + " "
                + remoteId
                + " "
                + promotedMillis
                + " "
                + delayMillis
                + " "
                + skips;
    }
}
