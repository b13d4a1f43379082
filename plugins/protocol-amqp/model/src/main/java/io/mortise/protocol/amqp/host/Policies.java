// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.routing.Exchange;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The policies of one virtual host ({@link VirtualHost#policies}), stored in the broker's metadata.
 * At most one policy of each kind applies to a queue or exchange: the matching one with the highest
 * priority. Thread-safe.
 */
public final class Policies {
    private static final Logger LOG = LoggerFactory.getLogger(Policies.class);
    private static final int MAX_TRIES = 100;

    private final TenantId tenant;
    private final Definitions definitions;
    private final HostLimits limits;
    private final Supplier<CompletionStage<Void>> routed;
    private final Supplier<CompletionStage<Void>> applied;
    private final Map<Kind, Map<String, Entry>> all = new EnumMap<>(Kind.class);

    /** The kinds of policies. */
    public enum Kind {
        /** A user policy. Declared arguments override it, but of two limits the smaller applies. */
        POLICY,
        /** An operator policy, which sets limits that users cannot raise. */
        OPERATOR_POLICY
    }

    private record Entry(Policy policy, Pattern pattern, AtomicBoolean warned) {
        boolean matches(String name) {
            return RegularExpressions.find(pattern, name, false);
        }
    }

    /**
     * The policies that apply to a queue or exchange.
     *
     * @param policy null if none matches
     * @param operatorPolicy null if none matches
     * @param definition the merged settings of both
     */
    public record Effective(
            @Nullable Policy policy,
            @Nullable Policy operatorPolicy,
            Map<String, Object> definition) {}

    /**
     * Creates an empty set of policies.
     *
     * @param routed supplies a stage that completes when all acknowledged messages are routed
     * @param applied supplies a stage that completes when the known policies are applied to every
     *     queue and exchange
     */
    Policies(
            TenantId tenant,
            Definitions definitions,
            HostLimits limits,
            Supplier<CompletionStage<Void>> routed,
            Supplier<CompletionStage<Void>> applied) {
        this.routed = routed;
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

    /** Returns all policies of a kind, sorted by name. */
    public List<Policy> list(Kind kind) {
        return of(kind).values().stream().map(Entry::policy).toList();
    }

    /** The policy of that name, or null. */
    public @Nullable Policy find(Kind kind, String name) {
        Entry entry = of(kind).get(name);
        return entry == null ? null : entry.policy;
    }

    /**
     * Adds a policy, or replaces the one with the same name.
     *
     * @return a stage that completes on the executor when the policy is durable and applied to
     *     existing queues and exchanges, with true if it is new
     * @throws IllegalArgumentException if the policy is invalid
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
                    "Policy '{}' in vhost '{}' sets {}, which is stored but has no effect because"
                            + " classic queues are not mirrored",
                    policy.name(),
                    VirtualHosts.name(tenant),
                    String.join(", ", idle));
        }
        return beforeChange(policy)
                .thenCompose(_ -> replace(kind, policy.name(), policy, MAX_TRIES))
                .thenApplyAsync(before -> before == null, executor);
    }

    /**
     * Validates a policy before it is stored.
     *
     * @throws IllegalArgumentException if the policy is invalid
     */
    public static void check(Kind kind, Policy policy) {
        PerlSyntax.check("pattern", policy.pattern());
        PolicyKeys.check(kind, policy.definition());
    }

    /**
     * Deletes a policy.
     *
     * @return a stage as for {@link #put}, with false if the policy did not exist
     */
    public CompletionStage<Boolean> delete(Kind kind, String name, Executor executor) {
        return beforeChange(null)
                .thenCompose(_ -> replace(kind, name, null, MAX_TRIES))
                .thenApplyAsync(before -> before != null, executor);
    }

    /**
     * Waits until earlier messages are routed, if an alternate exchange may change. Any policy can
     * do that, by taking precedence over one that names an alternate exchange.
     */
    private CompletionStage<Void> beforeChange(@Nullable Policy added) {
        return Stream.concat(
                                Stream.ofNullable(added),
                                of(Kind.POLICY).values().stream().map(Entry::policy))
                        .anyMatch(it -> it.definition().containsKey("alternate-exchange"))
                ? routed.get()
                : CompletableFuture.completedFuture(null);
    }

    /** Replaces a stored policy, and retries after a concurrent change. */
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
                        policy == null ? null : StoredDefinition.text(toStore(policy, before)))
                .thenCompose(
                        done -> {
                            if (done) {
                                return applied.get().thenApply(_ -> before);
                            } else if (tries == 0) {
                                throw new IllegalStateException(
                                        "policy '"
                                                + name
                                                + "' could not be updated because of repeated"
                                                + " concurrent changes; try again");
                            }
                            return replace(kind, name, policy, tries - 1);
                        });
    }

    /**
     * Returns the policy to store. An unchanged policy keeps its flag and its author, so that a
     * repeated import neither lifts a restriction nor disables another user's key.
     */
    private Policy toStore(Policy policy, @Nullable Policy before) {
        return before != null && policy.hasSameContent(before) ? before : policy;
    }

    /** Applies a committed change. A null policy is a deletion. */
    void defined(Kind kind, String name, @Nullable Policy policy) {
        if (policy == null) {
            of(kind).remove(name);
        } else {
            of(kind).put(
                            name,
                            new Entry(
                                    policy,
                                    RegularExpressions.compile(policy.pattern()),
                                    new AtomicBoolean()));
        }
    }

    /** Returns a copy to evaluate, in which one policy is replaced. A null policy is removed. */
    Policies with(Kind kind, String name, @Nullable Policy policy) {
        var copy = new Policies(tenant, definitions, limits, routed, applied);
        all.forEach((each, entries) -> copy.of(each).putAll(entries));
        copy.defined(kind, name, policy);
        return copy;
    }

    /** Returns the policies that apply to a queue. */
    public Effective ofQueue(DeclaredQueue queue) {
        return ofQueue(queue.name(), queue.type(), queue.isArtemis());
    }

    /**
     * Returns the policies that apply to a queue name, whether or not the queue exists.
     *
     * @param type as returned by {@link DeclaredQueue#type}
     * @param artemis see {@link DeclaredQueue#isArtemis}
     */
    Effective ofQueue(String queue, Policy.Target type, boolean artemis) {
        // A limit that was meant for a queue must not also delete its dead letters.
        boolean parked = artemis && ArtemisQueues.isDeadLetterQueue(queue);
        return effective(
                queue,
                parked ? ArtemisQueues.origin(queue) : null,
                it ->
                        it.target().isQueue(type)
                                && PolicyKeys.areForQueue(type, artemis, it.definition().keySet()));
    }

    /** Returns true if a policy would apply to a queue if that supported a delivery limit. */
    public boolean ignoresDeliveryLimit(DeclaredQueue queue) {
        return !queue.isArtemis()
                && queue.type() == Policy.Target.CLASSIC_QUEUES
                && ofQueue(queue.name(), queue.type(), true)
                        .definition()
                        .containsKey(PolicyKeys.DELIVERY_LIMIT);
    }

    /**
     * Returns the policies of a queue, without a restricted key that would apply to {@code
     * amq.topic}. The dead letters then keep their own keys, for which the queue's creator was
     * checked.
     */
    Effective effectiveFor(String queue, FieldTable arguments, boolean artemis) {
        Effective effective = ofQueue(queue, DeclaredQueue.type(arguments), artemis);
        Policy policy = effective.policy();
        if (policy == null
                || !policy.keyRestricted()
                || !deadLettersToTopicsWithoutKey(arguments)) {
            return effective;
        }
        Entry entry = of(Kind.POLICY).get(policy.name());
        if (entry != null && !entry.warned.getAndSet(true)) {
            LOG.warn(
                    "Ignoring the dead letter routing key of policy '{}' in vhost '{}' for queues"
                            + " that dead-letter to amq.topic, such as '{}', because its author"
                            + " lacked the rights to use it there. To apply the key, delete the"
                            + " policy and create it as a user with these rights",
                    policy.name(),
                    VirtualHosts.name(tenant),
                    queue);
        }
        Map<String, Object> definition = new HashMap<>(effective.definition());
        definition.remove("dead-letter-routing-key");
        return new Effective(policy, effective.operatorPolicy(), definition);
    }

    /**
     * Returns true if a queue's arguments send dead letters to {@code amq.topic} and set no key.
     */
    public static boolean deadLettersToTopicsWithoutKey(FieldTable arguments) {
        FieldValue exchange = arguments.get("x-dead-letter-exchange");
        return exchange != null
                && Exchange.AMQ_TOPIC.equals(exchange.value())
                && arguments.get("x-dead-letter-routing-key") == null;
    }

    /** Returns the policies that apply to an exchange name, whether or not the exchange exists. */
    public Effective ofExchange(String exchange) {
        return effective(exchange, null, it -> it.target().isExchange());
    }

    /** Leaves out the user policies that also match {@code except}, unless that is null. */
    private Effective effective(String name, @Nullable String except, Predicate<Policy> isFor) {
        Policy policy =
                first(
                        Kind.POLICY,
                        name,
                        it -> isFor.test(it.policy) && (except == null || !it.matches(except)));
        Policy operators = first(Kind.OPERATOR_POLICY, name, it -> isFor.test(it.policy));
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

    private @Nullable Policy first(Kind kind, String name, Predicate<Entry> isFor) {
        return of(kind).values().stream()
                .filter(it -> isFor.test(it) && it.matches(name))
                .map(Entry::policy)
                .max(Comparator.comparingLong(Policy::priority))
                .orElse(null);
    }
}
