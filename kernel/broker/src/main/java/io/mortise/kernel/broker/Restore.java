// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.backup.BackupException;
import io.mortise.kernel.backup.BackupScan;
import io.mortise.kernel.backup.BackupSummary;
import io.mortise.kernel.backup.BackupVisitor;
import io.mortise.kernel.backup.LogRestoration;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.directory.DataDirectory;
import io.mortise.kernel.directory.Directories;
import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.directory.LogDirectoryIdentity;
import io.mortise.kernel.metadata.ImageChunks;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.PartitionEntry;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.node.NodeServices;
import io.mortise.kernel.node.PendingMigration;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.node.RemoteService;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.partition.file.EpochFloor;
import io.mortise.kernel.plugin.BundleStore;
import io.mortise.kernel.plugin.LifecycleLimits;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.plugin.SystemExports;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.SystemRandom;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Creates a data directory from a backup, using the storage plugins that a broker with the same
 * options would run. The files are written to a staging folder and moved up when they are complete.
 * The staging folder is inside the data directory, because that may be a mounted volume or have a
 * read-only parent. No broker runs during the restore.
 */
final class Restore {
    private static final String METADATA = "metadata";
    private static final String PLUGINS = "plugins";
    private static final String DOWNLOAD = "download";
    private static final String OF_FILE_SYSTEM = "lost+found";

    private final BrokerOptions options;
    private final FileLayer from;
    private final String name;

    /** Committed to the restored metadata. */
    private final List<MetadataRecord> records;

    private final RandomGenerator random = SystemRandom.secure();

    private interface Staging {
        BackupSummary fill(DiskFileLayer files) throws IOException, InterruptedException;
    }

    private Restore(BrokerOptions options, Path backup, List<MetadataRecord> records)
            throws IOException {
        this.records = records;
        Path file = backup.toAbsolutePath().normalize();
        this.options = options;
        this.from = DiskFileLayer.ownerOnly(folder(file));
        this.name = file.getFileName().toString();
    }

    /** Validates every byte of a backup. */
    static BackupSummary verify(Path backup) throws IOException {
        Path file = backup.toAbsolutePath().normalize();
        return BackupScan.verify(
                DiskFileLayer.ownerOnly(folder(file)), file.getFileName().toString());
    }

    private static Path folder(Path file) {
        Path parent = file.getParent();
        if (parent == null || file.getFileName() == null) {
            throw new RefusedException(Reason.INVALID_REQUEST, file + " is not a valid file path");
        }
        return parent;
    }

    /**
     * Restores a backup to {@code options.data()}.
     *
     * @throws RefusedException if that directory is not empty, or the configuration is for another
     *     node
     * @throws BackupException if the backup is damaged; nothing is left behind
     */
    static BackupSummary run(BrokerOptions options, Path backup)
            throws IOException, InterruptedException {
        return stage(options, new Restore(options, backup, List.of())::restore);
    }

    /** Like {@link #run}, for the newest backup in the object store, which it takes over. */
    static BackupSummary fromStore(BrokerOptions options) throws IOException, InterruptedException {
        return stage(
                options,
                files -> {
                    DiskFileLayer scratch = files.below(DOWNLOAD);
                    var fetched =
                            fetch(
                                    options,
                                    scratch,
                                    found -> requireNode(options, found, "the backup"));
                    BackupSummary restored =
                            new Restore(options, fetched.file(), fetched.records()).restore(files);
                    files.deleteTree(DOWNLOAD);
                    return restored;
                });
    }

    /** Validates the newest backup in the object store, in a temporary folder. */
    static BackupSummary verifyInStore(BrokerOptions options)
            throws IOException, InterruptedException {
        var temporary = new DiskFileLayer(Path.of(System.getProperty("java.io.tmpdir")));
        String folder = "mortise-verify-" + Long.toHexString(SystemRandom.secure().nextLong());
        try {
            return fetch(options, temporary.below(folder), null).summary();
        } finally {
            temporary.deleteTree(folder);
        }
    }

    private static RemoteService.FetchedBackup fetch(
            BrokerOptions options,
            DiskFileLayer scratch,
            @Nullable Consumer<BackupSummary> beforeTakeOver)
            throws IOException, InterruptedException {
        Features.installed().require(Features.REMOTE, "the backup is in an object store");
        RemoteService remote = requireNonNull(NodeParts.services().find(RemoteService.class));
        RandomGenerator random = SystemRandom.secure();
        try (var scheduler = new VirtualThreadScheduler("mortise-restore");
                var metrics = new BrokerMetrics();
                var metadata =
                        Metadata.open(
                                new LocalMetadataLog(scratch, METADATA, 4 << 20),
                                scheduler,
                                random);
                var plugins = host(options, scratch, scheduler, metadata)) {
            var environment =
                    new PluginEnvironment(new SystemClock(), scheduler, random, metrics, metadata);
            return remote.fetchBackup(
                    options.config().remoteStorage(),
                    environment,
                    plugins,
                    scratch,
                    beforeTakeOver);
        }
    }

    private static BackupSummary stage(BrokerOptions options, Staging staging)
            throws IOException, InterruptedException {

        Path data = options.data();
        var around = new DiskFileLayer(folder(data));
        String place = data.getFileName().toString();
        LogDisks.refuseNested(data, options.logDirectories());
        if (!around.list(place).stream().allMatch(OF_FILE_SYSTEM::equals)) {
            throw new RefusedException(
                    Reason.RESOURCE_EXISTS,
                    data + " is not empty; restore makes a new data directory");
        }
        for (Path other : options.logDirectories()) {
            refuseUsed(new DiskFileLayer(other), other);
        }
        boolean existed = around.exists(place);
        DiskFileLayer files = around.below(place);
        try {
            BackupSummary restored = staging.fill(files.below(DataDirectory.RESTORING));
            moveUp(files);
            return restored;
        } catch (IOException | RuntimeException | InterruptedException failed) {
            for (Path other : options.logDirectories()) {
                empty(new DiskFileLayer(other));
            }
            empty(files);
            if (!existed) {
                around.delete(place);
            }
            throw failed;
        }
    }

    /**
     * Moves the restored files up and deletes the staging folder last. No broker opens the
     * directory while that folder exists.
     */
    private static void moveUp(FileLayer files) throws IOException {
        for (String name : files.list(DataDirectory.RESTORING)) {
            files.rename(DataDirectory.RESTORING + "/" + name, name);
        }
        files.forceDirectory("");
        files.delete(DataDirectory.RESTORING);
        files.forceDirectory("");
    }

    /**
     * Refuses a log directory that is not empty. Ignores {@code lost+found}, because the directory
     * may be the root of a file system.
     */
    private static void refuseUsed(FileLayer files, Path directory) throws IOException {
        for (String name : files.list("")) {
            if (!name.equals(OF_FILE_SYSTEM)) {
                throw new RefusedException(
                        Reason.RESOURCE_EXISTS,
                        "the log directory "
                                + directory
                                + " is not empty: there is '"
                                + name
                                + "'. Restore puts logs into every directory of logs.directories;"
                                + " empty it, or name others");
            }
        }
    }

    private static void empty(DiskFileLayer files) throws IOException {
        for (String name : files.list("")) {
            if (!name.equals(OF_FILE_SYSTEM)) {
                files.deleteTree(name);
            }
        }
    }

    private BackupSummary restore(DiskFileLayer files) throws IOException, InterruptedException {
        files.createDirectories(PLUGINS);
        BackupSummary found;
        int formatVersion;
        try (var bundles = new Bundles(files)) {
            found = BackupScan.read(from, name, bundles);
            formatVersion = bundles.formatVersion;
        }
        files.forceDirectory(PLUGINS);
        int node = options.config().nodeId();
        requireNode(options, found, name);
        NodeServices.requireFeatures(found.image());
        String cluster = found.about().clusterId();
        String where = files.root().toString();
        try (DataDirectory _ = DataDirectory.open(files, where, node, cluster, random)) {
            PendingMigration.schedule(files, formatVersion);
            ImageChunks.createLocalLog(files, METADATA, found.metadata());
            if (found.highestEpoch() >= 0) {
                new EpochFloor(files.below("partitions"))
                        .reserveAtLeast(
                                Math.addExact(found.highestEpoch(), RestoreMark.EPOCH_MARGIN));
            }
            logs(files, found, new LogDirectoryIdentity(cluster, node));
        }
        files.deleteTree("bundle-cache"); // It refers to the staging folder's path.
        for (String file : files.list(PLUGINS)) {
            if (!file.endsWith(".jar") && !file.endsWith(".jar.sig")) {
                files.delete(PLUGINS + "/" + file);
            }
        }
        return found;
    }

    private static void requireNode(BrokerOptions options, BackupSummary found, String name) {
        int node = options.config().nodeId();
        // The partitions of a cluster name no node.
        boolean fitsAnyNode =
                found.image().topics().values().stream()
                        .flatMap(it -> it.partitions().stream())
                        .allMatch(it -> it.leader() == PartitionEntry.ACTIVE_NODE);
        if (found.about().nodeId() != node && !fitsAnyNode) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    name
                            + " holds the data of node "
                            + found.about().nodeId()
                            + ", but the configuration is for node "
                            + node);
        }
    }

    private void logs(DiskFileLayer files, BackupSummary found, LogDirectoryIdentity identity)
            throws IOException, InterruptedException {
        LogDisks disks = options.logDisks(files);
        FileLayer states = files.below("partitions");
        try (var directories =
                        Directories.open(
                                disks.primary(), disks.others(), states, identity, random);
                var scheduler = new VirtualThreadScheduler("mortise-restore");
                var metrics = new BrokerMetrics();
                var metadata =
                        Metadata.open(
                                new LocalMetadataLog(files, METADATA, 4 << 20), scheduler, random);
                var plugins = host(options, files, scheduler, metadata)) {
            requireAll(directories);
            metadata.change(
                            now ->
                                    new Metadata.Change<>(
                                            Stream.of(
                                                            RestoreMark.records(
                                                                    now,
                                                                    found.highestEpoch(),
                                                                    /* lossless= */ false),
                                                            JournalGroup.removal(now),
                                                            records)
                                                    .flatMap(List::stream)
                                                    .toList(),
                                            true))
                    .toCompletableFuture()
                    .join();
            var clock = new SystemClock();
            var environment = new PluginEnvironment(clock, scheduler, random, metrics, metadata);
            MetadataImage image = found.image();
            var engines =
                    new RestoredEngines(
                            environment,
                            disks,
                            directories,
                            states,
                            id -> isInternal(image.topic(id)));
            plugins.register(engines);
            plugins.start(EnumSet.of(PluginKind.STORAGE));
            BackupScan.read(
                    from,
                    name,
                    new LogRestoration(
                            engines, states, log -> image.topic(log.id().topicId()) != null));
        }
    }

    private static boolean isInternal(@Nullable TopicEntry topic) {
        return topic != null && topic.internal();
    }

    private static void requireAll(Directories directories) {
        for (LogDirectory directory : directories.all()) {
            Refusal offline = directory.offline();
            if (offline != null) {
                throw offline.asException();
            }
        }
    }

    private static PluginHost host(
            BrokerOptions options,
            DiskFileLayer files,
            VirtualThreadScheduler scheduler,
            Metadata known)
            throws IOException {
        Path bundles = options.bundles();
        var exports = SystemExports.of(Restore.class.getClassLoader());
        var shipped = bundles == null ? null : new DiskFileLayer(bundles);
        var store = new BundleStore(files, shipped, exports, known, options.bundleTrust(), 0);
        var host =
                new PluginHost(
                        store,
                        scheduler,
                        options.config()::plugin,
                        _ -> () -> {},
                        LifecycleLimits.DEFAULT.withoutDrain());
        if (bundles == null) {
            host.addClassPath(Restore.class.getClassLoader(), options.classPathPlugins());
        }
        host.addBundles();
        return host;
    }

    /** Restores the installed plugin bundles, and notes the backup's format version. */
    private static final class Bundles implements BackupVisitor, AutoCloseable {
        private final FileLayer files;
        private @Nullable StorageFile open;
        private long position;
        private int formatVersion;

        Bundles(FileLayer files) {
            this.files = files;
        }

        @Override
        public void formatVersion(int version) {
            formatVersion = version;
        }

        @Override
        public void file(String name) throws IOException {
            open = files.open(PLUGINS + "/" + name, OpenMode.CREATE_NEW);
            position = 0;
        }

        @Override
        public void bytes(ByteBuffer bytes) throws IOException {
            StorageFile file = open;
            if (file != null) {
                int length = bytes.remaining();
                file.write(bytes, position);
                position += length;
            }
        }

        @Override
        public void fileEnd() throws IOException {
            StorageFile file = open;
            if (file != null) {
                file.force();
                close();
            }
        }

        @Override
        public void close() throws IOException {
            StorageFile file = open;
            open = null;
            if (file != null) {
                file.close();
            }
        }
    }
}
