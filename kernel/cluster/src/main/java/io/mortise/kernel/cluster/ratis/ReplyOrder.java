// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.protocol.RaftPeerId;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks which followers confirm entries first. A follower is spare if enough others to form a
 * majority had confirmed its last entry before it did. The followers that first confirmed the
 * newest entry are therefore never spare. Thread-safe.
 */
final class ReplyOrder {
    private record Reply(long matchIndex, boolean spare) {}

    private final Map<RaftPeerId, Reply> lastReplies = new HashMap<>();

    /**
     * Records a follower's progress, and returns true if it is spare.
     *
     * @param voters the number of voters, including the leader
     */
    synchronized boolean isSpare(RaftPeerId follower, long matchIndex, int voters) {
        Reply last = lastReplies.get(follower);
        if (last == null || last.matchIndex() != matchIndex) {
            lastReplies.remove(follower);
            int earlier = 0;
            for (Reply other : lastReplies.values()) {
                earlier += other.matchIndex() >= matchIndex ? 1 : 0;
            }
            last = new Reply(matchIndex, earlier >= Math.max(1, voters / 2));
            lastReplies.put(follower, last);
        }
        return last.spare();
    }
}
