// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What a {@link Protocol} also implements whose clients read in groups that keep positions of their
 * own, so that the administration can show them. Any thread; nothing here blocks.
 */
@ConsumerType
public interface ConsumerGroups {
    /** Names of a tenant's groups, in no order; empty while they are being loaded. */
    CompletionStage<Collection<String>> groupNames(TenantId tenant);

    /**
     * The group of that name as it is now; fails with a {@link io.mortise.spi.RefusedException}.
     */
    CompletionStage<Group> group(TenantId tenant, String name);

    /**
     * A group.
     *
     * @param state as the protocol calls it
     * @param members clients in it
     * @param positions where it reads on
     */
    record Group(String name, String state, List<Member> members, List<Position> positions) {
        public Group {
            members = List.copyOf(members);
            positions = List.copyOf(positions);
        }
    }

    /**
     * A client in a group.
     *
     * @param name as the client calls itself
     * @param address of the client
     * @param assignments the partitions that it reads; empty if the broker does not know them
     */
    record Member(String name, String address, List<Assignment> assignments) {
        public Member {
            assignments = List.copyOf(assignments);
        }

        /** A member whose assignments are unknown. */
        public Member(String name, String address) {
            this(name, address, List.of());
        }
    }

    /** A partition that is assigned to a member, with the name of its topic. */
    record Assignment(String topic, int partition) {}

    /**
     * Where a group reads on in a partition.
     *
     * @param topic name of the topic
     * @param offset the first that it has not confirmed
     * @param confirmedBeyond the number of later records that it has confirmed one by one; they are
     *     not part of its lag
     */
    record Position(String topic, int partition, long offset, long confirmedBeyond) {
        /** The position of a group that confirms records in order. */
        public Position(String topic, int partition, long offset) {
            this(topic, partition, offset, 0);
        }
    }
}
