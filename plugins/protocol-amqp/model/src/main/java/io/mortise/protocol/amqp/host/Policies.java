// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.security.RegularExpressions;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The policies of one virtual host ({@link VirtualHost#policies}), kept in the broker's metadata.
 * Of each kind one at most applies to a queue or exchange: the one with the highest priority of
 * those that match. Any thread.
 */
public final class Policies {
    private static final Logger LOG = LoggerFactory.getLogger(Policies.class);
    private static final int MAX_TRIES = 100;

    private final TenantId tenant;
    private final Definitions definitions;
    private final HostLimits limits;
    private final Supplier<CompletionStage<Void>> applied;
    private final Map<Kind, Map<String, Entry>> all = new EnumMap<>(Kind.class);

    /** Whose they are. */
    public enum Kind {
        /**
         * Of users: arguments of a declaration go before it, but of two limits the smaller holds.
         */
        POLICY,
        /** Of operators, who set limits that users cannot raise. */
        OPERATOR_POLICY
    }

    private record Entry(Policy policy, Pattern pattern) {
        boolean matches(String name) {
            return pattern.matcher(name).find();
        }
    }

    /**
     * What applies to a queue or exchange.
     *
     * @param policy null if none matches
     * @param operatorPolicy null if none matches
     * @param definition of both together
     */
    public record Effective(
            @Nullable Policy policy,
            @Nullable Policy operatorPolicy,
            Map<String, Object> definition) {}

    /**
     * @param applied completes when all that is known here holds for every queue and exchange
     */
    Policies(
            TenantId tenant,
            Definitions definitions,
            HostLimits limits,
            Supplier<CompletionStage<Void>> applied) {
        this.limits = limits;
        this.tenant = tenant;
        this.definitions = definitions;
        this.applied = applied;
        for (Kind kind : Kind.values()) {
            all.put(kind, new ConcurrentSkipListMap<>());
        }
    }

    private Map<String, Entry> of(Kind kind) {
        return all.getOrDefault(kind, Map.of());
    }

    /** All of a kind, in the order of their names. */
    public List<Policy> list(Kind kind) {
        return of(kind).values().stream().map(Entry::policy).toList();
    }

    /** The policy of that name, or null. */
    public @Nullable Policy find(Kind kind, String name) {
        Entry entry = of(kind).get(name);
        return entry == null ? null : entry.policy;
    }

    /**
     * Adds a policy, or puts it in the place of the one of that name.
     *
     * @return completes on the executor once it outlives a restart and holds for the queues and
     *     exchanges that there are; true if it is new
     * @throws IllegalArgumentException its definition is wrong; naming the fault
     */
    public CompletionStage<Boolean> put(Kind kind, Policy policy, Executor executor) {
        check(kind, policy);
        AmqpException refusal =
                find(kind, policy.name()) == null
                        ? limits.refusal(HostLimits.Kind.POLICY, policy.name(), of(kind).size())
                        : null;
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal);
        }
        Set<String> idle = PolicyKeys.withoutEffect(policy.definition().keySet());
        if (!idle.isEmpty()) {
            LOG.warn(
                    "Policy '{}' in vhost '{}': {} kept without effect, classic queues have no"
                            + " mirrors",
                    policy.name(),
                    VirtualHosts.name(tenant),
                    String.join(", ", idle));
        }
        return replace(kind, policy.name(), policy, MAX_TRIES)
                .thenApplyAsync(before -> before == null, executor);
    }

    /**
     * Checks a policy that is to be put.
     *
     * @throws IllegalArgumentException naming the fault
     */
    public static void check(Kind kind, Policy policy) {
        PerlSyntax.check("pattern", policy.pattern());
        PolicyKeys.check(kind, policy.definition());
    }

    /**
     * Takes a policy away.
     *
     * @return as {@link #put}; false if there was none of that name
     */
    public CompletionStage<Boolean> delete(Kind kind, String name, Executor executor) {
        return replace(kind, name, null, MAX_TRIES)
                .thenApplyAsync(before -> before != null, executor);
    }

    /** Tries again if somebody else was quicker. */
    private CompletionStage<@Nullable Policy> replace(
            Kind kind, String name, @Nullable Policy policy, int tries) {
        Policy before = find(kind, name);
        if (before == null && policy == null) {
            return CompletableFuture.completedFuture(null);
        }
        return definitions
                .replace(
                        StoredDefinition.name(tenant, kind, name),
                        before == null ? null : StoredDefinition.text(before),
                        policy == null ? null : StoredDefinition.text(policy))
                .thenCompose(
                        done -> {
                            if (done) {
                                return applied.get().thenApply(_ -> before);
                            } else if (tries == 0) {
                                throw new IllegalStateException(
                                        "policy '" + name + "' changes all the time");
                            }
                            return replace(kind, name, policy, tries - 1);
                        });
    }

    /** A change was committed. */
    void defined(Kind kind, String name, @Nullable Policy policy) {
        if (policy == null) {
            of(kind).remove(name);
        } else {
            of(kind).put(name, new Entry(policy, RegularExpressions.compile(policy.pattern())));
        }
    }

    /** What applies to a queue. */
    public Effective ofQueue(DeclaredQueue queue) {
        return ofQueue(queue.name(), queue.type());
    }

    /**
     * What applies to a queue of that name, whether it is there or not.
     *
     * @param type as {@link DeclaredQueue#type} says it
     */
    Effective ofQueue(String queue, Policy.Target type) {
        return effective(
                queue,
                it ->
                        it.target().isQueue(type)
                                && PolicyKeys.areForQueue(type, it.definition().keySet()));
    }

    /** What applies to an exchange of that name, whether it is there or not. */
    public Effective ofExchange(String exchange) {
        return effective(exchange, it -> it.target().isExchange());
    }

    private Effective effective(String name, Predicate<Policy> isFor) {
        Policy policy = first(Kind.POLICY, name, isFor);
        Policy operators = first(Kind.OPERATOR_POLICY, name, isFor);
        Map<String, Object> merged = new HashMap<>();
        if (policy != null) {
            merged.putAll(policy.definition());
        }
        if (operators != null) {
            operators
                    .definition()
                    .forEach(
                            (key, value) ->
                                    merged.merge(
                                            key,
                                            value,
                                            (one, other) -> PolicyKeys.merge(key, one, other)));
        }
        return new Effective(policy, operators, Map.copyOf(merged));
    }

    private @Nullable Policy first(Kind kind, String name, Predicate<Policy> isFor) {
        return of(kind).values().stream()
                .filter(it -> isFor.test(it.policy) && it.matches(name))
                .map(Entry::policy)
                .max(Comparator.comparingLong(Policy::priority))
                .orElse(null);
    }
}
