// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.group;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A node together with one data directory. A node with a new disk is a different member.
 *
 * @param directoryId the random identity of the directory, as 16 hexadecimal digits
 */
public record MemberId(int nodeId, String directoryId) {
    /** Parses the result of {@link #toString}. */
    public static MemberId parse(String text) {
        int hyphen = text.indexOf('-');
        return new MemberId(
                Integer.parseInt(text.substring(0, hyphen)), text.substring(hyphen + 1));
    }

    /** Returns the id of the group that these members have founded. It never changes. */
    public static UUID groupOf(Set<MemberId> founders) {
        String ids =
                founders.stream().map(MemberId::toString).sorted().collect(Collectors.joining(","));
        return UUID.nameUUIDFromBytes(ids.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the member's id in the Raft group. */
    @Override
    public String toString() {
        return nodeId + "-" + directoryId;
    }
}
