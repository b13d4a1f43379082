// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.protocol.kafka.session.ClientInfo.Listed;
import io.mortise.protocol.kafka.session.GroupMembers.Client;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroups.Assignment;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Remembers where consumers began to read the partitions in which their group has no offset.
 * Thread-safe.
 *
 * <p>That is the client's choice, and a fetch names no group. But a consumer first learns that its
 * group has no offset, then lists the partition's offsets, and then fetches on the connection on
 * which it has listed them. The first two requests are matched by user, host and client id. Only
 * the first fetch counts, because a stuck consumer may prefetch up to the end of the log. The start
 * stays unknown if two groups match, or if another node serves the fetches.
 */
public final class StartOffsets {
    private static final long MAX_MATCH_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The limit for the partitions in each of the two maps. The oldest are forgotten. */
    private static final int MAX_PARTITIONS = 20_000;

    private static final int MAX_NAME_LENGTH = 255;

    private record Reader(Client client, Listed partition) {}

    /** A lookup that has found no offset. The group is null if several have asked. */
    private record Lookup(@Nullable String group, long nanos) {}

    private record GroupKey(TenantId tenant, String name) {}

    private final Topics topics;
    private final Clock clock;
    private final LinkedHashMap<Reader, Lookup> lookups = new LinkedHashMap<>();
    private final LinkedHashMap<GroupKey, Map<Listed, Long>> starts = new LinkedHashMap<>();
    private int startCount;

    public StartOffsets(Topics topics, Clock clock) {
        this.topics = topics;
        this.clock = clock;
    }

    /** Records an OffsetFetch that found no committed offset. Called on the client's event loop. */
    public synchronized void notCommitted(Request<?> request, String group, Listed partition) {
        Client client = Client.of(request);
        if (group.length() > MAX_NAME_LENGTH || client.clientId().length() > MAX_NAME_LENGTH) {
            return;
        }
        removeOldLookups();
        var reader = new Reader(client, partition);
        Lookup other = lookups.remove(reader);
        boolean ambiguous = other != null && !group.equals(other.group());
        lookups.put(reader, new Lookup(ambiguous ? null : group, clock.nanoTime()));
    }

    private void removeOldLookups() {
        long now = clock.nanoTime();
        while (lookups.size() > MAX_PARTITIONS
                || (!lookups.isEmpty()
                        && now - lookups.firstEntry().getValue().nanos() > MAX_MATCH_NANOS)) {
            lookups.pollFirstEntry();
        }
    }

    /** Notes that a client lists the offsets of a partition. Called on its event loop. */
    public void listed(Request<?> request, Partition log) {
        var reader = new Reader(Client.of(request), Listed.of(log));
        ClientInfo notes = request.connection().notes();
        String group = groupOf(reader);
        // A consumer that already fetches the partition only measures its lag.
        if (group != null && !notes.isFetching(reader.partition())) {
            notes.starts(reader.partition(), group);
            synchronized (this) {
                lookups.remove(reader);
            }
        }
    }

    private synchronized @Nullable String groupOf(Reader reader) {
        removeOldLookups();
        Lookup lookup = lookups.get(reader);
        return lookup == null ? null : lookup.group();
    }

    /** Notes a fetch. Called on the client's event loop. */
    public void fetched(ClientInfo client, Partition log, long offset) {
        String group = client.takeStartingGroup(log);
        if (group != null) {
            put(new GroupKey(log.topic().tenant(), group), Listed.of(log), offset);
        }
    }

    private synchronized void put(GroupKey group, Listed partition, long offset) {
        Map<Listed, Long> offsets = starts.getOrDefault(group, new HashMap<>());
        starts.putLast(group, offsets);
        startCount += offsets.put(partition, offset) == null ? 1 : 0;
        while (startCount > MAX_PARTITIONS) {
            startCount -= starts.pollFirstEntry().getValue().size();
        }
    }

    /** Returns a group with its starts, and forgets those that a commit has superseded. */
    public synchronized Group addTo(TenantId tenant, Group group) {
        var key = new GroupKey(tenant, group.name());
        Map<Listed, Long> offsets = starts.get(key);
        if (offsets == null) {
            return group;
        }
        Set<Assignment> committed =
                group.positions().stream()
                        .map(it -> new Assignment(it.topic(), it.partition()))
                        .collect(Collectors.toSet());
        List<Position> found = new ArrayList<>();
        for (var each = offsets.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Listed, Long> start = each.next();
            Topic topic = topics.find(start.getKey().topic());
            int index = start.getKey().index();
            if (topic == null || committed.contains(new Assignment(topic.name(), index))) {
                each.remove();
                startCount--;
            } else {
                found.add(new Position(topic.name(), index, start.getValue()));
            }
        }
        if (offsets.isEmpty()) {
            starts.remove(key);
        }
        return new Group(group.name(), group.state(), group.members(), group.positions(), found);
    }
}
