// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.load.Statistics;
import io.mortise.spi.security.Operation;

/** {@code /statistics}: rates and sizes of the last hour, of all tenants together. */
final class StatisticsRoutes {
    private StatisticsRoutes() {}

    /** Adds the route. */
    static void add(AdminRouter router, Statistics statistics) {
        router.route(
                "GET",
                "/statistics",
                Right.toBroker(Operation.DESCRIBE),
                call -> excerpt(statistics, call.query("seconds", "from")));
    }

    private static Object excerpt(Statistics statistics, AdminCall.Query query) {
        return statistics.since(
                query.number("from", 0, 0, Long.MAX_VALUE),
                query.number("seconds", Statistics.KEPT_SECONDS, 1, Statistics.KEPT_SECONDS));
    }
}
