// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.netty.util.internal.PlatformDependent;

import java.util.List;

/**
 * The memory and maintenance settings of this node's logs.
 *
 * @param ringBytes the memory that caches the newest batches of all partitions
 * @param unwrittenBytes the limit for sequenced but unwritten bytes, per engine and directory
 * @param snapshotBytes the number of appended bytes after which a partition's state is saved
 * @param producerExpirySeconds the idle time after which an idempotent producer's state expires
 * @param retentionCheckSeconds the interval between retention checks
 * @param compactionCheckSeconds the interval between compaction checks
 * @param compactionMapBytes the memory for the key map of one compaction
 * @param directories log directories in addition to the data directory, relative to the broker's
 *     home unless absolute
 */
public record LogsConfig(
        long ringBytes,
        long unwrittenBytes,
        long snapshotBytes,
        int producerExpirySeconds,
        int retentionCheckSeconds,
        int compactionCheckSeconds,
        long compactionMapBytes,
        List<String> directories) {
    /** The default settings. */
    public static final LogsConfig DEFAULT =
            new LogsConfig(64L << 20, 32L << 20, 16L << 20, 86_400, 30, 15, 24L << 20, List.of());

    private static final long UNSET = 0;
    private static final long MB = 1L << 20;
    private static final long MIN_UNWRITTEN = 64L << 10;
    private static final int DAY_SECONDS = 86_400;

    public LogsConfig {
        directories = List.copyOf(directories);
    }

    static LogsConfig read(Section section) throws ConfigException {
        long configuredRing = ring(section);
        long ring = configuredRing == UNSET ? defaultRing() : configuredRing;
        long unwritten =
                section.number(
                        "unwrittenBytes",
                        Math.min(ring / 2, DEFAULT.unwrittenBytes),
                        MIN_UNWRITTEN,
                        configuredRing == UNSET ? DEFAULT.ringBytes : ring);
        long snapshot = section.number("snapshotBytes", DEFAULT.snapshotBytes, MB, MB << 20);
        int expiry =
                section.integer(
                        "producerExpirySeconds",
                        DEFAULT.producerExpirySeconds,
                        60,
                        Integer.MAX_VALUE);
        int retention =
                section.integer(
                        "retentionCheckSeconds", DEFAULT.retentionCheckSeconds, 1, DAY_SECONDS);
        int compaction =
                section.integer(
                        "compactionCheckSeconds", DEFAULT.compactionCheckSeconds, 1, DAY_SECONDS);
        long map = section.number("compactionMapBytes", DEFAULT.compactionMapBytes, MB, MB << 10);
        List<String> directories = HomePath.list(section, "directories");
        section.done();
        return new LogsConfig(
                Math.max(ring, unwritten),
                unwritten,
                snapshot,
                expiry,
                retention,
                compaction,
                map,
                directories);
    }

    /** In a small JVM, the full default would leave no direct memory for connections. */
    private static long defaultRing() {
        return Math.clamp(PlatformDependent.maxDirectMemory() / 3, MB, DEFAULT.ringBytes);
    }

    /** Reads {@code ringBytes}. It is limited because connections also need direct memory. */
    private static long ring(Section section) throws ConfigException {
        long most = Math.max(DEFAULT.ringBytes, PlatformDependent.maxDirectMemory() / 2);
        long ring = section.number("ringBytes", UNSET, MB, Long.MAX_VALUE);
        if (ring > most) {
            throw section.fault(
                    "ringBytes",
                    "value '"
                            + ring
                            + "' is not allowed; allowed: up to "
                            + most
                            + ", half of the memory outside the heap that this JVM may use; raise"
                            + " -Xmx or -XX:MaxDirectMemorySize in MORTISE_JAVA_OPTS");
        }
        return ring;
    }
}
