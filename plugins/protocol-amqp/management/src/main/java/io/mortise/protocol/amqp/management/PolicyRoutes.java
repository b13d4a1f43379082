// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.DeadLetterRights;
import io.mortise.protocol.amqp.host.Policies;
import io.mortise.protocol.amqp.host.Policies.Kind;
import io.mortise.protocol.amqp.host.Policy;
import io.mortise.protocol.amqp.host.TopicDenials;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The routes for {@code /policies} and {@code /operator-policies}. */
final class PolicyRoutes {
    private final VirtualHosts hosts;
    private final Kind kind;

    private PolicyRoutes(VirtualHosts hosts, Kind kind) {
        this.hosts = hosts;
        this.kind = kind;
    }

    static void add(Routes routes, ManagementContext inside) {
        new PolicyRoutes(inside.hosts(), Kind.POLICY).add(routes, "/policies");
        new PolicyRoutes(inside.hosts(), Kind.OPERATOR_POLICY).add(routes, "/operator-policies");
    }

    private void add(Routes routes, String path) {
        routes.list(path, this::list);
        routes.add("GET", path + "/{vhost}/{name}", this::show);
        routes.add("PUT", path + "/{vhost}/{name}", this::put);
        routes.add("DELETE", path + "/{vhost}/{name}", this::delete);
    }

    private Object list(Call call) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (TenantId tenant : call.hosts(hosts)) {
            rows.addAll(all(hosts, tenant, kind));
        }
        return Listing.of(call.query(), rows);
    }

    /** Returns the policies of a virtual host, in the format of the API and of definitions. */
    static List<Map<String, @Nullable Object>> all(VirtualHosts hosts, TenantId tenant, Kind kind) {
        return hosts.of(tenant).policies().list(kind).stream().map(it -> row(it, tenant)).toList();
    }

    private static Map<String, @Nullable Object> row(Policy policy, TenantId tenant) {
        return ManagementJson.object(
                "vhost", VirtualHosts.name(tenant),
                "name", policy.name(),
                "pattern", policy.pattern(),
                "apply-to", policy.target().wireName(),
                "definition", policy.definition(),
                "priority", policy.priority());
    }

    private Object show(Call call) {
        TenantId tenant = call.seenHost(hosts);
        Policy policy = hosts.of(tenant).policies().find(kind, call.variable("name"));
        if (policy == null) {
            throw ApiException.notFound();
        }
        return Listing.columns(call.query(), row(policy, tenant));
    }

    /**
     * Returns the policies to modify. Requires the policymaker tag, or administrator for operator
     * policies.
     */
    private Policies changed(Call call) {
        call.need(kind == Kind.POLICY ? Tag.POLICYMAKER : Tag.ADMINISTRATOR);
        return hosts.of(call.actor(hosts).tenant()).policies();
    }

    private Object put(Call call) {
        Policies policies = changed(call);
        Policy policy = policy(call.variable("name"), call.body());
        Principal author = call.actor(hosts);
        DeadLetterRights rights =
                hosts.deadLetterRights(
                        author, call.caller().host(), !call.caller().is(Tag.ADMINISTRATOR));
        check(rights, hosts.of(author.tenant()), policy);
        return Answer.put(put(policies, kind, withAuthor(rights, policy)));
    }

    /**
     * Returns the exchange to which a policy's dead letter routing key may apply. A queue's
     * argument overrides the policy's own exchange.
     *
     * <p>The creator of a later queue that takes the key must be allowed to write all shared
     * topics. That does not cover the topic of an exchange, so such a key counts even if no queue
     * exists.
     */
    private static @Nullable Object deadLetterExchange(@Nullable VirtualHost host, Policy policy) {
        boolean mayNameTopic =
                policy.deadLetterRoutingKey() instanceof String key
                        && (TopicDenials.namesTopicOfExchange(key)
                                || (host != null && completesQueue(host, policy)));
        return mayNameTopic ? Exchange.AMQ_TOPIC : policy.deadLetterExchange();
    }

    private static boolean completesQueue(VirtualHost host, Policy policy) {
        return host.queues().stream()
                .filter(it -> Policies.deadLettersToTopicsWithoutKey(it.arguments()))
                .anyMatch(it -> policy.matches(it.name()));
    }

    /**
     * Returns the policy to store. Its dead letter routing key is restricted if the author may not
     * use it with {@code amq.topic}, because a queue that is declared later can name that exchange.
     */
    static Policy withAuthor(DeadLetterRights rights, Policy policy) {
        Object key = policy.deadLetterRoutingKey();
        if (key == null && policy.deadLetterExchange() == null) {
            return policy;
        }
        return policy.withAuthor(rights.author())
                .withKeyRestricted(
                        key != null && rights.refusalOfRoute(Exchange.AMQ_TOPIC, key) != null);
    }

    /** Returns why the author may not create a policy's dead letter route, or null if it may. */
    static @Nullable String refusal(
            DeadLetterRights rights, @Nullable VirtualHost host, Policy policy) {
        return rights.refusalOfRoute(
                deadLetterExchange(host, policy), policy.deadLetterRoutingKey());
    }

    /** Refuses a new or changed policy whose dead letter route the author may not create. */
    static void check(DeadLetterRights rights, @Nullable VirtualHost host, Policy policy) {
        boolean unchanged =
                host != null
                        && policy.hasSameContent(host.policies().find(Kind.POLICY, policy.name()));
        String refusal = unchanged ? null : refusal(rights, host, policy);
        if (refusal != null) {
            throw ApiException.notAuthorised(refusal);
        }
    }

    /** Stores a policy, blocks until it is in effect, and returns true if it is new. */
    static boolean put(Policies policies, Kind kind, Policy policy) {
        return policies.put(kind, policy, Runnable::run).toCompletableFuture().join();
    }

    /** Parses a policy from a request or from definitions. */
    static Policy policy(String name, Fields body) {
        String pattern = body.text("pattern");
        if (!body.all().containsKey("definition")) {
            throw ApiException.badRequest("[{key_missing,definition}]");
        }
        Map<String, Object> definition = new LinkedHashMap<>();
        body.object("definition")
                .forEach(
                        (key, value) -> {
                            if (value == null) {
                                throw ApiException.badRequest("'" + key + "' has no value");
                            }
                            definition.put(key, value);
                        });
        return new Policy(
                name,
                pattern,
                Policy.Target.of(body.optional("apply-to")),
                body.number("priority", 0),
                definition);
    }

    private Object delete(Call call) {
        Policies policies = changed(call);
        boolean deleted =
                policies.delete(kind, call.variable("name"), Runnable::run)
                        .toCompletableFuture()
                        .join();
        if (!deleted) {
            throw ApiException.notFound();
        }
        return Answer.NO_CONTENT;
    }
}
