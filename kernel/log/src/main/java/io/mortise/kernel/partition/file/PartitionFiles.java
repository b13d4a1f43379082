// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.file;

import io.mortise.kernel.directory.SmallFile;
import io.mortise.spi.LogId;
import io.mortise.spi.runtime.FileLayer;

/**
 * Names the small state files of a partition: {@code <folder>/<topic id>-<partition>} plus a
 * suffix. The folder is a hash of the topic id and partition, from 0 to 15, which spreads the files
 * over several folders. The hash must never change, because existing files are located by it.
 */
public final class PartitionFiles {
    private PartitionFiles() {}

    public static SmallFile file(
            FileLayer states, LogId id, String ending, int magic, int version) {
        String name = id.topicId() + "-" + id.partition() + ending;
        return new SmallFile(states, Integer.toString(folder(id)), name, magic, version);
    }

    private static int folder(LogId id) {
        long hash = id.topicId().uuid().getMostSignificantBits() * 0x9E3779B97F4A7C15L;
        hash = mixed(hash ^ id.topicId().uuid().getLeastSignificantBits()) + id.partition();
        return (int) (mixed(hash) >>> 60);
    }

    /** The finaliser of MurmurHash3. */
    private static long mixed(long hash) {
        long mixed = (hash ^ (hash >>> 33)) * 0xFF51AFD7ED558CCDL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xC4CEB9FE1A85EC53L;
        return mixed ^ (mixed >>> 33);
    }
}
