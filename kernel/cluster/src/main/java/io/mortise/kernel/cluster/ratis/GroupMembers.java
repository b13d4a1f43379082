// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.cluster.member.Membership;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The members as a Ratis server needs them. Thread-safe.
 *
 * @param wanted supplies the current members with their addresses, including the standbys and those
 *     that are not voters yet
 */
public record GroupMembers(Set<MemberId> founders, Member self, Supplier<List<Member>> wanted) {
    public GroupMembers {
        founders = Set.copyOf(founders);
    }

    RaftGroupId groupId() {
        return RaftGroupId.valueOf(MemberId.groupOf(founders));
    }

    RaftPeerId selfId() {
        return raftId(self.id());
    }

    static RaftPeerId raftId(MemberId id) {
        return RaftPeerId.valueOf(id.toString());
    }

    static MemberId id(RaftPeerId raftId) {
        return MemberId.parse(raftId.toString());
    }

    /** Returns the members that are known to vote and to stay, apart from this one. */
    List<MemberId> otherVoters() {
        return wanted.get().stream()
                .filter(it -> it.membership() == Membership.VOTER && it.nodeId() != self.nodeId())
                .map(Member::id)
                .toList();
    }

    /** Returns the standbys, which Ratis calls listeners. */
    List<RaftPeer> listeners() {
        return wanted.get().stream()
                .filter(it -> it.membership() == Membership.STANDBY)
                .map(
                        it ->
                                RaftPeer.newBuilder()
                                        .setId(raftId(it.id()))
                                        .setAddress(it.address())
                                        .setStartupRole(RaftPeerRole.LISTENER)
                                        .build())
                .toList();
    }

    /**
     * Ratis needs an address even for a removed member. This server refuses the requests for it.
     */
    List<RaftPeer> peers(Collection<MemberId> ids) {
        return ids.stream()
                .map(
                        id ->
                                withCurrentAddress(
                                        RaftPeer.newBuilder()
                                                .setId(raftId(id))
                                                .setAddress(self.address())
                                                .build()))
                .toList();
    }

    /** Replaces the address from Ratis' log, which may be outdated. */
    RaftPeer withCurrentAddress(RaftPeer peer) {
        int nodeId = id(peer.getId()).nodeId();
        return wanted.get().stream()
                .filter(it -> it.nodeId() == nodeId)
                .findFirst()
                .map(it -> RaftPeer.newBuilder(peer).setAddress(it.address()).build())
                .orElse(peer);
    }
}
