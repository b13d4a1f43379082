// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.protocol.AutomaticTopics;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.Protocol;
import io.mortise.spi.protocol.ProtocolExchanges;
import io.mortise.spi.protocol.ProtocolQueues;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * The running protocol plugins, for looking up the optional interfaces that they implement besides
 * {@link Protocol}. Thread-safe.
 */
public final class RunningProtocols {
    private static final String PREFIX = "protocol-";

    private record Run(String name, Protocol protocol) {}

    private final List<Run> running = new CopyOnWriteArrayList<>();

    /** Adds a protocol until the registration is closed. */
    public Registration add(String pluginId, Protocol protocol) {
        var run = new Run(name(pluginId), protocol);
        running.add(run);
        return () -> running.remove(run);
    }

    /** Returns the protocol name that responses use for a plugin. */
    public static String name(String pluginId) {
        return pluginId.startsWith(PREFIX) ? pluginId.substring(PREFIX.length()) : pluginId;
    }

    /**
     * Reads a tenant's consumer groups one after the other. Blocks.
     *
     * @param wanted selects groups by protocol and name before they are read
     * @param visitor receives each group with the name of its protocol
     */
    public void eachGroup(
            TenantId tenant,
            BiPredicate<String, String> wanted,
            BiConsumer<String, Group> visitor) {
        for (var protocol : with(ConsumerGroups.class).entrySet()) {
            ConsumerGroups owner = protocol.getValue();
            for (String name : owner.groupNames(tenant).toCompletableFuture().join()) {
                Group group =
                        wanted.test(protocol.getKey(), name)
                                ? findGroup(owner, tenant, name)
                                : null;
                if (group != null) {
                    visitor.accept(protocol.getKey(), group);
                }
            }
        }
    }

    /** Returns a protocol's group, or null if it does not exist. Blocks. */
    public static @Nullable Group findGroup(ConsumerGroups owner, TenantId tenant, String name) {
        try {
            return owner.group(tenant, name).toCompletableFuture().join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RefusedException refused
                    && refused.refusal().reason() == Reason.UNKNOWN_RESOURCE) {
                return null;
            }
            throw failed;
        }
    }

    /** Returns the settings that a protocol asks for, or null for the defaults. */
    public @Nullable TopicSpec automaticTopic(TenantId tenant, String topic) {
        for (AutomaticTopics protocol : with(AutomaticTopics.class).values()) {
            TopicSpec spec = protocol.automaticTopic(tenant, topic);
            if (spec != null) {
                return spec;
            }
        }
        return exchangeTopic(tenant, topic);
    }

    /** See {@link ProtocolExchanges#exchangeTopic}. */
    public @Nullable TopicSpec exchangeTopic(TenantId tenant, String topic) {
        for (ProtocolExchanges protocol : with(ProtocolExchanges.class).values()) {
            TopicSpec spec = protocol.exchangeTopic(tenant, topic);
            if (spec != null) {
                return spec;
            }
        }
        return null;
    }

    /** See {@link ProtocolQueues#topicOfQueue}. */
    public @Nullable String topicOfQueue(TenantId tenant, String queue) {
        for (ProtocolQueues protocol : with(ProtocolQueues.class).values()) {
            String topic = protocol.topicOfQueue(tenant, queue);
            if (topic != null) {
                return topic;
            }
        }
        return null;
    }

    /**
     * Returns the protocols that implement an interface, by name. During an upgrade, returns the
     * newer instance.
     */
    public <T> Map<String, T> with(Class<T> ability) {
        Map<String, T> able = new TreeMap<>();
        for (Run run : running) {
            if (ability.isInstance(run.protocol)) {
                able.put(run.name, ability.cast(run.protocol));
            }
        }
        return able;
    }
}
