// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.OpenTransactions;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.remote.StoreMonitor;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.JvmMemory;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.admin.Administration.Alarm;
import io.mortise.spi.protocol.DiskLimit;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The conditions that an operator must correct while the broker runs. {@link #active} never blocks,
 * because conditions that are slow to check are sampled in the background.
 */
final class Alarms implements AutoCloseable {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double DIRECT_ALARM_FRACTION = 0.9;
    private static final int MAX_ALARMS_PER_KIND = 100;

    private final LogHost logs;
    private final PluginHost plugins;
    private final RunningProtocols protocols;
    private final BrokerMemory memory;
    private final Supplier<List<Alarm>> ofCluster;
    private final Supplier<@Nullable ConnectorRuntime> connectors;
    private final Function<TopicId, String> topicNames;
    private final Clock clock;
    private final StoreMonitor store;
    private final Duration oldTransaction;
    private final OpenTransactions transactions;
    private final Registration sampling;
    private final Registration diskChecks;
    private volatile List<String> oldTransactions = List.of();
    private volatile List<String> memoryPressure = List.of();

    private enum Kind {
        DISK_FULL,
        WRITE_FAILED,
        DIRECTORY_OFFLINE,
        ENGINE_MISSING,
        DATA_DAMAGED,
        MEMORY_PRESSURE,
        PLUGIN_FAILED,
        KEYS_STALE,
        OLD_TRANSACTION,
        SOURCE_INCOMPLETE,
        CONNECTOR_UNASSIGNED,
        NO_LEADER,
        MEMBER_DOWN,
        REPLICA_BEHIND,
        REPLICA_DAMAGED,
        SLOW_DISK,
        CLOCK_SKEW,
        REMOTE_UNAVAILABLE,
        REMOTE_FENCED,
        REMOTE_AHEAD,
        REMOTE_BEHIND;

        String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * @param oldTransaction the age at which an open transaction raises an alarm
     */
    Alarms(
            PluginEnvironment environment,
            LogHost logs,
            PluginHost plugins,
            RunningProtocols protocols,
            BrokerMemory memory,
            Function<TopicId, String> topicNames,
            Duration oldTransaction,
            Supplier<List<Alarm>> ofCluster,
            StoreMonitor store,
            Supplier<@Nullable ConnectorRuntime> connectors) {
        this.connectors = connectors;
        this.ofCluster = ofCluster;
        this.store = store;
        this.logs = logs;
        this.plugins = plugins;
        this.protocols = protocols;
        this.memory = memory;
        this.topicNames = topicNames;
        this.clock = environment.clock();
        this.oldTransaction = oldTransaction;
        this.transactions = logs.openTransactions();
        for (Kind kind : Kind.values()) {
            environment
                    .metrics()
                    .kernel()
                    .gauge(
                            "mortise_broker_alarms",
                            "Active alarms of a kind",
                            () -> messages(kind).count(),
                            "alarm",
                            kind.label());
        }
        this.sampling = environment.scheduler().repeat(this::sample, SAMPLE_NANOS);
        // A separate task, so that a hanging disk does not freeze the other alarms.
        this.diskChecks = environment.scheduler().repeat(logs::checkDiskSpace, SAMPLE_NANOS);
    }

    List<Alarm> active() {
        List<Alarm> alarms = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            messages(kind).forEach(message -> alarms.add(new Alarm(kind.label(), message)));
        }
        return alarms;
    }

    /** Returns the tracker that the alarms sample. */
    OpenTransactions transactions() {
        return transactions;
    }

    private Stream<String> messages(Kind kind) {
        Stream<String> messages =
                switch (kind) {
                    case DISK_FULL -> fullDisks();
                    case WRITE_FAILED ->
                            Stream.concat(logs.failedWrites().stream(), ofCluster(kind));
                    case DIRECTORY_OFFLINE -> logs.outOfService().stream();
                    case ENGINE_MISSING -> logs.missingEngines().stream().map(this::missingEngine);
                    case DATA_DAMAGED -> damage();
                    case MEMORY_PRESSURE -> memoryPressure.stream();
                    case PLUGIN_FAILED -> failedPlugins();
                    case KEYS_STALE -> staleKeys(plugins).stream().map(Alarm::message);
                    case OLD_TRANSACTION -> oldTransactions.stream();
                    case SOURCE_INCOMPLETE -> ofConnectors(ConnectorRuntime::sourceWarnings);
                    case CONNECTOR_UNASSIGNED -> unassignedConnectors();
                    case REMOTE_UNAVAILABLE -> Stream.ofNullable(store.unavailable());
                    case REMOTE_FENCED -> Stream.ofNullable(store.fenced());
                    case REMOTE_AHEAD -> Stream.ofNullable(store.ahead());
                    case REMOTE_BEHIND -> Stream.ofNullable(store.behind());
                    case NO_LEADER,
                            MEMBER_DOWN,
                            REPLICA_BEHIND,
                            REPLICA_DAMAGED,
                            SLOW_DISK,
                            CLOCK_SKEW ->
                            ofCluster(kind);
                };
        return messages.limit(MAX_ALARMS_PER_KIND);
    }

    /**
     * Reports the full disks, or if there are none, the protocols' own disk limits that are
     * reached.
     */
    private Stream<String> fullDisks() {
        List<String> full = logs.fullDisks();
        return full.isEmpty()
                ? protocols.with(DiskLimit.class).values().stream()
                        .map(DiskLimit::diskShortage)
                        .filter(Objects::nonNull)
                : full.stream();
    }

    private Stream<String> ofCluster(Kind kind) {
        return ofCluster.get().stream()
                .filter(it -> it.name().equals(kind.label()))
                .map(Alarm::message);
    }

    private String missingEngine(String engine) {
        return "storage engine '%s' is not running, so %d partitions are unavailable. Install or start its plugin; 'mortise plugin list' shows its state"
                .formatted(engine, logs.keptBy(engine).size());
    }

    /** Returns the alarms of authentication plugins, which broker nodes also run. */
    static List<Alarm> staleKeys(PluginHost plugins) {
        return plugins.withStaleKeys().stream().map(Alarms::staleKeysOf).toList();
    }

    private static Alarm staleKeysOf(String plugin) {
        return new Alarm(
                Kind.KEYS_STALE.label(),
                "plugin '"
                        + plugin
                        + "' cannot refresh its keys, so it accepts withdrawn keys and refuses new"
                        + " ones. The log shows the cause");
    }

    private Stream<String> damage() {
        return logs.damaged().stream()
                .map(
                        range ->
                                "topic '%s' partition %d: %s. Restore them from a backup, or delete the records up to there"
                                        .formatted(
                                                topicNames.apply(range.log().topicId()),
                                                range.log().partition(),
                                                range));
    }

    /** Omits the cause, which can quote the configuration: the health route needs no login. */
    private Stream<String> failedPlugins() {
        return plugins.list().stream()
                .filter(plugin -> plugin.state() == PluginState.FAILED)
                .map(
                        plugin ->
                                "plugin '"
                                        + plugin.id()
                                        + "' has failed. 'mortise plugin list' shows the cause");
    }

    private <T> Stream<T> ofConnectors(Function<ConnectorRuntime, List<T>> query) {
        ConnectorRuntime runtime = connectors.get();
        return runtime == null ? Stream.empty() : query.apply(runtime).stream();
    }

    private Stream<String> unassignedConnectors() {

        return ofConnectors(ConnectorRuntime::unassigned)
                .map(
                        it ->
                                ("connector '%s' cannot run without plugin '%s'. 'mortise connector"
                                                + " status %1$s' shows the cause")
                                        .formatted(it.name(), it.plugin()));
    }

    private void sample() {
        sampleMemory();
        oldTransactions =
                transactions.olderThan(oldTransaction, clock.nanoTime()).stream()
                        .limit(MAX_ALARMS_PER_KIND)
                        .map(Alarms::describe)
                        .toList();
    }

    private static String describe(OpenTransactions.Oldest open) {
        String others =
                open.partitions() == 1
                        ? ""
                        : " It holds back %d partitions in all.".formatted(open.partitions());
        return ("a transaction has been open for %d s in %s. Consumers that"
                        + " read committed records see nothing from offset %d on, until it ends or"
                        + " times out.%s 'mortise transaction list' shows its producer")
                .formatted(open.age().toSeconds(), open.partition(), open.offset(), others);
    }

    private void sampleMemory() {
        List<String> pressure = new ArrayList<>();
        String heap = memory.pressure();
        if (heap != null) {
            pressure.add(heap);
        }
        double direct = JvmMemory.directFraction();
        if (direct >= DIRECT_ALARM_FRACTION) {
            pressure.add(directMemoryFull(direct));
        }
        memoryPressure = pressure;
    }

    private static String directMemoryFull(double fraction) {
        return ("the direct memory is %d %% full. Raise -XX:MaxDirectMemorySize in"
                        + " MORTISE_JAVA_OPTS, or reduce the load")
                .formatted(Math.round(fraction * 100));
    }

    @Override
    public void close() {
        sampling.close();
        diskChecks.close();
    }
}
