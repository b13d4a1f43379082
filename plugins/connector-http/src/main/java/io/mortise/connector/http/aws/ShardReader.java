// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import io.mortise.connector.http.aws.KinesisStream.Entry;
import io.mortise.connector.http.aws.KinesisStream.Page;
import io.mortise.connector.http.aws.KinesisStream.Shard;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reads one shard, within the rate that Kinesis allows.
 *
 * <p>Kinesis does not report deleted records: an iterator that retention has overtaken continues at
 * the oldest record, and sequence numbers are not consecutive. So the position includes a time up
 * to which the shard has been read. Nothing unread can have expired while that time is within the
 * retention period, or while the last record that was read still exists. Otherwise the reader
 * reports a gap, although the shard may have had no records in it.
 */
final class ShardReader {
    /** All readers of a shard share five reads a second. */
    private static final long BUSY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long IDLE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The result of a read.
     *
     * @param overtaken true if records before the entries may have expired unread
     */
    record Result(List<Entry> entries, boolean overtaken) {}

    private final KinesisStream stream;
    private Shard shard;
    private ShardPosition position;
    private @Nullable String iterator;
    private long dueNanos;

    /** True after Kinesis has refused a read because of its rate or the iterator's age. */
    private boolean refused;

    ShardReader(KinesisStream stream, Shard shard, ShardPosition position, long nowNanos) {
        this.stream = stream;
        this.shard = shard;
        this.position = position;
        this.dueNanos = nowNanos;
    }

    Shard shard() {
        return shard;
    }

    void update(Shard listed) {
        shard = listed;
    }

    /** Returns the position after everything that {@link #read} has returned. */
    ShardPosition position() {
        return position;
    }

    boolean isDue(long nowNanos) {
        return !position.isEnd() && nowNanos - dueNanos >= 0;
    }

    /** Reads the next records. A second refusal in a row is thrown, so that the status shows it. */
    Result read(long retentionMillis, long nowNanos) throws Exception {
        dueNanos = nowNanos + IDLE_PAUSE_NANOS;
        try {
            Page page =
                    stream.read(
                            iterator == null
                                    ? stream.iteratorAfter(shard.id(), position.sequence())
                                    : iterator);
            boolean overtaken = isOvertaken(page.timeMillis() - retentionMillis);
            advance(page, overtaken);
            if (!page.entries().isEmpty() || page.behindMillis() > 0) {
                dueNanos = nowNanos + BUSY_PAUSE_NANOS;
            }
            refused = false;
            return new Result(page.entries(), overtaken);
        } catch (AwsClient.ServiceException failed) {
            boolean expired = failed.type().equals("ExpiredIteratorException");
            if (refused
                    || !(expired
                            || failed.type().equals("ProvisionedThroughputExceededException"))) {
                throw failed;
            }
            refused = true;
            if (expired) {
                iterator = null;
            }
            return new Result(List.of(), false);
        }
    }

    /** Must be called after the read, because retention can advance at any time before it. */
    private boolean isOvertaken(long horizonMillis) throws Exception {
        return position.readUntilMillis() < horizonMillis
                && (position.sequence().isEmpty()
                        || !stream.contains(shard.id(), position.sequence()));
    }

    private void advance(Page page, boolean overtaken) {
        iterator = page.next();
        if (iterator == null) {
            position = ShardPosition.END;
        } else if (!page.entries().isEmpty()) {
            Entry last = page.entries().getLast();
            position = new ShardPosition(last.sequence(), last.arrivalMillis());
        } else if (overtaken) {
            position = new ShardPosition(position.sequence(), page.timeMillis()); // reported once
        } else if (!shard.closed() && page.behindMillis() >= 0) {
            long reached = page.timeMillis() - page.behindMillis();
            position =
                    new ShardPosition(
                            position.sequence(), Math.max(position.readUntilMillis(), reached));
        }
    }
}
