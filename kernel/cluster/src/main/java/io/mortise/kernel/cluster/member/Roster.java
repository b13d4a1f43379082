// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.metadata.NodeJson;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The members that a cluster should have. Only committed rosters are passed between nodes, so the
 * highest version of a group is always valid.
 *
 * @param version 0 for the founders, who are stored in no roster
 * @param members sorted by node id, each of which appears once
 */
public record Roster(UUID group, long version, List<Member> members) {
    public Roster {
        members = members.stream().sorted(Comparator.comparingInt(Member::nodeId)).toList();
    }

    public static Roster parse(String json) {
        try {
            return NodeJson.read(json.getBytes(UTF_8), Roster.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String toJson() {
        return new String(NodeJson.encode(this), UTF_8);
    }

    public @Nullable Member find(int nodeId) {
        return members.stream().filter(it -> it.nodeId() == nodeId).findFirst().orElse(null);
    }

    /** Returns true if a node is a member that has finished joining. */
    public boolean hasVoter(int nodeId) {
        Member member = find(nodeId);
        return member != null && !member.membership().isJoining();
    }

    public boolean contains(MemberId id) {
        return members.stream().anyMatch(it -> it.id().equals(id));
    }

    /** Returns the next version, in which a member takes the place of any with its node id. */
    public Roster with(Member member) {
        return new Roster(
                group,
                version + 1,
                Stream.concat(without(member.nodeId()).members.stream(), Stream.of(member))
                        .toList());
    }

    /** Returns the next version, which lacks a node. */
    public Roster without(int nodeId) {
        return new Roster(
                group, version + 1, members.stream().filter(it -> it.nodeId() != nodeId).toList());
    }
}
