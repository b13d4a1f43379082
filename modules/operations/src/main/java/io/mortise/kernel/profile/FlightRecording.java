// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.profile;

import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SecretFile;
import io.mortise.kernel.runtime.WholeFile;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.RecordingState;
import jdk.jfr.consumer.RecordedClass;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Takes one recording. Not thread-safe.
 *
 * <p>All recordings of a JVM share their chunk files, so a dump also has the events of an
 * operator's own recording, such as the environment. The dump is therefore rewritten with only the
 * allowed events and the constants that they refer to.
 */
final class FlightRecording {
    private static final String EXECUTION = "jdk.ExecutionSample";
    private static final String NATIVE = "jdk.NativeMethodSample";
    private static final String ALLOCATION = "jdk.ObjectAllocationSample";
    private static final String MONITOR = "jdk.JavaMonitorEnter";
    private static final String PARK = "jdk.ThreadPark";
    private static final Set<String> ALLOWED_EVENTS =
            Set.of(
                    EXECUTION,
                    NATIVE,
                    ALLOCATION,
                    MONITOR,
                    PARK,
                    "jdk.GarbageCollection",
                    "jdk.GCPhasePause",
                    "jdk.SafepointBegin",
                    "jdk.SafepointEnd",
                    "jdk.ExecuteVMOperation");

    private static final String DUMP = "dump.jfr";
    private static final String FILTERED = "filtered.jfr";
    private static final Duration MIN_LOCK_WAIT = Duration.ofMillis(10);
    private static final long MIN_PERIOD_MILLIS = 10;

    /** Longer recordings sample less often, so that their size does not grow. */
    private static final long MAX_PERIODS = 3_000;

    /** Parsed stack traces take many times their size in the file. */
    private static final long MAX_BYTES = Math.min(12 << 20, Runtime.getRuntime().maxMemory() / 64);

    /** JFR discards older chunks beyond this size. What remains still exceeds MAX_BYTES. */
    private static final long MAX_REPOSITORY_BYTES = 32 << 20;

    private final DiskFileLayer files;
    private final CallTree cpu = new CallTree();
    private final CallTree nativeCalls = new CallTree();
    private final AllocationSamples allocation = new AllocationSamples();
    private final ThreadNameMask threadNames = new ThreadNameMask();

    /** Uses a private directory, which the caller deletes afterwards. */
    FlightRecording(DiskFileLayer files) {
        this.files = files;
    }

    static boolean isAvailable() {
        return FlightRecorder.isAvailable();
    }

    /** Records until the time is over or the latch opens, and returns the actual duration. */
    Duration record(Duration duration, CountDownLatch stop)
            throws IOException, InterruptedException {
        try (var recording = new Recording()) {
            restrictRepository();
            configure(recording, duration);
            recording.start();
            var _ = stop.await(duration.toMillis(), TimeUnit.MILLISECONDS);
            recording.stop();
            if (recording.getSize() > MAX_BYTES) {
                throw new RefusedException(
                        Reason.TOO_LARGE,
                        "the recording exceeds %d bytes; record for a shorter time"
                                .formatted(MAX_BYTES));
            }
            recording.dump(files.root().resolve(DUMP));
            return Duration.between(recording.getStartTime(), recording.getStopTime());
        } catch (IllegalStateException failed) {
            // JFR's own shutdown hook and jcmd can both end the recording.
            throw new RefusedException(
                    Reason.NOT_READY,
                    "Flight Recorder has stopped or cannot start: " + failed.getMessage());
        }
    }

    /**
     * Makes JFR's directory of chunks private, unless the operator uses it. JFR creates it at the
     * first recording, so an empty one runs before there is anything to read.
     */
    private static void restrictRepository() throws IOException {
        if (FlightRecorder.getFlightRecorder().getRecordings().stream()
                .allMatch(it -> it.getState() == RecordingState.NEW)) {
            try (var empty = new Recording()) {
                empty.start();
                SecretFile.restrictDirectory(Path.of(System.getProperty("jdk.jfr.repository")));
            }
        }
    }

    private static void configure(Recording recording, Duration duration) {
        long periodMillis = Math.max(MIN_PERIOD_MILLIS, duration.toMillis() / MAX_PERIODS);
        recording.setName("mortise profile");
        recording.setMaxSize(MAX_REPOSITORY_BYTES);
        ALLOWED_EVENTS.forEach(recording::enable);
        recording.enable(EXECUTION).withPeriod(Duration.ofMillis(periodMillis));
        recording.enable(NATIVE).withPeriod(Duration.ofMillis(2 * periodMillis));
        recording.enable(ALLOCATION).withStackTrace().with("throttle", 2_000 / periodMillis + "/s");
        recording.enable(MONITOR).withStackTrace().withThreshold(MIN_LOCK_WAIT);
        recording.enable(PARK).withStackTrace().withThreshold(MIN_LOCK_WAIT);
    }

    /** Filters and summarizes the result of {@link #record}. */
    Profile read(Duration duration) throws IOException {
        Path filtered = files.root().resolve(FILTERED);
        try (var dump = new RecordingFile(files.root().resolve(DUMP))) {
            dump.write(filtered, FlightRecording::isAllowed);
        }
        try (var events = new RecordingFile(filtered)) {
            while (events.hasMoreEvents()) {
                add(events.readEvent());
            }
        }
        byte[] bytes = WholeFile.read(filtered);
        threadNames.apply(bytes);
        return new Profile(
                duration.toMillis(), cpu.view(), nativeCalls.view(), allocation.view(), bytes);
    }

    private static boolean isAllowed(RecordedEvent event) {
        String type = event.getEventType().getName();
        return type.equals(PARK) ? waitsForLock(event) : ALLOWED_EVENTS.contains(type);
    }

    /** Distinguishes contention from an idle thread, which also parks. */
    private static boolean waitsForLock(RecordedEvent park) {
        RecordedClass blocker = park.getClass("parkedClass");
        return blocker != null && blocker.getName().contains("Lock");
    }

    private void add(RecordedEvent event) {
        threadNames.collect(event);
        switch (event.getEventType().getName()) {
            case EXECUTION -> cpu.add(event.getStackTrace(), 1);
            case NATIVE -> nativeCalls.add(event.getStackTrace(), 1);
            case ALLOCATION -> allocation.add(event);
            default -> {}
        }
    }
}
