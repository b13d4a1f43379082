// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.profile;

import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SecretFile;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Takes one recording at a time, and removes its temporary files. It names no class of JFR, which
 * the runtime may lack. Thread-safe.
 */
public final class Profiler implements AutoCloseable {
    private static final String DIRECTORY = "profile.tmp";
    private static final long STOP_TIMEOUT_SECONDS = 10;

    private record Run(CountDownLatch stop, CountDownLatch finished) {}

    private final DiskFileLayer data;

    /** Guarded by this. */
    private @Nullable Run current;

    private volatile boolean closed;

    /** Removes the files that a crash has left in the data directory. */
    public Profiler(DiskFileLayer data) throws IOException {
        this.data = data;
        deleteFiles();
    }

    /**
     * Blocks until the time is over or {@link #stop} is called. JFR's threads inherit the caller's
     * context class loader, so it must not be that of a plugin.
     */
    public Profile record(Duration duration) throws IOException, InterruptedException {
        if (ModuleLayer.boot().findModule("jdk.jfr").isEmpty() || !FlightRecording.isAvailable()) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "this node's Java runtime has no Flight Recorder; use one with the module"
                            + " jdk.jfr");
        }
        Run run = begin();
        try (Closeable _ = this::deleteFiles) {
            DiskFileLayer files = data.below(DIRECTORY);
            SecretFile.restrictDirectory(files.root());
            var recording = new FlightRecording(files);
            Duration recorded = recording.record(duration, run.stop());
            requireOpen();
            return recording.read(recorded);
        } finally {
            finish(run);
        }
    }

    private synchronized Run begin() {
        requireOpen();
        if (current != null) {
            throw new RefusedException(
                    Reason.BUSY,
                    "this node is already being profiled; wait, or run 'mortise profile --stop'");
        }
        current = new Run(new CountDownLatch(1), new CountDownLatch(1));
        return current;
    }

    private synchronized void finish(Run run) {
        current = null;
        run.finished().countDown();
    }

    private void requireOpen() {
        if (closed) {
            throw new RefusedException(
                    Reason.NOT_READY, "the node is stopping or changing its role");
        }
    }

    private void deleteFiles() throws IOException {
        for (String name : data.list(DIRECTORY)) {
            data.delete(DIRECTORY + "/" + name);
        }
        data.delete(DIRECTORY);
    }

    /** Ends the recording early and waits briefly for its cleanup. Returns false if none runs. */
    public boolean stop() throws InterruptedException {
        Run run;
        synchronized (this) {
            run = current;
        }
        if (run == null) {
            return false;
        }
        run.stop().countDown();
        var _ = run.finished().await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return true;
    }

    @Override
    public void close() throws InterruptedException, IOException {
        closed = true;
        if (stop()) {
            deleteFiles(); // The process may end before the recording thread has done so.
        }
    }
}
