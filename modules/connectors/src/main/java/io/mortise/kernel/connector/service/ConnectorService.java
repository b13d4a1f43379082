// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.connector.ConnectorHost;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorServices;
import io.mortise.kernel.connector.ConnectorStores;
import io.mortise.kernel.connector.ProcessorMemory;
import io.mortise.kernel.connector.RetainedRecords;
import io.mortise.kernel.connector.SinkLags;
import io.mortise.kernel.connector.SinkMigration;
import io.mortise.kernel.connector.TaskLauncher;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.link.LinkControl;
import io.mortise.kernel.connector.link.Links;
import io.mortise.kernel.connector.pool.ConnectorPool;
import io.mortise.kernel.connector.pool.TaskNode;
import io.mortise.kernel.connector.settings.ConfinedFiles;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.BrokerNode;
import io.mortise.kernel.node.LoadService;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.PendingMigration;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.security.CopyFreeTopics;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.SchemaImporter;
import io.mortise.spi.protocol.ConsumerGroupImports;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Runs connectors on the active node, and their tasks on nodes with the role {@code connectors}.
 */
public final class ConnectorService implements NodeService {
    private static final AlarmKind SOURCE_INCOMPLETE =
            new AlarmKind(
                    110,
                    "source-incomplete",
                    "the topics of a connector may differ from its source");
    private static final AlarmKind CONNECTOR_UNASSIGNED =
            new AlarmKind(120, "connector-unassigned", "the plugin of a connector is not running");
    private static final AlarmKind CONNECTOR_WAITING =
            new AlarmKind(125, "connector-waiting", "no node of the pool can run a connector");

    private volatile @Nullable ConnectorPool pool;
    private @Nullable TaskNode taskNode;
    private @Nullable ConnectorRuntime runtime;
    private Registration expectation = () -> {};

    @Override
    public int order() {
        return 10;
    }

    @Override
    public List<AlarmKind> alarmKinds() {
        return List.of(SOURCE_INCOMPLETE, CONNECTOR_UNASSIGNED, CONNECTOR_WAITING);
    }

    @Override
    public Set<PluginKind> pluginKinds() {
        return Set.of(PluginKind.CONNECTOR);
    }

    @Override
    public void activate(ActiveNode node) throws IOException {
        NodeCore core = node.core();
        PluginEnvironment environment = core.environment();
        Metadata metadata = environment.metadata();
        PendingMigration.run(core.files(), () -> SinkMigration.run(metadata));
        LoadService load = core.services().find(LoadService.class);
        ConnectorServices services =
                services(core, node.topics(), node.delivery(), node.positions()::heapBytes);
        Links links = links(node);
        var stores =
                new ConnectorStores(
                        node.positions(),
                        node.transactions(),
                        new RetainedRecords(
                                () ->
                                        node.recovered().getAsBoolean()
                                                ? node.sessions().copies()
                                                : null,
                                environment.scheduler(),
                                environment.clock()),
                        load == null ? (_, _, _) -> {} : load::countWrites,
                        links);
        if (node.cluster() != null) {
            pool =
                    core.closings()
                            .add(
                                    new ConnectorPool(
                                            metadata, environment.scheduler(), environment.clock()),
                                    ConnectorPool::close);
        }
        var connectors =
                core.closings()
                        .add(
                                new ConnectorRuntime(
                                        metadata,
                                        services,
                                        stores,
                                        Objects.requireNonNullElse(pool, TaskLauncher.LOCAL),
                                        secrets(core, node.secretDirectories()),
                                        core.plugins()::absence),
                                ConnectorRuntime::close);
        LinkControl linkControl =
                core.closings()
                        .add(
                                new LinkControl(connectors, node.topics(), node.positions(), links),
                                LinkControl::close);
        connectors.useLinks(linkControl);
        runtime = connectors;
        AuthorWatch authors =
                core.closings()
                        .add(
                                new AuthorWatch(
                                        connectors,
                                        metadata,
                                        node.admin().security(),
                                        environment.scheduler()),
                                AuthorWatch::close);
        connectors.admitBy(authors::admit);
        ConnectorRoutes.add(
                node.admin(), connectors, node.topics(), linkControl, authors, node.cluster());
        ConnectorPluginRoutes.add(node.admin(), connectors.catalog());
        PoolRoutes.add(node.admin(), pool);
        FormatRoutes.add(node.admin(), services.formats(), environment.random());
        node.readers()
                .add(
                        new ConnectorReaders(
                                connectors,
                                new SinkLags(
                                        connectors, node.positions(), environment.scheduler())));
        node.readers().add(new TableReaders(connectors));
        core.alarms().add(SOURCE_INCOMPLETE, () -> connectors.sourceWarnings().stream());
        core.alarms()
                .add(
                        CONNECTOR_UNASSIGNED,
                        () -> connectors.unassigned().stream().map(ConnectorService::unassigned));
        core.alarms().add(CONNECTOR_WAITING, () -> connectors.waiting().stream());
        if (load != null) {
            load.watch(new ConnectorFindings(connectors, authors)::all);
        }
        registerActivators(core, connectors.host());
    }

    private static Links links(ActiveNode node) {

        return new Links(
                () -> node.protocols().with(ConsumerGroupImports.class).get("kafka"),
                () -> node.protocols().with(SchemaImporter.class).values(),
                new LinkSchemaAudit(node.admin().audit(), node.core().environment().metadata())
                        ::changed,
                node.held()::count);
    }

    private static ConnectorServices services(
            NodeCore core,
            BrokerTopics topics,
            DeliveryServices delivery,
            @Nullable LongSupplier storedBytes) {
        PluginEnvironment environment = core.environment();
        return new ConnectorServices(
                topics,
                delivery.order(),
                environment.scheduler(),
                environment.metrics(),
                () -> RestoreMark.read(environment.metadata().image()),
                new ProcessorMemory(
                        ProcessorMemory.shareOf(core.memory().stateLimitBytes()),
                        storedBytes,
                        core.memory()::admit),
                new Formats(),
                new CopyFreeTopics(environment.metadata())::contains);
    }

    private static SecretReferences secrets(NodeCore core, List<Path> directories) {
        return new SecretReferences(
                new ConfinedFiles(directories),
                core.config().connectors().secretVariables(),
                System::getenv);
    }

    private static void registerActivators(NodeCore core, ConnectorHost host) {
        PluginEnvironment environment = core.environment();
        core.plugins().register(new ConnectorActivator(environment, host, core.files().root()));
        core.plugins().register(new FormatActivator(host));
    }

    @Override
    public void serve(int nodeId, NodeStream stream, Runnable flush) {
        requireNonNull(pool).serve(nodeId, stream, flush);
    }

    @Override
    public void openBrokerNode(BrokerNode node) {
        NodeCore core = node.core();
        if (!node.runsConnectors()) {
            return;
        }
        var opened =
                new TaskNode(
                        core.environment().metadata(),
                        services(core, node.topics(), node.delivery(), null),
                        secrets(core, node.secretDirectories()),
                        core.plugins()::absence,
                        node.serving());
        taskNode = core.closings().add(opened, TaskNode::close);
        registerActivators(core, opened.host());
    }

    @Override
    public void connected(NodeStream stream) {
        if (taskNode != null) {
            taskNode.connected(stream);
        }
    }

    @Override
    public void started(ActiveNode node) {
        expectation = requireNonNull(runtime).expectPlugins();
        node.core().closings().push(expectation);
    }

    @Override
    public void stopping() {
        expectation.close();
    }

    private static String unassigned(ConnectorDefinition connector) {
        return "connector '%s' cannot run without plugin '%s'. 'mortise connector status %1$s' shows the cause"
                .formatted(connector.name(), connector.plugin());
    }
}
