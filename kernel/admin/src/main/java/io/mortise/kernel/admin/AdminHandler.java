// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import org.jspecify.annotations.Nullable;

/** Handles the requests of one route. Runs on a virtual thread and may block. */
@FunctionalInterface
public interface AdminHandler {
    /**
     * Handles a request.
     *
     * @return the response body, which is written as JSON: maps, lists, records, numbers or
     *     strings; null for an empty object. The {@code Response} of another node is passed on
     *     unchanged
     * @throws io.mortise.spi.RefusedException to answer with its reason; any other exception is
     *     treated as a bug
     */
    @Nullable Object handle(AdminCall call) throws Exception;
}
