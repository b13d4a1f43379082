// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.storage;

import static io.mortise.tests.storage.RocksDirectory.RECORDS_PER_BATCH;
import static io.mortise.tests.storage.RocksDirectory.append;
import static io.mortise.tests.storage.RocksDirectory.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.storage.StorageEngine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Damage and torn tails in RocksDB's write-ahead log after a crash. */
@Tag("no-rerun")
class RocksRecoveryTest {
    @TempDir private Path temporary;
    private RocksDirectory crashed;
    private List<byte[]> forced;
    private List<byte[]> unforced;

    @BeforeEach
    void writeAndCrash() throws IOException {
        var directory = new RocksDirectory(temporary.resolve("running"));
        try (StorageEngine engine = directory.open()) {
            forced = append(engine, 1, 100, 900);
            engine.force();
            unforced = append(engine, 1, 100, 900);
            crashed = directory.copyTo(temporary.resolve("crashed"));
        }
    }

    private long recoveredBatches() throws IOException {
        try (StorageEngine engine = crashed.open()) {
            return log(engine, 1).endOffset() / RECORDS_PER_BATCH;
        }
    }

    private void cutOff(int bytes) throws IOException {
        Path file = crashed.files(".log").getLast();
        byte[] whole = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(whole, whole.length - bytes));
    }

    private void assertRefused() {
        assertThatThrownBy(crashed::open)
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("is damaged", "accept-loss");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50, 99})
    void aDamagedForcedRecordNeedsAnOperator(int batch) throws IOException {
        Path file = crashed.damage(forced.get(batch));
        byte[] damaged = Files.readAllBytes(file);
        assertRefused();
        assertRefused();
        assertThat(file).hasBinaryContent(damaged);

        Path decision = Files.createFile(crashed.resolve("accept-loss"));
        assertThat(recoveredBatches()).isEqualTo(batch);
        assertThat(decision).doesNotExist();
        assertThat(crashed.resolve("damaged/" + file.getFileName())).hasBinaryContent(damaged);
        assertThat(recoveredBatches()).isEqualTo(batch);
    }

    @Test
    void aLogThatEndsBeforeTheLastForceIsRefused() throws IOException {
        cutOff(150_000);
        assertRefused();
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", "CURRENT"})
    void aMissingFileIsRefused(String suffix) throws IOException {
        Files.delete(crashed.files(suffix).getLast());
        assertRefused();
    }

    @Test
    void anIncompleteLastRecordNeedsNoOperator() throws IOException {
        cutOff(10);
        assertThat(recoveredBatches()).isEqualTo(199);
    }

    @Test
    void aTornTailWithIntactLaterRecordsNeedsNoOperator() throws IOException {
        crashed.damage(unforced.getFirst());
        assertThat(recoveredBatches()).isEqualTo(100);
        assertThat(recoveredBatches()).isEqualTo(100);
    }

    @Test
    void withoutAMarkABadRecordIsRefused() throws IOException {
        Files.delete(crashed.resolve("forced"));
        crashed.damage(forced.get(50));
        assertRefused();
    }

    @Test
    void withADamagedMarkAnIncompleteLastRecordNeedsNoOperator() throws IOException {
        Files.writeString(crashed.resolve("forced"), "not a number");
        cutOff(10);
        assertThat(recoveredBatches()).isEqualTo(199);
    }
}
