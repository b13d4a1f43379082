// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import static java.util.Comparator.comparing;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.HostRange;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.listener.ListenerSettings;
import io.mortise.kernel.listener.ListenerSettings.Proxies;
import io.mortise.kernel.listener.ListenerSettings.WebSocket;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.listener.PortSharing;
import io.mortise.kernel.security.ListenerGuard;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Broker.Endpoint;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Converts the listeners of a configuration to socket settings.
 *
 * @param configured may be newer than the configuration in {@code options}
 */
public record ConfiguredListeners(BrokerOptions options, BrokerConfig configured) {
    /**
     * The default ports of the shipped plugins, for {@link #check} and {@link #plannedEndpoints}. A
     * plugin reports its own default only when it is started.
     */
    private static final Map<String, Integer> USUAL_PORTS =
            Map.of(
                    "mqtt",
                    1883,
                    "kafka",
                    9092,
                    "amqp",
                    5672,
                    "rocketmq",
                    9876,
                    "rocketmq-grpc",
                    8081,
                    "amqp-management",
                    15_672,
                    "amqp-prometheus",
                    15_692,
                    "kafka-connect",
                    8083,
                    "admin",
                    8080);

    /**
     * Returns a protocol's listeners by name: first the one named after the protocol, then the
     * others that are configured for it.
     */
    Map<String, ListenerSettings> of(String protocol) {
        Map<String, ListenerSettings> listeners = new LinkedHashMap<>();
        listeners.put(protocol, settings(configured.listener(protocol)));
        for (ListenerConfig listener : written()) {
            if (listener.protocol().equals(protocol)) {
                listeners.put(listener.name(), settings(listener));
            }
        }
        return listeners;
    }

    /**
     * Validates the listeners as far as possible without opening a port.
     *
     * @throws io.mortise.spi.RefusedException for the first error
     */
    public void check() {
        Map<String, ListenerConfig> all = new LinkedHashMap<>();
        written().forEach(it -> all.put(it.protocol(), configured.listener(it.protocol())));
        written().forEach(it -> all.put(it.name(), it));
        List<ListenerConfig> earlier = new ArrayList<>();
        for (ListenerConfig listener : all.values()) {
            Listeners.check(listener.name(), settings(listener));
            Refusal refusal = ListenerGuard.check(configured, listener, true);
            if (refusal != null) {
                throw refusal.asException();
            }
            earlier.forEach(owner -> checkSharing(listener, owner));
            earlier.add(listener);
        }
    }

    /**
     * Returns the addresses that this node will advertise when it serves clients, ordered by
     * listener name. A listener is omitted if its port is not known before it opens. May block.
     */
    public List<Endpoint> plannedEndpoints() {
        var names = new TreeSet<>(USUAL_PORTS.keySet());
        names.addAll(configured.listeners().keySet());
        return names.stream()
                .map(configured::listener)
                .filter(it -> number(it) != 0)
                .map(it -> Listeners.plannedEndpoint(it.name(), settings(it), number(it)))
                .filter(Objects::nonNull)
                .toList();
    }

    private void checkSharing(ListenerConfig listener, ListenerConfig owner) {
        ListenerSettings wanted = settings(listener);
        ListenerSettings owned = settings(owner);
        int port = number(listener);
        if (port != 0 && port == number(owner) && PortSharing.overlap(wanted, owned)) {
            boolean alike = beginning(listener).equals(beginning(owner));
            PortSharing.check(port, listener.name(), wanted, owner.name(), owned, alike);
        }
    }

    /** Returns the protocol with which the listener's connections begin. */
    private static String beginning(ListenerConfig listener) {
        boolean http =
                listener.webSocket() != null || listener.protocol().equals(ListenerConfig.ADMIN);
        return http ? "HTTP" : listener.protocol();
    }

    /** Returns the listener's port, or 0 if it is unknown. */
    private int number(ListenerConfig listener) {
        int port = port(listener);
        return port == -1 ? USUAL_PORTS.getOrDefault(listener.protocol(), 0) : port;
    }

    private List<ListenerConfig> written() {
        return configured.listeners().values().stream()
                .sorted(comparing(ListenerConfig::name))
                .toList();
    }

    private ListenerSettings settings(ListenerConfig listener) {
        ListenerConfig.Advertised advertised = listener.advertised();
        ListenerConfig.Tls tls = listener.enabled() ? listener.tls() : null;
        return new ListenerSettings(
                listener.enabled() && !options.isIsolated() ? listener.bind() : List.of(),
                port(listener),
                tls == null
                        ? null
                        : new ListenerSettings.Tls(
                                new TlsFiles(options.paths(), listener.name(), tls),
                                tls.requireClientCertificate(),
                                tls.login() == null ? null : new CertificateUsers(tls.login())),
                listener.maxConnections(),
                advertised == null ? null : advertised.host(),
                advertised == null ? 0 : advertised.port(),
                webSocket(listener),
                proxies(listener.proxies()));
    }

    private int port(ListenerConfig listener) {
        int usual = options.ephemeral() || yields(listener) ? 0 : -1;
        return options.ports()
                .getOrDefault(listener.name(), listener.port() == 0 ? usual : listener.port());
    }

    /**
     * Returns true if a RocketMQ listener must leave its default port to another listener.
     * Configurations from before RocketMQ was supported may use those ports.
     */
    private boolean yields(ListenerConfig listener) {
        Integer usual = USUAL_PORTS.get(listener.protocol());
        return listener.protocol().startsWith("rocketmq")
                && usual != null
                && configured.listeners().values().stream()
                        .anyMatch(other -> other.enabled() && other.port() == usual);
    }

    private @Nullable WebSocket webSocket(ListenerConfig listener) {
        ListenerConfig.WebSocket written = listener.webSocket();
        if (written == null) {
            return null;
        }
        WebSocket.Mode beside =
                written.asked() ? WebSocket.Mode.BESIDE_HTTP : WebSocket.Mode.WHERE_MQTT_IS;
        return new WebSocket(
                listener.protocol().equals(ListenerConfig.ADMIN) ? beside : WebSocket.Mode.ONLY,
                written.path(),
                written.origins(),
                options.config().anonymous()); // Only the value at broker start applies.
    }

    private static @Nullable Proxies proxies(List<String> from) {
        if (from.isEmpty()) {
            return null;
        }
        List<HostRange> ranges =
                from.stream().map(it -> Objects.requireNonNull(HostRange.parse(it))).toList();
        return new Proxies(
                from, peer -> ranges.stream().anyMatch(it -> it.contains(peer.getHostAddress())));
    }
}
