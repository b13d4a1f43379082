// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.connector.kafkaconnect.record.Consumed;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.RejectedRecord;
import io.mortise.spi.connector.SinkTask.Rejections;

import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.runtime.InternalSinkRecord;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Buffers the records that cannot be converted or that a sink reports as errant, until they are
 * handed to the broker. The sink may report from any thread; the task's thread hands them over.
 */
final class ErrantRecords implements ErrantRecordReporter {
    private final List<RejectedRecord> records = new ArrayList<>();
    private Report report = new Report();
    private @Nullable Rejections rejections;
    private @Nullable Thread taskThread;

    /**
     * Completes when the broker has stored the records. A wait on the task's own thread first hands
     * them over, so that it does not deadlock.
     */
    private final class Report extends CompletableFuture<Void> {
        @Override
        public Void get() throws InterruptedException, ExecutionException {
            if (mine()) {
                handOver();
            }
            return super.get();
        }

        @Override
        public Void get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, TimeoutException {
            if (mine()) {
                handOver();
            }
            return super.get(timeout, unit);
        }
    }

    private synchronized boolean mine() {
        return Thread.currentThread().equals(taskThread);
    }

    /** Sets the receiver of rejected records. Must be called on the task's thread. */
    synchronized void to(Rejections next) {
        rejections = next;
        taskThread = Thread.currentThread();
    }

    @Override
    public Future<Void> report(org.apache.kafka.connect.sink.SinkRecord record, Throwable error) {
        if (record instanceof InternalSinkRecord internal
                && internal.context().original() instanceof Consumed consumed) {
            return add(consumed.source(), error);
        }
        throw new ConnectException("the reported record does not belong to this task: " + record);
    }

    synchronized Future<Void> add(SinkRecord record, Throwable error) {
        records.add(new RejectedRecord(record, Failures.describe(error)));
        return report;
    }

    /**
     * Hands the buffered records to the broker, and returns when they are stored. Must be called on
     * the task's thread.
     */
    void handOver() {
        Rejections taker;
        List<RejectedRecord> taken;
        Report told;
        synchronized (this) {
            taker = rejections;
            if (records.isEmpty() || taker == null) {
                return;
            }
            taken = List.copyOf(records);
            records.clear();
            told = report;
            report = new Report();
        }
        taker.add(taken);
        told.complete(null);
    }
}
