// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SourceRecord;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** A base for a fake {@link Output} without tables, warnings or a memory limit. */
public interface OutputStub extends Output {
    @Override
    default void emitAll(List<SourceRecord> records) {
        records.forEach(this::emit);
    }

    @Override
    default void warn(String message) {}

    @Override
    default void reserveHeap(long bytes) {}

    @Override
    default byte @Nullable [] lookup(String table, String key) {
        return null;
    }

    @Override
    default long lagNanos(SinkTask.SinkPartition partition) {
        return caughtUp() ? 0 : Long.MAX_VALUE;
    }

    @Override
    default void prefer(List<SinkTask.SinkPartition> partitions) {}
}
