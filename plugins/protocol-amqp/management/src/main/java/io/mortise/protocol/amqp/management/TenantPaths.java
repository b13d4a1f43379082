// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.VirtualHosts;

import java.util.Set;

/**
 * The parts of the management API that are open to the users of a tenant other than the default
 * one. All other parts concern the whole broker, so a new part is closed to them until it is listed
 * here.
 */
final class TenantPaths {
    private static final Set<String> FIRST_SEGMENTS =
            Set.of(
                    "aliveness-test",
                    "bindings",
                    "channels",
                    "connections",
                    "consumers",
                    "exchanges",
                    "extensions",
                    "operator-policies",
                    "overview",
                    "policies",
                    "queues",
                    "version",
                    "vhost-limits",
                    "vhosts",
                    "whoami");

    private TenantPaths() {}

    /**
     * Refuses a request that the caller cannot make because of its tenant.
     *
     * @param path still encoded, below {@code /api}
     */
    static void check(Call call, String path) {
        Caller caller = call.caller();
        if (!caller.isConfined()) {
            return;
        }
        if (!FIRST_SEGMENTS.contains(Routes.segments(path)[0])) {
            throw ApiException.notAuthorised("Not a user of the tenant 'default'");
        }
        // Checked before the handler, whose answer would tell whether the other tenant exists.
        if (call.has("vhost")
                && !caller.principal()
                        .tenant()
                        .equals(VirtualHosts.tenant(call.variable("vhost")))) {
            throw Call.noAccess();
        }
    }
}
