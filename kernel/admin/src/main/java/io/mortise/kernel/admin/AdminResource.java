// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import java.util.List;

/** A group of paths that does its own routing and authorization. */
public interface AdminResource {
    /** Returns true if this resource handles the path. */
    boolean owns(String path);

    /** Returns the supported operations in the format of {@link AdminRouter#operations}. */
    List<String> operations();

    /** Handles a request within the caller's rights. Runs on a virtual thread and may block. */
    Response handle(CallerRights rights, Request request);
}
