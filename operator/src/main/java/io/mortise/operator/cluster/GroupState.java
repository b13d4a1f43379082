// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A journal group as the active node sees it. The operator never logs in to a journal node, whose
 * password does not follow that of the members.
 *
 * @param nodes its nodes, with the leader as the active one, or null if no leader reports
 * @param reason why it is not ready, or why its drain does not proceed; may be empty
 */
record GroupState(boolean draining, @Nullable Roster nodes, String reason) {
    /** Reads an element of {@code replication.groups}. */
    static GroupState of(JsonNode group) {
        SortedMap<Integer, Roster.State> nodes = new TreeMap<>();
        for (JsonNode node : group.path("members")) {
            nodes.put(
                    node.path("id").asInt(),
                    node.path("inSync").asBoolean() ? Roster.State.IN_SYNC : Roster.State.BEHIND);
        }
        int leader = group.path("leader").asInt(-1);
        return new GroupState(
                group.path("state").asText().equals("draining"),
                nodes.containsKey(leader) ? new Roster(leader, nodes) : null,
                group.path("reason").asText(""));
    }

    /** Returns a message, followed by the reason if there is one. */
    String explain(String message) {
        return reason.isEmpty() ? message : message + ": " + reason;
    }
}
