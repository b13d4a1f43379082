// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.http.sink;

import static java.util.Objects.requireNonNullElse;

import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.PartialWriteException;
import io.mortise.spi.connector.RecordTarget.Part;
import io.mortise.spi.connector.RecordTarget.Refusal;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/**
 * Reads and encodes the next batch while a database stores the previous one.
 *
 * <p>A large batch of valid records is sent in the background, and its positions are reported when
 * the server has accepted it. The next request waits for that answer, which keeps the order. If a
 * background request fails, the broker delivers its records again. They and the following batches
 * are then written by the wrapped task, which finds the records that the server refuses.
 */
final class OverlappingSinkTask implements SinkTask {
    /** A smaller batch shows that the task keeps up with its input. */
    static final int MIN_RECORDS = 512;

    /** The number of batches that do not overlap after a failure or an invalid record. */
    static final int CAREFUL_BATCHES = 100;

    private final HttpSinkTask task;
    private final Executor executor;

    /** The positions after the accepted background requests that have not been reported yet. */
    private final Map<SinkPartition, Long> accepted = new HashMap<>();

    private @Nullable Request inFlight;

    /** A failure that is thrown once the positions before it have been reported. */
    private @Nullable RetriableException deferred;

    private boolean putSinceFlush;
    private int carefulBatches;

    private record Request(FutureTask<@Nullable Refusal> answer, List<SinkRecord> records) {}

    OverlappingSinkTask(TaskContext context, Destination destination) {
        this.task = new HttpSinkTask(context, destination);
        this.executor = context.plugin().scheduler()::execute;
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions)
            throws RetriableException {
        return task.start(partitions);
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        putSinceFlush = true;
        carefulBatches = Math.max(0, carefulBatches - 1);
        List<Part> rows =
                carefulBatches == 0 && records.size() >= MIN_RECORDS ? encode(records) : null;
        awaitAnswer();
        if (rows != null) {
            inFlight = new Request(new FutureTask<>(() -> task.send(rows)), records);
            executor.execute(inFlight.answer());
        } else if (accepted.isEmpty()) {
            task.put(records, rejections);
        } else {
            putDeferringFailure(records, rejections);
        }
    }

    /** Returns the rows of a batch, or null unless they are all valid and fit into one request. */
    private @Nullable List<Part> encode(List<SinkRecord> records) throws Exception {
        try {
            task.prepare();
            List<Part> rows = new ArrayList<>(records.size());
            long bytes = 0;
            for (SinkRecord record : records) {
                if (task.isFull(bytes)) {
                    carefulBatches = CAREFUL_BATCHES;
                    return null;
                }
                rows.add(new Part(record, task.encode(record)));
                bytes += rows.getLast().bytes().length;
            }
            return rows;
        } catch (RejectedRecordException | RetriableException | RefusedException _) {
            carefulBatches = CAREFUL_BATCHES; // The wrapped task meets the fault again.
            return null;
        }
    }

    /** A failure that is thrown now would make the broker repeat the previous batch too. */
    private void putDeferringFailure(List<SinkRecord> records, Rejections rejections)
            throws Exception {
        try {
            task.put(records, rejections);
        } catch (RejectedRecordException e) {
            accept(records.subList(0, records.indexOf(e.rejected().source())));
            deferred = new RetriableException(e.rejected().why(), e);
        } catch (PartialWriteException e) {
            accept(records.subList(0, records.indexOf(e.firstUnwritten())));
            deferred = e;
        } catch (RetriableException | RefusedException e) {
            deferred = new RetriableException(String.valueOf(e.getMessage()), e);
        }
    }

    private void awaitAnswer() throws RetriableException, InterruptedException {
        if (deferred != null) {
            throw deferred;
        }
        if (inFlight == null) {
            return;
        }
        int careful = carefulBatches;
        carefulBatches = CAREFUL_BATCHES;
        try {
            Refusal refusal = inFlight.answer().get();
            if (refusal != null) {
                throw new RetriableException(refusal.answer(), null);
            }
        } catch (ExecutionException e) {
            Throwable cause = requireNonNullElse(e.getCause(), e);
            throw new RetriableException(String.valueOf(cause.getMessage()), cause);
        }
        carefulBatches = careful;
        accept(inFlight.records());
        inFlight = null;
    }

    private void accept(List<SinkRecord> records) {
        for (SinkRecord record : records) {
            accepted.put(
                    new SinkPartition(record.topic(), record.partition()), record.offset() + 1);
        }
    }

    /** Waits for the request in flight only if no further batch has arrived since it was sent. */
    @Override
    public @Nullable Map<SinkPartition, Long> flush() throws Exception {
        if (!putSinceFlush || (inFlight == null && deferred == null)) {
            return finish();
        }
        putSinceFlush = false;
        Map<SinkPartition, Long> positions = Map.copyOf(accepted);
        accepted.clear();
        return positions;
    }

    @Override
    public @Nullable Map<SinkPartition, Long> finish() throws Exception {
        awaitAnswer();
        putSinceFlush = false;
        accepted.clear();
        return null;
    }

    @Override
    public void stop() {
        if (inFlight != null) {
            inFlight.answer().cancel(true);
        }
        inFlight = null;
        deferred = null;
        accepted.clear();
        task.stop();
    }

    @Override
    public void close() {
        stop();
    }
}
