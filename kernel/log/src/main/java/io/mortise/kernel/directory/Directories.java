// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.directory;

import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The directories that store this node's logs, and whether each is in service. A directory whose
 * disk fails is probed with exponential backoff and returns to service automatically. The other
 * directories are not affected.
 *
 * <p>Thread-safe. Only {@link #open} and {@link #close()} block.
 */
public final class Directories implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Directories.class);
    private static final int MAX_BACKOFF_FACTOR = 100;

    /**
     * Callbacks of the component that stores logs in the directories. They run on the scheduler,
     * one at a time per directory.
     */
    public interface Listener {
        /** Opens the storage engines that should run in the directory and are not open yet. */
        void openEngines(LogDirectory directory) throws IOException;

        /** Called when the directory has returned to service. */
        void onOnline(LogDirectory directory);

        /** Returns the number of partitions stored in the directory. */
        int partitions(LogDirectory directory);
    }

    private final List<LogDirectory> all;
    private final @Nullable KnownDirectories known;
    private final @Nullable DirectoryMounts mounts;
    private final List<Registration> gauges = new ArrayList<>();

    /** The ids of directories whose absence from the configuration has been logged. */
    private final Set<String> reportedIds = ConcurrentHashMap.newKeySet();

    private @Nullable Scheduler scheduler;
    private @Nullable Listener keeper;
    private long delayNanos;
    private volatile boolean closed;

    private Directories(
            List<LogDirectory> all,
            @Nullable KnownDirectories known,
            @Nullable DirectoryMounts mounts) {
        this.all = all;
        this.known = known;
        this.mounts = mounts;
    }

    /** Returns an instance with a single directory, which is never probed. */
    public static Directories single() {
        return new Directories(List.of(LogDirectory.primary("data", null)), null, null);
    }

    /**
     * Mounts all directories. A directory that is missing, has lost its identity or fails starts
     * out of service.
     *
     * @param states the partition state folder of the data directory, which also stores the list of
     *     known directories
     * @param random the source of ids for new directories
     * @throws RefusedException if a directory is in use, belongs to another node or cluster, or has
     *     the same id as another
     */
    public static Directories open(
            LogDirectory primary,
            List<LogDirectory> others,
            FileLayer states,
            LogDirectoryIdentity identity,
            RandomGenerator random)
            throws IOException {
        List<LogDirectory> all = Stream.concat(Stream.of(primary), others.stream()).toList();
        var known = new KnownDirectories(states);
        var mounts = new DirectoryMounts(all, known, identity, random);
        var opened = new Directories(all, known, mounts);
        try {
            for (LogDirectory other : others) {
                opened.mountOrTakeOffline(other);
            }
            return opened;
        } catch (RuntimeException refused) {
            opened.close();
            throw refused;
        }
    }

    private void mountOrTakeOffline(LogDirectory directory) {
        try {
            mounts().mount(directory);
        } catch (RefusedException refused) {
            if (isOperatorsFault(refused)) {
                throw refused;
            }
            outOfService(directory, refused);
        } catch (IOException missing) {
            outOfService(directory, missing);
        }
    }

    private DirectoryMounts mounts() {
        // Null only in the instance from alone(), which never mounts or probes.
        return Objects.requireNonNull(mounts);
    }

    private static boolean isOperatorsFault(RefusedException refused) {
        return switch (refused.refusal().reason()) {
            case INVALID_CONFIG, UNSUPPORTED, IN_USE -> true;
            default -> false; // a disk failure
        };
    }

    /**
     * Starts monitoring the directories and registers their metrics.
     *
     * @param firstDelayNanos the delay before the first retry of a failed directory; it doubles
     *     with each failure, up to 100 times this value
     */
    public void start(Scheduler on, Listener forWhom, long firstDelayNanos, Metrics metrics) {
        scheduler = on;
        keeper = forWhom;
        delayNanos = firstDelayNanos;
        for (LogDirectory directory : all) {
            gauges.add(
                    metrics.gauge(
                            "mortise_partition_directory_online",
                            "1 if a log directory is online, otherwise 0",
                            () -> directory.offline() == null ? 1 : 0,
                            "directory",
                            directory.name()));
            gauges.add(
                    metrics.gauge(
                            "mortise_partition_directory_partitions",
                            "Partitions stored in a log directory",
                            () -> forWhom.partitions(directory),
                            "directory",
                            directory.name()));
            if (directory.offline() != null) {
                directory.probing.set(true);
                scheduleProbe(directory);
            }
        }
    }

    /** Returns all directories, with the data directory first. */
    public List<LogDirectory> all() {
        return all;
    }

    /** Returns the data directory. */
    public LogDirectory primary() {
        return all.getFirst();
    }

    /** Returns true if this node has never had a log directory other than the data directory. */
    public boolean onlyPrimary() {
        return all.size() == 1 && (known == null || known.isEmpty());
    }

    /** Returns the mounted directory with the given id, or null if there is none. */
    public @Nullable LogDirectory find(String id) {
        for (LogDirectory directory : all) {
            if (id.equals(directory.id())) {
                return directory;
            }
        }
        return null;
    }

    /**
     * Returns the id of a directory. If it is not mounted yet, returns the id last recorded for its
     * path, or null if there is none.
     */
    public @Nullable String idOf(LogDirectory directory) {
        String id = directory.id();
        return id != null || known == null ? id : known.idAt(directory.name());
    }

    /**
     * Returns true if no configured directory has the given id, counting the last recorded ids of
     * directories that are not mounted yet.
     */
    public boolean isUnknown(String id) {
        for (LogDirectory directory : all) {
            if (id.equals(idOf(directory))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the reason why the directory with the given id cannot be read or written. Logs it
     * once if the directory is no longer configured.
     */
    public Refusal unavailableReason(String id) {
        LogDirectory met = find(id);
        if (met != null) {
            Refusal offline = met.offline();
            return offline != null
                    ? offline
                    : unavailable("the log directory " + met.name() + " is being opened");
        }
        String path = known == null ? null : known.pathOf(id);
        for (LogDirectory directory : all) {
            Refusal offline = directory.offline();
            if (directory.name().equals(path) && offline != null) {
                return offline;
            }
        }
        String message =
                "the log directory "
                        + (path == null ? "" : path + " ")
                        + "with id "
                        + id
                        + " is not among logs.directories; add it to that setting again";
        if (reportedIds.add(id)) {
            LOG.error("Partitions are out of service: {}", message);
        }
        return unavailable(message);
    }

    private static Refusal unavailable(String message) {
        return new Refusal(Reason.STORAGE_UNAVAILABLE, message);
    }

    // Taking directories out of service and returning them.

    /** Probes a directory asynchronously after a failure that its disk may have caused. */
    public void suspect(LogDirectory directory) {
        Scheduler on = scheduler;
        boolean canLook = directory.files() != null || directory.source() != null;
        if (on != null && canLook && !closed && directory.probing.compareAndSet(false, true)) {
            on.execute(() -> probe(directory));
        }
    }

    private void probe(LogDirectory directory) {
        Listener forWhom = Objects.requireNonNull(keeper);
        if (closed) {
            return;
        }
        try {
            if (directory.files() == null) {
                mounts().mount(directory);
            }
            mounts().probe(directory);
            forWhom.openEngines(directory);
        } catch (IOException | RuntimeException failed) {
            outOfService(directory, failed);
            scheduleProbe(directory);
            return;
        }
        directory.failures = 0;
        boolean wasOffline = directory.offline() != null;
        directory.offline(null);
        directory.probing.set(false);
        if (wasOffline) {
            LOG.info(
                    "The log directory {} is back in service, with its {} partitions",
                    directory,
                    forWhom.partitions(directory));
            forWhom.onOnline(directory);
        }
    }

    private void scheduleProbe(LogDirectory directory) {
        long factor = Math.min(MAX_BACKOFF_FACTOR, 1L << Math.min(directory.failures++, 30));
        Objects.requireNonNull(scheduler).schedule(() -> probe(directory), delayNanos * factor);
    }

    private void outOfService(LogDirectory directory, Exception cause) {
        String said = describe(cause);
        var why =
                new Refusal(
                        Reason.STORAGE_UNAVAILABLE,
                        "the log directory " + directory + " is out of service: " + said);
        Refusal before = directory.offline();
        directory.offline(why);
        if (before == null) {
            Listener forWhom = keeper;
            LOG.error(
                    "The log directory {} is out of service{}; it returns to service automatically"
                            + " once it works again. Cause: {}",
                    directory,
                    forWhom == null
                            ? ""
                            : " with its " + forWhom.partitions(directory) + " partitions",
                    said);
            LOG.debug("Stack trace of the failure of log directory {}", directory, cause);
        } else if (!before.equals(why)) {
            LOG.warn("The log directory {} is still out of service: {}", directory, said);
        }
    }

    private static String describe(Exception cause) {
        if (cause instanceof RefusedException refused) {
            return refused.refusal().message();
        }
        return PlainFailure.text(cause);
    }

    /** Stops monitoring and releases the directory locks. */
    @Override
    public void close() {
        closed = true;
        if (mounts != null) {
            mounts.close();
        }
        gauges.forEach(Registration::close);
        all.forEach(LogDirectory::release);
    }
}
