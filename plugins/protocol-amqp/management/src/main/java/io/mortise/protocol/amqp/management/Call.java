// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * One request on its way to its route.
 *
 * @param variables of the path, decoded
 * @param query decoded
 * @param reason why a connection is closed, in the header {@code X-Reason}; null if not said
 * @param content of the request
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Call(
        Caller caller,
        Map<String, String> variables,
        Map<String, String> query,
        @Nullable String reason,
        byte[] content) {
    /** A variable of the path. */
    String variable(String name) {
        String value = variables.get(name);
        if (value == null) {
            throw new IllegalStateException("the route has no variable '" + name + "'");
        }
        return value;
    }

    /** Whether the path says {@code name}. */
    boolean has(String name) {
        return variables.containsKey(name);
    }

    /** Whether the query says so. */
    boolean flag(String name) {
        return "true".equals(query.get(name));
    }

    /** The body's members; none if there is no body. */
    Fields body() {
        if (content.length == 0) {
            return new Fields(Map.of());
        }
        return Fields.of(Json.read(content));
    }

    /** Refuses a caller without that tag. */
    void need(Tag tag) {
        if (!caller.is(tag)) {
            String name = tag == Tag.MONITORING ? "monitor" : tag.wireName();
            throw ApiException.notAuthorised("Not " + name + " user");
        }
    }

    /** The virtual host in the path, which the caller sees; whether it exists is asked later. */
    TenantId seenHost(VirtualHosts hosts) {
        TenantId tenant = host(hosts);
        if (!caller.sees(tenant)) {
            throw noAccess();
        }
        return tenant;
    }

    /** The caller as it acts in the virtual host of the path. */
    Principal actor(VirtualHosts hosts) {
        Principal principal = caller.in(host(hosts));
        if (principal == null) {
            throw noAccess();
        }
        return principal;
    }

    private TenantId host(VirtualHosts hosts) {
        TenantId tenant = VirtualHosts.tenant(variable("vhost"));
        if (tenant == null || !hosts.exists(tenant)) {
            throw ApiException.notFound();
        }
        return tenant;
    }

    private static ApiException noAccess() {
        return ApiException.notAuthorised("User not authorised to access virtual host");
    }

    /** The virtual hosts that a list is about: the one of the path, or all that the caller sees. */
    List<TenantId> hosts(VirtualHosts hosts) {
        if (has("vhost")) {
            return List.of(seenHost(hosts));
        }
        return hosts.all().stream().filter(caller::sees).toList();
    }
}
