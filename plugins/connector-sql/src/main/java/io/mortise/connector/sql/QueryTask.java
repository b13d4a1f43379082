// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RecordProcessor;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * Runs a query: passes each record to its {@link Operator}, and keeps the state within its limit.
 */
final class QueryTask extends RecordProcessor {
    static final String DISCARDED_VALUES = "discarded_values";

    /** A batch is split at this much output, well before the broker's limit on one commit. */
    private static final long MAX_BATCH_BYTES = 40 << 20;

    private final TaskContext context;
    private final Clock clock;
    private final Query query;
    private final ReconnectWait reconnect;

    /** Null while the task is stopped. */
    private @Nullable Pipeline pipeline;

    /** The highest timestamp since the start, capped by the broker's clock. */
    private long highestMillis;

    private record Pipeline(
            QueryState state,
            KeyHistory history,
            RowReader rows,
            Operator operator,
            ResultWriter writer) {}

    QueryTask(TaskContext context, Clock clock) {
        super(context);
        this.context = context;
        this.clock = clock;
        this.query = QueryPlanner.plan(context);
        this.reconnect = new ReconnectWait(context.settings(), clock);
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
        stop();
        Settings settings = context.settings();
        var state = new QueryState(context);
        Map<String, String> stored = context.output().state();
        var writer = new ResultWriter(context.output());
        var history =
                new KeyHistory(
                        query.input().historyCalls(),
                        new KeyedEntries(
                                state,
                                clock,
                                QuerySettings.ttlMillis(settings),
                                stored,
                                StateKeys.HISTORY_PREFIX));
        // Its entries count towards the limit even if an edit has left them unused.
        var forgotten = new ForgottenRows(state, stored);
        Operator operator =
                switch (query) {
                    case SelectQuery select -> new SelectOperator(context, select, writer);
                    case GroupQuery grouped when QuerySettings.isWindowed(settings) ->
                            new WindowOperator(
                                    context,
                                    clock,
                                    grouped,
                                    state,
                                    stored,
                                    writer,
                                    partitions,
                                    reconnect);
                    case GroupQuery grouped ->
                            new RunningOperator(
                                    context, clock, grouped, state, stored, writer, forgotten);
                };
        pipeline =
                new Pipeline(
                        state, history, new RowReader(query.input(), history), operator, writer);
        return Map.of();
    }

    @Override
    protected void process(SinkRecord record) throws Exception {
        Pipeline running = requireNonNull(pipeline);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (running.writer().pendingBytes() > MAX_BATCH_BYTES && multipliesInput()) {
            throw new PartialWriteException(
                    record,
                    new IllegalStateException(
                            "a batch is split because its results exceed "
                                    + (MAX_BATCH_BYTES >> 20)
                                    + " MB; a lower batch.max.records avoids this pause"));
        }
        reconnect.markActive();
        long now = clock.wallMillis();
        long timestamp =
                record.timestampMillis() < 0 ? now : Math.min(now, record.timestampMillis());
        try {
            prepareOrRecover(running, record, timestamp).run();
        } catch (IllegalArgumentException e) {
            running.state().rollback();
            throw e;
        }
        running.history().accept();
        highestMillis = Math.max(highestMillis, timestamp);
        running.state().reserveHeap();
        if (running.state().isOverfull()) {
            expire(running);
            if (running.state().isOverfull()) {
                throw running.state()
                        .overflow(
                                QuerySettings.isKeyed(context.settings(), query)
                                        ? "forget idle keys sooner with " + QuerySettings.TTL
                                        : "use fewer groups, aggregates or overlapping windows, or"
                                                + " a shorter grace");
            }
        }
    }

    /**
     * A rejected record replaces nothing, so one bad value in {@code lag} would reject all later
     * records of its key. If a record fails only with that value, the error policy applies to the
     * value instead.
     */
    private Runnable prepareOrRecover(Pipeline running, SinkRecord record, long timestampMillis) {
        try {
            return prepare(running, record, timestampMillis, KeyHistory.Mode.STORED);
        } catch (IllegalArgumentException e) {
            if (!running.history().usedLag()) {
                throw e;
            }
            running.state().rollback();
            prepare(running, record, timestampMillis, KeyHistory.Mode.PROBE);
            running.state().rollback();
            if (!QuerySettings.isTolerant(context.settings())) {
                throw new IllegalArgumentException(
                        e.getMessage()
                                + "; the cause is a value of lag, from an earlier record of this"
                                + " key",
                        e);
            }
            Runnable completion =
                    prepare(running, record, timestampMillis, KeyHistory.Mode.DISCARD);
            return () -> {
                completion.run();
                context.output().increment(DISCARDED_VALUES);
            };
        }
    }

    private static Runnable prepare(
            Pipeline running, SinkRecord record, long timestampMillis, KeyHistory.Mode mode) {
        running.state().begin();
        running.history().begin(timestampMillis, mode);
        return running.operator().prepare(record, timestampMillis, running.rows());
    }

    private boolean multipliesInput() {
        return !query.input().arrays().isEmpty() || !query.tables().isEmpty();
    }

    private void expire(Pipeline running) {
        running.history().expire(highestMillis);
        running.operator().expire(highestMillis);
    }

    @Override
    public @Nullable Map<SinkPartition, Long> flush() {
        Pipeline running = requireNonNull(pipeline);
        reconnect.markActive();
        running.operator().flush();
        expire(running);
        running.state().save();
        running.writer().flushed();
        return null;
    }

    @Override
    public void stop() {
        pipeline = null;
        highestMillis = 0;
    }
}
