// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.LinkTask.RemoteTopic;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.UUID;

/**
 * What a link stores about a partition, before it appends anything to it. The stored form is
 * "LOCAL-ID REMOTE-ID TEXT".
 *
 * @param localId distinguishes the local topic from an earlier one with the same name
 * @param remoteId the same for the remote topic
 * @param text the task's checkpoint; empty until the first records are about to be appended
 */
record LinkCheckpoint(UUID localId, UUID remoteId, String text) {
    /** The id of a remote topic whose cluster reveals none. */
    static final UUID UNKNOWN_ID = new UUID(0, 0);

    /** Returns true unless a remote topic is known to differ from the one with the given id. */
    static boolean isSame(UUID remoteId, RemoteTopic remote) {
        return remoteId.equals(UNKNOWN_ID) || remoteId.equals(remote.id());
    }

    static String key(String topic, int partition) {
        return topic + "-" + partition;
    }

    /** Returns the stored checkpoint of a partition, or null if this topic has none for it. */
    static @Nullable LinkCheckpoint find(Map<String, String> stored, Topic topic, int partition) {
        String[] parts = stored.getOrDefault(key(topic.name(), partition), "").split(" ", 3);
        return parts.length == 3 && parts[0].equals(topic.id().uuid().toString())
                ? new LinkCheckpoint(topic.id().uuid(), UUID.fromString(parts[1]), parts[2])
                : null;
    }

    LinkCheckpoint withText(String changed) {
        return new LinkCheckpoint(localId, remoteId, changed);
    }

    String stored() {
        return localId + " " + remoteId + " " + text;
    }
}
