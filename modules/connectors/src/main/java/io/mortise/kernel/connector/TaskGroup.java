// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.kernel.position.ChunkStore;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ProcessorConnector;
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
import java.util.function.Supplier;

/** The state shared by one generation of a connector's tasks. Thread-safe. */
final class TaskGroup implements AutoCloseable {
    private final ConnectorDefinition definition;
    private final Connector connector;
    private final ConnectorSettings.Checked settings;
    private final PluginContext plugin;
    private final ConnectorServices services;
    private final BrokerIdentity identity;
    private final Supplier<FeatureLevel> featureLevel;
    private final String stateSignature;
    private final int count;
    private final Runnable anew;
    private final MeteredScope metrics;
    private final ReentrantLock lock = new ReentrantLock();

    /** The epochs by the name of the positions that they fence. Guarded by {@link #lock}. */
    private final Map<String, Long> epochs = new HashMap<>();

    /**
     * Creates the shared state.
     *
     * @param anew restarts all tasks asynchronously
     */
    TaskGroup(
            ConnectorDefinition definition,
            Connector connector,
            ConnectorSettings.Checked settings,
            PluginContext plugin,
            ConnectorServices services,
            BrokerIdentity identity,
            Supplier<FeatureLevel> featureLevel,
            Runnable anew) {
        this.definition = definition;
        this.connector = connector;
        this.settings = settings;
        this.plugin = plugin;
        this.services = services;
        this.identity = identity;
        this.featureLevel = featureLevel;
        this.stateSignature =
                connector instanceof ProcessorConnector processor
                        ? PluginCall.call(
                                plugin,
                                settings.redaction(),
                                () -> processor.stateSignature(settings.connector()))
                        : "";
        this.count =
                hasState() ? 1 : count((int) settings.broker().integer(ConnectorSettings.TASKS));
        this.anew = anew;
        this.metrics = services.metrics().scope();
    }

    /** Returns the number of tasks to run. A source may choose fewer than the maximum. */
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

    CopyGuard copyGuard() {
        return CopyGuard.of(definition, services.isCopyFree());
    }

    /** Returns the topics that the connector reads. Only meaningful for a sink. */
    SinkTopics sinkTopics() {
        return new SinkTopics(definition, settings.broker(), services.topics());
    }

    /**
     * Returns true if every node maintains the epochs of {@link DivergenceCheck}. An older node
     * would export records without updating them, which would look like a loss.
     */
    boolean storesLeaderEpochs() {
        return featureLevel().includes(FeatureLevel.SINK_EPOCHS);
    }

    FeatureLevel featureLevel() {
        return featureLevel.get();
    }

    /** Returns {@link ProcessorConnector#stateSignature}, which is empty for other connectors. */
    String stateSignature() {
        return stateSignature;
    }

    /** Calls {@link ProcessorConnector#acceptsState}. */
    boolean acceptsState(Map<String, String> state) {
        return connector instanceof ProcessorConnector processor
                && PluginCall.call(
                        plugin,
                        settings.redaction(),
                        () -> processor.acceptsState(settings.connector(), state));
    }

    /** Returns true for a processor with state. */
    boolean hasState() {
        return !stateSignature.isEmpty();
    }

    /** Returns the number of tasks. */
    int count() {
        return count;
    }

    /** Creates the thread of a task. */
    TaskThread thread(int index) {
        String name = "Connector " + definition.name() + (count == 1 ? "" : " task " + index);
        return new TaskThread(
                name, plugin, RetryPolicy.of(settings.broker()), settings.redaction());
    }

    /** Creates the counters of a task. */
    TaskCounts counts(int index) {
        return new TaskCounts(metrics, labels(index));
    }

    /** Counts appended records for the flow of their topics. */
    void countWrites(AppendedOffsets appended) {
        appended.forEachBatch(
                (partition, records) ->
                        services.writes().add(definition.name(), partition.topic().id(), records));
    }

    /** Registers the lag gauge of a task. */
    void showLag(int index, DoubleSupplier records) {
        metrics.gauge(
                "mortise_connector_lag_records",
                "Records not yet written to the external system",
                records,
                labels(index));
    }

    private String[] labels(int index) {
        return new String[] {"connector", definition.name(), "task", Integer.toString(index)};
    }

    /** Removes the metrics after the tasks have stopped. */
    @Override
    public void close() {
        metrics.close();
    }

    /**
     * Creates a task's context. Blocks, because the first call fences earlier tasks.
     *
     * @throws RefusedException if earlier tasks cannot be fenced at present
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
     * Returns the positions from which a source or processor resumes. Blocks until all writes of
     * the given epoch are committed or aborted.
     *
     * @throws RefusedException if the positions are unavailable, or with {@code FENCED_EPOCH} if
     *     newer tasks exist
     */
    Map<String, String> kept(long itsEpoch) throws InterruptedException {
        return await(
                services.positions().readSettled(definition.tenant(), definition.name(), itsEpoch));
    }

    /** Opens the chunks of a processor's large state. */
    ChunkStore chunks(long itsEpoch) {
        return services.positions().chunks(definition.tenant(), definition.name(), itsEpoch);
    }

    /**
     * Waits for a broker operation and returns its result.
     *
     * @throws RefusedException if the operation was refused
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
     * Creates the format conversions and transforms for a task's records.
     *
     * @throws RefusedException if a format is currently unavailable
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

    /** Restarts all tasks asynchronously. */
    void divideAnew() {
        anew.run();
    }
}
