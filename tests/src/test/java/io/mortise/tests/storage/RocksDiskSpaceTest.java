// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.storage;

import static io.mortise.tests.storage.RocksDirectory.RECORDS_PER_BATCH;
import static io.mortise.tests.storage.RocksDirectory.append;
import static io.mortise.tests.storage.RocksDirectory.id;
import static io.mortise.tests.storage.RocksDirectory.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.TestBatches;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** RocksDB frees the space of deleted records without further appends. */
class RocksDiskSpaceTest {
    private static final int BATCH_BYTES = 100_000;

    @TempDir private Path root;
    private RocksDirectory directory;

    @BeforeEach
    void create() throws IOException {
        directory = new RocksDirectory(root);
    }

    /** RocksDB deletes obsolete files in the background, so call this when it is closed. */
    private long storedBytes() throws IOException {
        return directory.files("").stream().mapToLong(file -> file.toFile().length()).sum();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletedAndExpiredBatchesLeaveTheDisk(boolean wholeLog) throws IOException {
        byte[] kept;
        try (StorageEngine engine = directory.open()) {
            kept = append(engine, 1, 1, BATCH_BYTES).getFirst();
            append(engine, 2, 200, BATCH_BYTES);
            directory.runBackgroundTasks();
            if (wholeLog) {
                engine.deleteLog(id(2));
            } else {
                log(engine, 2).advanceStart(199 * RECORDS_PER_BATCH);
            }
            directory.runBackgroundTasks();
        }
        assertThat(storedBytes()).isLessThan(25 * BATCH_BYTES);
        try (StorageEngine engine = directory.open()) {
            assertThat(TestBatches.readAll(log(engine, 1), 0, 1)).isEqualTo(kept);
            LogStorage second = log(engine, 2);
            assertThat(TestBatches.readAll(second, second.startOffset(), 1))
                    .hasSize(wholeLog ? 0 : kept.length);
        }
    }

    @Test
    void wholeTablesAreDroppedAtAFullDisk() throws IOException {
        try (StorageEngine engine = directory.open()) {
            append(engine, 1, 20, BATCH_BYTES);
        }
        try (StorageEngine engine = directory.open()) {
            LogStorage log = log(engine, 1);
            log.advanceStart(log.endOffset());
            log.close();
            append(engine, 1, 15, BATCH_BYTES);
            directory.runBackgroundTasks(); // compacts the live batches into a table of their own
            directory.setUsableBytes(0);
            engine.deleteLog(id(1));
        }
        assertThat(storedBytes()).isLessThan(5 * BATCH_BYTES);
    }

    @Test
    void aCompactionThatMeetsDamageDoesNotStopWrites() throws IOException {
        List<byte[]> written;
        try (StorageEngine engine = directory.open()) {
            written = append(engine, 1, 5, BATCH_BYTES);
            append(engine, 2, 20, BATCH_BYTES);
        }
        Path table = directory.damage(written.get(2));
        try (StorageEngine engine = directory.open()) {
            engine.deleteLog(id(2));
            directory.runBackgroundTasks();
            byte[] later = append(engine, 3, 1, BATCH_BYTES).getFirst();
            engine.force();
            assertThat(TestBatches.readAll(log(engine, 3), 0, 1)).isEqualTo(later);
        }
        assertThat(table).exists();
    }
}
