// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.AdminApi;

/**
 * Who sends the requests.
 *
 * @param owner true for the control socket and the admin token, to which no rule applies
 * @param hasRole true if it has a role in its own tenant. Every role may describe everything.
 */
record Caller(String user, String tenant, boolean owner, boolean hasRole) {
    static Caller of(AdminApi api) {
        JsonNode me = api.send("GET", "/me", null);
        return new Caller(
                me.path("user").asText(),
                me.path("tenant").asText(),
                me.path("owner").asBoolean(),
                me.hasNonNull("role"));
    }

    boolean is(String name) {
        return !owner && user.equals(name);
    }
}
