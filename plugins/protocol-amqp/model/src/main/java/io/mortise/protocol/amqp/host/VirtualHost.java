// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.ReplyCode;
import io.mortise.protocol.amqp.host.HostLimits.Kind;
import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.Delay;
import io.mortise.protocol.amqp.mapping.InboundMapping;
import io.mortise.protocol.amqp.mapping.Refusals;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.routing.ExchangeType;
import io.mortise.protocol.amqp.routing.Route;
import io.mortise.protocol.amqp.routing.RoutingTable;
import io.mortise.protocol.amqp.routing.RoutingTable.Removed;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.record.Header;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The exchanges, bindings and queues of one virtual host. Thread-safe. Returned stages complete on
 * the given executor, or fail there with an {@link AmqpException} or a {@link RefusedException}.
 */
public final class VirtualHost {
    /** The default exchange, to which every queue is bound by its name. */
    public static final Exchange DEFAULT_EXCHANGE =
            new Exchange(
                    Exchange.DEFAULT, ExchangeType.DIRECT, true, false, false, FieldTable.EMPTY);

    /** The predeclared exchanges, apart from the default exchange. */
    public static final List<Exchange> SYSTEM_EXCHANGES =
            List.of(
                    system("amq.direct", ExchangeType.DIRECT),
                    system("amq.fanout", ExchangeType.FANOUT),
                    system(Exchange.AMQ_TOPIC, ExchangeType.TOPIC),
                    system("amq.headers", ExchangeType.HEADERS),
                    system("amq.match", ExchangeType.HEADERS));

    private final TenantId tenant;
    private final String name;
    private final Supplier<HostMetadata> metadata;
    private final Traffic traffic;
    private final Queues queues;
    private final Clock clock;
    private final IntSupplier featureLevel;
    private final HostLimits limits;
    private final Policies policies;
    private final TopicPermissions topicPermissions;
    private final QueueMaintenance keeper;
    private final RoutingTable table = new RoutingTable(this::knowsAllBindings);
    private final BoundFilters filters;
    private final CopyMarks copyMarks;
    private final FormerTaps formerTaps;
    private final TransientTopology transients;
    private final DurableTopology durables;
    private final ConcurrentMap<String, DeclaredQueue> declared = new ConcurrentHashMap<>();
    private final KeyedSerializer serializer = new KeyedSerializer();
    private final RecentMessages histories;
    private final Streams streams;
    private final DeliveryWarnings warnings;
    private final AutoDeletions autoDeletions = new AutoDeletions();
    private final ReplyAddresses replies = new ReplyAddresses(this);

    private final AtomicBoolean swept = new AtomicBoolean();
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile CompletionStage<Void> applied = CompletableFuture.completedFuture(null);

    VirtualHost(
            TenantId tenant,
            ProtocolContext context,
            Supplier<HostMetadata> metadata,
            Traffic traffic,
            CopyMarks copyMarks,
            RelayMetrics relayMetrics) {
        this.metadata = metadata;
        this.traffic = traffic;
        this.tenant = tenant;
        this.name = VirtualHosts.name(tenant);
        this.warnings = new DeliveryWarnings(name);
        this.queues = context.queues();
        Topics topics = context.broker().topics();
        Definitions definitions = context.definitions();
        this.copyMarks = copyMarks;
        this.formerTaps = new FormerTaps(tenant, definitions, context.broker()::featureLevel);
        this.filters =
                new BoundFilters(tenant, topics, table, copyMarks, context.broker()::featureLevel);
        this.transients = new TransientTopology(tenant, table, context);
        this.histories = new RecentMessages(tenant, context);
        this.durables =
                new DurableTopology(tenant, name, table, definitions, transients, histories);
        this.clock = context.clock();
        this.featureLevel = context.broker()::featureLevel;
        this.limits = new HostLimits(name, context.broker().memory());
        this.policies =
                new Policies(
                        tenant,
                        definitions,
                        limits,
                        () -> keeper().relay().drained(),
                        () -> applied);
        this.topicPermissions = new TopicPermissions(tenant, definitions, context.accessControl());
        this.keeper = new QueueMaintenance(this, tenant, context, relayMetrics);
        this.streams = new Streams(tenant, topics, queues);
        SYSTEM_EXCHANGES.forEach(table::add);
    }

    private static Exchange system(String exchange, ExchangeType type) {
        return new Exchange(exchange, type, true, false, false, FieldTable.EMPTY);
    }

    /** Returns the name that clients use. */
    public String name() {
        return name;
    }

    /** Returns the routing table with the current exchanges and bindings. */
    public RoutingTable table() {
        return table;
    }

    FormerTaps formerTaps() {
        return formerTaps;
    }

    /** Returns true if a queue may hold a message that a tap has selected, or its dead letter. */
    boolean mayHoldTapped() {
        return table.hasTaps() || !formerTaps.isEmpty();
    }

    /** Returns the messages that recent-history exchanges keep. */
    public RecentMessages histories() {
        return histories;
    }

    public DeliveryWarnings warnings() {
        return warnings;
    }

    public ReplyAddresses replies() {
        return replies;
    }

    public AutoDeletions autoDeletions() {
        return autoDeletions;
    }

    /** The logs of queues of type stream. */
    public Streams streams() {
        return streams;
    }

    /** Returns the policies of this virtual host. */
    public Policies policies() {
        return policies;
    }

    /** Returns the permissions that restrict users' routing keys. */
    public TopicPermissions topicPermissions() {
        return topicPermissions;
    }

    /** Starts maintaining the queues. Called after all stored definitions are loaded. */
    void start() {
        if (started.compareAndSet(false, true)) {
            applyPolicies();
            keeper.start();
        }
    }

    void close() throws InterruptedException {
        keeper.close();
    }

    // Exchanges

    /**
     * Declares an exchange.
     *
     * @return the exchange with that name, which may be an existing one with other properties
     */
    public CompletionStage<Exchange> declare(Exchange wanted, Executor executor) {
        return serializer.take(
                "exchange/" + wanted.name(),
                executor,
                () -> {
                    Exchange there = table.exchange(wanted.name());
                    if (there != null) {
                        return CompletableFuture.completedFuture(there);
                    }
                    return add(wanted, executor);
                });
    }

    private CompletionStage<Exchange> add(Exchange wanted, Executor executor) {
        AmqpException refusal = limits.refusal(Kind.EXCHANGE, wanted.name(), table.exchangeCount());
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        CompletionStage<Exchange> added =
                wanted.durable()
                        ? durables.add(wanted, executor)
                        : CompletableFuture.completedFuture(transients.add(wanted));
        return added.thenCompose(it -> keeper.relay().prepare(it, executor).thenApply(_ -> it));
    }

    /** Creates the topic of an exchange's messages if it does not exist. */
    CompletionStage<Void> createTopic(Exchange exchange, Executor executor) {
        return filters.topicOf(exchange, executor);
    }

    /** Deletes an exchange and its bindings. A missing exchange is not an error. */
    public CompletionStage<Void> deleteExchange(String exchange, Executor executor) {
        return serializer.take(
                "exchange/" + exchange,
                executor,
                () ->
                        keeper.relay()
                                .drained(exchange, executor)
                                .thenCompose(
                                        _ -> cleanUp(table.removeExchange(exchange), executor)));
    }

    /** Runs a change unless the exchange exists. A declaration of the exchange waits for it. */
    CompletionStage<Void> unlessExchangeExists(
            String exchange, Executor executor, Supplier<CompletionStage<Void>> change) {
        return serializer.take(
                "exchange/" + exchange,
                executor,
                () ->
                        table.exchange(exchange) == null
                                ? change.get()
                                : CompletableFuture.completedFuture(null));
    }

    // Queues

    /** Returns true if this node leads, or would lead, the queue with that name. */
    public boolean ledHere(String queue) {
        return queues.ledHere(tenant, DeclaredQueue.brokersName(queue));
    }

    /** Returns the error for an operation on a queue that is not {@linkplain #ledHere led here}. */
    public AmqpException notLedHere(String queue) {
        return new AmqpException(
                ReplyCode.RESOURCE_ERROR,
                "queue '" + queue + "' in vhost '" + name + "' belongs to another node");
    }

    /**
     * Returns false if another node may have bindings of the exchange that this node does not know.
     * All nodes share a durable exchange, but only the node that leads the queues knows the
     * bindings of transient queues. One node leads all queues, so any name identifies that node.
     */
    private boolean knowsAllBindings(Exchange exchange) {
        return !exchange.durable() || ledHere(exchange.name());
    }

    /** The queue of that name, or null; see {@link #ledHere}. */
    public @Nullable DeclaredQueue queue(String queue) {
        DeclaredQueue known = declared.get(queue);
        Queue found = queues.find(tenant, DeclaredQueue.brokersName(queue));
        if (known != null && known.queue().equals(found)) {
            return known;
        } else if (known != null) {
            declared.remove(queue, known); // deleted outside this plugin
            keeper.removed(known);
        }
        return found == null ? null : register(found);
    }

    private DeclaredQueue register(Queue found) {
        DeclaredQueue queue =
                DeclaredQueue.of(
                        found,
                        (named, arguments) ->
                                keeper.settings(named, arguments, DeclaredQueue.isArtemis(found)),
                        clock);
        DeclaredQueue before = declared.putIfAbsent(queue.name(), queue);
        table.addQueue(queue.name());
        if (before != null) {
            return before;
        }
        keeper.added(queue);
        return queue;
    }

    /** The queues that clients can see now. */
    public Collection<DeclaredQueue> queues() {
        return List.copyOf(declared.values());
    }

    /**
     * Registers the queues that the broker has recovered, and adds missing filters of their
     * bindings.
     */
    void adoptQueues(Executor executor) {
        for (Queue found : queues.all(tenant)) {
            DeclaredQueue queue = queue(DeclaredQueue.clientsName(found.spec().name()));
            if (queue != null) {
                filters.complete(queue, executor);
                if (table.hasTaps()
                        && table.bindingsTo(queue.name()).stream().anyMatch(Binding::isTap)) {
                    warnings.storedTap(queue.name());
                }
            }
        }
    }

    /**
     * The result of a queue declaration.
     *
     * @param queue the queue with the declared name
     * @param created whether the queue is new; an existing one may have other properties
     */
    public record Declaration(DeclaredQueue queue, boolean created) {}

    /** Returns the declaration with this virtual host's default queue type applied. */
    public DeclaredQueue.Request typed(DeclaredQueue.Request wanted) {
        return wanted.typed(metadata.get());
    }

    /** Declares a queue without the author of a dead letter route. */
    public CompletionStage<Declaration> declare(DeclaredQueue.Request wanted, Executor executor) {
        return declare(wanted, null, executor);
    }

    /**
     * Declares a queue.
     *
     * @param author the user against whom the dead letters of a new queue are checked, or null
     */
    public CompletionStage<Declaration> declare(
            DeclaredQueue.Request wanted, @Nullable RouteAuthor author, Executor executor) {
        return serializer.take(
                "queue/" + wanted.name(),
                executor,
                () -> {
                    // The broker would refuse too, but only after a stream's log was replaced.
                    if (!ledHere(wanted.name())) {
                        return CompletableFuture.failedFuture(notLedHere(wanted.name()));
                    }
                    DeclaredQueue there = queue(wanted.name());
                    if (there != null) {
                        return CompletableFuture.completedFuture(new Declaration(there, false));
                    }
                    AmqpException refusal =
                            limits.refusal(Kind.QUEUE, wanted.name(), declared.size());
                    if (refusal != null) {
                        return CompletableFuture.failedFuture(refusal);
                    }
                    boolean isStream = StreamArguments.isStream(wanted.arguments());
                    CompletionStage<Void> ready =
                            isStream ? createStream(wanted) : filters.defaultTopic(executor);
                    List<AddressFilter> bound =
                            isStream ? List.of() : List.of(Addresses.filterOfQueue(wanted.name()));
                    QueueSettings settings =
                            keeper.settings(wanted.name(), wanted.arguments(), wanted.artemis());
                    QueueSpec spec = wanted.spec(tenant, settings, author, featureLevel.getAsInt());
                    return ready.thenCompose(_ -> create(spec, wanted.arguments(), bound, executor))
                            .thenCompose(it -> register(wanted, settings, it, executor));
                });
    }

    /** The bindings that an earlier queue of the name has left can add copies to the new log. */
    private CompletionStage<Void> createStream(DeclaredQueue.Request wanted) {
        CompletionStage<Void> created =
                streams.create(wanted, keeper.policies(wanted.name(), wanted.arguments()));
        return table.bindingsTo(wanted.name()).isEmpty()
                ? created.thenCompose(_ -> copyMarks.created(markOfStream(wanted.name())))
                : created.thenCompose(_ -> copyMarks.admitted(markOfStream(wanted.name())));
    }

    /** Completes when a stream may receive the messages of other topics. */
    CompletionStage<Void> admitCopies(DeclaredQueue stream) {
        return copyMarks.admitted(markOfStream(stream.name()));
    }

    private CopyMarks.Key markOfStream(String stream) {
        return new CopyMarks.Key(tenant, Addresses.topicOfStream(stream));
    }

    private CompletionStage<Queues.Declared> create(
            QueueSpec spec, FieldTable arguments, List<AddressFilter> bound, Executor executor) {
        return arguments.get(DeclaredQueue.SELECTOR) == null
                ? queues.declare(spec, bound, executor)
                : queues.declareSelecting(
                        spec,
                        bound.stream().map(it -> DeclaredQueue.filter(arguments, it)).toList(),
                        executor);
    }

    private CompletionStage<Declaration> register(
            DeclaredQueue.Request wanted,
            QueueSettings settings,
            Queues.Declared made,
            Executor executor) {
        if (swept.compareAndSet(false, true)) {
            sweep(executor);
        }
        if (!made.created()) {
            return CompletableFuture.completedFuture(
                    new Declaration(register(made.queue()), false));
        }
        DeclaredQueue queue = DeclaredQueue.of(wanted, made.queue(), settings, clock);
        DeclaredQueue before = declared.put(wanted.name(), queue);
        if (before != null) {
            keeper.removed(before); // it was registered without its owner
        }
        CompletionStage<Void> alone = forgetBindings(wanted.name(), executor);
        table.addQueue(wanted.name());
        traffic.count(Event.QUEUE_CREATED);
        keeper.added(queue);
        return alone.thenApply(_ -> new Declaration(queue, true));
    }

    /**
     * Removes the bindings of an earlier queue of that name whose deletion a shutdown interrupted.
     */
    private CompletionStage<Void> forgetBindings(String queue, Executor executor) {
        return table.bindingsTo(queue).isEmpty()
                ? CompletableFuture.completedFuture(null)
                : cleanUp(table.removeQueue(queue), executor);
    }

    /**
     * Removes bindings to queues whose deletion a shutdown interrupted. Called after a successful
     * declaration, which implies that all stored queues are recovered, and that this node leads
     * them.
     */
    private void sweep(Executor executor) {
        for (String queue : table.queues()) {
            if (queue(queue) == null) {
                cleanUp(table.removeQueue(queue), executor);
            }
        }
    }

    /**
     * Deletes a queue and its bindings.
     *
     * @return the number of ready messages that it held, or 0 if it has been deleted meanwhile
     */
    public CompletionStage<Long> delete(
            DeclaredQueue queue, boolean ifUnused, boolean ifEmpty, Executor executor) {
        return delete(queue, () -> queue.queue().delete(ifUnused, ifEmpty, executor), executor)
                .exceptionallyCompose(VirtualHost::zeroIfDeleted);
    }

    /**
     * Treats a step of a deletion as successful if it failed because the queue no longer exists.
     */
    public static CompletionStage<Long> zeroIfDeleted(Throwable failure) {
        return Refusals.isMissingResource(failure)
                ? CompletableFuture.completedFuture(0L)
                : CompletableFuture.failedFuture(failure);
    }

    /** Deletes a queue and its bindings, unless the deletion of the broker's queue fails. */
    public CompletionStage<Long> delete(
            DeclaredQueue queue, Supplier<CompletionStage<Long>> deletion, Executor executor) {
        return serializer.take(
                "queue/" + queue.name(),
                executor,
                () ->
                        keeper.drained(queue, executor)
                                .thenCompose(_ -> deletion.get())
                                .thenCompose(
                                        messages ->
                                                forget(queue, executor).thenApply(_ -> messages)));
    }

    /** Deletes a queue because its last consumer or its connection has gone. */
    public CompletionStage<?> deleteAutomatically(
            DeclaredQueue queue, boolean ifUnused, Executor executor) {
        boolean mayDeleteExchanges =
                table.bindingsTo(queue.name()).stream()
                        .map(binding -> table.exchange(binding.source()))
                        .anyMatch(source -> source != null && source.autoDelete());
        return autoDeletions.run(
                queue.name(), mayDeleteExchanges, () -> delete(queue, ifUnused, false, executor));
    }

    private CompletionStage<Void> forget(DeclaredQueue queue, Executor executor) {
        keeper.removed(queue);
        declared.remove(queue.name(), queue); // A look-up may have done that already.
        if (declared.containsKey(queue.name())) {
            return CompletableFuture.completedFuture(null);
        }
        traffic.count(Event.QUEUE_DELETED);
        CompletionStage<Void> cleaned = cleanUp(table.removeQueue(queue.name()), executor);
        return queue.isStream()
                ? cleaned.thenCompose(_ -> streams.delete(queue.name()))
                        .thenApplyAsync(it -> it, executor)
                : cleaned;
    }

    /** Deletes the exclusive queues of a connection. */
    public CompletionStage<Void> connectionEnded(Object owner, Executor executor) {
        List<CompletionStage<?>> ends = new ArrayList<>();
        for (DeclaredQueue queue : declared.values()) {
            if (Objects.equals(queue.owner(), owner)) {
                ends.add(deleteAutomatically(queue, false, executor));
            }
        }
        return all(ends);
    }

    // Bindings

    /** Adds a binding. Adding an existing binding has no effect. */
    public CompletionStage<Void> bind(Binding binding, Executor executor) {
        if (isForOtherNode(binding)) {
            throw notLedHere(binding.destination());
        }
        table.check(binding, name);
        return serializer.take(
                (binding.toQueue() ? "queue/" : "exchange/") + binding.destination(),
                executor,
                () -> {
                    if (table.has(binding)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    AmqpException refusal = refusal(binding);
                    if (refusal != null) {
                        return CompletableFuture.failedFuture(refusal);
                    }
                    DeclaredQueue queue = binding.toQueue() ? queue(binding.destination()) : null;
                    Supplier<CompletionStage<Void>> adding =
                            () ->
                                    keeper.relay()
                                            .drained(binding.source(), executor)
                                            .thenCompose(_ -> add(binding, queue, executor));
                    return queue != null && queue.isStream()
                            ? admitCopies(queue).thenComposeAsync(_ -> adding.get(), executor)
                            : adding.get();
                });
    }

    /** Returns true if the binding's queue, and therefore its filter, is on another node. */
    private boolean isForOtherNode(Binding binding) {
        return binding.toQueue() && !ledHere(binding.destination());
    }

    private @Nullable AmqpException refusal(Binding binding) {
        String to = binding.destination();
        AmqpException refusal = limits.refusal(Kind.BINDING, to, table.bindingCount());
        return refusal == null && binding.toQueue()
                ? limits.refusal(Kind.BINDING_OF_QUEUE, to, table.bindingCount(to))
                : refusal;
    }

    /**
     * Stores a binding's definition concurrently with its filter. If the broker stops between the
     * two writes, {@link #adoptQueues} repairs the binding at the next start.
     */
    private CompletionStage<Void> add(
            Binding binding, @Nullable DeclaredQueue queue, Executor executor) {
        RelayQueue relay = keeper.relay();
        CompletionStage<Void> filter =
                relay.prepare(binding, filters.add(binding, queue, executor), executor);
        CompletionStage<Void> added =
                isDurable(binding)
                        ? durables.bind(binding, filter, executor)
                        : filter.thenRun(() -> transients.bind(binding));
        return added.whenComplete(
                (_, failure) -> {
                    relay.changed(binding);
                    if (failure != null && !table.has(binding)) {
                        filters.remove(binding, new Removed(List.of(), List.of()), queue, executor);
                    }
                });
    }

    /** Removes a binding. A missing binding is not an error. */
    public CompletionStage<Void> unbind(Binding binding, Executor executor) {
        return serializer.take(
                (binding.toQueue() ? "queue/" : "exchange/") + binding.destination(),
                executor,
                () ->
                        isForOtherNode(binding)
                                ? CompletableFuture.failedFuture(notLedHere(binding.destination()))
                                : keeper.relay()
                                        .drained(binding.source(), executor)
                                        .thenCompose(_ -> remove(binding, executor)));
    }

    /** A tap is recorded first, so that its messages are protected at every moment. */
    private CompletionStage<Void> remove(Binding binding, Executor executor) {
        boolean isTap =
                binding.isTap()
                        && table.bindingsTo(binding.destination()).stream()
                                .anyMatch(it -> it.routingKey().equals(binding.routingKey()));
        return isTap
                ? formerTaps
                        .add(binding)
                        .thenComposeAsync(
                                _ -> cleanUp(table.unbindInAnyOrder(binding), executor), executor)
                : cleanUp(table.unbindInAnyOrder(binding), executor);
    }

    /** Returns true if the source and destination, and therefore the binding, are durable. */
    public boolean isDurable(Binding binding) {
        Exchange source = table.exchange(binding.source());
        if (source == null || !source.durable()) {
            return false;
        }
        if (binding.toQueue()) {
            DeclaredQueue queue = queue(binding.destination());
            return queue != null && queue.durable();
        }
        Exchange destination = table.exchange(binding.destination());
        return destination != null && destination.durable();
    }

    /** Deletes the definitions, filters and histories of removed bindings and exchanges. */
    private CompletionStage<Void> cleanUp(Removed removed, Executor executor) {
        transients.forget(removed);
        List<CompletionStage<?>> ends = new ArrayList<>();
        for (Exchange exchange : removed.exchanges()) {
            histories.forget(exchange.name());
            if (exchange.durable()) {
                ends.add(durables.deleteDefinition(exchange));
            }
        }
        for (Binding binding : removed.bindings()) {
            if (binding.isTap()) {
                ends.add(formerTaps.add(binding)); // Its queue may have been deleted.
            }
            ends.add(durables.deleteDefinition(binding));
            DeclaredQueue queue = binding.toQueue() ? declared.get(binding.destination()) : null;
            ends.add(filters.remove(binding, removed, queue, executor));
        }
        return all(ends).thenApplyAsync(it -> it, executor);
    }

    // Routing

    /**
     * Returns true if a queue reads the addresses of exchanges. A stream reads only its own log.
     */
    public boolean reads(String queue) {
        return !streams.contains(queue);
    }

    /**
     * Returns true if one append to the address of a message's exchange reaches a queue of its
     * route.
     */
    boolean reads(String name, Route route) {
        if (route.byFilter().contains(name)) {
            return reads(name);
        }
        DeclaredQueue queue = route.byPattern().contains(name) && reads(name) ? queue(name) : null;
        return queue != null && filters.readsPatterns(queue);
    }

    /** Returns true if the further appends of a message may be marked as copies. */
    boolean marksCopies() {
        return filters.supportsPatterns();
    }

    /**
     * Gives the queues the filters of their patterns, once the cluster has the feature level for
     * them.
     */
    void beginPatterns() {
        keeper.readopt();
        table.outdate();
    }

    /** Returns the address that only this queue reads. */
    public Address addressOf(String queue) {
        return reads(queue) ? Addresses.ofQueue(queue) : Addresses.ofStream(queue);
    }

    /**
     * Appends a message for one queue that is not a stream, without routing it or checking any
     * right or limit. The messages of one thread keep the order of the calls.
     *
     * @param body taken
     * @return a stage that completes when the message is durable
     */
    public CompletionStage<Void> append(DeclaredQueue queue, List<Header> headers, ByteBuf body) {
        return keeper().publish(InboundMapping.message(addressOf(queue.name()), headers, body));
    }

    /**
     * Finds the queues of a message.
     *
     * @param exchange the name of an existing exchange or of the default exchange
     */
    public Route route(
            String exchange, String routingKey, List<String> more, BasicProperties properties) {
        if (exchange.equals(Exchange.DEFAULT) && !declared.containsKey(routingKey)) {
            queue(routingKey); // registers a queue from before this start
        }
        Route route = table.route(exchange, routingKey, more, properties);
        if (exchange.equals(Exchange.DEFAULT)) {
            for (String queue : route.queues()) {
                if (wasDeletedElsewhere(queue)) {
                    route = route.without(queue);
                }
            }
        }
        return route;
    }

    /**
     * Like {@link #route}, but the route of a message with a delay ends at the delayed exchanges
     * behind the first exchange. The relay continues it when the message is due.
     */
    Route routeUntilDelay(
            String exchange, String routingKey, List<String> more, BasicProperties properties) {
        Set<String> delayed = keeper.relay().readExchanges();
        return delayed.isEmpty()
                        || exchange.equals(Exchange.DEFAULT)
                        || Delay.millis(properties) == 0
                ? route(exchange, routingKey, more, properties)
                : table.routeUntil(delayed, exchange, routingKey, more, properties);
    }

    /**
     * Returns true if only the name of a queue is left in the routing table, as when the plugin's
     * other version deleted it during an upgrade. A queue with bindings may await its recovery.
     */
    private boolean wasDeletedElsewhere(String queue) {
        return queue(queue) == null && ledHere(queue) && table.bindingCount(queue) == 0;
    }

    /**
     * Dead-letters a message that a full queue refused.
     *
     * @param exchange the exchange that it was published to
     * @param body taken
     */
    public void refused(
            DeclaredQueue queue,
            String exchange,
            RoutingKeys keys,
            BasicProperties properties,
            ByteBuf body) {
        keeper.refused(queue, exchange, keys, properties, body);
    }

    /**
     * Completes when the dead letters of the queues are forwarded.
     *
     * @param names the names of the queues, which may have been deleted
     */
    public CompletionStage<Void> deadLettersDelivered(Collection<String> names, Executor executor) {
        return keeper.departed(
                names.stream().map(declared::get).filter(Objects::nonNull).toList(), executor);
    }

    TenantId tenant() {
        return tenant;
    }

    CopyMarks copyMarks() {
        return copyMarks;
    }

    /** Returns the dead letter routing key that a policy would give to a new queue, or null. */
    public @Nullable Object deadLetterKeyOfPolicy(DeclaredQueue.Request wanted) {
        return keeper.policies(wanted.name(), wanted.arguments()).get("dead-letter-routing-key");
    }

    TransientTopology transients() {
        return transients;
    }

    QueueMaintenance keeper() {
        return keeper;
    }

    // Policies

    private void applyPolicies() {
        table.alternates(
                exchange ->
                        policies.ofExchange(exchange).definition().get("alternate-exchange")
                                        instanceof String alternate
                                ? alternate
                                : null);
        applied = all(List.of(keeper.apply(queues()), keeper.relay().alternatesChanged()));
    }

    // Committed definitions, applied one call at a time. At startup they arrive in any order.

    void defined(String exchange, @Nullable Exchange definition) {
        durables.defined(exchange, definition);
    }

    void defined(Policies.Kind kind, String policy, @Nullable Policy definition) {
        policies.defined(kind, policy, definition);
        if (started.get()) {
            applyPolicies();
        }
    }

    void defined(String user, String exchange, @Nullable TopicPermission permission) {
        topicPermissions.defined(user, exchange, permission);
        table.outdate();
    }

    void defined(Binding binding, boolean present) {
        durables.defined(binding, present);
    }

    private static CompletionStage<Void> all(List<CompletionStage<?>> stages) {
        return CompletableFuture.allOf(
                stages.stream()
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new));
    }
}
