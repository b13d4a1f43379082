// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.List;

/** A family of paths that answers for itself. */
public interface AdminResource {
    /** Whether the path is one of these. */
    boolean owns(String path);

    /** What it answers, as {@link AdminRouter#operations} lists it. */
    List<String> operations();

    /** Answers as far as the caller's rights go; on a virtual thread, may block. */
    Response handle(CallerRights rights, Request request);
}
