// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.admin;

import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.concurrent.CompletionStage;

/** Handles admin requests on a passive node or a broker node. Thread-safe. */
public interface InactiveNode {
    /** Handles a request of the data directory's owner. Blocks. */
    Response handle(Request request);

    /**
     * Returns the id of the other node that is active.
     *
     * @throws io.mortise.spi.RefusedException if there is none
     */
    int activeNode();

    /** Returns the response to {@code GET /cluster}. */
    CompletionStage<Response> describeCluster();

    /** Returns this node's role in the cluster's status. */
    String role();

    boolean isInSync();

    boolean awaitsFounder();

    Health health();
}
