// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.directory;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A directory that stores logs: either the data directory or an entry of {@code logs.directories},
 * which is recognized by the id stored in it. {@link Directories} decides whether it is in service.
 * Thread-safe.
 */
public final class LogDirectory {
    /** The id of the data directory. */
    public static final String PRIMARY = "";

    /** Opens a directory in the file system. */
    @FunctionalInterface
    public interface Source {
        /**
         * Opens the directory.
         *
         * @param create true to create the directory if it is missing, false to fail in that case
         */
        FileLayer open(boolean create) throws IOException;
    }

    private final int number;
    private final String name;
    private final String path;
    private final String configured;
    private final @Nullable Source source;
    private volatile @Nullable String id;
    private volatile @Nullable FileLayer files;
    private volatile @Nullable Registration lock;
    private volatile @Nullable Refusal offline;

    // Probe state, owned by Directories. At most one probe per directory runs at a time.
    final AtomicBoolean probing = new AtomicBoolean();
    int failures;

    private LogDirectory(
            int number, String name, String path, String configured, @Nullable Source source) {
        this.configured = configured;
        this.path = path;
        this.number = number;
        this.name = name;
        this.source = source;
    }

    /**
     * Creates the data directory's entry.
     *
     * @param files the files of the directory, or null if it is never probed
     */
    public static LogDirectory primary(String name, @Nullable FileLayer files) {
        return primary(name, name, files);
    }

    /** Creates the data directory's entry with a path that differs from its name. */
    public static LogDirectory primary(String name, String path, @Nullable FileLayer files) {
        var primary = new LogDirectory(0, name, path, path, null);
        primary.id = PRIMARY;
        primary.files = files;
        return primary;
    }

    /**
     * Creates the entry for a directory of {@code logs.directories}.
     *
     * @param number the position in that setting, starting at 1
     * @param name the path of the directory, as shown to operators
     * @param configured the path as written in that setting, which may be relative
     */
    public static LogDirectory other(int number, String name, String configured, Source source) {
        return new LogDirectory(number, name, name, configured, source);
    }

    /** Returns true if the configured path is relative and could also resolve to {@code other}. */
    boolean couldResolveTo(String other) {
        Path written = Path.of(configured).normalize();
        while (written.startsWith("..") && written.getNameCount() > 1) {
            written = written.subpath(1, written.getNameCount());
        }
        return !written.isAbsolute() && Path.of(other).endsWith(written);
    }

    /** Returns the position in {@code logs.directories} from 1, or 0 for the data directory. */
    public int number() {
        return number;
    }

    /** Returns the name used in messages and metric labels. */
    public String name() {
        return name;
    }

    /** Returns the path in the file system. */
    public String path() {
        return path;
    }

    /** Returns true if this is the data directory. */
    public boolean isPrimary() {
        return number == 0;
    }

    /** Returns the directory id, or null until the directory is mounted. */
    public @Nullable String id() {
        return id;
    }

    /** Returns the directory's files, or null if it is not mounted yet or is never probed. */
    @Nullable FileLayer files() {
        return files;
    }

    /** Returns the free space of the directory's file system, or 0 if it is unknown. May block. */
    public long usableBytes() {
        FileLayer mounted = files;
        try {
            return mounted == null ? 0 : mounted.usableBytes();
        } catch (IOException _) {
            return 0;
        }
    }

    @Nullable Source source() {
        return source;
    }

    /** Returns the reason why the directory is out of service, or null if it is in service. */
    public @Nullable Refusal offline() {
        return offline;
    }

    void offline(@Nullable Refusal why) {
        offline = why;
    }

    void mounted(String foundId, FileLayer over, Registration held) {
        lock = held;
        files = over;
        id = foundId;
    }

    void release() {
        Registration held = lock;
        lock = null;
        if (held != null) {
            held.close();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
