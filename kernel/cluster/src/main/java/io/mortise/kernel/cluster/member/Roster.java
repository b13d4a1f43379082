// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.kernel.metadata.NodeJson;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The members that a cluster should have. Only committed rosters are passed between nodes, so the
 * highest version of a group is always valid.
 *
 * @param version 0 for the founders, who are stored in no roster
 * @param members sorted by node id, each of which appears once in both lists together
 * @param standbys sorted likewise. They count for no majority
 * @param siteSwitch null unless a switch to a standby is in progress
 * @param predecessor null unless a promoted standby has founded the group
 */
public record Roster(
        UUID group,
        long version,
        List<Member> members,
        @JsonInclude(Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY) List<Member> standbys,
        @JsonInclude(Include.NON_NULL) @Nullable SiteSwitch siteSwitch,
        @JsonInclude(Include.NON_NULL) @Nullable Predecessor predecessor) {
    public Roster {
        members = members.stream().sorted(Comparator.comparingInt(Member::nodeId)).toList();
        standbys = standbys.stream().sorted(Comparator.comparingInt(Member::nodeId)).toList();
    }

    /** Creates the roster of a group that has only members. */
    public Roster(UUID group, long version, List<Member> members) {
        this(group, version, members, List.of(), null, null);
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

    /** Returns the members and the standbys. */
    public List<Member> nodes() {
        return Stream.concat(members.stream(), standbys.stream()).toList();
    }

    public @Nullable Member find(int nodeId) {
        return nodes().stream().filter(it -> it.nodeId() == nodeId).findFirst().orElse(null);
    }

    /** Returns true if a node is a member that has finished joining. */
    public boolean hasVoter(int nodeId) {
        return members.stream()
                .anyMatch(it -> it.nodeId() == nodeId && !it.membership().isJoining());
    }

    public boolean contains(MemberId id) {
        return nodes().stream().anyMatch(it -> it.id().equals(id));
    }

    /** Returns true if a node belonged to the cluster that this one has succeeded. */
    boolean precedes(Peer node) {
        return predecessor != null && predecessor.nodes().contains(Member.listing(node));
    }

    /** Returns true if a planned switch makes a standby of a node, whatever its configuration. */
    boolean demotes(Member node) {
        return (siteSwitch != null && siteSwitch.from() == node.nodeId())
                || (predecessor != null && node.listing().equals(predecessor.returning()));
    }

    /** Returns the next version, in which a node takes the place of any with its node id. */
    public Roster with(Member node) {
        return of(version + 1, Stream.concat(others(node.nodeId()), Stream.of(node)));
    }

    /** Returns the next version, which lacks a node. */
    public Roster without(int nodeId) {
        return of(version + 1, others(nodeId));
    }

    /** Returns the next version, which has another state of the switch. */
    public Roster withSwitch(@Nullable SiteSwitch next) {
        return new Roster(group, version + 1, members, standbys, next, predecessor);
    }

    /** Returns the same version with a change of each node. */
    Roster map(UnaryOperator<Member> change) {
        return of(version, nodes().stream().map(change));
    }

    private Stream<Member> others(int nodeId) {
        return nodes().stream().filter(it -> it.nodeId() != nodeId);
    }

    private Roster of(long nextVersion, Stream<Member> nodes) {
        List<Member> all = nodes.toList();
        return new Roster(
                group,
                nextVersion,
                all.stream().filter(it -> it.membership() != Membership.STANDBY).toList(),
                all.stream().filter(it -> it.membership() == Membership.STANDBY).toList(),
                siteSwitch,
                predecessor);
    }
}
