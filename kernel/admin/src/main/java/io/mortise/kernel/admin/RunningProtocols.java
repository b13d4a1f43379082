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
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The running protocol plugins, for looking up the optional interfaces that they implement besides
 * {@link Protocol}. Thread-safe.
 */
public final class RunningProtocols {
    /** Asking for several groups at once saves two thread switches for each. */
    private static final int GROUPS_AT_ONCE = 32;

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
     * Reads a tenant's consumer groups, a few at a time. Blocks.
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
            owner.groupNames(tenant).toCompletableFuture().join().stream()
                    .filter(name -> wanted.test(protocol.getKey(), name))
                    .map(name -> owner.group(tenant, name))
                    .gather(Gatherers.windowFixed(GROUPS_AT_ONCE))
                    .flatMap(List::stream)
                    .flatMap(asked -> Stream.ofNullable(unlessUnknown(asked)))
                    .forEach(group -> visitor.accept(protocol.getKey(), group));
        }
    }

    /** Returns a protocol's group, or null if it does not exist. Blocks. */
    public static @Nullable Group findGroup(ConsumerGroups owner, TenantId tenant, String name) {
        return unlessUnknown(owner.group(tenant, name));
    }

    private static @Nullable Group unlessUnknown(CompletionStage<Group> asked) {
        try {
            return asked.toCompletableFuture().join();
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
