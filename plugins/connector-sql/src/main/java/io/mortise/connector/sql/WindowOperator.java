// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.connector.sql.OpenWindows.Outcome;
import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Aggregates in windows: assigns rows to them, and decides when they close. */
final class WindowOperator implements Operator {
    static final String LATE_RECORDS = "late_records";

    /** Further windows that are due wait for the next commit once this one has so much output. */
    private static final long MAX_CLOSING_BYTES = 8 << 20;

    /** A shorter backlog or open transaction does not restart the wait for the clock. */
    private static final long BRIEF_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A shorter pause of the input never lets the clock close a window, even without a grace. */
    private static final long MIN_QUIET_MILLIS = 1_000;

    /** The time that flushes and commits may add to the delay of a result. */
    private static final long COMMIT_MILLIS = 2_000;

    /** As milliseconds, this is in January 1970; as seconds, it is in 2001. */
    private static final long MIN_EPOCH_SECONDS = 1_000_000_000;

    private final TaskContext context;
    private final Clock clock;
    private final GroupQuery query;
    private final QueryState state;
    private final ResultWriter writer;
    private final Aggregation aggregation;
    private final OpenWindows windows;
    private final GroupResults results;
    private final PartitionTimes times;
    private final InputDelay inputDelay;
    private final long graceMillis;
    private final long futureMillis;

    /** A time that some partition had reached before the start, as the stored windows show. */
    private final long restoredMillis;

    private long watermarkMillis;
    private long savedWatermarkMillis;
    private boolean aggregatedSinceFlush;
    private long quietSinceNanos;
    private long lastCaughtUpNanos;
    private long previousFlushMillis;

    /** Adds the rows of one record to the windows, and sums up what happened to them. */
    private final class RecordRows implements Consumer<InputRow> {
        private long latestMillis = -1;
        private boolean counted;
        private boolean late;

        @Override
        public void accept(InputRow row) {
            long time = time(row, clock.wallMillis());
            Outcome outcome =
                    windows.add(StateKeys.group(query.groups(), row), time, row, watermarkMillis);
            latestMillis = Math.max(latestMillis, time);
            counted |= outcome == Outcome.COUNTED || outcome == Outcome.PARTLY_LATE;
            late |= outcome == Outcome.LATE || outcome == Outcome.PARTLY_LATE;
        }
    }

    WindowOperator(
            TaskContext context,
            Clock clock,
            GroupQuery query,
            QueryState state,
            Map<String, String> stored,
            ResultWriter writer,
            List<SinkPartition> partitions,
            ReconnectWait reconnect) {
        Settings settings = context.settings();
        this.context = context;
        this.clock = clock;
        this.query = query;
        this.state = state;
        this.writer = writer;
        this.aggregation = new Aggregation(context, query, state, stored);
        this.inputDelay = new InputDelay(context, stored);
        this.results =
                new GroupResults(
                        context,
                        query,
                        writer,
                        () -> List.of(InputDelay.header(resultDelayMillis())));
        this.graceMillis = QuerySettings.graceMillis(settings);
        this.futureMillis = QuerySettings.futureMillis(settings);
        this.windows =
                QuerySettings.hasSessions(settings)
                        ? new SessionWindows(settings, reconnect, aggregation, state)
                        : new FixedWindows(QuerySettings.window(settings), aggregation, state);
        stored.forEach(
                (key, value) -> {
                    if (StateKeys.isGroup(key)) {
                        windows.restore(key, JsonReader.parseArray(value));
                    }
                });
        this.times = new PartitionTimes(partitions, graceMillis, clock);
        this.restoredMillis =
                windows.isEmpty() ? 0 : Math.min(windows.newestMillis(), clock.wallMillis());
        watermarkMillis = Long.parseLong(stored.getOrDefault(StateKeys.WATERMARK, "0"));
        savedWatermarkMillis = watermarkMillis;
        quietSinceNanos = clock.nanoTime();
        lastCaughtUpNanos = quietSinceNanos;
        previousFlushMillis = clock.wallMillis();
    }

    @Override
    public Runnable prepare(SinkRecord record, long timestampMillis, RowReader rows) {
        var added = new RecordRows();
        aggregation.begin();
        rows.forEach(record, added);
        return added.latestMillis < 0 ? () -> {} : () -> complete(record, timestampMillis, added);
    }

    private void complete(SinkRecord record, long timestampMillis, RecordRows added) {
        if (added.late) {
            writer.emit(
                    new SourceRecord(
                            QuerySettings.lateTopic(context.settings()),
                            -1,
                            record.timestampMillis(),
                            record.key(),
                            record.value(),
                            query.input().copiedHeaders(record),
                            null));
            context.output().increment(LATE_RECORDS);
        }
        // Nothing rejects the record from here on. Its time is capped, so that one device
        // with a fast clock does not close the windows of all others.
        times.observe(record, Math.min(added.latestMillis, timestampMillis));
        inputDelay.observe(record);
        aggregation.accept();
        advance();
        while (state.isOverfull() && isDue(leadingMillis() - graceMillis)) {
            closeNext();
        }
        aggregatedSinceFlush |= added.counted;
    }

    /**
     * Advances the watermark with the slowest partition, as far as the windows before it are
     * closed.
     */
    private void advance() {
        long time = times.commonMillis() - graceMillis;
        if (time >= watermarkMillis && closeUntil(time)) {
            watermarkMillis = time;
        }
    }

    /**
     * Closes the windows that have ended by a time, and returns false if some of them must wait.
     */
    private boolean closeUntil(long timeMillis) {
        while (isDue(timeMillis)) {
            if (writer.pendingBytes() > MAX_CLOSING_BYTES) {
                return false;
            }
            closeNext();
        }
        return true;
    }

    private boolean isDue(long timeMillis) {
        return !windows.isEmpty() && windows.nextEndMillis(watermarkMillis) <= timeMillis;
    }

    private void closeNext() {
        watermarkMillis = Math.max(watermarkMillis, windows.closeNext(watermarkMillis, results));
    }

    /**
     * Lets the clock close windows if the task has been caught up and idle for the grace period.
     * That gives publishers time to reconnect after a failover. The time of the previous flush is
     * used, because only that is certain to precede the read that found no more records.
     */
    @Override
    public void flush() {
        Output output = context.output();
        times.expireWaits(output);
        advance();
        if (output.caughtUp()) {
            lastCaughtUpNanos = clock.nanoTime();
        }
        if (output.endOfInput()) {
            closeUntil(Long.MAX_VALUE);
        } else if (aggregatedSinceFlush || clock.nanoTime() - lastCaughtUpNanos > BRIEF_LAG_NANOS) {
            quietSinceNanos = clock.nanoTime();
        } else if (output.caughtUp()
                && TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - quietSinceNanos)
                        >= quietMillis()) {
            closeUntil(previousFlushMillis - Math.max(graceMillis, inputDelay.millis()));
        }
        inputDelay.save(!windows.isEmpty());
        aggregatedSinceFlush = false;
        previousFlushMillis = clock.wallMillis();
        if (state.isHalfFull() && !windows.isEmpty()) {
            output.prefer(laggards());
        }
        if (watermarkMillis != savedWatermarkMillis) {
            output.setState(StateKeys.WATERMARK, Long.toString(watermarkMillis));
            savedWatermarkMillis = watermarkMillis;
        }
    }

    /** Returns how long the input must pause before the clock closes a window. */
    private long quietMillis() {
        return Math.max(Math.max(graceMillis, inputDelay.millis()), MIN_QUIET_MILLIS);
    }

    /**
     * Returns the longest time between the end of a window and its result. A record just within the
     * grace does not close the window, but restarts the wait for the clock.
     */
    private long resultDelayMillis() {
        return graceMillis + inputDelay.millis() + quietMillis() + COMMIT_MILLIS;
    }

    /**
     * Returns the partitions that are in the older half of the open windows, and more than a window
     * and its grace behind. The merge by timestamp might not reach them before the state is full.
     */
    private List<SinkPartition> laggards() {
        long leading = leadingMillis();
        long middle =
                (windows.nextEndMillis(watermarkMillis) - windows.reachMillis() + leading) / 2;
        return times.before(Math.min(middle, leading - windows.reachMillis() - graceMillis));
    }

    /** Returns the time of the partition that is furthest ahead. */
    private long leadingMillis() {
        return Math.max(times.highestMillis(), restoredMillis);
    }

    private long time(InputRow row, long nowMillis) {
        long time = Casts.epochMillis(query.time().evaluate(row));
        if (time < 0) {
            throw new IllegalArgumentException("the record's time is before 1970");
        }
        if (time >= MIN_EPOCH_SECONDS
                && time <= (nowMillis + futureMillis) / 1_000
                && context.settings().has(QuerySettings.TIME)) {
            throw new IllegalArgumentException(
                    "the record's time "
                            + Instant.ofEpochMilli(time)
                            + " seems to be in epoch seconds, but "
                            + QuerySettings.TIME
                            + " must give milliseconds: multiply it by 1000");
        }
        if (time > nowMillis + futureMillis) {
            throw new IllegalArgumentException(
                    "the record's time "
                            + Instant.ofEpochMilli(time)
                            + " is further in the future than "
                            + QuerySettings.FUTURE
                            + " allows");
        }
        return time;
    }
}
