// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.admin.StoppedGroupOwners;
import io.mortise.kernel.admin.TopicReaders;
import io.mortise.kernel.attention.AlarmFindings;
import io.mortise.kernel.attention.AttentionList;
import io.mortise.kernel.attention.QueueTrends;
import io.mortise.kernel.attention.RefusedPublishers;
import io.mortise.kernel.attention.StuckGroups;
import io.mortise.kernel.delivery.lookup.MessageBrowser;
import io.mortise.kernel.load.GroupMetrics;
import io.mortise.kernel.load.Load;
import io.mortise.kernel.load.LoadSampler;
import io.mortise.kernel.load.Statistics;
import io.mortise.kernel.load.SysFigures;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.node.ActiveNode;
import io.mortise.kernel.node.Closings;
import io.mortise.kernel.node.Finding;
import io.mortise.kernel.node.LoadService;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.profile.Profiler;
import io.mortise.kernel.session.SessionRegistry;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.traffic.Rates;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Adds the views of messages and clients, the samplers and the profiler to a node. */
public final class OperationsService implements LoadService {
    private static final long ATTENTION_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** One for all routers of the node, because a recording may outlast an election. */
    private @Nullable Profiler profiler;

    private volatile @Nullable Load load;
    private volatile @Nullable Attention attention;

    private record Attention(AttentionList list, StuckGroups groups, QueueTrends queues) {}

    @Override
    public int order() {
        return 0;
    }

    @Override
    public void addNodeRoutes(NodeCore node, AdminRouter router) throws IOException {
        if (profiler == null) {
            profiler = node.closings().add(new Profiler(node.files()), Profiler::close);
        }
        ProfileRoutes.add(router, profiler);
    }

    @Override
    public void activate(ActiveNode node) {
        NodeCore core = node.core();
        AdminRouter admin = node.admin();
        BrokerTopics topics = node.topics();
        SessionRegistry sessions = node.sessions();
        RunningProtocols protocols = node.protocols();
        var measured = new Load(core.environment().metrics());
        load = measured;
        MessageBrowser browser =
                core.closings().add(new MessageBrowser(node.delivery()), MessageBrowser::close);
        Clock clock = core.environment().clock();
        var watching =
                new Attention(
                        core.closings()
                                .add(
                                        new AttentionList(core.environment().metrics(), clock),
                                        AttentionList::close),
                        new StuckGroups(topics, browser, clock),
                        new QueueTrends(protocols, clock));
        attention = watching;
        AttentionRoutes.add(admin, watching.list());
        MessageRoutes.add(
                admin, topics, browser, sessions.publisher(), node.tracing(), node.quotas());
        TopicFlowRoutes.add(
                admin, topics, node.readers(), measured, watching.groups(), watching.queues());
        TopicConsumerRoutes.add(admin, topics, node.readers(), sessions.directory());
        TransactionRoutes.add(admin, topics, node.openTransactions(), protocols, clock);
        DelayedRoutes.add(admin, topics, node.held().directory());
        RetainedRoutes.add(admin, sessions.retainedDirectory());
        ExchangeRoutes.add(admin, protocols);
        TopologyRoutes.add(
                admin,
                protocols,
                new QueueLosses(topics, node.queues(), node.held().directory(), protocols, clock));
        ClientRoutes.add(admin, core.listeners(), sessions.directory(), measured.clients());
        SessionRoutes.add(admin, sessions.directory(), node.queues());
        GroupRoutes.add(
                admin,
                protocols,
                topics,
                browser,
                measured,
                watching.groups(),
                new StoppedGroupOwners(topics, protocols, core.plugins()::isInstalled));
        var roomLocks = new RoomLocks();
        QueueRemovalRoutes.add(admin, topics, node.queues(), browser, protocols, roomLocks);
        QueueImportRoute.add(admin, node.queues(), protocols, roomLocks);
        SchemaImportRoute.add(admin, protocols);
        SubjectRoutes.add(admin, protocols, core.plugins()::isInstalled);
        QueueRoutes.add(
                admin, node.queues(), topics, browser, protocols, measured, watching.queues());
    }

    @Override
    public void started(ActiveNode node) {
        PluginEnvironment environment = node.core().environment();
        Closings closings = node.core().closings();
        BrokerMetrics metrics = environment.metrics();
        Clock clock = environment.clock();
        Scheduler scheduler = environment.scheduler();
        StatisticsRoutes.add(
                node.admin(),
                closings.add(new Statistics(metrics, clock, scheduler), Statistics::close));
        closings.push(
                SysFigures.start(
                        metrics,
                        clock,
                        scheduler,
                        node.core().config().monitoring().sysIntervalSeconds(),
                        node.version(),
                        node.sessions().sys()::publish));
        Supplier<Collection<TenantId>> tenants = () -> tenants(environment.metadata().image());
        var sources =
                new LoadSampler.Sources(
                        node.topics(),
                        tenants,
                        () -> QueueRoutes.listed(node.queues()),
                        () -> node.readers().stream().flatMap(TopicReaders::progress).toList(),
                        node.core().listeners().traffic());
        Attention watching = requireNonNull(attention);
        var sampler =
                closings.add(
                        new LoadSampler(
                                requireNonNull(load),
                                sources,
                                watching.queues()::update,
                                clock,
                                scheduler),
                        LoadSampler::close);
        closings.push(
                new GroupMetrics(
                        metrics,
                        scheduler,
                        () -> node.protocols().with(ConsumerGroups.class),
                        tenants,
                        node.topics(),
                        (groups, positions) -> {
                            sampler.sampleGroups(positions);
                            watching.groups().update(groups);
                        }));
        closings.push(startWatching(node.core(), watching));
    }

    private static Registration startWatching(NodeCore core, Attention attention) {
        AttentionList list = attention.list();
        Clock clock = core.environment().clock();
        var publishers = new RefusedPublishers();
        list.watch(() -> AlarmFindings.of(core.alarms()));
        list.watch(
                () ->
                        publishers.update(
                                core.listeners().traffic().collectRefusals(), clock.nanoTime()));
        list.watch(attention.groups()::findings);
        list.watch(attention.queues()::findings);
        return core.environment().scheduler().repeat(list::update, ATTENTION_NANOS);
    }

    @Override
    public void watch(Supplier<Stream<Finding>> source) {
        requireNonNull(attention).list().watch(source);
    }

    private static List<TenantId> tenants(MetadataImage image) {
        List<TenantId> tenants = new ArrayList<>();
        image.names().forEach((tenant, _) -> tenants.add(tenant));
        return tenants;
    }

    @Override
    public Rates ratesOf(Topic topic) {
        return requireNonNull(load).topics().rates(topic.tenant(), topic.name());
    }

    @Override
    public void countWrites(String connector, TopicId topic, long messages) {
        requireNonNull(load).writingConnectors().add(connector, topic, messages);
    }
}
