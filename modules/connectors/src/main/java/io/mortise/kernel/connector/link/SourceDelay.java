// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@code delivery.delay.ms} of a topic whose source is another Mortise. A linked topic cannot
 * have it, so the link stores it for the promotion, which may have to do without the source.
 */
final class SourceDelay {
    private static final String KEY_PREFIX = "delay:";

    private SourceDelay() {}

    static long millis(RemoteTopic remote) {
        long millis = Long.parseLong(remote.configs().getOrDefault(HeldMessages.DELAY_CONFIG, "0"));
        return Math.clamp(millis, 0, HeldMessages.MAX_DELAY_MILLIS);
    }

    static long storedMillis(Map<String, String> stored, String topic) {
        return Long.parseLong(stored.getOrDefault(key(topic), "0"));
    }

    /** Returns the changes that store the present delays of the linked topics. */
    static Map<String, @Nullable String> changes(
            Map<String, String> stored, List<LinkTopics.Pair> topics) {
        Map<String, @Nullable String> changes = new HashMap<>();
        for (LinkTopics.Pair pair : topics) {
            String name = pair.remote().name();
            long millis = millis(pair.remote());
            if (millis != storedMillis(stored, name)) {
                changes.put(key(name), millis == 0 ? null : Long.toString(millis));
            }
        }
        return changes;
    }

    /** The key names a partition, so that it is removed with the topic's other keys. */
    private static String key(String topic) {
        return KEY_PREFIX + LinkCheckpoint.key(topic, 0);
    }
}
