// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.config.ClusterConfig;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** The journal groups as the admin API shows them. Thread-safe. */
public final class JournalGroups {
    /**
     * A group's last report. Only the active node has reports; on other nodes, the nullable
     * components are null unless the group is draining.
     *
     * @param state {@code ready}, {@code full}, {@code unavailable}, {@code draining} or {@code
     *     removed}
     * @param leader the id of its leader, or null if it has none
     * @param bytes the size of its packs, of which each node has a copy
     * @param writtenBytes the size of the packs that its leader has taken since its election
     * @param sparedBytes the size of the packs that only a recent start of the members keeps
     * @param commitMillis the duration of its recent commits, or null if there are none
     * @param reason why it is not ready or is slow, or why its drain does not proceed
     */
    public record Status(
            int id,
            @Nullable String state,
            @Nullable Integer leader,
            @Nullable Long bytes,
            @Nullable Long writtenBytes,
            @Nullable Long sparedBytes,
            @Nullable Long commitMillis,
            @Nullable String reason,
            List<Node> members) {}

    /** A journal node. {@code inSync} is null if its group has no leader that reports. */
    public record Node(int id, String address, @Nullable Boolean inSync) {}

    private final Metadata metadata;
    private volatile Function<JournalGroup, Status> describer = JournalGroups::withoutReport;

    JournalGroups(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Sets the source of the status on the active node. It must not block. */
    public void describeWith(Function<JournalGroup, Status> source) {
        describer = source;
    }

    public List<Status> status() {
        return JournalGroup.present(metadata.image()).stream().map(describer).toList();
    }

    private static Status withoutReport(JournalGroup group) {
        return new Status(
                group.id(),
                group.isActive() ? null : "draining",
                null,
                null,
                null,
                null,
                null,
                null,
                nodes(group, null));
    }

    /** Describes the nodes of a group, of which some are known to be in sync. */
    public static List<Node> nodes(JournalGroup group, @Nullable Set<Integer> inSync) {
        return group.nodes().stream()
                .map(
                        it ->
                                new Node(
                                        it.id(),
                                        ClusterConfig.address(it.host(), it.port()),
                                        inSync == null ? null : inSync.contains(it.id())))
                .toList();
    }
}
