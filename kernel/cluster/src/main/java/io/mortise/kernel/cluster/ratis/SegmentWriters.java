// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutorService;

/**
 * Installs a {@link SegmentWriter} for each segment that Ratis opens.
 *
 * <p>Ratis has no setting for this. The only call that it makes between the creation of a segment
 * and its first entry counts the entry, so {@link NoMetrics} passes that call on. Confined to the
 * thread that writes the log.
 */
final class SegmentWriters {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentWriters.class);
    private static final ThreadLocal<Attachment> ATTACHED = new ThreadLocal<>();
    private static final Field WORKER = field(SegmentedRaftLog.class, "fileLogWorker");
    private static final Field WRITER = field(WORKER.getType(), "out");
    private static final Field BUFFER = field(WORKER.getType(), "writeBuffer");
    private static final Field RUNNING = field(WORKER.getType(), "running");
    private static final Field EXECUTOR = field(WORKER.getType(), "workerThreadExecutor");

    private record Attachment(SegmentWriters writers, Object worker) {}

    private final FileLayer files;
    private final Path root;
    private final Segments segments;

    /**
     * Creates the installer.
     *
     * @param root the path of {@code files}
     */
    SegmentWriters(FileLayer files, Path root, Segments segments) {
        this.files = files;
        this.root = root;
        this.segments = segments;
    }

    /** Declares that the calling thread writes a log. */
    void attach(RaftLog log) {
        if (ATTACHED.get() == null) {
            ATTACHED.set(new Attachment(this, get(WORKER, log)));
        }
    }

    /** Called before each entry is written. */
    static void beforeEntry() {
        Attachment attached = ATTACHED.get();
        if (attached != null
                && get(WRITER, attached.worker()) instanceof SegmentedRaftLogOutputStream open
                && !(open instanceof SegmentWriter)) {
            attached.writers().replace(attached.worker(), open);
        }
    }

    /** Returns true if the open segment of a log has a {@link SegmentWriter}. */
    static boolean isInstalled(RaftLog log) {
        return get(WRITER, get(WORKER, log)) instanceof SegmentWriter;
    }

    /**
     * Makes Ratis wait for the thread of a log when it closes that log. By itself, it waits for
     * only 3 s, and then frees the buffer that a write to a slow disk still uses.
     */
    static void makeCloseWait(RaftLog log) {
        Object worker = get(WORKER, log);
        var executor = (ExecutorService) get(EXECUTOR, worker);
        set(EXECUTOR, worker, new AwaitedExecutor(executor, worker.toString()));
    }

    /**
     * Waits until the thread of a closed log has ended, so that it cannot change the files of a log
     * that is opened again. Called on any other thread.
     */
    static void awaitEnd(RaftLog log) {
        Object worker = get(WORKER, log);
        set(RUNNING, worker, false); // Another thread may still be closing the log.
        ((ExecutorService) get(EXECUTOR, worker)).close();
    }

    /** After a failure, the original is closed, so that Ratis fails to write the entry. */
    private void replace(Object worker, SegmentedRaftLogOutputStream original) {
        try {
            original.close();
            set(WRITER, worker, open((ByteBuffer) get(BUFFER, worker)));
        } catch (IOException e) {
            LOG.error("Cannot reopen the current segment of the Raft log", e);
        }
    }

    private SegmentWriter open(ByteBuffer buffer) throws IOException {
        String path = Objects.requireNonNull(segments.openSegment());
        StorageFile file = files.open(path, OpenMode.WRITE);
        try {
            return new SegmentWriter(root.resolve(path).toFile(), file, buffer);
        } catch (IOException e) {
            try (file) {
                throw e;
            }
        }
    }

    private static Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void set(Field field, Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("this version of Ratis is not supported", e);
        }
    }
}
