// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp;

import io.mortise.connections.ServedLoops;
import io.mortise.protocol.amqp.backlog.BacklogImporter;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.handler.AmqpChannelHandler;
import io.mortise.protocol.amqp.handler.LoopHandlers;
import io.mortise.protocol.amqp.host.AdministeredExchanges;
import io.mortise.protocol.amqp.host.AdministeredQueues;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.management.AdministeredTopology;
import io.mortise.protocol.amqp.management.Clients;
import io.mortise.protocol.amqp.management.DefinitionsFile;
import io.mortise.protocol.amqp.management.ManagementContext;
import io.mortise.protocol.amqp.management.ManagementServer;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.prometheus.MetricsServer;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.ClientActivity;
import io.mortise.protocol.amqp.session.ConnectionLoop;
import io.mortise.protocol.amqp.session.Counters;
import io.mortise.protocol.amqp.session.Limits;
import io.mortise.protocol.amqp.session.Usage;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.protocol.amqp.v10.ContainerRegistry;
import io.mortise.protocol.amqp.v10.LoopServices;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.DiskLimit;
import io.mortise.spi.protocol.ExchangePublisher;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolConsumers;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.protocol.ProtocolExchanges;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolTopology;
import io.mortise.spi.protocol.QueueImporter;
import io.mortise.spi.protocol.TenantRestrictions;
import io.mortise.spi.protocol.TenantSettings;
import io.mortise.spi.protocol.TopicNaming;
import io.mortise.spi.protocol.TopologyObject;
import io.mortise.spi.security.Principal;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The running plugin. It accepts connections and keeps one set of handlers for each event loop. */
final class AmqpServer
        implements Protocol,
                ProtocolQueues,
                ProtocolExchanges,
                ProtocolTopology,
                ProtocolConsumers,
                ExchangePublisher,
                QueueImporter,
                TopicNaming,
                DiskLimit,
                TenantSettings,
                TenantRestrictions {
    private final ProtocolContext context;
    private final AmqpSettings settings;
    private final Counters counters;
    private final Usage usage;
    private final Traffic traffic = new Traffic();
    private final VirtualHosts hosts;
    private final AdministeredQueues queues;
    private final AdministeredExchanges exchanges;
    private final AdministeredTopology topology;
    private final BacklogImporter importer;
    private final Clients clients;
    private final Registration gauge;
    private final Registration revocations;
    private final DiskAlarm alarm;
    private final ServedLoops<LoopHandlers> loops = new ServedLoops<>(this::handlers);
    private final boolean amqp10;
    private final Map<LoopHandlers, LoopServices> amqp10Loops = new ConcurrentHashMap<>();
    private final ContainerRegistry containers = new ContainerRegistry();
    private final ManagementServer management;
    private final MetricsServer metrics;
    private volatile @Nullable Registration listener;

    /**
     * Creates the server and opens the management listener. If that fails, no client is accepted.
     */
    AmqpServer(ProtocolContext context, AmqpSettings settings, boolean amqp10)
            throws InterruptedException {
        this.amqp10 = amqp10;
        this.context = context;
        this.settings = settings;
        this.counters = Counters.in(context.metrics());
        this.usage =
                new Usage(settings, new Limits(context.definitions()), context.broker().memory());
        this.hosts = new VirtualHosts(context, traffic);
        this.queues = new AdministeredQueues(hosts);
        this.exchanges = new AdministeredExchanges(hosts);
        this.gauge =
                context.metrics()
                        .gauge("mortise_amqp_connections", "Open connections", loops::connections);
        this.revocations = context.broker().security().onRevoked(loops::revoke);
        this.alarm =
                new DiskAlarm(
                        context.broker(),
                        context.scheduler(),
                        settings.diskFreeLimitBytes(),
                        this::lowOnDisk);
        this.importer =
                new BacklogImporter(context, hosts, alarm::shortage, settings.maxMessageBytes());
        ManagementContext inside =
                new ManagementContext(
                        context,
                        settings,
                        counters,
                        usage,
                        traffic,
                        hosts,
                        () -> loops.all().stream().map(LoopHandlers::loop).toList());
        String definitions = context.config().optional("definitionsFile");
        if (definitions != null && !definitions.isEmpty()) {
            DefinitionsFile.load(inside, Path.of(definitions));
        }
        this.clients = new Clients(inside.loops());
        this.topology = new AdministeredTopology(inside);
        this.management = new ManagementServer(inside);
        this.metrics = new MetricsServer(inside);
    }

    void listening(Registration registration) {
        listener = registration;
    }

    /** Sets up an accepted connection. Called on its event loop. */
    void accept(Connection connection) {
        LoopHandlers handlers = loops.accept(connection);
        connection
                .channel()
                .pipeline()
                .addLast(
                        new VersionSwitch(
                                connection,
                                header ->
                                        amqp10 && AmqpDetector.isAmqp10(header)
                                                ? amqp10Loops
                                                        .computeIfAbsent(
                                                                handlers, this::amqp10Services)
                                                        .newHandler(connection)
                                                : new AmqpChannelHandler(handlers, connection)));
    }

    private LoopServices amqp10Services(LoopHandlers handlers) {
        return new LoopServices(
                handlers,
                context,
                hosts,
                containers,
                ManagementContext.nodeName(context.broker().self().id()));
    }

    @Override
    public @Nullable Description describeQueue(TenantId tenant, String queue) {
        return queues.describeQueue(tenant, queue);
    }

    @Override
    public Predicate<StoredMessage> readableBy(Principal user, String host, String queue) {
        return queues.readableBy(user, host, queue);
    }

    @Override
    public @Nullable Death deathOf(StoredMessage message) {
        return queues.deathOf(message);
    }

    @Override
    public CompletionStage<Void> replay(TenantId tenant, StoredMessage message) {
        return queues.replay(tenant, message);
    }

    @Override
    public CompletionStage<Void> copy(TenantId tenant, StoredMessage message, String queue) {
        return queues.copy(tenant, message, queue);
    }

    @Override
    public @Nullable String topicOfQueue(TenantId tenant, String queue) {
        return queues.topicOfQueue(tenant, queue);
    }

    @Override
    public long idleExpiryMillis(TenantId tenant, String queue) {
        return queues.idleExpiryMillis(tenant, queue);
    }

    @Override
    public List<String> queuesAfterExpiry(TenantId tenant, String queue, StoredMessage message) {
        return queues.queuesAfterExpiry(tenant, queue, message);
    }

    @Override
    public Collection<TenantId> declaredTenants() {
        return exchanges.declaredTenants();
    }

    @Override
    public Stream<ExchangeInfo> exchanges(TenantId tenant) {
        return exchanges.exchanges(tenant);
    }

    @Override
    public Stream<BindingInfo> bindings(TenantId tenant) {
        return exchanges.bindings(tenant);
    }

    @Override
    public Stream<PolicyInfo> policies(TenantId tenant) {
        return exchanges.policies(tenant);
    }

    @Override
    public @Nullable TopicSpec exchangeTopic(TenantId tenant, String topic) {
        return exchanges.exchangeTopic(tenant, topic);
    }

    @Override
    public <T extends TopologyObject> Stream<T> objects(TenantId tenant, Class<T> type) {
        return topology.objects(tenant, type);
    }

    @Override
    public Check check(Actor actor, TopologyObject object, List<TopologyObject> planned) {
        return topology.check(actor, object, planned);
    }

    @Override
    public boolean put(Actor actor, TopologyObject object) {
        return topology.put(actor, object);
    }

    @Override
    public boolean delete(Actor actor, TopologyObject object) {
        return topology.delete(actor, object);
    }

    @Override
    public boolean deleteQueue(
            Actor actor, String queue, boolean ifUnused, Supplier<CompletionStage<Long>> deletion) {
        return topology.deleteQueue(actor, queue, ifUnused, deletion);
    }

    @Override
    public @Nullable String topicOfExchange(TenantId tenant, String exchange) {
        return topology.topicOfExchange(tenant, exchange);
    }

    @Override
    public List<Tightening> tightenings(
            Actor actor, TopologyObject.PolicyObject policy, boolean deleted) {
        return topology.tightenings(actor, policy, deleted);
    }

    @Override
    public boolean publish(
            Actor actor,
            String exchange,
            String routingKey,
            Map<String, @Nullable Object> headers,
            byte[] payload) {
        return topology.publish(actor, exchange, routingKey, headers, payload);
    }

    @Override
    public Progress importMessages(TenantId tenant, String queue, Source source, Options options) {
        return importer.importMessages(tenant, queue, source, options);
    }

    @Override
    public List<ConsumerInfo> consumers(TenantId tenant, String queue) {
        return clients.gather(
                (connection, found) -> {
                    if (connection.principal().tenant().equals(tenant)) {
                        found.addAll(ClientActivity.consumersOf(connection, queue));
                    }
                });
    }

    @Override
    public List<String> restrictions(TenantId tenant) {
        List<String> kinds = new ArrayList<>();
        if (hosts.isDeclared(tenant)) {
            kinds.add("the declaration of the AMQP virtual host");
        }
        if (hosts.hasTopicPermissions(tenant)) {
            kinds.add("AMQP's topic permissions");
        }
        kinds.addAll(hosts.deadLetterRestrictions(tenant));
        Limits limits = usage.limits();
        if (!limits.of(Limits.Subject.VIRTUAL_HOST, VirtualHosts.name(tenant)).isEmpty()) {
            kinds.add("the limits of the AMQP virtual host");
        }
        if (context.accessControl().users().all(tenant).stream()
                .anyMatch(it -> !limits.of(Limits.Subject.USER, it.name()).isEmpty())) {
            kinds.add("AMQP's limits of users");
        }
        return kinds;
    }

    @Override
    public void removeSettings(TenantId tenant) {
        hosts.removeRemainingState(tenant);
        usage.limits().removeAll(Limits.Subject.VIRTUAL_HOST, VirtualHosts.name(tenant));
    }

    @Override
    public @Nullable String diskShortage() {
        return alarm.shortage();
    }

    @Override
    public Map<String, String> namesOf(Topic topic) {
        return Addresses.names(
                topic.name(),
                name ->
                        VirtualHost.SYSTEM_EXCHANGES.stream()
                                .anyMatch(it -> it.name().equals(name)));
    }

    @Override
    public boolean ready() {
        return listener != null;
    }

    @Override
    public void drain(long timeoutNanos) {
        AmqpException why =
                new AmqpException(
                        ReplyCode.CONNECTION_FORCED,
                        "broker forced connection closure: the broker is shutting down");
        loops.drain(
                it -> it.loop().forEach(connection -> connection.close(why)),
                context.clock(),
                timeoutNanos);
    }

    @Override
    public void close() throws InterruptedException {
        Registration open = listener;
        listener = null;
        if (open != null) {
            open.close();
        }
        importer.stop();
        alarm.close();
        management.close();
        topology.close();
        metrics.close();
        revocations.close();
        gauge.close();
        hosts.close();
        usage.limits().close();
    }

    private void lowOnDisk(boolean low) {
        loops.execute(it -> it.loop().lowOnDisk(low));
    }

    private LoopHandlers handlers(EventLoop executor) {
        return new LoopHandlers(
                new ConnectionLoop(executor, counters, usage, context.clock(), traffic),
                settings,
                context.broker(),
                hosts,
                context.clock(),
                context.random());
    }
}
