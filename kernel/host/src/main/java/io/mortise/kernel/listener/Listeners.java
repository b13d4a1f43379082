// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.listener.Transport.LoopThreads;
import io.mortise.kernel.traffic.TrafficRecorder;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Owns all listening sockets of the broker. They belong to the kernel so that a new version of a
 * plugin can take over a port without closing it. Thread-safe.
 */
public final class Listeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);
    private static final String RELAY = "$relay";
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNDECIDED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Function<String, Map<String, ListenerSettings>> settings;
    private final BindRule rule;
    private final Clock clock;
    private final ListenerMetrics metrics;
    private final Transport transport = Transport.best();
    private final LoopThreads acceptThreads =
            new LoopThreads("accept", Listeners.class.getClassLoader());
    private final EventLoopGroup accepting = transport.group(1, acceptThreads);
    private final LoopWatchdog watchdog;
    private final TrafficRecorder traffic;
    private final Registration sweeping;
    private final Registration ticking;
    private final Registration reloading;
    private final Map<String, Port> byListener = new TreeMap<>();

    /** The listeners whose plugin has asked for any free port. Guarded by this. */
    private final Set<String> onArbitraryPorts = new HashSet<>();

    private final Set<PluginListeners> runs = ConcurrentHashMap.newKeySet();

    /**
     * All claims, oldest first. Read by event loops, which must not wait for this object's lock.
     */
    private final List<Claim> claims = new CopyOnWriteArrayList<>();

    /** Read for every client metadata request, and replaced when a listener opens or closes. */
    private volatile List<Endpoint> endpoints = List.of();

    private volatile @Nullable InputFence fence;
    private volatile Consumer<Consumer<Client>> remoteClients = _ -> {};
    private volatile MemoryBudget memory = MemoryBudget.UNLIMITED;

    /**
     * Creates the registry and starts its periodic tasks.
     *
     * @param settings maps the listener name that a plugin requests to all listeners of that
     *     protocol by name, including the requested one
     * @param rule checked before each bind
     */
    public Listeners(
            Function<String, Map<String, ListenerSettings>> settings,
            BindRule rule,
            Clock clock,
            Scheduler scheduler,
            Metrics metrics) {
        this.settings = settings;
        this.rule = rule;
        this.traffic = new TrafficRecorder(clock);
        this.clock = clock;
        this.metrics = new ListenerMetrics(metrics);
        this.watchdog = new LoopWatchdog(clock, this.metrics.stalls());
        this.sweeping = scheduler.repeat(this::sweep, SWEEP_NANOS);
        this.ticking = scheduler.repeat(watchdog::tick, TICK_NANOS);
        this.reloading = scheduler.repeat(this::reloadCertificates, SWEEP_NANOS);
    }

    /**
     * Creates the listener scope for one run of a plugin.
     *
     * @param loops the number of event loops
     * @param loader the context class loader of the event loop threads
     */
    public PluginListeners open(String pluginId, int loops, ClassLoader loader) {
        var opened = new PluginListeners(this, pluginId, loops, loader);
        runs.add(opened);
        return opened;
    }

    /** Visits every connected client, in no particular order. Blocks if there are broker nodes. */
    public void eachClient(Consumer<Client> visitor) {
        runs.forEach(run -> run.eachClient(visitor));
        remoteClients.accept(visitor);
    }

    /** Returns the counts of the clients' messages. */
    public TrafficRecorder traffic() {
        return traffic;
    }

    /** Sets the source of the clients of other nodes. */
    public void includeClients(Consumer<Consumer<Client>> source) {
        remoteClients = source;
    }

    /** Returns the number of connections that plugins serve on this node. */
    public int connections() {
        return runs.stream()
                .filter(it -> !it.id().equals(ConnectionRelay.NAME))
                .mapToInt(PluginListeners::connections)
                .sum();
    }

    /** Returns the sorted ids of the plugins that fail all new connections by their own error. */
    public List<String> failingPlugins() {
        return runs.stream()
                .filter(it -> it.failures().isFailingAll())
                .map(PluginListeners::id)
                .distinct()
                .sorted()
                .toList();
    }

    /** Stops accepting the connections of some plugins. */
    public void stopListening(Predicate<String> pluginIds) {
        runs.stream().filter(it -> pluginIds.test(it.id())).forEach(PluginListeners::stopListening);
    }

    /**
     * Sets the memory budget, by which listeners accept fewer connections while the heap is full.
     */
    public void limitBy(MemoryBudget budget) {
        memory = budget;
    }

    /**
     * Checks each read of the connections that plugins accept from now on.
     *
     * @param mayServe called on the event loop; the connection is closed if it returns false
     */
    public void fenceInput(BooleanSupplier mayServe) {
        fence = new InputFence(mayServe);
    }

    @Nullable InputFence fence() {
        return fence;
    }

    MemoryBudget memory() {
        return memory;
    }

    /** Visits every open channel, in no particular order. */
    void eachChannel(Consumer<Channel> visitor) {
        runs.forEach(run -> run.eachChannel(visitor));
    }

    /** Unregisters a plugin run that has ended. */
    void ended(PluginListeners run) {
        runs.remove(run);
    }

    /**
     * Keeps a plugin's sockets open while no version of it runs. New connections wait meanwhile.
     */
    public synchronized Registration hold(String pluginId) {
        List<Port> held = new ArrayList<>();
        for (Port port : List.copyOf(byListener.values())) {
            if (port.current().stream().anyMatch(claim -> claim.plugin().id().equals(pluginId))) {
                port.hold(pluginId);
                held.add(port);
            }
        }
        return () -> release(pluginId, held);
    }

    /** Returns the advertised address of each open listener. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Returns true if a listener is open on a configured port or on its protocol's default. */
    public synchronized boolean hasExpectedPort() {
        return !onArbitraryPorts.containsAll(byListener.keySet());
    }

    /** As {@link io.mortise.spi.broker.Broker#protocolOf}. */
    public String protocolOf(String listener) {
        return claims.stream()
                .filter(claim -> claim.name().equals(listener))
                .map(Claim::protocol)
                .findFirst()
                .orElse(listener);
    }

    /** Returns the names of the open listeners that are bound to a non-loopback address. */
    public synchronized List<String> beyondLoopback() {
        var names = new ArrayList<String>();
        byListener.forEach(
                (name, port) -> {
                    boolean wide =
                            port.addresses().stream()
                                    .anyMatch(bound -> !bound.getAddress().isLoopbackAddress());
                    if (wide) {
                        names.add(name);
                    }
                });
        return names;
    }

    /** Returns the number of event loop stalls since startup. */
    public long stalls() {
        return watchdog.stalls();
    }

    /** Stops listening and closes every connection at once, without its plugin's cooperation. */
    public void disconnectAll() {
        runs.forEach(PluginListeners::stopListening);
        runs.forEach(PluginListeners::closeConnections);
    }

    /** Closes all listening sockets. Connections stay open until their plugins stop. */
    @Override
    public void close() {
        sweeping.close();
        ticking.close();
        reloading.close();
        synchronized (this) {
            byListener.values().forEach(Port::close);
            byListener.clear();
        }
        accepting
                .shutdownGracefully(0, 2, TimeUnit.SECONDS)
                .awaitUninterruptibly(5, TimeUnit.SECONDS);
    }

    /** Links each claim of a run to another run's claim on the same listener and port. */
    synchronized void supersedeClaims(PluginListeners source, PluginListeners target) {
        for (Claim claim : claims) {
            for (Claim other : claims) {
                if (claim.plugin().equals(source)
                        && other.plugin().equals(target)
                        && claim.name().equals(other.name())
                        && Objects.equals(claim.port(), other.port())) {
                    claim.supersede(other);
                }
            }
        }
    }

    Registration watch(String pluginId, EventLoopGroup group, Predicate<EventExecutor> inUse) {
        return watchdog.watch(pluginId, group, inUse);
    }

    /** Returns the claims on all listeners of a protocol, newest first. */
    List<Claim> claimsOf(String protocol) {
        return claims.stream().filter(it -> it.protocol().equals(protocol)).toList().reversed();
    }

    /** Returns the newest claim on a listener, or null. Takes no lock. */
    @Nullable Claim newestClaim(String listener) {
        return claims.stream()
                .filter(it -> it.name().equals(listener))
                .reduce((_, later) -> later)
                .orElse(null);
    }

    Clock clock() {
        return clock;
    }

    Transport transport() {
        return transport;
    }

    /** Returns what the running plugins listen for, ordered by protocol. */
    public List<ListenerSpec> protocols() {
        Map<String, ListenerSpec> byName = new TreeMap<>();
        claims.forEach(claim -> byName.put(claim.protocol(), claim.spec()));
        return List.copyOf(byName.values());
    }

    /** Returns the greetings before TLS of a protocol's listeners in Base64, by listener. */
    public Map<String, String> greetings(String protocol) {
        Map<String, String> greetings = new TreeMap<>();
        for (Claim claim : claimsOf(protocol)) {
            greetings.putIfAbsent(
                    claim.name(), Base64.getEncoder().encodeToString(claim.greeting()));
        }
        greetings.values().removeIf(String::isEmpty);
        return greetings;
    }

    /**
     * Gives a relay the ports of exactly these protocols' listeners.
     *
     * @param served the protocols that run on this node. They are relayed only on a port that they
     *     share with another
     * @return why some of the listeners could not be opened
     */
    synchronized List<Refusal> relay(
            ConnectionRelay relay, List<ListenerSpec> protocols, Set<String> served) {
        Set<Port> needed = new HashSet<>();
        List<Refusal> failures = new ArrayList<>();
        Map<Port, List<Endpoint>> wanted = new HashMap<>();
        for (ListenerSpec spec : protocols) {
            settings.apply(spec.name())
                    .forEach(
                            (name, listener) -> {
                                try {
                                    boolean local = served.contains(spec.name());
                                    if (listener.enabled()
                                            && (!local || byListener.containsKey(name))) {
                                        Port port = relayPort(spec, name, listener);
                                        if (!local) {
                                            needed.add(port);
                                        }
                                        wanted.computeIfAbsent(port, _ -> new ArrayList<>())
                                                .add(
                                                        endpoint(
                                                                name,
                                                                listener,
                                                                port.addresses()
                                                                        .getFirst()
                                                                        .getAddress(),
                                                                port.number()));
                                    }
                                } catch (RefusedException refused) {
                                    failures.add(refused.refusal());
                                }
                            });
        }
        wanted.keySet().retainAll(needed);
        for (Port port : ports()) {
            port.relay(relay, wanted.getOrDefault(port, List.of()));
            closeIfAbandoned(port);
        }
        return failures;
    }

    private Port relayPort(ListenerSpec spec, String name, ListenerSettings wanted) {
        Port port = byListener.get(name);
        if (port == null) {
            port = openPort(spec, null, name, wanted);
            byListener.put(name, port);
            LOG.info("Listener '{}' relays to the active node on {}", name, text(port.addresses()));
        }
        return port;
    }

    /** See {@link ConnectionRelay#handOverPorts}. */
    synchronized Registration endRelay() {
        List<Port> held = ports().stream().filter(Port::endRelay).toList();
        held.forEach(port -> port.hold(RELAY));
        refreshEndpoints();
        return () -> release(RELAY, held);
    }

    /** Claims all listeners of a protocol for one run of a plugin, or none if one fails. */
    synchronized Registration claim(Claim.Request request) {
        List<Claim> made = new ArrayList<>();
        try {
            settings.apply(request.spec().name())
                    .forEach((name, wanted) -> made.add(claim(request, name, wanted)));
        } catch (RuntimeException refused) {
            unclaim(made);
            throw refused;
        }
        return () -> unclaim(made);
    }

    /** Claims one listener, and opens its port if necessary. */
    private Claim claim(Claim.Request request, String name, ListenerSettings wanted) {
        refuseForeign(request.plugin(), name);
        Port port = null;
        if (wanted.enabled()) {
            port =
                    byListener.containsKey(name)
                            ? byListener.get(name)
                            : openPort(request.spec(), request.detector(wanted), name, wanted);
        }
        Claim predecessor = sharingLoops(request.plugin(), name);
        Claim claim;
        try {
            claim = new Claim(request, name, wanted, port, predecessor, clock, metrics);
        } catch (RuntimeException fromPlugin) {
            if (port != null) {
                closeIfAbandoned(port);
            }
            throw fromPlugin;
        }
        if (predecessor != null
                && !predecessor.plugin().equals(request.plugin())
                && Objects.equals(predecessor.port(), port)) {
            claim.supersede(predecessor); // The new version has yet to prove itself.
        }
        claims.add(claim);
        if (port != null) {
            port.add(claim);
            byListener.put(name, port);
            refreshEndpoints();
            LOG.info(
                    "Listener '{}' of plugin '{}' is ready on {}{}{}{}",
                    name,
                    request.plugin().id(),
                    text(port.addresses()),
                    port.entrance().proxies() == null ? "" : " (PROXY protocol)",
                    port.entrance().encrypted() ? " (TLS)" : "",
                    wanted.webSocketOnly() ? " (WebSocket)" : "");
        }
        return claim;
    }

    /**
     * Returns the claim on a listener of the run whose event loops a plugin has inherited, or null.
     */
    private @Nullable Claim sharingLoops(PluginListeners plugin, String name) {
        Claim newest = newestClaim(name);
        return newest != null && newest.plugin().loops().equals(plugin.loops()) ? newest : null;
    }

    private void refuseForeign(PluginListeners plugin, String name) {
        for (Claim claim : claims) {
            if (claim.name().equals(name) && !claim.plugin().id().equals(plugin.id())) {
                throw new RefusedException(
                        Reason.RESOURCE_EXISTS,
                        "listener '%s' belongs to plugin '%s': stop that plugin first"
                                .formatted(name, claim.plugin().id()));
            }
        }
    }

    /**
     * Opens a listener's port, or returns the port of another listener that it may share.
     *
     * @param detector null for a relay, which leaves the detection to the active node
     */
    private Port openPort(
            ListenerSpec spec, @Nullable Detector detector, String name, ListenerSettings wanted) {
        int number = wanted.port() == -1 ? spec.defaultPort() : wanted.port();
        if (wanted.port() == -1 && number == 0) {
            onArbitraryPorts.add(name);
        } else {
            onArbitraryPorts.remove(name);
        }
        for (Map.Entry<String, Port> owner : byListener.entrySet()) {
            Port port = owner.getValue();
            if (PortSharing.overlap(wanted, port.settings()) && port.closeSecond(number)) {
                LOG.info(
                        "Listener '{}' gives up its second port {} to listener '{}'",
                        owner.getKey(),
                        number,
                        name);
            }
            if (number != 0
                    && port.number() == number
                    && PortSharing.overlap(wanted, port.settings())) {
                Claim alike =
                        port.current().stream()
                                .filter(claim -> claim.detector().equals(detector))
                                .findFirst()
                                .orElse(null);
                String other = alike == null ? owner.getKey() : alike.name();
                PortSharing.check(number, name, wanted, other, port.settings(), alike != null);
                return port;
            }
        }
        var port =
                new Port(
                        transport,
                        accepting,
                        Entrance.of(name, wanted),
                        wanted,
                        new FirstFrameTimeouts(clock, UNDECIDED_NANOS, metrics.overdue()));
        try {
            bindAll(name, wanted, number, port);
            if (spec.secondPortOffset() != 0) {
                bindSecond(name, port, port.number() + spec.secondPortOffset());
            }
            return port;
        } catch (RefusedException refused) {
            port.close();
            throw refused;
        }
    }

    private void bindAll(String name, ListenerSettings wanted, int number, Port port) {
        int next = number;
        for (String host : wanted.addresses()) {
            InetAddress address = address(name, host);
            Refusal refusal = rule.check(name, address);
            if (refusal != null) {
                throw new RefusedException(refusal);
            }
            if (bind(name, address, next, port)) {
                next = port.number();
            }
        }
        if (port.addresses().isEmpty()) {
            throw BindFailure.noAddress(name, wanted.addresses());
        }
    }

    /** A second port is optional, so a failure is only logged. */
    private static void bindSecond(String name, Port port, int number) {
        try {
            for (InetSocketAddress bound : port.addresses()) {
                port.bind(bound.getAddress(), number);
            }
            LOG.info("Listener '{}' also accepts connections on port {}", name, number);
        } catch (Exception failed) {
            port.closeSecond(number);
            LOG.atLevel(port.settings().port() == 0 ? Level.INFO : Level.WARN)
                    .log(
                            "Listener '{}' cannot open its second port {}, so clients that use that"
                                    + " port cannot connect: {}",
                            name,
                            number,
                            failed.getMessage());
        }
    }

    private static boolean bind(String name, InetAddress address, int number, Port port) {
        try {
            port.bind(address, number);
            return true;
        } catch (Exception failed) {
            if (address instanceof Inet6Address
                    && address.isLoopbackAddress()
                    && !BindFailure.inUse(failed)) {
                LOG.info(
                        "Address {} is not available on this machine, so listener '{}' does not"
                                + " bind it",
                        address,
                        name);
                return false;
            }
            throw BindFailure.refusal(name, address, number, failed);
        }
    }

    private static InetAddress address(String name, String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException unknown) {
            throw BindFailure.unknownHost(name, host);
        }
    }

    /**
     * Validates the TLS files of a listener without opening it.
     *
     * @throws RefusedException if the files are unreadable or invalid
     */
    public static void check(String name, ListenerSettings wanted) {
        Entrance.of(name, wanted);
    }

    private synchronized void unclaim(List<Claim> ended) {
        for (Claim claim : ended) {
            claims.remove(claim);
            claims.forEach(other -> other.reclaimFrom(claim));
            claim.release();
            Port port = claim.port();
            if (port != null) {
                port.remove(claim);
                closeIfAbandoned(port);
            }
        }
    }

    private synchronized void release(String pluginId, List<Port> held) {
        for (Port port : held) {
            port.release(pluginId);
            closeIfAbandoned(port);
        }
    }

    private void closeIfAbandoned(Port port) {
        if (port.abandoned()) {
            byListener.values().removeIf(other -> other == port);
            port.close();
        }
        refreshEndpoints();
    }

    private void refreshEndpoints() {
        var found = new ArrayList<Endpoint>();
        byListener.forEach((name, port) -> addEndpoint(name, port, found));
        endpoints = found.stream().distinct().toList();
    }

    private synchronized List<Port> ports() {
        return byListener.values().stream().distinct().toList();
    }

    private void sweep() {
        ports().forEach(Port::sweep);
        claims.forEach(claim -> claim.firstFrames().sweep());
    }

    private void reloadCertificates() {
        for (Port port : ports()) {
            ServerCertificate certificate = port.entrance().certificate();
            if (certificate != null) {
                certificate.poll();
            }
        }
    }

    private static void addEndpoint(String name, Port port, List<Endpoint> endpoints) {
        port.relayedEndpoints().stream()
                .filter(it -> it.listener().equals(name))
                .forEach(endpoints::add);
        for (Claim claim : port.current()) {
            if (claim.name().equals(name)) {
                endpoints.add(
                        endpoint(
                                name,
                                claim.settings(),
                                port.addresses().getFirst().getAddress(),
                                port.number()));
            }
        }
    }

    /**
     * Returns the address that a listener will advertise once it is open, or null if it is
     * disabled. May block.
     */
    public static @Nullable Endpoint plannedEndpoint(
            String name, ListenerSettings settings, int port) {
        return settings.enabled()
                ? endpoint(name, settings, address(name, settings.addresses().getFirst()), port)
                : null;
    }

    private static Endpoint endpoint(
            String name, ListenerSettings settings, InetAddress bound, int port) {
        String host = settings.advertisedHost();
        return new Endpoint(
                name,
                host == null ? host(bound) : host,
                settings.advertisedPort() == 0 ? port : settings.advertisedPort());
    }

    /** Returns the host to advertise. A wildcard address is replaced by the machine's host name. */
    private static String host(InetAddress bound) {
        if (!bound.isAnyLocalAddress()) {
            return bound.getHostAddress();
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException nameless) {
            return "localhost";
        }
    }

    private static String text(List<InetSocketAddress> addresses) {
        return addresses.stream()
                .map(NetUtil::toSocketAddressString)
                .collect(Collectors.joining(", "));
    }
}
