// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.LogsConfig;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFileMode;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.partition.PartitionOptions;
import io.mortise.kernel.plugin.BundleTrust;
import io.mortise.kernel.plugin.OfferedBundles;
import io.mortise.kernel.plugin.TrustedKeys;
import io.mortise.kernel.runtime.ConfinedFiles;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.Heap;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Everything that a broker is started with.
 *
 * @param data its directory
 * @param home what paths in the configuration are relative to
 * @param keys directory of the public keys whose plugins are trusted; may be absent
 * @param conf where the configuration was read and may be read again, or null
 * @param users to be imported at start, or null
 * @param bundles directory of the bundles to run, or null for the flat class path
 * @param classPathPlugins which plugins of the class path are wanted, by id
 * @param ephemeral whether listeners without a port of their own get a free one
 * @param ports by listener name; win over the configuration
 * @param aroundLogs what stands between the logs and a directory that keeps them
 * @param heap whose live data limits new state
 */
record BrokerOptions(
        Path data,
        Path home,
        Path keys,
        BrokerConfig config,
        @Nullable ConfigDirectory conf,
        @Nullable UsersFile users,
        @Nullable Path bundles,
        Predicate<String> classPathPlugins,
        boolean ephemeral,
        Map<String, Integer> ports,
        BiFunction<Path, FileLayer, FileLayer> aroundLogs,
        Heap heap) {
    BrokerOptions {
        ports = Map.copyOf(ports);
    }

    /**
     * Refuses an authoritative users.yaml that is missing or empty. It would remove all users and
     * rules, and a broker without any allows everything.
     */
    void checkUsersFile() {
        boolean empty = users == null || (users.users().isEmpty() && users.rules().isEmpty());
        if (empty && config.usersFileMode() == UsersFileMode.AUTHORITATIVE) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "security.usersFile is 'authoritative', but users.yaml is missing or has no"
                        + " user and no rule. That would let every client do everything. Add a user"
                        + " to the file, or remove the setting");
        }
    }

    /** Bounds and intervals of the logs as configured. */
    PartitionOptions partitions() {
        LogsConfig logs = config.logs();
        return PartitionOptions.defaults()
                .withRing(logs.ringBytes(), logs.unwrittenBytes())
                .withSnapshotBytes(logs.snapshotBytes())
                .withIntervals(
                        TimeUnit.SECONDS.toMillis(logs.producerExpirySeconds()),
                        TimeUnit.SECONDS.toNanos(logs.retentionCheckSeconds()),
                        TimeUnit.SECONDS.toNanos(logs.compactionCheckSeconds()))
                .withCompactionMapBytes(logs.compactionMapBytes());
    }

    /**
     * The directories that keep logs, as configured.
     *
     * @param files of the data directory
     * @throws RefusedException one lies in another
     */
    LogDisks logDisks(DiskFileLayer files) {
        return new LogDisks(files, logDirectories(), aroundLogs);
    }

    /** Those of {@code logs.directories}, absolute. */
    List<Path> logDirectories() {
        return config.logs().directories().stream()
                .map(it -> home.resolve(it).toAbsolutePath().normalize())
                .toList();
    }

    /** What settings of connectors may refer to, as configured. */
    SecretReferences secrets() {
        List<String> configured = config.connectors().secretDirectories();
        Path beside = conf == null ? home.resolve("conf") : conf.path();
        List<Path> directories =
                configured.isEmpty()
                        ? List.of(beside.resolve("secrets"))
                        : configured.stream().map(home::resolve).toList();
        return new SecretReferences(
                new ConfinedFiles(
                        directories.stream().map(it -> it.toAbsolutePath().normalize()).toList()),
                config.connectors().secretVariables(),
                System::getenv);
    }

    /** Whose plugins are believed, as configured. */
    BundleTrust bundleTrust() throws IOException {
        Path root = keys.getRoot(); // so that no directory comes into being by looking for it
        String below = root.relativize(keys).toString();
        return new BundleTrust(
                new TrustedKeys(new DiskFileLayer(root), below, keys.toString()),
                new OfferedBundles(bundles == null ? null : bundles.resolveSibling("connectors")),
                config.requireSignedPlugins());
    }
}
