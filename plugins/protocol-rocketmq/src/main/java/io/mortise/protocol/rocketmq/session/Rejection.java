// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

/** Ends a request with a response code that has no corresponding {@link io.mortise.spi.Reason}. */
public final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int code;

    public Rejection(int code, String remark) {
        super(remark, null, false, false);
        this.code = code;
    }

    int code() {
        return code;
    }
}
