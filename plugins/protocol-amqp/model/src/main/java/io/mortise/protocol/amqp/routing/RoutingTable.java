// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.routing;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.ReplyCode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The exchanges, bindings and queue names of one virtual host. Thread-safe; the lock is held only
 * for in-memory work.
 */
public final class RoutingTable {
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final Map<String, Node> exchanges = new HashMap<>();
    private final Map<String, Set<Binding>> byQueue = new HashMap<>();
    private final ExchangeCounts defaultCounts = new ExchangeCounts();
    private final Predicate<Exchange> knowsAllBindings;
    private Function<String, @Nullable String> alternates = _ -> null;
    private Consumer<Binding> bindingListener = _ -> {};
    private Consumer<Exchange> exchangeListener = _ -> {};
    private int bindingCount;
    private final AtomicInteger tapCount = new AtomicInteger();
    private long changes;
    private volatile long version;

    /**
     * The exchanges and bindings that a change removed.
     *
     * @param exchanges those deleted explicitly, or automatically with their last binding
     */
    public record Removed(List<Exchange> exchanges, List<Binding> bindings) {
        private Removed() {
            this(new ArrayList<>(), new ArrayList<>());
        }
    }

    /** Creates a table that holds all bindings of its exchanges. */
    public RoutingTable() {
        this(_ -> true);
    }

    /**
     * Creates a table.
     *
     * @param knowsAllBindings returns false for an exchange that may have further bindings on
     *     another node. Such an exchange counts as used, and is not deleted automatically.
     */
    public RoutingTable(Predicate<Exchange> knowsAllBindings) {
        this.knowsAllBindings = knowsAllBindings;
    }

    /**
     * Sets the listener for added and removed bindings. It is called under the table's lock, and
     * must not block.
     */
    public void onBindingChange(Consumer<Binding> listener) {
        lock.writeLock().lock();
        try {
            bindingListener = listener;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Like {@link #onBindingChange}, for added and removed exchanges. */
    public void onExchangeChange(Consumer<Exchange> listener) {
        lock.writeLock().lock();
        try {
            exchangeListener = listener;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Returns a number that increases with every change, to invalidate cached routes. */
    public long version() {
        return version;
    }

    /** Increases {@link #version} after an external change that invalidates cached routes. */
    public void outdate() {
        lock.writeLock().lock();
        try {
            version = ++changes;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** The exchange of that name, or null. */
    public @Nullable Exchange exchange(String name) {
        lock.readLock().lock();
        try {
            Node node = exchanges.get(name);
            return node == null ? null : node.exchange;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the counters of an exchange, or new ones if it does not exist. */
    public ExchangeCounts counts(String exchange) {
        if (exchange.equals(Exchange.DEFAULT)) {
            return defaultCounts;
        }
        lock.readLock().lock();
        try {
            Node node = exchanges.get(exchange);
            return node == null ? new ExchangeCounts() : node.counts;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** All exchanges, in no order. */
    public Collection<Exchange> exchanges() {
        lock.readLock().lock();
        try {
            return exchanges.values().stream().map(node -> node.exchange).toList();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Adds an exchange and returns null, or returns the existing exchange with that name. */
    public @Nullable Exchange add(Exchange exchange) {
        lock.writeLock().lock();
        try {
            Node added = new Node(exchange, alternate(exchange));
            Node there = exchanges.putIfAbsent(exchange.name(), added);
            exchangeListener.accept(exchange);
            version = ++changes;
            return there == null ? null : there.exchange;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Sets the source of alternate exchanges for existing and future exchanges that were declared
     * without one. Cached results of {@link #route} become invalid.
     *
     * @param policy maps an exchange name to its alternate, or to null if it has none
     */
    public void alternates(Function<String, @Nullable String> policy) {
        lock.writeLock().lock();
        try {
            alternates = policy;
            exchanges.values().forEach(node -> node.alternate = alternate(node.exchange));
            version = ++changes;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Returns the alternate exchange that an argument or a policy gives an exchange, or null. */
    public @Nullable String alternateOf(String exchange) {
        lock.readLock().lock();
        try {
            Node node = exchanges.get(exchange);
            return node == null ? null : node.alternate;
        } finally {
            lock.readLock().unlock();
        }
    }

    private @Nullable String alternate(Exchange exchange) {
        String declared = exchange.alternate();
        return declared == null ? alternates.apply(exchange.name()) : declared;
    }

    /** Removes an exchange and all its bindings. */
    public Removed removeExchange(String name) {
        lock.writeLock().lock();
        try {
            Removed removed = new Removed();
            removeExchange(name, removed);
            version = ++changes;
            return removed;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Names of all queues, in no order. */
    public List<String> queues() {
        lock.readLock().lock();
        try {
            return List.copyOf(byQueue.keySet());
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Makes the queue known to the default exchange. */
    public void addQueue(String name) {
        lock.writeLock().lock();
        try {
            byQueue.putIfAbsent(name, Set.of());
            version = ++changes;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Removes a queue and all its bindings. */
    public Removed removeQueue(String name) {
        lock.writeLock().lock();
        try {
            Removed removed = new Removed();
            Set<Binding> bindings = byQueue.remove(name);
            if (bindings != null) {
                List.copyOf(bindings).forEach(binding -> removeBinding(binding, removed));
            }
            version = ++changes;
            return removed;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** All bindings, without those of the default exchange. */
    public List<Binding> bindings() {
        lock.readLock().lock();
        try {
            return exchanges.values().stream().flatMap(node -> node.from.stream()).toList();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** The bindings to a queue, without that of the default exchange. */
    public List<Binding> bindingsTo(String queue) {
        lock.readLock().lock();
        try {
            return List.copyOf(byQueue.getOrDefault(queue, Set.of()));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns true if any binding {@linkplain Binding#isTap is a tap}. Takes no lock. */
    public boolean hasTaps() {
        return tapCount.get() > 0;
    }

    /** Returns the number of exchanges. */
    public int exchangeCount() {
        lock.readLock().lock();
        try {
            return exchanges.size();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the number of {@link #bindings}. */
    public int bindingCount() {
        lock.readLock().lock();
        try {
            return bindingCount;
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the number of {@link #bindingsTo} a queue. */
    public int bindingCount(String queue) {
        lock.readLock().lock();
        try {
            return byQueue.getOrDefault(queue, Set.of()).size();
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns true if the exchange is, or may be, the source of any binding. */
    public boolean isUsed(String exchange) {
        lock.readLock().lock();
        try {
            Node node = exchanges.get(exchange);
            return node != null && isUsed(node);
        } finally {
            lock.readLock().unlock();
        }
    }

    private boolean isUsed(Node node) {
        return !node.from.isEmpty() || !knowsAllBindings.test(node.exchange);
    }

    /** Returns true if the binding exists. */
    public boolean has(Binding binding) {
        lock.readLock().lock();
        try {
            Node source = exchanges.get(binding.source());
            return source != null && source.from.contains(binding);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Returns the error that prevents adding the binding, or null. */
    public @Nullable AmqpException fault(Binding binding, String virtualHost) {
        lock.readLock().lock();
        try {
            return faultOf(binding, virtualHost);
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Checks that a binding may be added.
     *
     * @throws AmqpException if its source or destination is missing, or its arguments are invalid
     */
    public void check(Binding binding, String virtualHost) {
        AmqpException fault = fault(binding, virtualHost);
        if (fault != null) {
            throw fault;
        }
    }

    /**
     * Adds a binding. Adding an existing binding has no effect.
     *
     * @return true if the binding is new
     * @throws AmqpException as {@link #check}
     */
    public boolean bind(Binding binding, String virtualHost) {
        lock.writeLock().lock();
        try {
            AmqpException fault = faultOf(binding, virtualHost);
            if (fault != null) {
                throw fault;
            }
            Node source = Objects.requireNonNull(exchanges.get(binding.source()));
            if (!source.from.add(binding)) {
                return false;
            }
            bindingCount++;
            if (binding.isTap()) {
                tapCount.incrementAndGet();
            }
            source.matching.add(binding);
            Binding sorted = binding.sorted();
            if (!sorted.equals(binding)) {
                source.unsorted.computeIfAbsent(sorted, _ -> HashSet.newHashSet(1)).add(binding);
            }
            if (!binding.toQueue()) {
                source.toExchanges.add(binding);
            }
            addToDestination(binding);
            bindingListener.accept(binding);
            version = ++changes;
            return true;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Removes a binding if it exists. */
    public Removed unbind(Binding binding) {
        lock.writeLock().lock();
        try {
            Removed removed = new Removed();
            removeBinding(binding, removed);
            version = ++changes;
            return removed;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Like {@link #unbind}, for any order of the arguments. Go's clients send a random one. */
    public Removed unbindInAnyOrder(Binding binding) {
        Binding sorted = binding.sorted();
        lock.writeLock().lock();
        try {
            Removed removed = unbind(sorted);
            Node source = exchanges.get(binding.source());
            if (source != null) {
                List.copyOf(source.unsorted.getOrDefault(sorted, Set.of()))
                        .forEach(it -> removeBinding(it, removed));
            }
            return removed;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Finds the queues of a message.
     *
     * @param exchange the name of an existing exchange or of the default exchange
     * @param more further routing keys (RabbitMQ's CC and BCC)
     */
    public Route route(
            String exchange, String routingKey, List<String> more, BasicProperties properties) {
        return routeUntil(Set.of(), exchange, routingKey, more, properties);
    }

    /**
     * Like {@link #route}, but ends at the given delayed exchanges if they are behind the first
     * exchange. See {@link Route#deferring}.
     */
    public Route routeUntil(
            Set<String> delayedExchanges,
            String exchange,
            String routingKey,
            List<String> more,
            BasicProperties properties) {
        lock.readLock().lock();
        try {
            return new RouteFinder(exchanges, byQueue.keySet(), routingKey, more, properties)
                    .stoppingAt(delayedExchanges)
                    .from(exchange);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Like {@link #route}, for a message that must not pass {@code amq.topic}. */
    public Route routeAvoidingAmqTopic(
            String exchange, String routingKey, List<String> more, BasicProperties properties) {
        lock.readLock().lock();
        try {
            return new RouteFinder(exchanges, byQueue.keySet(), routingKey, more, properties)
                    .avoiding(Exchange.AMQ_TOPIC)
                    .from(exchange);
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Returns true if the routing key alone determines the route of a message without CC and BCC,
     * in this exchange and in every exchange that it may forward to.
     */
    public boolean isDecidedByKey(String exchange) {
        return !reachesAny(exchange, it -> !it.exchange.isDecidedByKey());
    }

    /**
     * Returns true if two exchanges are the same, or the first may forward messages to the second.
     */
    public boolean reaches(String from, String to) {
        return reachesAny(from, it -> it.exchange.name().equals(to));
    }

    /**
     * Returns the queues that are bound to an exchange, or to one that it may forward messages to.
     */
    public Set<String> queuesBehind(String exchange) {
        Set<String> queues = new HashSet<>();
        reachesAny(
                exchange,
                node -> {
                    node.from.stream()
                            .filter(Binding::toQueue)
                            .forEach(it -> queues.add(it.destination()));
                    return false;
                });
        return queues;
    }

    private boolean reachesAny(String exchange, Predicate<Node> wanted) {
        lock.readLock().lock();
        try {
            Set<String> seen = new HashSet<>();
            Deque<String> next = new ArrayDeque<>(List.of(exchange));
            while (!next.isEmpty()) {
                Node node = exchanges.get(next.poll());
                if (node == null || !seen.add(node.exchange.name())) {
                    continue;
                }
                if (wanted.test(node)) {
                    return true;
                }
                node.toExchanges.forEach(it -> next.add(it.destination()));
                String alternate = node.alternate;
                next.addAll(alternate == null ? List.of() : List.of(alternate));
            }
            return false;
        } finally {
            lock.readLock().unlock();
        }
    }

    private void addToDestination(Binding binding) {
        Set<Binding> to = Objects.requireNonNull(destination(binding));
        if (to.isEmpty() && binding.toQueue()) { // most queues have no binding
            to = new LinkedHashSet<>(4);
            byQueue.put(binding.destination(), to);
        }
        to.add(binding);
    }

    private @Nullable Set<Binding> destination(Binding binding) {
        if (binding.toQueue()) {
            return byQueue.get(binding.destination());
        }
        Node node = exchanges.get(binding.destination());
        return node == null ? null : node.to;
    }

    private void removeExchange(String name, Removed removed) {
        Node node = exchanges.remove(name);
        if (node == null) {
            return;
        }
        removed.exchanges().add(node.exchange);
        exchangeListener.accept(node.exchange);
        bindingCount -= node.from.size();
        for (Binding binding : node.from) {
            removed.bindings().add(binding);
            bindingListener.accept(binding);
            Set<Binding> to = destination(binding);
            if (to != null) {
                to.remove(binding);
            }
        }
        List.copyOf(node.to).forEach(binding -> removeBinding(binding, removed));
    }

    private void removeBinding(Binding binding, Removed removed) {
        Node source = exchanges.get(binding.source());
        if (source == null || !source.from.remove(binding)) {
            return;
        }
        removed.bindings().add(binding);
        bindingListener.accept(binding);
        bindingCount--;
        if (binding.isTap()) {
            tapCount.decrementAndGet();
        }
        source.matching.remove(binding);
        source.unsorted.computeIfPresent(
                binding.sorted(), (_, all) -> all.remove(binding) && all.isEmpty() ? null : all);
        source.toExchanges.remove(binding);
        Set<Binding> to = destination(binding);
        if (to != null) {
            to.remove(binding);
        }
        if (source.exchange.autoDelete() && !isUsed(source)) {
            removeExchange(binding.source(), removed);
        }
    }

    private @Nullable AmqpException faultOf(Binding binding, String virtualHost) {
        Node source = exchanges.get(binding.source());
        if (source == null) {
            return missing("exchange", binding.source(), virtualHost);
        } else if (destination(binding) == null) {
            String kind = binding.toQueue() ? "queue" : "exchange";
            return missing(kind, binding.destination(), virtualHost);
        }
        String fault = Bindings.fault(source.exchange.matching(), binding);
        return fault == null ? null : new AmqpException(ReplyCode.PRECONDITION_FAILED, fault);
    }

    private static AmqpException missing(String kind, String name, String virtualHost) {
        return new AmqpException(
                ReplyCode.NOT_FOUND,
                "no " + kind + " '" + name + "' in vhost '" + virtualHost + "'");
    }
}
