// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.profile.Profile;
import io.mortise.kernel.profile.Profiler;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Operation;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** {@code /profile}: records the node that receives the request, in any role. */
final class ProfileRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(ProfileRoutes.class);
    private static final int DEFAULT_SECONDS = 30;
    private static final int MAX_SECONDS = 300;

    /** The id and role of the recorded node. */
    private record Origin(int id, String role) {}

    private record Result(Origin node, @JsonUnwrapped Profile profile) {}

    private ProfileRoutes() {}

    /** Adds the routes. */
    static void add(AdminRouter router, Profiler profiler) {
        Right right = Right.toBroker(Operation.ALTER);
        router.nodeRoute(
                "POST",
                "/profile",
                right,
                call ->
                        record(
                                call,
                                profiler,
                                new Origin(router.node().nodeId(), router.node().name())));
        router.nodeRoute("DELETE", "/profile", right, _ -> Map.of("stopped", profiler.stop()));
    }

    private static Result record(AdminCall call, Profiler profiler, Origin node)
            throws InterruptedException {
        int seconds = call.optionalBody("seconds").integer("seconds", DEFAULT_SECONDS);
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw AdminCall.invalid(
                    "'seconds' must be from 1 to " + MAX_SECONDS + ", not " + seconds);
        }
        // The audit log gets the request only when it ends.
        LOG.info("A profile of {} s was requested from {}", seconds, call.rights().host());
        try {
            return new Result(node, profiler.record(Duration.ofSeconds(seconds)));
        } catch (IOException failed) {
            throw new RefusedException(
                    Reason.INTERNAL_ERROR,
                    "cannot write the recording: " + PlainFailure.text(failed));
        }
    }
}
