// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.profile;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.kernel.runtime.DiskFileLayer;

import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

@Timeout(120)
@Tag("system")
class ProfilerTest {
    @TempDir private Path folder;
    private volatile byte[] garbage = new byte[64];

    @Test
    void findsABusyThreadAndMasksTheAddressInItsName() throws Exception {
        Thread busy = Thread.ofPlatform().name("Connection db.example:5432").start(this::allocate);
        try (var profiler = new Profiler(new DiskFileLayer(folder))) {
            Profile profile = profiler.record(Duration.ofSeconds(2));

            assertThat(profile.allocation().hottest())
                    .extracting(Profile.Method::name)
                    .contains(getClass().getName() + ".allocate");
            assertThat(profile.cpu().root().toString()).contains("ProfilerTest.allocate");
            assertThat(new String(profile.recording(), ISO_8859_1).indexOf("db.example"))
                    .isNegative();
            assertThat(
                            RecordingFile.readAllEvents(
                                    Files.write(folder.resolve("a.jfr"), profile.recording())))
                    .filteredOn(it -> it.hasField("sampledThread"))
                    .extracting(it -> it.getThread("sampledThread").getJavaName())
                    .contains("Connection ***************");
        } finally {
            busy.interrupt();
            busy.join();
        }
    }

    @Test
    void doesNotCountWhatWasAllocatedBeforeTheRecording() throws Exception {
        var warm = new CountDownLatch(1);
        Thread busy = Thread.ofPlatform().start(() -> allocateMuchThenLittle(warm));
        try (var profiler = new Profiler(new DiskFileLayer(folder))) {
            warm.await();
            assertThat(profiler.record(Duration.ofSeconds(2)).allocation().hottest())
                    .filteredOn(it -> it.name().endsWith("allocateMuchThenLittle"))
                    .singleElement()
                    .satisfies(it -> assertThat(it.value()).isLessThan(2L << 30));
        } finally {
            busy.interrupt();
            busy.join();
        }
    }

    private void allocateMuchThenLittle(CountDownLatch warm) {
        for (int megabytes = 0; !Thread.currentThread().isInterrupted(); megabytes++) {
            garbage = new byte[1 << 20];
            if (megabytes > 4_096) {
                warm.countDown();
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }
    }

    @Test
    void removesTheFilesOfACrash() throws Exception {
        Files.createFile(Files.createDirectory(folder.resolve("profile.tmp")).resolve("dump.jfr"));
        new Profiler(new DiskFileLayer(folder)).close();
        assertThat(folder).isEmptyDirectory();
    }

    private void allocate() {
        while (!Thread.currentThread().isInterrupted()) {
            int length = garbage.length;
            garbage = new byte[length];
        }
    }
}
