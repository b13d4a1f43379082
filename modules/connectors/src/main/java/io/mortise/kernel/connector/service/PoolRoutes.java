// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.connector.pool.ConnectorPool;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The {@code /connector-pool} routes. The pool is null on a single node. */
record PoolRoutes(@Nullable ConnectorPool pool) {
    private static final String PATH = "/connector-pool";

    static void add(AdminRouter router, @Nullable ConnectorPool pool) {
        var routes = new PoolRoutes(pool);
        router.route("GET", PATH, Right.toBroker(Operation.DESCRIBE), _ -> routes.view());
        router.route("PUT", PATH, Right.toBroker(Operation.ALTER), routes::update);
        router.route("DELETE", PATH, Right.toBroker(Operation.ALTER), _ -> routes.remove());
    }

    private ConnectorPool.View view() {
        return pool == null
                ? new ConnectorPool.View(false, false, List.of(), List.of())
                : pool.view();
    }

    private Object update(AdminCall call) {
        AdminCall.Body body = call.body("fallBack");
        if (!body.has("fallBack")) {
            throw AdminCall.invalid("'fallBack' is missing");
        }
        Stages.join(ofCluster().setFallBack(body.flag("fallBack")));
        return view();
    }

    private Object remove() {
        Stages.join(ofCluster().remove());
        return view();
    }

    private ConnectorPool ofCluster() {
        if (pool == null) {
            throw new RefusedException(Reason.UNSUPPORTED, "only a cluster has a connector pool");
        }
        return pool;
    }
}
