// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.kernel.config.LogsConfig;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.config.UsersFileMode;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.kernel.plugin.BundleTrust;
import io.mortise.kernel.plugin.OfferedBundles;
import io.mortise.kernel.plugin.TrustedKeys;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.kernel.runtime.Heap;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;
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
 * The options with which a broker is started.
 *
 * @param data the data directory
 * @param paths resolves the relative paths in the configuration
 * @param keys the directory of the public keys whose plugins are trusted; need not exist
 * @param conf the directory from which the configuration was read and can be read again, or null
 * @param users the users to import at start, or null
 * @param bundles the directory of the bundles to run, or null to run the plugins on the class path
 * @param classPathPlugins selects plugins on the class path by id
 * @param ephemeral whether listeners without a configured port get a free one
 * @param ports ports by listener name, which override the configuration
 * @param aroundLogs wraps the file layer of each log directory
 * @param heap the heap whose live data limits new state
 * @param clock the source of time
 * @param warmUp the broker's part in a member's warm-up
 */
public record BrokerOptions(
        Path data,
        RelativePaths paths,
        Path keys,
        BrokerConfig config,
        @Nullable ConfigDirectory conf,
        @Nullable UsersFile users,
        @Nullable Path bundles,
        Predicate<String> classPathPlugins,
        boolean ephemeral,
        Map<String, Integer> ports,
        BiFunction<Path, FileLayer, FileLayer> aroundLogs,
        Heap heap,
        Clock clock,
        WarmUpPart warmUp) {
    public BrokerOptions {
        ports = Map.copyOf(ports);
    }

    /** Returns the options of a scratch broker, which has only the plugins that it is lent. */
    public static BrokerOptions ofScratchBroker(Path data, BrokerConfig config, Clock clock) {
        return new BrokerOptions(
                data,
                new RelativePaths(data, null),
                data.resolve("keys"),
                config,
                null,
                null,
                null,
                _ -> false,
                true,
                Map.of(),
                (_, files) -> files,
                Heap.UNLIMITED,
                clock,
                WarmUpPart.SCRATCH);
    }

    /** Returns true if the broker must open no port and no control socket. */
    boolean isIsolated() {
        return warmUp == WarmUpPart.SCRATCH;
    }

    /**
     * Refuses an authoritative users.yaml that is missing or empty. It would remove all users and
     * rules, and a broker without any allows everything. Also refuses secrets that are exposed.
     */
    public void checkUsersFile(@Nullable UsersFile file) {
        boolean empty = file == null || (file.users().isEmpty() && file.rules().isEmpty());
        if (empty && config.usersFileMode() == UsersFileMode.AUTHORITATIVE) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "security.usersFile is 'authoritative', but users.yaml is missing or has no"
                        + " user and no rule. That would let every client do everything. Add a user"
                        + " to the file, or remove the setting");
        }
        if (file != null) {
            new ConnectorSecrets(this).requireHidden("users.yaml", file.variables(), file.files());
        }
    }

    /** Returns the directory against which the names of key and secret files are resolved. */
    public Path confDirectory() {
        return conf == null ? paths.home().resolve("conf") : conf.path();
    }

    /** Returns true if the start imports RabbitMQ's definitions. */
    boolean importsDefinitions() {
        return config.plugin("protocol-amqp").settings().containsKey("definitionsFile");
    }

    /** Returns the engine that stores idle sessions, or an empty string if they stay in memory. */
    String stateIndex() {
        return config.stateIndex().equals(BrokerConfig.IN_MEMORY) ? "" : config.stateIndex();
    }

    /** Returns the refusal of the setting {@code state.index}. */
    RefusedException invalidStateIndex(String why) {
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "%s is '%s': %s. Install and start the plugin storage-%2$s, or write 'index: memory'"
                        .formatted(config.stateIndexWhere(), stateIndex(), why));
    }

    /** Returns the configured limits and intervals of the logs. */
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
     * Returns the configured log directories.
     *
     * @param files the data directory
     * @throws RefusedException if one directory is inside another
     */
    LogDisks logDisks(DiskFileLayer files) {
        return new LogDisks(files, logDirectories(), config.logs().directories(), aroundLogs);
    }

    /** Returns the absolute paths of {@code logs.directories}. */
    List<Path> logDirectories() {
        return config.logs().directories().stream().map(paths::resolve).toList();
    }

    /** Returns the folders with the secrets that connector settings may refer to. */
    public List<Path> secretDirectories() {
        List<String> configured = config.connectors().secretDirectories();
        return configured.isEmpty()
                ? List.of(confDirectory().resolve("secrets").toAbsolutePath().normalize())
                : configured.stream().map(paths::resolve).toList();
    }

    /** Returns the verifier of plugin signatures. */
    BundleTrust bundleTrust() throws IOException {
        Path root = keys.getRoot(); // Opening the root avoids creating a missing key directory.
        String below = root.relativize(keys).toString();
        return new BundleTrust(
                new TrustedKeys(new DiskFileLayer(root), below, keys.toString()),
                offeredBundles(),
                config.requireSignedPlugins());
    }

    OfferedBundles offeredBundles() {
        return new OfferedBundles(bundles == null ? null : bundles.resolveSibling("connectors"));
    }
}
