// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.member;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The cluster whose standby has founded this one.
 *
 * @param version the last version of its roster that the standby knew
 * @param nodes its other nodes, as in {@code cluster.peers}. They are admitted only as standbys
 * @param returning the one of them that keeps its data and becomes a standby, or null unless the
 *     switch was planned
 * @param earlierGroups the groups that it had succeeded itself, whose nodes may still return
 */
public record Predecessor(
        UUID group,
        long version,
        List<String> nodes,
        @Nullable String returning,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<UUID> earlierGroups) {
    /** Bounds the size of a roster, which is part of every status. */
    private static final int MAX_EARLIER_GROUPS = 32;

    public Predecessor {
        nodes = List.copyOf(nodes);
        earlierGroups = List.copyOf(earlierGroups);
    }

    /** Returns this cluster's group and the earlier ones, the newest first. */
    Stream<UUID> groups() {
        return Stream.concat(Stream.of(group), earlierGroups.stream());
    }

    /**
     * Describes a cluster for the standby that takes over from it.
     *
     * @param planned true if the standby has every entry of a sealed switch
     */
    public static Predecessor of(Roster roster, int standbyId, boolean planned) {
        SiteSwitch change = roster.siteSwitch();
        Member returning = planned && change != null ? roster.find(change.from()) : null;
        Predecessor earlier = roster.predecessor();
        return new Predecessor(
                roster.group(),
                roster.version(),
                roster.nodes().stream()
                        .filter(it -> it.nodeId() != standbyId)
                        .map(Member::listing)
                        .toList(),
                returning == null ? null : returning.listing(),
                earlier == null ? List.of() : earlier.groups().limit(MAX_EARLIER_GROUPS).toList());
    }
}
