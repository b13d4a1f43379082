// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import java.io.IOException;

/** A request has failed, which says nothing about the objects. */
public final class StoreUnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    StoreUnavailableException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
