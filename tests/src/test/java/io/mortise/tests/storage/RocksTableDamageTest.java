// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.storage;

import static io.mortise.tests.storage.RocksDirectory.RECORDS_PER_BATCH;
import static io.mortise.tests.storage.RocksDirectory.append;
import static io.mortise.tests.storage.RocksDirectory.id;
import static io.mortise.tests.storage.RocksDirectory.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.LogId;
import io.mortise.spi.storage.CheckableStorage;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.TestBatches;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A flipped bit after a clean stop costs one block of a table, and no offset is reused. */
@Tag("no-rerun")
class RocksTableDamageTest {
    private static final int BATCHES = 52;
    private static final int BATCHES_PER_BLOCK = 5;

    @TempDir private Path root;

    /** The positions include the first block, the last, and those at the border of the two logs. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20, BATCHES - 1, BATCHES, 2 * BATCHES - 1})
    void onlyTheDamagedBlockIsRefusedAndTheCheckNamesIt(int position) throws IOException {
        var directory = new RocksDirectory(root);
        List<List<byte[]>> written;
        try (StorageEngine engine = directory.open()) {
            written = List.of(append(engine, 0, BATCHES, 800), append(engine, 1, BATCHES, 800));
        }
        Path table = directory.damage(written.get(position / BATCHES).get(position % BATCHES));
        for (int start = 0; start < 2; start++) {
            try (StorageEngine engine = directory.open()) {
                var refused = new ArrayList<Range>();
                for (int number = 0; number < 2; number++) {
                    written.get(number).addAll(append(engine, number, 10, 800));
                    refused.addAll(readAll(engine, number, written.get(number)));
                }
                assertThat(refused.stream().mapToLong(it -> it.to() - it.from()).sum())
                        .isBetween(1L, (long) BATCHES_PER_BLOCK * RECORDS_PER_BATCH);
                assertThat(((CheckableStorage) engine).check())
                        .allMatch(it -> directory.resolve(it.file()).equals(table))
                        .map(it -> new Range(it.log(), it.fromOffset(), it.toOffset()))
                        .containsExactlyInAnyOrderElementsOf(refused);
            }
        }
    }

    private record Range(@Nullable LogId log, long from, long to) {}

    /** Compares all readable batches with the written ones, and returns the refused ranges. */
    private static List<Range> readAll(StorageEngine engine, int number, List<byte[]> written)
            throws IOException {
        var refused = new ArrayList<Range>();
        LogStorage log = log(engine, number);
        assertThat(log.endOffset()).isEqualTo((long) written.size() * RECORDS_PER_BATCH);
        for (long offset = 0; offset < log.endOffset(); ) {
            try (LogSlice slice = log.read(offset, Long.MAX_VALUE, 10_000)) {
                ByteBuffer expected = ByteBuffer.allocate(slice.sizeInBytes());
                for (; offset < slice.nextOffset(); offset += RECORDS_PER_BATCH) {
                    expected.put(written.get((int) offset / RECORDS_PER_BATCH));
                }
                assertThat(TestBatches.bytes(slice)).isNotEmpty().isEqualTo(expected.array());
            } catch (CorruptLogException damaged) {
                assertThat(damaged.nextOffset()).isGreaterThan(offset);
                refused.add(new Range(id(number), offset, damaged.nextOffset()));
                offset = damaged.nextOffset();
            }
        }
        return refused;
    }

    @Test
    void theCheckFindsDamageThatTheBlockCacheHides() throws IOException {
        var directory = new RocksDirectory(root);
        List<byte[]> written;
        try (StorageEngine engine = directory.open()) {
            written = append(engine, 0, BATCHES, 800);
        }
        try (StorageEngine engine = directory.open()) {
            assertThat(((CheckableStorage) engine).check()).isEmpty();
            Path table = directory.damage(written.get(20));
            assertThat(((CheckableStorage) engine).check())
                    .map(it -> directory.resolve(it.file()))
                    .containsExactly(table);
        }
    }
}
