// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Who sent a request.
 *
 * @param name that it logged in with
 * @param loop of its connection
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

    /** Whether the rules give it what the tag stands for. */
    boolean is(Tag tag) {
        return security.allowed(
                principal, host(), tag.needed(), ResourceType.CLUSTER, Tag.RESOURCE);
    }

    /** Whether it may use management at all. */
    boolean isAdmitted() {
        return is(Tag.MANAGEMENT) || is(Tag.MONITORING);
    }

    /** The highest that it has, and what that does not include. */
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

    /** Who it is in a virtual host; null if it may not go there. */
    @Nullable Principal in(TenantId tenant) {
        return hosts.enter(security, principal, host(), VirtualHosts.name(tenant));
    }

    /** Whether it sees what is in a virtual host. */
    boolean sees(TenantId tenant) {
        return is(Tag.MONITORING) || in(tenant) != null;
    }
}
