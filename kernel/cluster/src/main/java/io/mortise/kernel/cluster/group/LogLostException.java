// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.group;

import java.io.IOException;

/** A member has lost its log or its vote, so the node may only return as a new member. */
public final class LogLostException extends IOException {
    private static final long serialVersionUID = 1L;

    public LogLostException(String message) {
        super(message);
    }
}
