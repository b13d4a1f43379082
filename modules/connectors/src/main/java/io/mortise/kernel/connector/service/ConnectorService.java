// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorServices;
import io.mortise.kernel.connector.ProcessorMemory;
import io.mortise.kernel.connector.RetainedRecords;
import io.mortise.kernel.connector.SinkLags;
import io.mortise.kernel.connector.SinkMigration;
import io.mortise.kernel.connector.settings.ConfinedFiles;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.AlarmKind;
import io.mortise.kernel.node.LoadService;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.NodeService;
import io.mortise.kernel.node.PendingMigration;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.node.RestoreMark;
import io.mortise.kernel.plugin.PluginKind;
import io.mortise.kernel.security.CopyFreeTopics;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Runs the connectors of the active node. */
public final class ConnectorService implements NodeService {
    private static final AlarmKind SOURCE_INCOMPLETE =
            new AlarmKind(
                    110,
                    "source-incomplete",
                    "the topics of a connector may differ from its source");
    private static final AlarmKind CONNECTOR_UNASSIGNED =
            new AlarmKind(120, "connector-unassigned", "the plugin of a connector is not running");

    private @Nullable ConnectorRuntime runtime;
    private Registration expectation = () -> {};

    @Override
    public int order() {
        return 10;
    }

    @Override
    public List<AlarmKind> alarmKinds() {
        return List.of(SOURCE_INCOMPLETE, CONNECTOR_UNASSIGNED);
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
        var services =
                new ConnectorServices(
                        node.topics(),
                        node.delivery().order(),
                        environment.scheduler(),
                        node.positions(),
                        node.transactions(),
                        environment.metrics(),
                        RestoreMark.read(metadata.image()),
                        new ProcessorMemory(
                                ProcessorMemory.shareOf(core.memory().stateLimitBytes()),
                                node.positions()::heapBytes,
                                core.memory()::admit),
                        new RetainedRecords(
                                () ->
                                        node.recovered().getAsBoolean()
                                                ? node.sessions().copies()
                                                : null,
                                environment.scheduler()),
                        load == null ? (_, _, _) -> {} : load::countWrites,
                        new CopyFreeTopics(metadata)::contains);
        var secrets =
                new SecretReferences(
                        new ConfinedFiles(node.secretDirectories()),
                        core.config().connectors().secretVariables(),
                        System::getenv);
        var connectors =
                core.closings()
                        .add(
                                new ConnectorRuntime(
                                        metadata, services, secrets, core.plugins()::absence),
                                ConnectorRuntime::close);
        runtime = connectors;
        ConnectorRoutes.add(node.admin(), connectors, node.cluster());
        ConnectorPluginRoutes.add(node.admin(), connectors.catalog());
        FormatRoutes.add(node.admin(), services.formats(), environment.random());
        node.readers()
                .add(new ConnectorReaders(connectors, new SinkLags(connectors, node.positions())));
        node.readers().add(new TableReaders(connectors));
        core.alarms().add(SOURCE_INCOMPLETE, () -> connectors.sourceWarnings().stream());
        core.alarms()
                .add(
                        CONNECTOR_UNASSIGNED,
                        () -> connectors.unassigned().stream().map(ConnectorService::unassigned));
        core.plugins()
                .register(
                        ConnectorActivator.connectors(
                                environment, connectors, core.files().root()));
        core.plugins().register(ConnectorActivator.earlierSinks(environment, connectors));
        core.plugins().register(new FormatActivator(connectors));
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
