// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpConnection;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The authenticated sender of a request.
 *
 * @param name the login name
 * @param loop the event loop of its HTTP connection
 */
record Caller(
        Principal principal,
        String name,
        InetSocketAddress remote,
        EventLoop loop,
        Security security,
        VirtualHosts hosts) {
    String host() {
        return remote.getAddress() == null
                ? remote.getHostString()
                : remote.getAddress().getHostAddress();
    }

    /** Returns true if the caller is a user of a tenant other than the default one. */
    boolean isConfined() {
        return !principal.tenant().equals(TenantId.DEFAULT);
    }

    /**
     * Returns true if the access rules grant the caller the tag. A tenant's administrator writes
     * that tenant's rules, so only those of the default tenant grant the tags that cover the whole
     * broker.
     */
    boolean is(Tag tag) {
        boolean brokerWide = tag == Tag.ADMINISTRATOR || tag == Tag.MONITORING;
        return !(brokerWide && isConfined()) && hasRuleFor(tag);
    }

    private boolean hasRuleFor(Tag tag) {
        return security.allowed(
                principal, host(), tag.needed(), ResourceType.CLUSTER, Tag.RESOURCE);
    }

    /** Returns true if the caller may use the management API. */
    boolean isAdmitted() {
        return hasRuleFor(Tag.MANAGEMENT) || hasRuleFor(Tag.MONITORING);
    }

    /** Returns the caller's tags, omitting those implied by administrator or policymaker. */
    List<String> tags() {
        List<String> tags = new ArrayList<>();
        for (Tag tag : Tag.values()) {
            if (is(tag)) {
                tags.add(tag.wireName());
                if (tag == Tag.ADMINISTRATOR || tag == Tag.POLICYMAKER) {
                    break;
                }
            }
        }
        return tags;
    }

    /** Returns the caller's principal in a virtual host, or null if it has no access. */
    @Nullable Principal in(TenantId tenant) {
        return hosts.enter(security, principal, host(), VirtualHosts.name(tenant));
    }

    /**
     * Returns a filter for the open connections that the caller may see and close. Without a rule
     * for the monitoring tag, these are only the caller's own.
     */
    Predicate<AmqpConnection> connections() {
        TenantId own = principal.tenant();
        if (hasRuleFor(Tag.MONITORING)) {
            return it -> !isConfined() || it.principal().tenant().equals(own);
        }
        return it -> it.userName().equals(name) && it.login().tenant().equals(own);
    }

    /**
     * Refuses a change in an isolated tenant that the caller may not enter. The administrator tag
     * alone is not enough.
     */
    void requireEntry(TenantId tenant) {
        if (hosts.isClosedTo(principal, host(), tenant)) {
            throw ApiException.notAuthorised(
                    "virtual host '%s' is an isolated tenant; changing it needs the right to read the user '@%s'"
                            .formatted(VirtualHosts.name(tenant), tenant));
        }
    }

    /** Refuses a change of a user, or of its rights, if it administers more than the caller. */
    void requireRankOf(String user, AccessControl access) {
        if (access.isOutrankedBy(principal, host(), user)) {
            throw ApiException.notAuthorised(
                    "user '%s' has a role or administrative rights that the tag does not include"
                            .formatted(user));
        }
    }

    /** Returns true if the caller may see the contents of a virtual host. */
    boolean sees(TenantId tenant) {
        return is(Tag.MONITORING) || in(tenant) != null;
    }
}
