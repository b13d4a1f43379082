// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.FeatureLevel;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorRemoved;
import io.mortise.kernel.topic.LinkRules;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.LinkConnector;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SourceConnector;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Runs the connectors that the metadata defines, using the available plugins. Thread-safe; a
 * connector's tasks are started and stopped by one operation at a time.
 */
public final class ConnectorRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorRuntime.class);

    /** Limits the heap that trial runs use for decoded records. */
    private static final int MAX_TRIALS = 4;

    private final Semaphore trials = new Semaphore(MAX_TRIALS);
    private final Metadata metadata;
    private final ConnectorServices services;
    private final ConnectorStores stores;
    private final TaskLauncher launcher;
    private final ConnectorHost host;
    private final DefinitionCheck checks;
    private final LoopCheck loops;
    private final BrokerIdentity identity;
    private final ConnectorPlugins plugins;
    private final RunningConnectors running;
    private final Registration listening;
    private final Registration failed;

    private volatile @Nullable LinkState links;

    /** False while the broker starts or stops, when it is normal that plugins are not running. */
    private volatile boolean pluginsExpected;

    private volatile Function<ConnectorDefinition, Runnable> admission = _ -> () -> {};

    /**
     * Creates the runtime and subscribes to metadata changes.
     *
     * @param secrets resolves the secret references in settings
     * @param absence maps a plugin id to a sentence that explains why the plugin is not running, or
     *     to null if it is running
     */
    public ConnectorRuntime(
            Metadata metadata,
            ConnectorServices services,
            ConnectorStores stores,
            TaskLauncher launcher,
            SecretReferences secrets,
            Function<String, @Nullable String> absence) {
        this.metadata = metadata;
        this.services = services;
        this.stores = stores;
        this.launcher = launcher;
        this.identity = new BrokerIdentity(stores.positions(), this::all);
        this.host = new ConnectorHost(metadata, services, secrets, absence, this::tasks);
        this.checks = host.checks();
        this.plugins = host.plugins();
        this.running = host.running();
        this.loops = new LoopCheck(plugins, checks, services.topics());
        this.listening = metadata.onChange(this::changed);
        this.failed =
                services.metrics()
                        .kernel()
                        .gauge(
                                "mortise_connector_failed",
                                "Connectors that have a failed task, or lack their plugin or a"
                                        + " node",
                                () ->
                                        (double)
                                                (running.failed()
                                                        + unassigned().size()
                                                        + waiting().size()));
    }

    private void changed(MetadataImage before, MetadataImage after, List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            if (record instanceof ConnectorPut put) {
                renewSoon(put.name());
            } else if (record instanceof ConnectorRemoved removed) {
                links().forget(removed.name());
                ConnectorDefinition was = before.connectors().find(removed.name());
                services.scheduler()
                        .execute(() -> running.renew(removed.name(), () -> forget(was)));
            }
        }
    }

    /**
     * Deletes a removed connector's positions and journals, unless a new connector has the same
     * name. The creation of that connector has already deleted them.
     */
    private void forget(@Nullable ConnectorDefinition removed) {
        if (removed != null && metadata.image().connectors().find(removed.name()) == null) {
            clean(removed).toCompletableFuture().join();
        }
    }

    private CompletionStage<Void> clean(ConnectorDefinition definition) {
        return stores.positions()
                .delete(definition.tenant(), definition.name())
                .thenCompose(
                        deleted ->
                                ConnectorJournal.delete(
                                        services.topics(), definition.tenant(), definition.name()));
    }

    /**
     * Sets the check that precedes each start of a connector's tasks. It fails the connector by
     * throwing a {@link RefusedException}, or returns the check that follows each read of the
     * tasks. Called before any plugin is registered.
     */
    public void admitBy(Function<ConnectorDefinition, Runnable> check) {
        admission = check;
    }

    /** Returns the catalog of the connector types that the running plugins provide. */
    public ConnectorCatalog catalog() {
        return new ConnectorCatalog(plugins, checks);
    }

    /** Sets the state of the links. Call it before any connector is changed. */
    public void useLinks(LinkState state) {
        links = state;
    }

    private LinkState links() {
        return Objects.requireNonNull(links);
    }

    /** Returns the registry of plugins. */
    public ConnectorHost host() {
        return host;
    }

    /** Returns true if a connector is defined to read a topic, whether it runs or not. */
    public boolean reads(Topic topic) {
        return all().stream().anyMatch(definition -> SinkTopics.isSelected(definition, topic));
    }

    /**
     * Starts a connector's tasks, or returns null if it should not run.
     *
     * @param anew restarts all tasks asynchronously
     * @throws RefusedException if the connector cannot run as defined
     */
    private @Nullable ConnectorTasks tasks(String name, Runnable anew) {
        ConnectorDefinition definition = metadata.image().connectors().find(name);
        if (definition == null || definition.paused()) {
            return null;
        }
        if (plugins.find(definition.plugin()) == null) {
            if (pluginsExpected) {
                logUnassigned(definition);
            }
            return null;
        }
        Runnable authorCheck = admission.apply(definition);
        TaskGroup group = group(definition, anew);
        group.checkAuthorBy(authorCheck);
        return launcher.start(group);
    }

    /** Returns the tasks of a connector without starting them. */
    public TaskGroup group(ConnectorDefinition definition, Runnable anew) {
        return host.group(
                definition, new LocalBackend(definition, services, stores, identity), anew);
    }

    /** Validates and stores a definition. The connector starts once the definition is committed. */
    public CompletionStage<ConnectorDefinition> create(
            ConnectorDefinition definition, ConnectorAuthor author) {
        boolean link = check(definition) instanceof LinkConnector;
        requireNone(metadata.image(), definition.name());
        if (link) {
            links().requireOtherCluster(definition);
        }
        loops.check(definition, all());
        // A crash may have left state of a removed connector with the same name.
        return identity.idFor(definition.name())
                .thenCompose(_ -> clean(definition))
                .thenCompose(
                        clean ->
                                metadata.change(
                                        image -> {
                                            requireNone(image, definition.name());
                                            return new Change<>(
                                                    creation(image, definition, author),
                                                    definition);
                                        }));
    }

    private List<MetadataRecord> creation(
            MetadataImage image, ConnectorDefinition definition, ConnectorAuthor author) {
        List<MetadataRecord> records = put(definition, author);
        if (metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)) {
            records.addFirst(ConnectorSerials.creation(image, definition.name()));
        }
        return records;
    }

    /** Returns a number that differs from that of each earlier connector of the name. */
    public long serial(String name) {
        return ConnectorSerials.of(metadata.image(), name);
    }

    private static void requireNone(MetadataImage image, String name) {
        if (image.connectors().find(name) != null) {
            throw new RefusedException(
                    Reason.RESOURCE_EXISTS, "connector " + name + " exists already");
        }
    }

    /** Returns the name of a connector's dead-letter topic, or null if it has none. */
    public static @Nullable String deadLetterTopic(ConnectorDefinition definition) {
        return DeadLetterWriter.topic(definition);
    }

    private Connector check(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.require(definition.plugin());
        Connector connector = checks.requireNew(plugin, definition).connector();
        if (!(connector instanceof SinkConnector || connector instanceof SourceConnector)) {
            throw LocalTasks.unsupported(connector);
        }
        return connector;
    }

    /**
     * Updates a connector's topics and settings, validated as in {@link #create}. Running tasks are
     * restarted and resume from their positions.
     *
     * @param topics the new topics, or null to keep them
     * @param settings the settings to change; a null value removes a setting
     * @param judge receives the updated definition, and returns the one to store or throws to
     *     refuse it
     * @param author replaces the connector's author
     */
    public CompletionStage<ConnectorDefinition> update(
            String name,
            @Nullable List<String> topics,
            Map<String, @Nullable String> settings,
            UnaryOperator<ConnectorDefinition> judge,
            ConnectorAuthor author) {
        ConnectorDefinition old = existing(metadata.image(), name);
        Map<String, String> changed = new HashMap<>(old.settings());
        settings.forEach(
                (setting, value) -> {
                    if (value == null) {
                        changed.remove(setting);
                    } else {
                        changed.merge(setting, value, ConnectorRuntime::keptIfMasked);
                    }
                });
        ConnectorDefinition requested =
                new ConnectorDefinition(
                        name,
                        old.tenant(),
                        old.plugin(),
                        topics == null ? old.topics() : topics,
                        changed,
                        old.paused());
        ConnectorDefinition next = judge.apply(requested);
        if (!(check(next) instanceof LinkConnector) && links().hasTopics(old)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "connector " + name + " is a link that has topics, so its type cannot change");
        }
        loops.check(next, all());
        return metadata.change(
                image -> {
                    requireUnchanged(image, old);
                    return new Change<>(put(next, author), next);
                });
    }

    /** Replaces the author of a connector, unless its definition has changed meanwhile. */
    public CompletionStage<Void> adopt(ConnectorDefinition connector, ConnectorAuthor author) {
        return metadata.change(
                image -> {
                    requireUnchanged(image, connector);
                    return Change.of(authorRecords(connector, author));
                });
    }

    private static void requireUnchanged(MetadataImage image, ConnectorDefinition old) {
        if (!existing(image, old.name()).equals(old)) {
            throw new RefusedException(
                    Reason.BUSY,
                    "connector " + old.name() + " was changed concurrently; retry the request");
        }
    }

    private static String keptIfMasked(String stored, String given) {
        return ConnectorSettings.standsFor(given, stored) ? stored : given;
    }

    /** Replaces masked values with the stored ones, as {@link #update} does. */
    public static ConnectorDefinition withStoredSecrets(
            ConnectorDefinition given, ConnectorDefinition stored) {
        // Another plugin might not treat the values as secrets, and repeat them in its errors.
        if (!given.plugin().equals(stored.plugin()) || !given.tenant().equals(stored.tenant())) {
            return given;
        }
        Map<String, String> settings = new HashMap<>(given.settings());
        stored.settings()
                .forEach(
                        (key, value) ->
                                settings.computeIfPresent(key, (_, it) -> keptIfMasked(value, it)));
        return new ConnectorDefinition(
                given.name(),
                given.tenant(),
                given.plugin(),
                given.topics(),
                settings,
                given.paused());
    }

    /** Pauses or resumes a connector, keeping its definition. */
    public CompletionStage<ConnectorDefinition> pause(String name, boolean paused) {
        return metadata.change(
                image -> {
                    ConnectorDefinition old = existing(image, name);
                    ConnectorDefinition next =
                            new ConnectorDefinition(
                                    old.name(),
                                    old.tenant(),
                                    old.plugin(),
                                    old.topics(),
                                    old.settings(),
                                    paused);
                    return new Change<>(List.of(put(next)), next);
                });
    }

    /** Blocks until the tasks of a connector that was just paused have ended. */
    public void awaitPaused(String name) {
        running.whileIdle(name, () -> {});
    }

    /**
     * Removes a connector and its positions. The data that it wrote is kept, and the topics of a
     * link become writable.
     */
    public CompletionStage<ConnectorDefinition> remove(String name) {
        return remove(name, serial(name));
    }

    /** Like {@link #remove(String)}, but refuses a connector of another {@link #serial}. */
    public CompletionStage<ConnectorDefinition> remove(String name, long serial) {
        existing(metadata.image(), name);
        // A connector can be removed even if the positions are unavailable.
        return identity.idFor(name)
                .exceptionally(_ -> "")
                .thenCompose(_ -> removeDefinition(name, serial));
    }

    private CompletionStage<ConnectorDefinition> removeDefinition(String name, long serial) {
        return metadata.change(
                image -> {
                    ConnectorDefinition old = existing(image, name);
                    if (ConnectorSerials.of(image, name) != serial) {
                        throw new RefusedException(
                                Reason.IN_USE, "connector " + name + " has been created again");
                    }
                    List<MetadataRecord> records =
                            new ArrayList<>(LinkRules.release(image, name, _ -> 0L));
                    records.add(new ConnectorRemoved(name));
                    records.addAll(ConnectorAuthor.removal(image, name));
                    records.addAll(ConnectorSerials.removal(image, name));
                    return new Change<>(records, old);
                });
    }

    /** Stops a connector's tasks in the background, and starts new ones if it may run. */
    public void renewSoon(String name) {
        services.scheduler().execute(() -> running.renew(name));
    }

    /** Restarts all tasks of a connector, including failed ones. Blocks until the old ones stop. */
    public void restart(String name) {
        existing(metadata.image(), name);
        running.renew(name);
    }

    /**
     * Restarts one task of a connector. Blocks until the old one stops.
     *
     * @param task the zero-based task index
     */
    public void restart(String name, int task) {
        existing(metadata.image(), name);
        running.restart(name, task);
    }

    /**
     * Runs a connector's connection test, {@link Connector#test}. Blocks.
     *
     * @param definition the connector, which need not be stored
     * @throws RefusedException if the test fails, with a user-readable reason
     */
    public ConnectionTest test(ConnectorDefinition definition) {
        return ConnectionTest.run(group(definition, () -> {}));
    }

    /** Reads the access rules of a link's source. Blocks. */
    public LinkConnector.SourceAccess sourceAccess(String name) {
        try (TaskGroup group = group(existing(metadata.image(), name), () -> {})) {
            if (!(group.connector() instanceof LinkConnector link)) {
                throw new RefusedException(
                        Reason.UNSUPPORTED, "connector " + name + " is not a link");
            }
            return PluginCall.call(
                    group, () -> link.access(new HostedTaskContext(group, 0, 0, "")));
        }
    }

    /**
     * Shows what a sink would write for a sample or, without one, for its latest stored records.
     * Blocks.
     *
     * @param definition need not be stored
     */
    public SinkTrial.Result trial(
            ConnectorDefinition definition, @Nullable SampleRecord sample, int limit) {
        if (!trials.tryAcquire()) {
            throw new RefusedException(Reason.BUSY, MAX_TRIALS + " trial runs are in progress");
        }
        try {
            check(definition);
            try (TaskGroup group = group(definition, () -> {})) {
                var trial =
                        new SinkTrial(
                                group,
                                identity.idFor(definition.name()).toCompletableFuture().join());
                return sample == null ? trial.ofLatest(limit) : trial.ofSample(sample);
            }
        } finally {
            trials.release();
        }
    }

    /**
     * Returns the positions from which a connector resumes: for a sink the next offset by {@code
     * TOPIC-PARTITION}, for a source the plugin's own offsets by source partition. Blocks.
     *
     * @throws RefusedException if the positions cannot be determined at present
     */
    public Map<String, String> positions(String name) {
        ConnectorDefinition definition = existing(metadata.image(), name);
        ConnectorStatus status = status(name);
        if (!status.lag().isEmpty() && !running.estimatesPositions(name)) {
            Map<String, String> positions = new TreeMap<>();
            status.lag()
                    .forEach(
                            it ->
                                    positions.put(
                                            it.topic() + "-" + it.partition(),
                                            Long.toString(it.position())));
            return positions;
        }
        TaskGroup group = group(definition, () -> {});
        if (group.connector() instanceof LinkConnector) {
            return links().positions(definition);
        }
        if (!(group.connector() instanceof SinkConnector sink)) {
            return new TreeMap<>(stores.positions().read(definition.tenant(), name));
        }
        if (!definition.paused() && sink.keepsPositions(group.settings().connector())) {
            throw new RefusedException( // Querying the external system would fence the tasks.
                    Reason.NOT_READY,
                    "connector " + name + " does not know its positions yet: see its status");
        }
        return new IdleSinkPositions(group, sink).read();
    }

    /**
     * Changes the positions of a paused connector. Blocks.
     *
     * @param positions the positions to change, named as in {@link #positions}. A sink also accepts
     *     {@code earliest} and {@code latest}. A null value resets a position to the start.
     * @throws RefusedException if the connector is not paused or a position is invalid
     */
    public void moveTo(String name, Map<String, @Nullable String> positions) {
        whilePaused(
                name,
                group -> {
                    if (group.connector() instanceof SinkConnector sink) {
                        new IdleSinkPositions(group, sink).write(positions);
                    } else {
                        moveSource(group, positions);
                    }
                });
    }

    /**
     * Moves a paused connector back to the start, and deletes a processor's state. Blocks.
     *
     * @throws RefusedException if the connector is not paused
     */
    public void reset(String name) {
        whilePaused(
                name,
                group -> {
                    if (group.connector() instanceof SinkConnector sink) {
                        new IdleSinkPositions(group, sink).reset();
                    } else {
                        Map<String, @Nullable String> all = new HashMap<>();
                        stores.positions()
                                .read(group.definition().tenant(), name)
                                .keySet()
                                .forEach(key -> all.put(key, null));
                        moveSource(group, all);
                    }
                });
    }

    private void moveSource(TaskGroup group, Map<String, @Nullable String> positions) {
        ConnectorDefinition source = group.definition();
        if (group.connector() instanceof LinkConnector) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "link %s resumes at the ends of its topics. Delete a topic to copy it again"
                            .formatted(source.name()));
        }
        PluginCall.call(
                group,
                () -> {
                    long epoch = group.context(0).epoch();
                    return TaskGroup.await(
                            stores.positions()
                                    .write(source.tenant(), source.name(), epoch, positions));
                });
    }

    /**
     * Runs an action during which nothing else changes a paused connector's positions. Its last
     * call may be {@link #moveTo} or {@link #reset}. Blocks.
     *
     * @throws RefusedException if the connector is not paused
     */
    public void withFixedPositions(String name, Runnable action) {
        whilePaused(name, _ -> action.run());
    }

    private void whilePaused(String name, Consumer<TaskGroup> change) {
        running.whileIdle(
                name,
                () -> {
                    ConnectorDefinition definition = existing(metadata.image(), name);
                    if (!definition.paused()) {
                        throw new RefusedException(
                                Reason.IN_USE,
                                "connector "
                                        + name
                                        + " is not paused: pause it, change its positions, then"
                                        + " resume it");
                    }
                    change.accept(group(definition, () -> {}));
                });
    }

    /** Starts a replay of a connector's dead letters and returns immediately. */
    public void replay(String name) {
        existing(metadata.image(), name);
        running.replay(name);
    }

    private List<MetadataRecord> put(ConnectorDefinition definition, ConnectorAuthor author) {
        List<MetadataRecord> records = new ArrayList<>(authorRecords(definition, author));
        records.add(put(definition));
        return records;
    }

    private List<MetadataRecord> authorRecords(
            ConnectorDefinition connector, ConnectorAuthor author) {
        return metadata.featureLevel().includes(FeatureLevel.SAFE_DEFAULTS)
                ? List.of(author.put(connector.name()))
                : List.of();
    }

    private static ConnectorPut put(ConnectorDefinition definition) {
        return new ConnectorPut(
                definition.name(),
                definition.tenant().name(),
                definition.plugin(),
                definition.topics(),
                definition.settings(),
                definition.paused());
    }

    private static ConnectorDefinition existing(MetadataImage image, String name) {
        ConnectorDefinition definition = image.connectors().find(name);
        if (definition == null) {
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no connector " + name);
        }
        return definition;
    }

    /** Returns a definition's settings with secrets masked. */
    public Map<String, String> shownSettings(ConnectorDefinition definition) {
        return catalog().shown(definition);
    }

    /** Returns the status of the named connector. */
    public ConnectorStatus status(String name) {
        ConnectorDefinition definition = existing(metadata.image(), name);
        ConnectorStatus status = running.status(name);
        if (status != null) {
            return status.withStartingTasks();
        }
        if (definition.paused()) {
            return ConnectorStatus.idle(State.PAUSED, "");
        }
        return plugins.find(definition.plugin()) == null
                ? ConnectorStatus.idle(State.UNASSIGNED, plugins.absenceOf(definition.plugin()))
                : ConnectorStatus.idle(State.STARTING, "");
    }

    /**
     * Reports the connectors that lack their plugin, until the registration is closed. Called once
     * the plugins have started.
     */
    public Registration expectPlugins() {
        pluginsExpected = true;
        unassigned().forEach(this::logUnassigned);
        return () -> pluginsExpected = false;
    }

    /** Returns the connectors that should run but lack their plugin. Never blocks. */
    public List<ConnectorDefinition> unassigned() {
        return pluginsExpected
                ? all().stream()
                        .filter(it -> !it.paused() && plugins.find(it.plugin()) == null)
                        .toList()
                : List.of();
    }

    /** Describes the connectors that no node of the pool can run. Never blocks. */
    public List<String> waiting() {
        return launcher.waiting();
    }

    private void logUnassigned(ConnectorDefinition definition) {
        LOG.warn(
                "Connector {} cannot run: {}",
                definition.name(),
                plugins.absenceOf(definition.plugin()));
    }

    /** Returns why the topics of sources may differ from their external systems. Never blocks. */
    public List<String> sourceWarnings() {
        return running.warnings();
    }

    /** Returns all definitions, sorted by name. */
    public List<ConnectorDefinition> all() {
        return host.all();
    }

    /** Stops all tasks. */
    @Override
    public void close() {
        listening.close();
        failed.close();
        host.close();
    }
}
