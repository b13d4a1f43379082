// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.replication;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.partition.Replicas.Key;
import io.mortise.kernel.partition.core.Replication.Range;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The point from which a node applies entries after a restart.
 *
 * @param ranges the offsets of each partition that has any, at or after that point; not copied
 * @param copied true if it is another node's, so that this node's Raft log need not reach it
 */
record Checkpoint(Progress progress, Map<Key, Range> ranges, boolean copied) {
    private static final int RANGE_BYTES = Operations.KEY_BYTES + 2 * Long.BYTES;

    static final Checkpoint NONE = new Checkpoint(Progress.NONE, Map.of(), false);

    Range range(Key key) {
        return ranges.getOrDefault(key, Range.EMPTY);
    }

    byte[] encode() {
        ByteBuffer target =
                ByteBuffer.allocate(
                        4 * Long.BYTES + ranges.size() * RANGE_BYTES + (copied ? 1 : 0));
        target.putLong(progress.position().term()).putLong(progress.position().index());
        target.putLong(progress.nextSequence()).putLong(progress.orderStamp());
        ranges.forEach(
                (key, range) ->
                        Operations.putKey(target, key).putLong(range.start()).putLong(range.end()));
        if (copied) {
            target.put((byte) 1);
        }
        return target.array();
    }

    static Checkpoint decode(ByteBuffer source) {
        var position = new Position(source.getLong(), source.getLong());
        var progress = new Progress(position, source.getLong(), source.getLong());
        Map<Key, Range> ranges = new LinkedHashMap<>();
        while (source.remaining() >= RANGE_BYTES) {
            ranges.put(Operations.getKey(source), new Range(source.getLong(), source.getLong()));
        }
        return new Checkpoint(progress, ranges, source.hasRemaining());
    }
}
