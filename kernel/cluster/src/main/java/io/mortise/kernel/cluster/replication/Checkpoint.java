// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog;
import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;
import io.mortise.spi.TopicId;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The point from which a node applies entries after a restart.
 *
 * @param metadataVersion the version of the metadata at or after that point, or 0 if unknown
 * @param ranges the offsets of each partition that has any, at or after that point; not copied
 * @param copied true if it is another node's, so that this node's Raft log need not reach it
 */
record Checkpoint(Progress progress, long metadataVersion, Map<Key, Range> ranges, boolean copied) {
    private static final int RANGE_BYTES = Operations.KEY_BYTES + 2 * Long.BYTES;

    /** The metadata's version is stored as the end offset of this key, which no partition has. */
    private static final Key METADATA = new Key(new TopicId(new UUID(-1, -1)), -1);

    /** Likewise, a voter is a row with this number and its directory id in place of a topic id. */
    private static final long VOTER = -2;

    static final Checkpoint NONE = new Checkpoint(Progress.NONE, 0, Map.of(), false);

    Range range(Key key) {
        return ranges.getOrDefault(key, Range.EMPTY);
    }

    /** Starts a member's log with the entries after this checkpoint. */
    void resume(GroupLog log, GroupLog.Listener listener) throws IOException {
        if (copied) {
            log.skipTo(progress.position());
        }
        log.start(progress.position(), progress.voters(), listener);
    }

    byte[] encode() {
        ByteBuffer target =
                ByteBuffer.allocate(
                        4 * Long.BYTES
                                + (ranges.size() + 1 + progress.voters().size()) * RANGE_BYTES
                                + (copied ? 1 : 0));
        target.putLong(progress.position().term()).putLong(progress.position().index());
        target.putLong(progress.nextSequence()).putLong(progress.orderStamp());
        ranges.forEach(
                (key, range) ->
                        Operations.putKey(target, key).putLong(range.start()).putLong(range.end()));
        Operations.putKey(target, METADATA).putLong(0).putLong(metadataVersion);
        for (MemberId voter : progress.voters()) {
            var id =
                    new TopicId(
                            new UUID(VOTER, HexFormat.fromHexDigitsToLong(voter.directoryId())));
            Operations.putKey(target, new Key(id, voter.nodeId())).putLong(0).putLong(0);
        }
        if (copied) {
            target.put((byte) 1);
        }
        return target.array();
    }

    static Checkpoint decode(ByteBuffer source) {
        var position = new Position(source.getLong(), source.getLong());
        long nextSequence = source.getLong();
        long orderStamp = source.getLong();
        Map<Key, Range> ranges = new LinkedHashMap<>();
        Set<MemberId> voters = new HashSet<>();
        while (source.remaining() >= RANGE_BYTES) {
            Key key = Operations.getKey(source);
            var range = new Range(source.getLong(), source.getLong());
            UUID id = key.topic().uuid();
            if (id.getMostSignificantBits() == VOTER) {
                voters.add(
                        new MemberId(
                                key.partition(),
                                HexFormat.of().toHexDigits(id.getLeastSignificantBits())));
            } else {
                ranges.put(key, range);
            }
        }
        var progress = new Progress(position, nextSequence, orderStamp, Set.copyOf(voters));
        Range metadata = ranges.remove(METADATA);
        return new Checkpoint(
                progress, metadata == null ? 0 : metadata.end(), ranges, source.hasRemaining());
    }
}
