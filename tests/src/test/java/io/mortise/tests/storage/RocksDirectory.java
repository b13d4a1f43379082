// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.ForwardingFileLayer;
import io.mortise.spi.testing.TestBatches;
import io.mortise.spi.testing.TestStorageContext;
import io.mortise.storage.rocksdb.RocksStorageProvider;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/** A real directory of the RocksDB engine, whose background tasks run only on request. */
final class RocksDirectory {
    static final int RECORDS_PER_BATCH = 3;

    private final Path root;
    private final FakeClock clock = new FakeClock();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private long usableBytes = Long.MAX_VALUE;

    RocksDirectory(Path root) throws IOException {
        this.root = Files.createDirectories(root);
    }

    StorageEngine open() throws IOException {
        var files =
                new ForwardingFileLayer(new DiskFileLayer(root)) {
                    @Override
                    public long usableBytes() {
                        return usableBytes;
                    }
                };
        var settings =
                Map.of(
                        "writeBufferBytes",
                        "4194304",
                        "blockCacheBytes",
                        "1048576",
                        "backgroundThreads",
                        "2",
                        "reserveBytes",
                        "1048576");
        return new RocksStorageProvider()
                .open(TestStorageContext.over(files, settings, clock, scheduler, 1).in(root));
    }

    static LogId id(int number) {
        return new LogId(TenantId.DEFAULT, new TopicId(new UUID(1, number)), 0, 0);
    }

    static LogStorage log(StorageEngine engine, int number) throws IOException {
        return engine.openLog(id(number), 1, new LogConfig(Durability.DISK, 1 << 20, 0));
    }

    /** Appends and flushes batches with random content, and returns them. */
    static List<byte[]> append(StorageEngine engine, int number, int batches, int bytes)
            throws IOException {
        var written = new ArrayList<byte[]>();
        try (LogStorage log = log(engine, number)) {
            for (int i = 0; i < batches; i++) {
                long seed = number * 1_000_000L + log.endOffset();
                written.add(
                        TestBatches.bytes(
                                TestBatches.append(log, 1, RECORDS_PER_BATCH, bytes, seed)));
            }
            engine.flush();
        }
        return written;
    }

    void setUsableBytes(long bytes) {
        usableBytes = bytes;
    }

    void runBackgroundTasks() {
        scheduler.advanceNanos(10_000_000_000L);
    }

    Path resolve(String name) {
        return root.resolve(name);
    }

    /** Copies the files of an idle engine, which is what a kill would leave. */
    RocksDirectory copyTo(Path target) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            for (Path each : all.toList()) {
                Files.copy(each, target.resolve(root.relativize(each)));
            }
        }
        return new RocksDirectory(target);
    }

    List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.list(root.resolve("db"))) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    /** Flips a bit in a stored batch, and returns the file that holds it. */
    Path damage(byte[] batch) throws IOException {
        String wanted = new String(batch, batch.length - 16, 16, ISO_8859_1);
        for (Path file : files("")) {
            byte[] bytes = Files.readAllBytes(file);
            int at = new String(bytes, ISO_8859_1).indexOf(wanted);
            if (at >= 0) {
                bytes[at] ^= 1;
                return Files.write(file, bytes);
            }
        }
        throw new AssertionError("no file holds the batch");
    }
}
