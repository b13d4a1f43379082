// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

/** The role of a passive member, a broker node or a journal node. */
public interface InactiveNode extends AdminRole {
    /**
     * Passes a request of the command line to the active node. Blocks.
     *
     * @throws io.mortise.spi.RefusedException if that is not possible
     */
    Response forward(Request request);

    /**
     * Returns the id of the other node that is active.
     *
     * @throws io.mortise.spi.RefusedException if there is none
     */
    int activeNode();
}
