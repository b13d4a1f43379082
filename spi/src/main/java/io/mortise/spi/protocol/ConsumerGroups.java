// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Implemented by a {@link Protocol} whose clients consume in groups that store their own positions,
 * so that the administration can show the groups. Methods may be called from any thread and must
 * not block.
 */
@ConsumerType
public interface ConsumerGroups {
    /**
     * Returns the names of a tenant's groups in no particular order. While the groups are being
     * loaded, the stage waits or fails with {@code NOT_READY}, because a topic that no group reads
     * may be deleted.
     */
    CompletionStage<Collection<String>> groupNames(TenantId tenant);

    /**
     * Returns the current state of a group. The stage fails with a {@link
     * io.mortise.spi.RefusedException} if the group cannot be described.
     */
    CompletionStage<Group> group(TenantId tenant, String name);

    /**
     * Returns true if the protocol's users regard a group's unread records as the contents of a
     * queue. The backups in an object store then contain these records, also of topics that are not
     * tiered.
     *
     * @since 1.4
     */
    default boolean treatsTopicsAsQueues() {
        return false;
    }

    /**
     * A snapshot of a consumer group.
     *
     * @param state the protocol's name for the group's state
     * @param members the clients in the group
     * @param positions the positions at which the group resumes reading
     * @param starts the offsets at which its consumers began to read partitions in which it has no
     *     position, as far as the protocol knows them
     */
    record Group(
            String name,
            String state,
            List<Member> members,
            List<Position> positions,
            List<Position> starts) {
        public Group {
            members = List.copyOf(members);
            positions = List.copyOf(positions);
            starts = List.copyOf(starts);
        }

        /** Creates a group whose starts are unknown. */
        public Group(String name, String state, List<Member> members, List<Position> positions) {
            this(name, state, members, positions, List.of());
        }
    }

    /**
     * A client in a group.
     *
     * @param name the name that the client gave for itself
     * @param address the client's address
     * @param assignments the partitions that the client reads; empty if the broker does not know
     *     them
     */
    record Member(String name, String address, List<Assignment> assignments) {
        public Member {
            assignments = List.copyOf(assignments);
        }

        /** Creates a member whose assignments are unknown. */
        public Member(String name, String address) {
            this(name, address, List.of());
        }
    }

    /** A partition that is assigned to a member, with the name of its topic. */
    record Assignment(String topic, int partition) {}

    /**
     * The position at which a group resumes reading a partition.
     *
     * @param topic the name of the topic
     * @param offset the first offset that the group has not acknowledged
     * @param confirmedBeyond the number of later records that the group has acknowledged
     *     individually. They do not count towards its lag
     */
    record Position(String topic, int partition, long offset, long confirmedBeyond) {
        /** Creates the position of a group that acknowledges records in order. */
        public Position(String topic, int partition, long offset) {
            this(topic, partition, offset, 0);
        }
    }
}
