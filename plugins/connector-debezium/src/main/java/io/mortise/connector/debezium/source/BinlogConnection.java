// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.debezium.source;

import com.github.shyiko.mysql.binlog.BinaryLogClient;

import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Fails a task whose connection to the binary log has ended, so that it starts again at its
 * committed offset. The client reports no error for such an end. Its keep-alive thread reconnects
 * minutes later, and repeats the rows of an unfinished transaction.
 */
final class BinlogConnection extends BinaryLogClient.AbstractLifecycleListener {
    private volatile @Nullable Thread reader;
    private volatile boolean ended;
    private volatile boolean reconnected;

    @Override
    public void onConnect(BinaryLogClient client) {
        // Debezium's look-ahead buffer reconnects on purpose, on the thread that reads.
        if (reader != null && !Thread.currentThread().equals(reader)) {
            reconnected = true;
        }
        reader = Thread.currentThread();
    }

    @Override
    public void onDisconnect(BinaryLogClient client) {
        ended = true;
    }

    /** Polls the task. Records that were read before the end are returned first. */
    @Nullable List<SourceRecord> poll(SourceTask task) throws InterruptedException {
        boolean endedBefore = ended;
        List<SourceRecord> records = task.poll();
        if (reconnected || (endedBefore && (records == null || records.isEmpty()))) {
            throw new RetriableException("the connection to the binary log has ended");
        }
        return records;
    }
}
