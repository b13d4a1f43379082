// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

import java.util.List;

/**
 * Drops Ratis' connections to members that do not answer. They have no keepalive, so after a cut in
 * the network they would wait for TCP's next retransmission, which can be minutes away. One thread
 * at a time calls {@link #dropSilent}.
 */
final class PeerConnections {
    private final RaftServer.Division division;
    private final long silenceMillis;
    private boolean hadLeader = true;

    /**
     * Creates the watcher of one server.
     *
     * @param silenceMillis the time without an answer after which a connection is dropped
     */
    PeerConnections(RaftServer.Division division, long silenceMillis) {
        this.division = division;
        this.silenceMillis = silenceMillis;
    }

    /** Call it at intervals of the silence. */
    void dropSilent() {
        DivisionInfo info = division.getInfo();
        boolean hasLeader = info.getLeaderId() != null;
        if (!hasLeader && !hadLeader) {
            dropAll();
        }
        hadLeader = hasLeader;
        for (ServerRpcProto follower :
                info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            if (follower.getLastRpcElapsedTimeMs() > silenceMillis) {
                drop(RaftPeerId.valueOf(follower.getId().getId()));
            }
        }
    }

    void dropAll() {
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            division.getRaftConf().getCurrentPeers(role).forEach(it -> drop(it.getId()));
        }
    }

    private void drop(RaftPeerId peer) {
        // An interrupted thread skips gRPC's graceful shutdown, which waits 6 s for a silent peer.
        boolean interrupted = Thread.interrupted();
        Thread.currentThread().interrupt();
        try {
            GuardedTransport.grpc(division.getRaftServer()).getProxies().resetProxy(peer);
        } finally {
            if (!interrupted) {
                Thread.interrupted();
            }
        }
    }
}
