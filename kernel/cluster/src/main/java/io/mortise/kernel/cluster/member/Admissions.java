// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The nodes that have recently asked the active node for admission, and may get it. Thread-safe.
 */
final class Admissions {
    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The details that a node sends with its request for admission. */
    record Application(Member member, DirectoryContents contents, int maxFeatureLevel) {}

    private record Pending(Member member, long nanos) {}

    private final KnownMembers known;
    private final Clock clock;
    private final Map<Integer, Pending> pending = new ConcurrentHashMap<>();

    Admissions(KnownMembers known, Clock clock) {
        this.known = known;
        this.clock = clock;
    }

    /** Returns why a node is refused, with the remedy, or null if it may be admitted. */
    @Nullable String consider(Application application, DirectoryContents own) {
        Member member = application.member();
        if (known.roster().contains(member.id()) || known.roster().siteSwitch() != null) {
            return null;
        }
        String refusal = refusal(application, own);
        if (refusal == null && pending.size() < ClusterConfig.MAX_MEMBERS) {
            pending.put(member.nodeId(), new Pending(member, clock.nanoTime()));
        }
        return refusal;
    }

    List<Member> applicants() {
        pending.values()
                .removeIf(
                        it ->
                                clock.nanoTime() - it.nanos() > EXPIRY_NANOS
                                        || known.roster().contains(it.member().id()));
        return pending.values().stream().map(Pending::member).toList();
    }

    private @Nullable String refusal(Application application, DirectoryContents own) {
        Member member = application.member();
        Roster roster = known.roster();
        Member present = roster.find(member.nodeId());
        if (!fits(application.contents(), own) && !returns(application)) {
            return "its data directory holds data that is not this cluster's. Start it with an"
                    + " empty data directory and empty logs.directories";
        }
        if (application.maxFeatureLevel() < own.featureLevel()) {
            return "the cluster has feature level %d, which its release does not support. Upgrade it"
                    .formatted(own.featureLevel());
        }
        Peer expected = known.addresses().get(member.nodeId());
        if (expected != null
                && !ClusterConfig.format(expected)
                        .equalsIgnoreCase(ClusterConfig.format(member.peer()))) {
            return "its nodeId belongs to %s. Use that address, or a nodeId that the cluster has not had"
                    .formatted(ClusterConfig.format(expected));
        }
        boolean standby = member.membership() == Membership.STANDBY;
        if (present != null && standby != (present.membership() == Membership.STANDBY)) {
            return "its nodeId belongs to a %s. Correct its roles, or remove that node first"
                    .formatted(standby ? "member" : "standby");
        }
        if (!standby && roster.precedes(member.peer())) {
            return "it belonged to the cluster whose standby was promoted. Give it 'roles:"
                    + " [standby]', or another nodeId to make it a voter";
        }
        if (present == null && !MemberChanges.hasRoom(roster, member)) {
            return "the cluster has %d %s, which is the limit. Remove one first"
                    .formatted(
                            standby ? ClusterConfig.MAX_STANDBYS : ClusterConfig.MAX_MEMBERS,
                            standby ? "standbys" : "members");
        }
        return null;
    }

    /** After a planned switch, the data of the earlier cluster is a prefix of this one's. */
    private boolean returns(Application application) {
        Predecessor predecessor = known.roster().predecessor();
        return predecessor != null
                && application.member().listing().equals(predecessor.returning())
                && predecessor.group().equals(application.contents().group());
    }

    /** A copy continues logs without comparing them, so they must be a prefix of the cluster's. */
    private boolean fits(DirectoryContents data, DirectoryContents own) {
        return switch (data.owner()) {
            case NOBODY -> true;
            case SINGLE_NODE -> false;
            // A restored or recovered node keeps the cluster id, but founds its new group alone.
            case MEMBER ->
                    data.group() == null
                            ? known.founders().size() > 1
                                    && data.clusterId().equals(own.clusterId())
                            : data.group().equals(known.roster().group());
        };
    }
}
