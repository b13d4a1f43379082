// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs a query with windows: assigns records to them, and decides when they close. */
final class WindowTask extends RecordProcessor {
    static final String LATE_RECORDS = "late_records";
    static final String DISCARDED_VALUES = "discarded_values";

    /** A shorter backlog or open transaction does not restart the wait for the clock. */
    private static final long BRIEF_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A shorter pause of the input never lets the clock close a window, even without a grace. */
    private static final long MIN_QUIET_MILLIS = 1_000;

    /** As milliseconds, this is in January 1970; as seconds, it is in 2001. */
    private static final long MIN_EPOCH_SECONDS = 1_000_000_000;

    private final TaskContext context;
    private final Clock clock;
    private final WindowQuery query;
    private final WindowSpec spec;
    private final WindowResults results;
    private final String lateTopic;

    /** Null while the task is stopped. */
    private @Nullable WindowState state;

    private @Nullable PartitionTimes partitionTimes;

    /** A time that some partition had reached before the start, as the stored windows show. */
    private long restoredMillis;

    private boolean aggregatedSinceFlush;
    private long quietSinceNanos;
    private long lastCaughtUpNanos;
    private long previousFlushMillis;

    WindowTask(TaskContext context, Clock clock) {
        super(context);
        this.context = context;
        this.clock = clock;
        this.query = new QueryPlanner(context.settings()).windowed();
        this.spec = QuerySettings.window(context.settings());
        this.results = new WindowResults(context, query);
        this.lateTopic = QuerySettings.lateTopic(context.settings());
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
        state = new WindowState(spec, query.aggregates(), context.output());
        partitionTimes = new PartitionTimes(partitions, spec.graceMillis(), clock);
        restoredMillis = Math.min(state.lastStartMillis(), clock.wallMillis());
        quietSinceNanos = clock.nanoTime();
        lastCaughtUpNanos = quietSinceNanos;
        previousFlushMillis = clock.wallMillis();
        return Map.of();
    }

    @Override
    protected void process(SinkRecord record) {
        var row = new InputRow(record, query.fields());
        if (!Values.isTrue(query.where().evaluate(row))) {
            return;
        }
        WindowState windows = requireNonNull(state);
        long now = clock.wallMillis();
        long time = time(row, now);
        List<Aggregate.Partial> displaced = new ArrayList<>();
        List<WindowState.Update> updates =
                windows.prepare(
                        time, groupValues(row), inputs(row), RecordPlace.of(record), displaced);
        if (windows.isLate(time)) {
            context.output()
                    .emit(
                            new SourceRecord(
                                    lateTopic,
                                    -1,
                                    record.timestampMillis(),
                                    record.key(),
                                    record.value(),
                                    record.headers(),
                                    null));
            context.output().increment(LATE_RECORDS);
        }
        // Nothing rejects the record from here on. Its time is capped, so that one device
        // with a fast clock does not close the windows of all others.
        long cap = record.timestampMillis() < 0 ? now : Math.min(now, record.timestampMillis());
        PartitionTimes times = requireNonNull(partitionTimes);
        times.observe(record, Math.min(time, cap));
        for (Aggregate.Partial partial : displaced) {
            discard(partial);
        }
        windows.apply(updates);
        windows.advance(times.commonMillis() - spec.graceMillis(), results);
        windows.enforceLimit(leadingMillis(times) - spec.graceMillis(), results);
        aggregatedSinceFlush |= !updates.isEmpty();
    }

    /** Applies the error policy to a value whose record was accepted, and may be committed. */
    private void discard(Aggregate.Partial partial) {
        if (!QuerySettings.isTolerant(context.settings())) {
            throw new IllegalStateException(
                    RecordPlace.describe(partial.number())
                            + " gave min or max a "
                            + Values.type(partial.value())
                            + ", which cannot be compared with the later values of its group"
                            + " (errors.tolerance is none; set it to all to discard that value)");
        }
        context.output().increment(DISCARDED_VALUES);
    }

    /**
     * Lets the clock close windows if the task has been caught up and idle for the grace period.
     * That gives publishers time to reconnect after a failover. The time of the previous flush is
     * used, because only that is certain to precede the read that found no more records.
     */
    @Override
    public @Nullable Map<SinkPartition, Long> flush() {
        WindowState windows = requireNonNull(state);
        Output output = context.output();
        PartitionTimes times = requireNonNull(partitionTimes);
        times.expireWaits(output);
        windows.advance(times.commonMillis() - spec.graceMillis(), results);
        if (output.caughtUp()) {
            lastCaughtUpNanos = clock.nanoTime();
        }
        if (output.endOfInput()) {
            windows.closeUntil(Long.MAX_VALUE, results);
        } else if (aggregatedSinceFlush || clock.nanoTime() - lastCaughtUpNanos > BRIEF_LAG_NANOS) {
            quietSinceNanos = clock.nanoTime();
        } else if (output.caughtUp()
                && TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - quietSinceNanos)
                        >= Math.max(spec.graceMillis(), MIN_QUIET_MILLIS)) {
            windows.closeUntil(previousFlushMillis - spec.graceMillis(), results);
        }
        aggregatedSinceFlush = false;
        previousFlushMillis = clock.wallMillis();
        if (windows.isHalfFull()) {
            output.prefer(laggards(windows, times));
        }
        windows.save();
        return null;
    }

    /**
     * Returns the partitions that are in the older half of the open windows, and more than a window
     * and its grace behind. The merge by timestamp might not reach them before the state is full.
     */
    private List<SinkPartition> laggards(WindowState windows, PartitionTimes times) {
        long leading = leadingMillis(times);
        long middle = (windows.firstStartMillis() + leading) / 2;
        return times.before(Math.min(middle, leading - spec.sizeMillis() - spec.graceMillis()));
    }

    /** Returns the time of the partition that is furthest ahead. */
    private long leadingMillis(PartitionTimes times) {
        return Math.max(times.highestMillis(), restoredMillis);
    }

    @Override
    public void stop() {
        state = null;
        partitionTimes = null;
    }

    private long time(InputRow row, long nowMillis) {
        long time = Casts.epochMillis(query.time().evaluate(row));
        if (time < 0) {
            throw new IllegalArgumentException("the record's time is before 1970");
        }
        if (time >= MIN_EPOCH_SECONDS
                && time <= (nowMillis + spec.futureMillis()) / 1_000
                && context.settings().has(QuerySettings.TIME)) {
            throw new IllegalArgumentException(
                    "the record's time "
                            + Instant.ofEpochMilli(time)
                            + " seems to be in epoch seconds, but "
                            + QuerySettings.TIME
                            + " must give milliseconds: multiply it by 1000");
        }
        if (time > nowMillis + spec.futureMillis()) {
            throw new IllegalArgumentException(
                    "the record's time "
                            + Instant.ofEpochMilli(time)
                            + " is further in the future than "
                            + QuerySettings.FUTURE
                            + " allows");
        }
        return time;
    }

    private List<?> groupValues(InputRow row) {
        List<@Nullable Object> values = new ArrayList<>(query.groups().size());
        for (Evaluator<InputRow> group : query.groups()) {
            Object value = group.evaluate(row);
            values.add(value == null ? null : Values.normalized(Values.scalar(value)));
        }
        return values;
    }

    private List<?> inputs(InputRow row) {
        List<@Nullable Object> values = new ArrayList<>(query.arguments().size());
        for (Evaluator<InputRow> argument : query.arguments()) {
            values.add(argument.evaluate(row));
        }
        return values;
    }
}
