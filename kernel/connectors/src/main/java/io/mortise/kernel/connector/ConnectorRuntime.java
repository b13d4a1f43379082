// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorRemoved;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.FormatProvider;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkConnectorProvider;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs what the metadata defines with the plugins that are there. Any thread; what starts and stops
 * tasks runs one at a time, aside.
 */
public final class ConnectorRuntime implements AutoCloseable {
    /** Limits the heap that trial runs use for decoded records. */
    private static final int MAX_TRIALS = 4;

    private final Semaphore trials = new Semaphore(MAX_TRIALS);
    private final Metadata metadata;
    private final ConnectorServices services;
    private final DefinitionCheck checks;
    private final BrokerIdentity identity;
    private final ConnectorPlugins plugins;
    private final RunningConnectors running;
    private final Registration listening;
    private final Registration failed;

    /**
     * Begins to follow the metadata.
     *
     * @param secrets what settings may refer to
     * @param absence why a plugin does not run, in a sentence, by id; null if it does
     */
    public ConnectorRuntime(
            Metadata metadata,
            ConnectorServices services,
            SecretReferences secrets,
            Function<String, @Nullable String> absence) {
        this.metadata = metadata;
        this.services = services;
        this.identity = new BrokerIdentity(services.positions(), this::all);
        this.checks = new DefinitionCheck(new ConnectorSettings(secrets), services.formats());
        this.plugins = new ConnectorPlugins(absence);
        this.running = new RunningConnectors(services.scheduler(), this::tasks);
        this.listening = metadata.onChange(this::changed);
        this.failed =
                services.metrics()
                        .kernel()
                        .gauge(
                                "mortise_connector_failed",
                                "Connectors with a task that has given up",
                                running::failed);
    }

    private void changed(MetadataImage before, MetadataImage after, List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            if (record instanceof ConnectorPut put) {
                services.scheduler().execute(() -> running.renew(put.name()));
            } else if (record instanceof ConnectorRemoved removed) {
                ConnectorDefinition was = before.connectors().find(removed.name());
                services.scheduler()
                        .execute(() -> running.renew(removed.name(), () -> forget(was)));
            }
        }
    }

    /** Its positions and journals go, unless another one has its name: that began with none. */
    private void forget(@Nullable ConnectorDefinition removed) {
        if (removed != null && metadata.image().connectors().find(removed.name()) == null) {
            clean(removed).toCompletableFuture().join();
        }
    }

    private CompletionStage<Void> clean(ConnectorDefinition definition) {
        return services.positions()
                .delete(definition.tenant(), definition.name())
                .thenCompose(
                        deleted ->
                                ConnectorJournal.delete(
                                        services.topics(), definition.tenant(), definition.name()));
    }

    /** What the plugins that run offer. */
    public ConnectorCatalog catalog() {
        return new ConnectorCatalog(plugins, checks);
    }

    /**
     * A connector plugin has started: its connectors run until the registration is closed, which
     * blocks until they have ended.
     */
    public Registration register(
            String pluginId, ConnectorProvider provider, PluginContext context) {
        ConnectorPlugin plugin = new ConnectorPlugin(provider, context);
        plugins.put(pluginId, plugin);
        running.renew(namesOf(pluginId));
        return () -> unregister(pluginId, plugin);
    }

    /** The same for a plugin that offers sinks as 0.3 knew them. */
    public Registration register(
            String pluginId, SinkConnectorProvider provider, PluginContext context) {
        return register(pluginId, new EarlierSinks(provider), context);
    }

    /** Not if another version has taken its place: the tasks are that one's already. */
    private void unregister(String pluginId, ConnectorPlugin plugin) {
        if (plugins.remove(pluginId, plugin)) {
            running.renew(namesOf(pluginId));
        }
        awaitDeleted();
    }

    /**
     * Tasks of a deleted connector end a moment later, and need their plugin's classes until then.
     */
    private void awaitDeleted() {
        List<String> defined = all().stream().map(ConnectorDefinition::name).toList();
        running.renew(running.names().stream().filter(it -> !defined.contains(it)).toList());
    }

    /**
     * A plugin with formats has started: connectors can use them until the registration is closed,
     * which blocks until none does.
     */
    public Registration register(FormatProvider provider) {
        Registration added = services.formats().add(provider);
        running.renew(namesOf(provider));
        return () -> {
            added.close();
            running.renew(namesOf(provider));
            awaitDeleted();
        };
    }

    /** Names of the connectors that use formats of a provider. */
    public List<String> namesOf(FormatProvider provider) {
        Set<String> formats = Formats.namesOf(provider);
        return all().stream()
                .filter(
                        definition ->
                                Formats.namedBy(definition.settings()).anyMatch(formats::contains))
                .map(ConnectorDefinition::name)
                .toList();
    }

    /** Returns true if a connector is defined to read a topic, whether it runs or not. */
    public boolean reads(Topic topic) {
        return all().stream().anyMatch(definition -> SinkTopics.isSelected(definition, topic));
    }

    /** Names of the connectors that a plugin runs: why it should not be uninstalled. */
    public List<String> namesOf(String pluginId) {
        List<String> names = new ArrayList<>();
        for (ConnectorDefinition definition : metadata.image().connectors().values()) {
            if (definition.plugin().equals(pluginId)) {
                names.add(definition.name());
            }
        }
        names.sort(null);
        return names;
    }

    /**
     * Begins the tasks that a connector shall have now; null if it shall have none.
     *
     * @param anew ends them and asks again; returns at once
     * @throws RefusedException it cannot run as it is defined
     */
    private @Nullable ConnectorTasks tasks(String name, Runnable anew) {
        ConnectorDefinition definition = metadata.image().connectors().find(name);
        if (definition == null || definition.paused()) {
            return null;
        }
        ConnectorPlugin plugin = plugins.find(definition.plugin());
        if (plugin == null) {
            return null;
        }
        TaskGroup group = group(definition, plugin, anew);
        return switch (group.connector()) {
            case SinkConnector sink ->
                    new ConnectorTasks(group, index -> new SinkRunner(group, index, sink));
            case SourceConnector source ->
                    new ConnectorTasks(group, index -> new SourceRunner(group, index, source));
            default -> throw unsupported(group.connector());
        };
    }

    private TaskGroup group(ConnectorDefinition definition, ConnectorPlugin plugin, Runnable anew) {
        DefinitionCheck.Sound sound = checks.require(plugin, definition);
        return new TaskGroup(
                definition,
                sound.connector(),
                sound.settings(),
                plugin.context(),
                services,
                identity,
                anew);
    }

    private static RefusedException unsupported(Connector connector) {
        return new RefusedException(
                Reason.UNSUPPORTED,
                "connector type '" + connector.name() + "' is neither a sink nor a source");
    }

    /** Checks and stores a definition; it runs as soon as it is committed. */
    public CompletionStage<ConnectorDefinition> create(ConnectorDefinition definition) {
        check(definition);
        requireNone(metadata.image(), definition.name());
        // A crash may have left state of a removed connector with the same name.
        return identity.idFor(definition.name())
                .thenCompose(_ -> clean(definition))
                .thenCompose(
                        clean ->
                                metadata.change(
                                        image -> {
                                            requireNone(image, definition.name());
                                            return new Change<>(
                                                    List.of(put(definition)), definition);
                                        }));
    }

    private static void requireNone(MetadataImage image, String name) {
        if (image.connectors().find(name) != null) {
            throw new RefusedException(
                    Reason.RESOURCE_EXISTS, "connector " + name + " exists already");
        }
    }

    /** Where it puts records that it cannot carry, or null if it keeps none. */
    public static @Nullable String deadLetterTopic(ConnectorDefinition definition) {
        return DeadLetters.topic(definition);
    }

    private void check(ConnectorDefinition definition) {
        ConnectorPlugin plugin = plugins.require(definition.plugin());
        Connector connector = checks.requireNew(plugin, definition).connector();
        if (!(connector instanceof SinkConnector || connector instanceof SourceConnector)) {
            throw unsupported(connector);
        }
    }

    /**
     * Changes topics and settings in place, checked as {@link #create} does; a task that runs ends,
     * and the next one goes on where it was.
     *
     * @param topics null: as they are
     * @param settings what changes; null removes one
     * @param judge is shown the connector as it is to be, and throws to refuse it
     */
    public CompletionStage<ConnectorDefinition> update(
            String name,
            @Nullable List<String> topics,
            Map<String, @Nullable String> settings,
            Consumer<ConnectorDefinition> judge) {
        ConnectorDefinition old = existing(metadata.image(), name);
        Map<String, String> changed = new HashMap<>(old.settings());
        settings.forEach(
                (setting, value) -> {
                    if (value == null) {
                        changed.remove(setting);
                    } else if (!value.equals(ConnectorSettings.HIDDEN)
                            || !changed.containsKey(setting)) { // else it is what was shown
                        changed.put(setting, value);
                    }
                });
        ConnectorDefinition next =
                new ConnectorDefinition(
                        name,
                        old.tenant(),
                        old.plugin(),
                        topics == null ? old.topics() : topics,
                        changed,
                        old.paused());
        judge.accept(next);
        check(next);
        return metadata.change(
                image -> {
                    if (!existing(image, name).equals(old)) {
                        throw new RefusedException(
                                Reason.BUSY, "connector " + name + " was changed meanwhile");
                    }
                    return new Change<>(List.of(put(next)), next);
                });
    }

    /** Keeps the definition and ends or begins its task. */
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

    /** Removes a connector and its positions; what it wrote stays. */
    public CompletionStage<ConnectorDefinition> remove(String name) {
        existing(metadata.image(), name);
        // A connector can be removed even if the positions are unavailable.
        return identity.idFor(name).exceptionally(_ -> "").thenCompose(_ -> removeDefinition(name));
    }

    private CompletionStage<ConnectorDefinition> removeDefinition(String name) {
        return metadata.change(
                image -> {
                    ConnectorDefinition old = existing(image, name);
                    return new Change<>(List.of(new ConnectorRemoved(name)), old);
                });
    }

    /** Begins its tasks anew, also FAILED ones. Blocks until the old ones have ended. */
    public void restart(String name) {
        existing(metadata.image(), name);
        running.renew(name);
    }

    /**
     * The same for one task.
     *
     * @param task counts from 0
     */
    public void restart(String name, int task) {
        existing(metadata.image(), name);
        running.restart(name, task);
    }

    /**
     * Has a connector look whether it could do its work, as {@link Connector#test} does. Blocks.
     *
     * @param definition need not be stored
     * @throws RefusedException it could not, with the reason in plain words
     */
    public void test(ConnectorDefinition definition) {
        TaskGroup group = group(definition, plugins.require(definition.plugin()), () -> {});
        PluginCall.call(
                group,
                () -> {
                    group.connector().test(new HostedTaskContext(group, 0, 0, ""));
                    return true;
                });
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
            try (TaskGroup group =
                    group(definition, plugins.require(definition.plugin()), () -> {})) {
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
     * Where a connector goes on: for a sink the next offset by {@code TOPIC-PARTITION}, for a
     * source what its plugin says, by what it reads. Blocks.
     *
     * @throws RefusedException nobody can tell now
     */
    public Map<String, String> positions(String name) {
        ConnectorDefinition definition = existing(metadata.image(), name);
        ConnectorStatus status = status(name);
        if (!status.lag().isEmpty()) {
            Map<String, String> positions = new TreeMap<>();
            status.lag()
                    .forEach(
                            it ->
                                    positions.put(
                                            it.topic() + "-" + it.partition(),
                                            Long.toString(it.position())));
            return positions;
        }
        TaskGroup group = group(definition, plugins.require(definition.plugin()), () -> {});
        if (!(group.connector() instanceof SinkConnector sink)) {
            return new TreeMap<>(services.positions().read(definition.tenant(), name));
        }
        if (!definition.paused() && sink.keepsPositions(group.settings().connector())) {
            throw new RefusedException( // a look into the other system would fence its tasks
                    Reason.NOT_READY,
                    "connector " + name + " does not know its positions yet: see its status");
        }
        return new IdleSinkPositions(group, sink).read();
    }

    /**
     * Changes positions of a paused connector. Blocks.
     *
     * @param positions those that change, as {@link #positions} names them; of a sink also {@code
     *     earliest} and {@code latest}. Null: from the start
     * @throws RefusedException it is not paused, or has no such position
     */
    public void moveTo(String name, Map<String, @Nullable String> positions) {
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
                    TaskGroup group =
                            group(definition, plugins.require(definition.plugin()), () -> {});
                    if (group.connector() instanceof SinkConnector sink) {
                        new IdleSinkPositions(group, sink).write(positions);
                    } else {
                        PluginCall.call(
                                group,
                                () -> {
                                    long epoch = group.context(0).epoch();
                                    return TaskGroup.await(
                                            services.positions()
                                                    .write(
                                                            definition.tenant(),
                                                            name,
                                                            epoch,
                                                            positions));
                                });
                    }
                });
    }

    /** Has its dead letters tried again; returns at once. */
    public void replay(String name) {
        existing(metadata.image(), name);
        running.replay(name);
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

    /** Settings as they may be shown: without secrets. */
    public Map<String, String> shownSettings(ConnectorDefinition definition) {
        return catalog().shown(definition);
    }

    /** How the connector of that name is. */
    public ConnectorStatus status(String name) {
        ConnectorDefinition definition = existing(metadata.image(), name);
        ConnectorStatus status = running.status(name);
        if (status != null) {
            return status;
        }
        if (definition.paused()) {
            return ConnectorStatus.idle(State.PAUSED, "");
        }
        return plugins.find(definition.plugin()) == null
                ? ConnectorStatus.idle(State.UNASSIGNED, plugins.absenceOf(definition.plugin()))
                : ConnectorStatus.idle(State.RETRYING, ""); // its tasks are about to begin
    }

    /** All definitions, by name. */
    public List<ConnectorDefinition> all() {
        List<ConnectorDefinition> all = new ArrayList<>();
        metadata.image().connectors().values().forEach(all::add);
        all.sort((a, b) -> a.name().compareTo(b.name()));
        return all;
    }

    /** Ends all tasks. */
    @Override
    public void close() {
        listening.close();
        failed.close();
        plugins.clear();
        running.close();
    }
}
