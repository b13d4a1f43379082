// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.mortise.spi.protocol.ConnectedClient.Source;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Information from a client's requests, kept for its later requests and the administration API.
 * Does no work per message. Confined to the event loop.
 */
public final class ClientInfo {
    private String software = "";
    private String group = "";
    private Fetched fetched = List::of;
    private @Nullable Listed listed;
    private boolean hasWaited;
    private final Map<Listed, String> starting = new HashMap<>();

    /** A partition whose offset the client has looked up. */
    public record Listed(TopicId topic, int index) {
        static Listed of(Partition partition) {
            return new Listed(partition.topic().id(), partition.index());
        }
    }

    /** The targets of a fetch request. */
    public interface Fetched {
        /** Returns the fetched topics with their partitions and offsets. */
        List<Source> sources();

        default boolean includes(Listed partition) {
            return false;
        }
    }

    /** Records the client library that ApiVersions reports (KIP-511). */
    public void software(String name, String version) {
        software = (name + " " + version).strip();
    }

    /** Records the client's group. An empty id means that it has left the group. */
    public void group(String id) {
        group = id;
    }

    /** Forgets the client's group if it is the given one, and returns true in that case. */
    public boolean leaveGroup(String id) {
        if (group.isEmpty() || !group.equals(id)) {
            return false;
        }
        group = "";
        return true;
    }

    /** Records the targets of the client's latest fetch. */
    public void fetches(Fetched targets) {
        fetched = targets;
    }

    /** Records the partition of the client's latest offset lookup. */
    public void listed(Partition partition) {
        listed = Listed.of(partition);
    }

    boolean isFetching(Listed partition) {
        return fetched.includes(partition);
    }

    /** Records that the client's next fetch of a partition is the start of a group. */
    void starts(Listed partition, String groupId) {
        starting.put(partition, groupId);
    }

    /** Returns the group whose start a fetch of the partition is, or null. */
    @Nullable String takeStartingGroup(Partition partition) {
        return starting.isEmpty() ? null : starting.remove(Listed.of(partition));
    }

    /** Returns the partition that was listed last, or null after the first call. */
    public @Nullable Listed takeListed() {
        Listed taken = hasWaited ? null : listed;
        hasWaited = true;
        return taken;
    }

    /**
     * Returns the client's activity. No messages are in flight, because Kafka consumers track their
     * own positions.
     */
    Activity activity(int requests) {
        List<Source> sources = new ArrayList<>();
        if (!group.isEmpty()) {
            sources.add(new Source(group, "consumer group"));
        }
        sources.addAll(fetched.sources());
        Map<String, String> details = new LinkedHashMap<>();
        if (!software.isEmpty()) {
            details.put("software", software);
        }
        details.put("requests under way", Integer.toString(requests));
        return new Activity(sources, 0, details, null);
    }
}
