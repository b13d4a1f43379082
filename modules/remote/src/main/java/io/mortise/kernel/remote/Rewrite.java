// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * An upload of batches among which are stubs. Any node with the store can make it.
 *
 * @param start the start offset of the root with the manifest
 * @param version the version of the active node's metadata
 * @param epoch the epoch of its claim
 * @param batches they stand for the offsets from {@code from} to {@code to} (exclusive)
 */
public record Rewrite(
        PartitionKey partition,
        Manifest manifest,
        long start,
        long version,
        long epoch,
        long from,
        long to,
        ByteBuf batches) {
    /** The order of the bodies in a pack. */
    public static final Comparator<PartitionKey> PACK_ORDER =
            Comparator.comparing((PartitionKey it) -> it.topic().uuid())
                    .thenComparingInt(PartitionKey::index);

    /** The number of partitions that one node writes at a time for a request. */
    static final int PARALLEL = 16;

    /** Reads the bodies of several rewrites together. Blocks. */
    static List<JoinedBatches> join(RemoteAccess access, List<Rewrite> rewrites) {
        List<JoinedBatches> joined =
                rewrites.stream().map(it -> new JoinedBatches(it.batches)).toList();
        Map<Integer, IOException> failures =
                access.packs.fill(joined.stream().flatMap(it -> it.slots.stream()).toList());
        joined.forEach(it -> it.noteFailures(failures));
        return joined;
    }

    /** Writes the objects. With {@code lost}, it omits the bodies that may be given up. Blocks. */
    RemoteLog.Revision upload(RemoteAccess access, JoinedBatches joined, @Nullable LostRecords lost)
            throws IOException {
        String folder = StoreKeys.ofPartition(partition.topic(), partition.index());
        joined.requireAnswers();
        if (!joined.lost().isEmpty()) {
            joined.recover(new UploadedBodies(access, folder));
        }
        joined.requireAllExcept(pack -> lost != null && lost.covers(pack));
        if (!joined.lost().isEmpty()) {
            access.requireClaim(); // A store that has just been unmounted lacks every pack.
        }
        return access.tier()
                .log(folder, manifest, start, version)
                .replace(from, to, joined.skippingLost(), epoch);
    }
}
