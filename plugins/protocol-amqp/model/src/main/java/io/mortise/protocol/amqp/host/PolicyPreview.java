// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.spi.protocol.ProtocolTopology.Tightening;
import io.mortise.spi.queue.QueueOptions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Compares the effective settings of a host's queues before and after a change of one policy. */
public final class PolicyPreview {
    private final VirtualHost host;
    private final Policies changed;
    private final String name;

    /**
     * Prepares the comparison.
     *
     * @param policy the policy that gets the name, or null if the one of that name is deleted
     */
    public PolicyPreview(
            VirtualHost host, Policies.Kind kind, String name, @Nullable Policy policy) {
        this.host = host;
        this.changed = host.policies().with(kind, name, policy);
        this.name = name;
    }

    /** Returns the queues that would keep less. */
    public List<Tightening> tightenings() {
        return host.queues().stream().map(this::of).filter(it -> !it.changes().isEmpty()).toList();
    }

    private Tightening of(DeclaredQueue queue) {
        Policies.Effective before = host.policies().ofQueue(queue);
        Policies.Effective after = changed.ofQueue(queue);
        List<String> changes = new ArrayList<>();
        Map<String, String> configs = Map.of();
        QueueOptions options = queue.settings().options();
        if (queue.isStream()) {
            Map<String, String> old =
                    StreamArguments.configs(queue.arguments(), before.definition());
            configs = StreamArguments.configs(queue.arguments(), after.definition());
            for (String key : List.of("retention.ms", "retention.bytes")) {
                addIfLower(
                        changes,
                        key,
                        Long.parseLong(old.getOrDefault(key, "-1")),
                        Long.parseLong(configs.getOrDefault(key, "-1")));
            }
        } else {
            QueueSettings next = settings(queue, after);
            options = next.options();
            compare(changes, settings(queue, before), next);
        }
        Policy successor = after.policy();
        if (!changes.isEmpty()
                && successor != null
                && !successor.name().equals(name)
                && !successor.equals(before.policy())) {
            changes.add("the limits of policy '" + successor.name() + "'");
        }
        return new Tightening(queue.queue().spec().name(), changes, options, configs);
    }

    private static QueueSettings settings(DeclaredQueue queue, Policies.Effective policies) {
        return QueueSettings.of(
                queue.arguments(),
                policies.definition(),
                policies.policy(),
                queue.isArtemis() ? queue.name() : null);
    }

    private static void compare(List<String> changes, QueueSettings before, QueueSettings after) {
        QueueOptions old = before.options();
        QueueOptions next = after.options();
        addIfLower(changes, "expires", before.expiresMillis(), after.expiresMillis());
        addIfLower(changes, "message-ttl", old.messageTtlMillis(), next.messageTtlMillis());
        addIfLower(changes, "max-length", old.maxMessages(), next.maxMessages());
        addIfLower(changes, "max-length-bytes", old.maxBytes(), next.maxBytes());
        addIfLower(changes, "delivery-limit", old.deliveryLimit(), next.deliveryLimit());
        if (old.overflow() == QueueOptions.Overflow.REFUSE
                && next.overflow() == QueueOptions.Overflow.DROP_HEAD) {
            changes.add("the change of overflow");
        }
        DeadLetterTarget target = before.deadLetters();
        if (target != null && !hasSameRoute(target, after.deadLetters())) {
            changes.add("the change of dead-letter-exchange or dead-letter-routing-key");
        }
    }

    private static boolean hasSameRoute(DeadLetterTarget one, @Nullable DeadLetterTarget other) {
        return other != null
                && one.exchange().equals(other.exchange())
                && Objects.equals(one.routingKey(), other.routingKey());
    }

    /** A negative number means that there is no limit. */
    private static void addIfLower(List<String> changes, String key, long before, long after) {
        if (after >= 0 && (before < 0 || after < before)) {
            changes.add(key + ": " + after);
        }
    }
}
