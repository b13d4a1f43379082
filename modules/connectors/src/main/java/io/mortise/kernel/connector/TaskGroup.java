// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.ConversionSettings;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.kernel.topic.BrokerTopic;
import io.mortise.kernel.topic.TopicSchemas;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.TaskPlacement;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/** The state shared by one generation of a connector's tasks. Thread-safe. */
public final class TaskGroup implements AutoCloseable {
    private final ConnectorDefinition definition;
    private final Connector connector;
    private final ConnectorSettings.Checked settings;
    private final PluginContext plugin;
    private final ConnectorServices services;
    private final TaskBackend backend;
    private final Supplier<FeatureLevel> featureLevel;
    private final String stateSignature;
    private final int count;
    private final Runnable anew;
    private final MeteredScope metrics;
    private volatile Runnable authorCheck = () -> {};
    private volatile boolean closed;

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
            TaskBackend backend,
            Supplier<FeatureLevel> featureLevel,
            Runnable anew) {
        this.definition = definition;
        this.connector = connector;
        this.settings = settings;
        this.plugin = plugin;
        this.services = services;
        this.backend = backend;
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

    public ConnectorDefinition definition() {
        return definition;
    }

    public Connector connector() {
        return connector;
    }

    public ConnectorSettings.Checked settings() {
        return settings;
    }

    public PluginContext plugin() {
        return plugin;
    }

    /** Returns the hash of each of the plugin's settings in mortise.yaml, which may be secret. */
    public Map<String, String> pluginSettingHashes() {
        Map<String, String> hashes = new TreeMap<>(plugin.config().values());
        hashes.replaceAll((_, value) -> hash(value));
        return hashes;
    }

    static String hash(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    public ConnectorServices services() {
        return services;
    }

    public TaskBackend backend() {
        return backend;
    }

    public TaskPlacement placement() {
        if (connector instanceof LinkConnector) {
            return TaskPlacement.ACTIVE_NODE; // It appends to the logs directly.
        }
        TaskPlacement placement =
                PluginCall.call(
                        plugin,
                        settings.redaction(),
                        () -> connector.placement(settings.connector()));
        return placement == TaskPlacement.ANY_NODES && !(connector instanceof SinkConnector)
                ? TaskPlacement.ONE_NODE
                : placement;
    }

    /** Sets the check that follows each read. Called before the tasks start. */
    public void checkAuthorBy(Runnable check) {
        authorCheck = check;
    }

    /**
     * Throws a {@link RefusedException} if the author has lost a right. Called after records have
     * been read, and before they are written.
     */
    public void checkAuthor() {
        authorCheck.run();
    }

    ReadGuard readGuard() {
        return ReadGuard.of(definition, services.isCopyFree(), authorCheck);
    }

    /** Returns the topics that the connector reads. Only meaningful for a sink. */
    SinkTopics sinkTopics() {
        return new SinkTopics(definition, settings.broker(), services.topics());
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
    public int count() {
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
        closed = true;
        metrics.close();
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * Creates a task's context. Blocks, because the first call fences earlier tasks.
     *
     * @throws RefusedException if earlier tasks cannot be fenced at present
     */
    HostedTaskContext context(int index) throws InterruptedException {
        return new HostedTaskContext(
                this, index, backend.epoch(definition.name()), backend.brokerId());
    }

    /**
     * Waits for a broker operation and returns its result.
     *
     * @throws RefusedException if the operation was refused
     */
    public static <T extends @Nullable Object> T await(CompletionStage<T> stage)
            throws InterruptedException {
        try {
            return stage.toCompletableFuture().get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RefusedException refused
                    ? refused
                    : new IllegalStateException(failed.getCause());
        }
    }

    /** An operation that blocks. */
    public interface Blocking<T extends @Nullable Object> {
        T call() throws InterruptedException;
    }

    /** Runs an operation on a thread of its own. */
    public <T> CompletableFuture<T> inBackground(Blocking<T> operation) {
        return CompletableFuture.supplyAsync(
                () -> unchecked(operation), services.scheduler()::execute);
    }

    /** Runs an operation, and turns an interrupt into a {@link RefusedException}. */
    public static <T extends @Nullable Object> T unchecked(Blocking<T> operation) {
        try {
            return operation.call();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.SHUTTING_DOWN, "interrupted");
        }
    }

    /**
     * Creates the format conversions and transforms for a task's records.
     *
     * @throws RefusedException if a format is currently unavailable
     */
    Conversion conversion() {
        List<SettingFault> faults = new ArrayList<>();
        Formats formats =
                services.formats()
                        .with((bytes, headers, name) -> decode(null, bytes, headers, name));
        Conversion made = Conversion.of(settings.broker(), formats, plugin.random(), faults);
        if (!faults.isEmpty()) {
            SettingFault first = faults.getFirst();
            throw new RefusedException(
                    Reason.NOT_READY,
                    settings.redaction().apply(first.setting() + " " + first.message()));
        }
        return decodesBySubject() ? made.decodingValuesBy(this::registryOf) : made;
    }

    /** Any explicit format wins, also {@code json}. */
    private boolean decodesBySubject() {
        return connector instanceof SinkConnector sink
                && !definition.settings().containsKey(ConversionSettings.VALUE_FORMAT)
                && PluginCall.call(
                        plugin, settings.redaction(), () -> sink.needsJson(settings.connector()));
    }

    /** Returns the versions of the subject that a topic names, or null if it names none. */
    private Formats.@Nullable Registry registryOf(String name) {
        TenantId tenant = definition.tenant();
        BrokerTopic topic = services.topics().find(tenant, name);
        String subject = topic == null ? null : TopicSchemas.subjectOf(topic);
        return subject == null
                ? null
                : (bytes, headers, header) -> decode(subject, bytes, headers, header);
    }

    /** See {@link TopicSchemas#decode}. A node for connectors may not have a new schema yet. */
    byte @Nullable [] decode(
            @Nullable String subject, byte[] bytes, List<Header> headers, String header) {
        TopicSchemas schemas = services.topics().schemas();
        TenantId tenant = definition.tenant();
        try {
            byte[] json = schemas.decode(tenant, subject, bytes, headers, header);
            if (json != null || schemas.decode(tenant, null, bytes, headers, header) == null) {
                return json;
            }
        } catch (IllegalArgumentException _) {
            // The second attempt reports it.
        }
        backend().sync();
        return schemas.decode(tenant, subject, bytes, headers, header);
    }

    /** Restarts all tasks asynchronously. */
    public void divideAnew() {
        anew.run();
    }

    /** Returns true if tasks skip rejected records and gaps in their input. */
    boolean toleratesErrors() {
        return settings().broker().text(ConnectorSettings.TOLERANCE).equals("all");
    }
}
