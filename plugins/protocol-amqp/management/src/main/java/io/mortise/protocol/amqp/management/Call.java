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
 * A request as it is passed to a route handler.
 *
 * @param variables the decoded path variables
 * @param query the decoded query parameters
 * @param reason the {@code X-Reason} header, which says why a connection is closed, or null
 * @param content the request body
 * @param relayNodeId the node that relays the request, or -1
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Call(
        Caller caller,
        Map<String, String> variables,
        Map<String, String> query,
        @Nullable String reason,
        byte[] content,
        int relayNodeId) {
    /** A variable of the path. */
    String variable(String name) {
        String value = variables.get(name);
        if (value == null) {
            throw new IllegalStateException("the route has no variable '" + name + "'");
        }
        return value;
    }

    /** Returns true if the path has the variable {@code name}. */
    boolean has(String name) {
        return variables.containsKey(name);
    }

    /** Returns true if the query parameter is set to true. */
    boolean flag(String name) {
        return "true".equals(query.get(name));
    }

    /** The body's members; none if there is no body, or if it is JSON's null, which Hop sends. */
    Fields body() {
        Object body = content.length == 0 ? null : ManagementJson.read(content);
        return body == null ? new Fields(Map.of()) : Fields.of(body);
    }

    /** Refuses the request if the caller does not have the tag. */
    void need(Tag tag) {
        if (!caller.is(tag)) {
            String name = tag == Tag.MONITORING ? "monitor" : tag.wireName();
            throw ApiException.notAuthorised("Not " + name + " user");
        }
    }

    /** Returns the path's virtual host, which must exist and be visible to the caller. */
    TenantId seenHost(VirtualHosts hosts) {
        TenantId tenant = host(hosts);
        if (!caller.sees(tenant)) {
            throw noAccess();
        }
        return tenant;
    }

    /**
     * Like {@link #seenHost}, for a request with which an administrator changes the virtual host.
     */
    TenantId changedHost(VirtualHosts hosts) {
        TenantId tenant = seenHost(hosts);
        caller.requireEntry(tenant);
        return tenant;
    }

    /** Returns the principal as which the caller acts in the path's virtual host. */
    Principal actor(VirtualHosts hosts) {
        Principal principal = caller.in(host(hosts));
        if (principal == null) {
            throw noAccess();
        }
        return principal;
    }

    private TenantId host(VirtualHosts hosts) {
        TenantId tenant = VirtualHosts.tenant(variable("vhost"));
        // The tenant of a user exists even if it was neither created nor declared.
        if (tenant == null
                || !(hosts.exists(tenant) || tenant.equals(caller.principal().tenant()))) {
            throw ApiException.notFound();
        }
        return tenant;
    }

    static ApiException noAccess() {
        return ApiException.notAuthorised("User not authorised to access virtual host");
    }

    /** Returns the path's virtual host, or all that the caller may see if the path has none. */
    List<TenantId> hosts(VirtualHosts hosts) {
        if (has("vhost")) {
            return List.of(seenHost(hosts));
        }
        if (caller.isConfined()) {
            return List.of(caller.principal().tenant());
        }
        return hosts.all().stream().filter(caller::sees).toList();
    }
}
