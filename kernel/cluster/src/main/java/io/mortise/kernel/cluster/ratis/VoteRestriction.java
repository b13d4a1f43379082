// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.spi.runtime.FileLayer;

import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Keeps a member that has lost the end of its log from electing a leader without those entries.
 *
 * <p>The member cannot know whether it had confirmed them. If one of them was committed, the leader
 * that committed it has it too. A candidate, which may be this member, therefore has all committed
 * entries if its log is as up to date as that of every other member. The same holds if it has an
 * entry of a term after the loss, because that term's leader had them.
 *
 * <p>The restriction is stored, and ends when this member has committed all that a leader had after
 * the loss. One thread at a time calls {@link #update}; the queries are thread-safe.
 */
final class VoteRestriction {
    private static final Logger LOG = LoggerFactory.getLogger(VoteRestriction.class);
    private static final int MAGIC = 0x4D435452;
    private static final int VERSION = 1;

    private final SmallFile marker;

    private final Map<RaftPeerId, TermIndex> lastEntries = new ConcurrentHashMap<>();
    private volatile boolean active;

    /** True if {@link #lastEntries} has all other voters. */
    private volatile boolean allAnswered;

    /** No lost entry has a later term than this. */
    private volatile long lostTerm = Long.MAX_VALUE;

    /** The last entry of the current leader when it was first asked. */
    private @Nullable TermIndex target;

    VoteRestriction(FileLayer files) {
        this.marker = new SmallFile(files, "", "truncated", MAGIC, VERSION);
    }

    /** Stores the restriction. Call it before any entry is removed. */
    void impose() throws IOException {
        marker.write(new byte[0]);
    }

    /** Reads the stored state, before Ratis starts with the given term. */
    void load(long term) throws IOException {
        active = marker.exists();
        lostTerm = term;
    }

    boolean isActive() {
        return active;
    }

    /** Returns true if this member may help to elect a candidate with this last entry. */
    boolean allows(TermIndex last) {
        return !active
                || last.getTerm() > lostTerm
                || (allAnswered
                        && lastEntries.values().stream().allMatch(it -> it.compareTo(last) <= 0));
    }

    /**
     * Asks the other members for their last entries, and ends the restriction. May block.
     *
     * @param knownVoters includes any voter whose addition was among the lost entries
     */
    void update(RaftServer.Division division, RaftServerRpc peers, List<RaftPeer> knownVoters)
            throws IOException {
        if (!active) {
            return;
        }
        if (!marker.exists()) {
            active = false;
            LOG.warn(
                    "An operator has deleted the file cluster/{}, so this node votes although its"
                            + " Raft log may lack entries",
                    marker.path());
            return;
        }
        long term = division.getInfo().getCurrentTerm();
        RaftPeerId leader = division.getInfo().getLeaderId();
        if (leader == null) {
            peers.addRaftPeers(knownVoters);
            List<RaftPeerId> others =
                    Stream.concat(
                                    division.getRaftConf().getCurrentPeers().stream(),
                                    knownVoters.stream())
                            .map(RaftPeer::getId)
                            .filter(it -> !it.equals(division.getId()))
                            .distinct()
                            .toList();
            for (RaftPeerId peer : others) {
                TermIndex last = lastEntry(division, peers, peer);
                if (last != null) {
                    lastEntries.put(peer, last);
                }
            }
            allAnswered = lastEntries.keySet().containsAll(others);
        } else if (target == null || target.getTerm() != term) {
            target =
                    leader.equals(division.getId())
                            ? division.getRaftLog().getLastEntryTermIndex()
                            : lastEntry(division, peers, leader);
        } else if (division.getRaftLog().getLastCommittedIndex() >= target.getIndex()) {
            marker.delete();
            active = false;
            LOG.info("The Raft log is complete again, so this node takes part in all elections");
        }
    }

    /** Returns a member's last entry, or null if it does not answer. A pre-vote has no effect. */
    private static @Nullable TermIndex lastEntry(
            RaftServer.Division division, RaftServerProtocol peers, RaftPeerId peer) {
        var request =
                RequestVoteRequestProto.newBuilder()
                        .setPreVote(true)
                        .setServerRequest(ElectionTimer.header(division, division.getId(), peer))
                        .build();
        try {
            return TermIndex.valueOf(peers.requestVote(request).getLastEntry());
        } catch (IOException | RuntimeException e) {
            LOG.debug("Member {} does not report its last entry", peer, e);
            return null;
        }
    }
}
