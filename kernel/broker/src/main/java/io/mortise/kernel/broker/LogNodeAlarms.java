// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.Alarms;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.OpenTransactions;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.runtime.BrokerMemory;
import io.mortise.kernel.runtime.JvmMemory;
import io.mortise.spi.Registration;
import io.mortise.spi.TopicId;
import io.mortise.spi.protocol.DiskLimit;
import io.mortise.spi.runtime.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Detects the alarms of a node that has logs. Conditions that are slow to check are sampled in the
 * background.
 */
final class LogNodeAlarms implements AutoCloseable {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double DIRECT_ALARM_FRACTION = 0.9;

    private final LogHost logs;
    private final PluginHost plugins;
    private final RunningProtocols protocols;
    private final BrokerMemory memory;

    private final Function<TopicId, String> topicNames;
    private final Clock clock;

    private final Duration oldTransaction;
    private final OpenTransactions transactions;
    private final Registration sampling;
    private final Registration diskChecks;
    private volatile List<String> oldTransactions = List.of();
    private volatile List<String> memoryPressure = List.of();

    LogNodeAlarms(
            NodeCore node,
            LogHost logs,
            RunningProtocols protocols,
            Function<TopicId, String> topicNames) {
        PluginEnvironment environment = node.environment();
        this.logs = logs;
        this.plugins = node.plugins();
        this.protocols = protocols;
        this.memory = node.memory();
        this.topicNames = topicNames;
        this.clock = environment.clock();
        this.oldTransaction =
                Duration.ofSeconds(node.config().monitoring().oldTransactionSeconds());
        this.transactions = logs.openTransactions();
        Alarms alarms = node.alarms();
        alarms.add(AlarmKind.DISK_FULL, this::fullDisks);
        alarms.add(AlarmKind.WRITE_FAILED, () -> logs.failedWrites().stream());
        alarms.add(AlarmKind.DIRECTORY_OFFLINE, () -> logs.outOfService().stream());
        alarms.add(
                AlarmKind.ENGINE_MISSING,
                () -> logs.missingEngines().stream().map(this::missingEngine));
        alarms.add(AlarmKind.DATA_DAMAGED, this::damage);
        alarms.add(AlarmKind.MEMORY_PRESSURE, () -> memoryPressure.stream());
        alarms.add(AlarmKind.PLUGIN_FAILED, this::failedPlugins);
        alarms.add(AlarmKind.OLD_TRANSACTION, () -> oldTransactions.stream());
        this.sampling = environment.scheduler().repeat(this::sample, SAMPLE_NANOS);
        // A separate task, so that a hanging disk does not freeze the other alarms.
        this.diskChecks = environment.scheduler().repeat(logs::checkDiskSpace, SAMPLE_NANOS);
    }

    /** Returns the tracker that the alarms sample. */
    OpenTransactions transactions() {
        return transactions;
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

    private String missingEngine(String engine) {
        return "storage engine '%s' is not running, so %d partitions are unavailable. Install or start its plugin; 'mortise plugin list' shows its state"
                .formatted(engine, logs.keptBy(engine).size());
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

    private void sample() {
        sampleMemory();
        oldTransactions =
                transactions.olderThan(oldTransaction, clock.nanoTime()).stream()
                        .limit(Alarms.MAX_PER_KIND)
                        .map(LogNodeAlarms::describe)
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
