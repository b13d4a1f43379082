// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.EngineHarness;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.spi.testing.TestBatches;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.testing.VolatileFileLayer.Operation;
import io.mortise.storage.segment.file.ExtentFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Which rounds bypass the page cache, and what becomes of their data. */
@Tag("no-rerun")
class SegmentDirectWritesTest {
    private static final LogId ID = new LogId(TenantId.DEFAULT, new TopicId(new UUID(9, 1)), 1, 1);
    private static final int EXTENT_BYTES = 4 << 20;
    private static final int LARGE = 300_000;
    private static final int SMALL = 100;

    private final VolatileFileLayer files = new VolatileFileLayer();
    private final ByteArrayOutputStream appended = new ByteArrayOutputStream();
    private EngineHarness harness = EngineBench.shipped(files);
    private StorageEngine engine;
    private LogStorage log;

    SegmentDirectWritesTest() throws IOException {
        engine = harness.open();
        log = engine.openLog(ID, 1, new LogConfig(Durability.DISK, EXTENT_BYTES, 0));
    }

    private void crashAndOpen(EngineHarness next, Durability durability) throws IOException {
        harness.crash();
        harness = next;
        engine = harness.open();
        log = engine.openLog(ID, 1, new LogConfig(durability, EXTENT_BYTES, 0));
    }

    /** Writes rounds of one batch each, and returns how many of them used direct I/O. */
    private int directRounds(int rounds, int bytes) throws IOException {
        int direct = 0;
        for (int i = 0; i < rounds; i++) {
            long before = directBytes();
            appended.write(TestBatches.bytes(TestBatches.append(log, 1, 1, bytes, i)));
            engine.flush();
            engine.force();
            direct += directBytes() > before ? 1 : 0;
        }
        return direct;
    }

    private long directBytes() {
        return harness.metrics().count("mortise_storage_segment_direct_bytes_total");
    }

    private void assertHasEverything() throws IOException {
        assertThat(TestBatches.readAll(log, 0, 1 << 20)).isEqualTo(appended.toByteArray());
    }

    @ParameterizedTest
    @CsvSource({
        "directWrites, true, DISK, 7",
        "directWrites, true, OS, 0",
        "directWrites, false, DISK, 0",
        "directUnforcedWrites, true, OS, 7"
    })
    void theSettingsSelectTheDurabilities(
            String key, String value, Durability durability, int expected) throws IOException {
        crashAndOpen(EngineBench.shipped(files, key, value), durability);

        assertThat(directRounds(10, LARGE)).isEqualTo(expected);
        assertHasEverything();
    }

    @ParameterizedTest
    @CsvSource({"DISK, 2", "OS, 0"})
    void aDiskThatFillsSuddenlyRefusesTheAppendAndStaysReadable(Durability durability, int direct)
            throws IOException {
        crashAndOpen(EngineBench.shipped(files, "reserveBytes", "20000000"), durability);
        assertThat(directRounds(5, LARGE)).isEqualTo(direct);

        files.capacityBytes(files.usedBytes() + LARGE / 2);

        assertThatThrownBy(() -> directRounds(1, LARGE)).hasMessageContaining("is refused");
        assertHasEverything();
    }

    @Test
    void readsBeforeTheFirstAppendAreNotThoseOfALaggingReader() throws IOException {
        directRounds(20, LARGE);
        crashAndOpen(harness, Durability.DISK);
        assertHasEverything();

        assertThat(directRounds(10, LARGE)).isEqualTo(7);
    }

    @Test
    void onlySteadyLargeRoundsAreDirect() throws IOException {
        assertThat(directRounds(1, 3 << 20) + directRounds(30, SMALL)).isZero();

        directRounds(10, LARGE);
        assertThat(directRounds(2, SMALL) + directRounds(1, LARGE)).isEqualTo(3);

        directRounds(20, SMALL);
        assertThat(directRounds(1, SMALL)).isZero();
        crashAndOpen(harness, Durability.DISK);
        assertHasEverything();
    }

    @Test
    void aLaggingReaderGetsThePageCacheUntilItHasCaughtUp() throws IOException {
        directRounds(20, LARGE);
        log.read(0, 1, 1).close();
        assertThat(directRounds(1, LARGE)).isEqualTo(1);

        assertHasEverything();
        assertThat(directRounds(5, LARGE)).isZero();
        harness.scheduler().advanceNanos(TimeUnit.SECONDS.toNanos(31));
        assertThat(directRounds(5, LARGE)).isZero();

        harness.scheduler().advanceNanos(TimeUnit.SECONDS.toNanos(31));
        assertThat(directRounds(5, LARGE)).isEqualTo(5);
        assertHasEverything();
    }

    @Test
    void aFileSystemWithoutDirectIoGetsOrdinaryWrites() throws IOException {
        EngineHarness refusing =
                EngineBench.shipped(files)
                        .through(
                                layer ->
                                        new ForwardingFileLayer(layer) {
                                            @Override
                                            protected StorageFile around(StorageFile file) {
                                                return new File(file);
                                            }
                                        });
        crashAndOpen(refusing, Durability.DISK);

        assertThat(directRounds(20, LARGE)).isZero();
        crashAndOpen(harness, Durability.DISK);
        assertHasEverything();
    }

    @Test
    void anExtentIsSealedWithoutBeingReadAndStillDetectsDamage() throws IOException {
        var reads = new AtomicInteger();
        directRounds(20, LARGE);
        files.faults((operation, _) -> reads.addAndGet(operation == Operation.READ ? 1 : 0));
        harness.scheduler().runReady();
        assertThat(reads).hasValue(0);
        String first =
                files.files().stream()
                        .filter(it -> it.endsWith("-0.extent"))
                        .findAny()
                        .orElseThrow();
        var name = ExtentFile.Name.parse(first.substring(first.indexOf('/') + 1));
        try (StorageFile file = files.open(first, OpenMode.READ)) {
            assertThat(ExtentFile.sealOf(file, Objects.requireNonNull(name))).isNotNull();
        }

        files.flipBit(first, ExtentFile.DATA + 5L * LARGE + LARGE / 2, 0);

        assertThatThrownBy(() -> log.read(5, 6, 1 << 20)).isInstanceOf(CorruptLogException.class);
        files.flipBit(first, ExtentFile.DATA + 5L * LARGE + LARGE / 2, 0);
        crashAndOpen(harness, Durability.DISK);
        assertHasEverything();
    }
}
