// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The members by their pods' ordinals and the journal groups by number, as the active node sees
 * them.
 *
 * @param loading the passive members that are loading their state, for five minutes at most
 */
record Roster(
        int active,
        SortedMap<Integer, State> members,
        SortedMap<Integer, GroupState> groups,
        List<Integer> loading) {
    enum State {
        IN_SYNC,
        /** It is joining, catching up or unreachable. */
        BEHIND,
        LEAVING
    }

    Roster(int active, SortedMap<Integer, State> members) {
        this(active, members, new TreeMap<>(), List.of());
    }

    /**
     * Reads {@code replication} of the response to {@code GET /api/v1/cluster}.
     *
     * @param firstId the node id of the first pod
     */
    static Roster of(JsonNode replication, int firstId) {
        SortedMap<Integer, State> members = new TreeMap<>();
        for (JsonNode member : replication.path("members")) {
            String membership = member.path("membership").asText();
            boolean inSync = membership.equals("voter") && member.path("inSync").asBoolean();
            members.put(
                    member.path("id").asInt() - firstId,
                    membership.equals("leaving")
                            ? State.LEAVING
                            : inSync ? State.IN_SYNC : State.BEHIND);
        }
        SortedMap<Integer, GroupState> groups = new TreeMap<>();
        for (JsonNode group : replication.path("groups")) {
            groups.put(group.path("id").asInt(), GroupState.of(group));
        }
        List<Integer> loading =
                replication
                        .path("members")
                        .valueStream()
                        .filter(it -> it.path("standby").asText().equals("loading"))
                        .map(it -> it.path("id").asInt() - firstId)
                        .toList();
        return new Roster(replication.path("active").asInt(-1) - firstId, members, groups, loading);
    }

    /** Returns the id of a member that is leaving, or -1. */
    int leaving() {
        return members.entrySet().stream()
                .filter(it -> it.getValue() == State.LEAVING)
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(-1);
    }
}
