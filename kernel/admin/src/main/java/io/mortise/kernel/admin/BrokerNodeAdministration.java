// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.kernel.cluster.ActiveNodeLink;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The administration of a broker node, which knows its own health and forwards all other requests.
 */
public record BrokerNodeAdministration(
        ActiveNodeLink link, AdminLogins logins, Executor background, Supplier<Health> ownHealth)
        implements InactiveNode {
    @Override
    public Response handle(Request request) {
        try {
            return switch (request.method() + " " + request.path()) {
                case "GET /api/v1/health" -> AdminJson.ok(health());
                case "POST /api/v1/backups" ->
                        throw new RefusedException(
                                Reason.NOT_LEADER,
                                "a broker node has no data to back up; run the command on node "
                                        + activeNode());
                case "POST /api/v1/login-links" -> logins.withOwnUrl(link.forward(request));
                default -> link.forward(request);
            };
        } catch (RefusedException refused) {
            return AdminJson.refused(refused.refusal());
        }
    }

    @Override
    public int activeNode() {
        ActiveNodeLink.Active active = link.active();
        if (active == null) {
            throw new RefusedException(Reason.NOT_LEADER, link.problem());
        }
        return active.member().id();
    }

    @Override
    public CompletionStage<Response> describeCluster() {
        return CompletableFuture.supplyAsync(
                () -> handle(new Request("GET", "/api/v1/cluster", Map.of(), null, new byte[0])),
                background);
    }

    @Override
    public String role() {
        return "broker";
    }

    @Override
    public boolean isInSync() {
        return health().ready();
    }

    @Override
    public boolean awaitsFounder() {
        return false;
    }

    @Override
    public Health health() {
        return ownHealth.get();
    }
}
