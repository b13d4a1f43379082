// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.group.GroupStatus;
import io.mortise.kernel.cluster.member.Member;
import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.ListenerConfig;
import io.mortise.kernel.listener.ConnectionRelay;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.listener.RelayIntake;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.PluginDefinitions;
import io.mortise.spi.Registration;
import io.mortise.spi.protocol.Detector;
import io.mortise.spi.protocol.ListenerSpec;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Lets a cluster's member accept clients in either role. The active node stores in the metadata
 * what its plugins listen for. A passive node runs no protocol, so it opens its own listeners by
 * that list, and relays their connections. Thread-safe.
 */
final class MemberRelay implements AutoCloseable {
    /** The owner of the definition. It is not a valid plugin id, so no plugin sees it. */
    private static final String OWNER = "$listeners";

    private static final String NAME = "protocols";
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A listener that could not be opened is tried again after this many checks. */
    private static final int CHECKS_PER_RETRY = 20;

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** The part of a {@link ListenerSpec} that a relay needs, and its listeners' greetings. */
    record Protocol(
            String name,
            int defaultPort,
            int secondPortOffset,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable Map<String, String> greetings) {}

    private final ClusterNode cluster;
    private final BrokerConfig config;
    private final long electionTimeoutNanos;
    private final Listeners listeners;
    private final Scheduler scheduler;
    private final BooleanSupplier ready;
    private final ConnectionRelay relay;
    private final PluginDefinitions definitions;
    private final AtomicBoolean storing = new AtomicBoolean();
    private final Registration following;
    private final Registration checking;
    private volatile @Nullable String stored;
    private volatile boolean listening;

    // Guarded by this.
    private @Nullable String opened;
    private List<Protocol> encoded = List.of();
    private String encodedText = "[]";
    private int checks;
    private long leaderlessNanos;
    private int leader = -1;
    private long term = -1;
    private boolean active;
    private boolean closed;
    private Registration heldPorts = () -> {};

    /**
     * Starts relaying. The node's peer link must be open.
     *
     * @param ready returns true while all of this node's plugins serve clients
     */
    MemberRelay(
            ClusterNode cluster,
            BrokerConfig config,
            Listeners listeners,
            Metadata metadata,
            Scheduler scheduler,
            BooleanSupplier ready) {
        this.cluster = cluster;
        this.config = config;
        this.electionTimeoutNanos =
                TimeUnit.MILLISECONDS.toNanos(
                        Objects.requireNonNull(config.cluster()).electionTimeoutMillis());
        this.listeners = listeners;
        this.scheduler = scheduler;
        this.ready = ready;
        this.relay = new ConnectionRelay(cluster.nodeId(), listeners, config.eventLoops());
        this.definitions = new PluginDefinitions(metadata, OWNER);
        this.following = definitions.onChange((_, text) -> stored = text);
        this.checking = scheduler.repeat(this::check, CHECK_NANOS);
        cluster.replicator().onLeaderChange(this::followLeader);
    }

    /** Called before this node's plugins start. They take the open ports over. */
    synchronized void activate() {
        active = true;
        heldPorts = relay.handOverPorts();
        cluster.link().serveRelayed(new RelayIntake(listeners, config.anonymous()));
    }

    /** Returns true once this node has opened the listeners that it relays. */
    boolean isListening() {
        return listening;
    }

    ConnectionRelay connections() {
        return relay;
    }

    private synchronized void check() {
        if (closed) {
            return;
        }
        leaderlessNanos = cluster.group().leader() < 0 ? leaderlessNanos + CHECK_NANOS : 0;
        followLeader();
        String protocols = stored;
        if (active) {
            storeProtocols(protocols);
        } else if (protocols != null
                && !cluster.members().isStandby()
                && (!protocols.equals(opened) || ++checks % CHECKS_PER_RETRY == 0)) {
            opened = protocols;
            relay.greetWith(greetings(protocols));
            relay.listen(parse(protocols), Set.of());
            listening = true;
        }
    }

    /** Clients that were waiting when this node was elected are relayed to the node itself. */
    private synchronized void followLeader() {
        if (closed) {
            return;
        }
        GroupStatus group = cluster.group();
        Member target = cluster.members().roster().find(group.leader());
        int targetId = target == null ? -1 : target.nodeId();
        // A follower forgets the leader while it asks for pre-votes, for example after a pause. If
        // the next heartbeat arrives in the same term, the clients keep their connections.
        if (group.leader() < 0 && group.term() == term && leaderlessNanos <= electionTimeoutNanos) {
            return;
        }
        if (targetId != leader || group.term() != term) {
            leader = targetId;
            term = group.term();
            relay.relayTo(
                    target == null
                            ? null
                            : cluster.link()
                                    .relayTarget(
                                            leader,
                                            target.host(),
                                            target.port() + 1,
                                            scheduler::execute));
        }
    }

    private void storeProtocols(@Nullable String before) {
        if (!ready.getAsBoolean()) {
            return;
        }
        heldPorts.close();
        heldPorts = () -> {};
        // Each node runs the admin plugin itself, which chooses the connections that are relayed.
        List<Protocol> protocols =
                listeners.protocols().stream()
                        .filter(it -> !it.name().equals(ListenerConfig.ADMIN))
                        .map(this::describe)
                        .toList();
        if (!ready.getAsBoolean()) {
            return; // The second check keeps a stop from emptying the list.
        }
        if (!protocols.equals(encoded)) {
            encoded = protocols;
            encodedText = JSON.valueToTree(protocols).toString();
        }
        if (!encodedText.equals(before) && storing.compareAndSet(false, true)) {
            var _ =
                    definitions
                            .replace(NAME, before, encodedText)
                            .whenComplete((_, _) -> storing.set(false));
        }
    }

    private Protocol describe(ListenerSpec spec) {
        return new Protocol(
                spec.name(),
                spec.defaultPort(),
                spec.secondPortOffset(),
                listeners.greetings(spec.name()));
    }

    /** Returns what the active node's plugins listen for, or null if no node has been ready yet. */
    static @Nullable List<ListenerSpec> storedProtocols(MetadataImage image) {
        String text = image.definitions().find(new DefinitionKey(OWNER, NAME));
        return text == null ? null : parse(text);
    }

    /** Returns the greetings of all listeners of the active node. */
    static Map<String, String> storedGreetings(MetadataImage image) {
        String text = image.definitions().find(new DefinitionKey(OWNER, NAME));
        return text == null ? Map.of() : greetings(text);
    }

    private static Map<String, String> greetings(String text) {
        Map<String, String> all = new HashMap<>();
        for (Protocol protocol : decode(text)) {
            if (protocol.greetings() != null) {
                all.putAll(protocol.greetings());
            }
        }
        return all;
    }

    private static List<ListenerSpec> parse(String text) {
        return Arrays.stream(decode(text))
                .map(
                        it ->
                                new ListenerSpec(
                                        it.name(),
                                        it.defaultPort(),
                                        Detector.ANY,
                                        0,
                                        it.secondPortOffset()))
                .toList();
    }

    private static Protocol[] decode(String text) {
        try {
            return JSON.readValue(text, Protocol[].class);
        } catch (JsonProcessingException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            heldPorts.close();
        }
        checking.close();
        following.close();
        relay.close();
    }
}
