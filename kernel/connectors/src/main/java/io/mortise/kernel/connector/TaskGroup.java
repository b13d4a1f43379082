// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.DoubleSupplier;

/** What the tasks of a connector share that run together. Any thread. */
final class TaskGroup implements AutoCloseable {
    private final ConnectorDefinition definition;
    private final Connector connector;
    private final ConnectorSettings.Checked settings;
    private final PluginContext plugin;
    private final ConnectorServices services;
    private final BrokerIdentity identity;
    private final int count;
    private final Runnable anew;
    private final MeteredScope metrics;
    private final ReentrantLock lock = new ReentrantLock();

    /** The epochs by the name of the positions that they fence. Guarded by {@link #lock}. */
    private final Map<String, Long> epochs = new HashMap<>();

    /**
     * @param anew ends all of them and begins new ones; returns at once
     */
    TaskGroup(
            ConnectorDefinition definition,
            Connector connector,
            ConnectorSettings.Checked settings,
            PluginContext plugin,
            ConnectorServices services,
            BrokerIdentity identity,
            Runnable anew) {
        this.definition = definition;
        this.connector = connector;
        this.settings = settings;
        this.plugin = plugin;
        this.services = services;
        this.identity = identity;
        this.count = count((int) settings.broker().integer(ConnectorSettings.TASKS));
        this.anew = anew;
        this.metrics = services.metrics().scope();
    }

    /** A source says how its work can be divided. */
    private int count(int most) {
        return most > 1 && connector instanceof SourceConnector source
                ? PluginCall.call(
                        plugin,
                        settings.redaction(),
                        () -> Math.clamp(source.tasks(settings.connector(), most), 1, most))
                : most;
    }

    ConnectorDefinition definition() {
        return definition;
    }

    Connector connector() {
        return connector;
    }

    ConnectorSettings.Checked settings() {
        return settings;
    }

    PluginContext plugin() {
        return plugin;
    }

    ConnectorServices services() {
        return services;
    }

    /** What the connector reads, if it is a sink. */
    SinkTopics sinkTopics() {
        return new SinkTopics(definition, settings.broker(), services.topics());
    }

    /** How many tasks there are. */
    int count() {
        return count;
    }

    /** The thread of one of the tasks. */
    TaskThread thread(int index) {
        String name = "Connector " + definition.name() + (count == 1 ? "" : " task " + index);
        return new TaskThread(name, plugin, RetryRules.of(settings.broker()), settings.redaction());
    }

    /** Counts for one of the tasks. */
    TaskCounts counts(int index) {
        return new TaskCounts(metrics, labels(index));
    }

    /** Shows how far behind one of the tasks is. */
    void showLag(int index, DoubleSupplier records) {
        metrics.gauge(
                "mortise_connector_lag_records",
                "Records that the other system does not have yet",
                records,
                labels(index));
    }

    private String[] labels(int index) {
        return new String[] {"connector", definition.name(), "task", Integer.toString(index)};
    }

    /** The tasks have ended: their metrics go. */
    @Override
    public void close() {
        metrics.close();
    }

    /**
     * What a task is given. Blocks: the first who asks has the broker fence earlier tasks.
     *
     * @throws RefusedException that cannot be done now
     */
    HostedTaskContext context(int index) throws InterruptedException {
        String name = definition.name();
        return new HostedTaskContext(this, index, epoch(name), await(identity.idFor(name)));
    }

    /** Returns the epoch with which these tasks write the positions of a name. Blocks. */
    long epoch(String name) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            Long epoch = epochs.get(name);
            if (epoch == null) {
                epoch = await(services.positions().begin(definition.tenant(), name));
                epochs.put(name, epoch);
            }
            return epoch;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Where a source goes on. Blocks until everything that was written by that epoch is decided.
     *
     * @throws RefusedException that cannot be said now; as FENCED_EPOCH if there are later tasks
     */
    Map<String, String> kept(long itsEpoch) throws InterruptedException {
        return await(
                services.positions().readSettled(definition.tenant(), definition.name(), itsEpoch));
    }

    /**
     * Waits for what the broker does.
     *
     * @throws RefusedException it cannot
     */
    static <T extends @Nullable Object> T await(CompletionStage<T> stage)
            throws InterruptedException {
        try {
            return stage.toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RefusedException refused
                    ? refused
                    : new IllegalStateException(failed.getCause());
        }
    }

    /**
     * What a task makes of its records.
     *
     * @throws RefusedException a format is not there now
     */
    Conversion conversion() {
        List<SettingFault> faults = new ArrayList<>();
        Conversion made =
                Conversion.of(settings.broker(), services.formats(), plugin.random(), faults);
        if (!faults.isEmpty()) {
            SettingFault first = faults.getFirst();
            throw new RefusedException(
                    Reason.NOT_READY,
                    settings.redaction().apply(first.setting() + " " + first.message()));
        }
        return made;
    }

    /** Ends all tasks and begins new ones; returns at once. */
    void divideAnew() {
        anew.run();
    }
}
