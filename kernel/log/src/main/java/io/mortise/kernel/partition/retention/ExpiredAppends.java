// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.retention;

import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.kernel.partition.settings.PartitionSettings;
import io.mortise.kernel.record.BatchFormat;
import io.netty.buffer.ByteBuf;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;

/**
 * Warns when a partition stores records that its retention will delete at once, as in a copy of
 * another cluster. It warns once for each value of {@code retention.ms}. Thread-safe.
 */
public final class ExpiredAppends {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiredAppends.class);

    /** A race between appending threads only repeats the warning. */
    private volatile long warnedRetentionMillis = -1;

    /** Checks the first batch of an append, which may be a stub. */
    public void check(PartitionInfo log, ByteBuf batches, long nowMillis) {
        PartitionSettings settings = log.settings();
        long retentionMillis = settings.retentionMillis();
        long timestamp = BatchFormat.maxTimestamp(batches, batches.readerIndex());
        if (retentionMillis > 0
                && timestamp >= 0
                && nowMillis - timestamp > retentionMillis
                && retentionMillis != warnedRetentionMillis
                && settings.delete()
                && settings.linkOwner() == null
                && !settings.logAppendTime()
                && !log.topic().internal()) {
            warnedRetentionMillis = retentionMillis;
            LOG.warn(
                    "{} stores records with the timestamp {}, which is older than its retention.ms"
                            + " of {}, so they may be deleted at once. To keep such records, raise"
                            + " retention.ms and write them again",
                    log.label(),
                    Instant.ofEpochMilli(timestamp),
                    retentionMillis);
        }
    }
}
