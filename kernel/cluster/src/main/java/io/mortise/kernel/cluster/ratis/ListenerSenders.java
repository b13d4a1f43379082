// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;

import java.lang.reflect.Method;

/**
 * Keeps a leader from waiting for its listeners. Ratis adds a listener only once it is a few
 * entries behind, which a distant one never is under load. It also goes on treating the listener as
 * new, so that an absent one would fail every later addition of a voter, and lose its sender.
 */
final class ListenerSenders {
    private ListenerSenders() {}

    /**
     * Marks a listener as caught up. Call it for each new sender.
     *
     * @return false if the follower is no listener
     */
    static boolean prepare(
            RaftServer.Division division,
            LeaderState leader,
            FollowerInfo follower,
            GroupMembers members) {
        if (division.getRaftConf().getPeer(follower.getId(), RaftPeerRole.LISTENER) == null
                && !members.listeners().contains(follower.getPeer())) {
            return false;
        }
        if (leader.isFollowerBootstrapping(follower)) {
            // For a new follower, this schedules the check that completes the addition.
            leader.onFollowerSuccessAppendEntries(follower);
            try {
                Method catchUp = follower.getClass().getDeclaredMethod("catchUp");
                catchUp.setAccessible(true);
                catchUp.invoke(follower);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("this version of Ratis is not supported", e);
            }
        }
        return true;
    }
}
