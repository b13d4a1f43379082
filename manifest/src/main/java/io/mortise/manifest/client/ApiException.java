// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest.client;

/** Thrown if the broker refuses a request or does not answer it. */
public final class ApiException extends RuntimeException {
    /** The status of a request without a response. The broker may have executed it. */
    public static final int NO_RESPONSE = 0;

    private static final long serialVersionUID = 1L;

    private final int status;
    private final String reason;

    /**
     * Creates the exception.
     *
     * @param status the HTTP status, or {@link #NO_RESPONSE}
     */
    public ApiException(int status, String message) {
        this(status, "", message);
    }

    /** Creates the exception for a refusal that names its reason, such as {@code UNSUPPORTED}. */
    public ApiException(int status, String reason, String message) {
        super(message);
        this.status = status;
        this.reason = reason;
    }

    /** Returns the reason that the broker has named, or an empty string. */
    public String reason() {
        return reason;
    }

    /** Returns the HTTP status, or {@link #NO_RESPONSE}. */
    public int status() {
        return status;
    }

    /** Returns true if the same request may succeed later, for example after a failover. */
    public boolean isTemporary() {
        return status == NO_RESPONSE || status == 421 || (status >= 502 && status <= 504);
    }
}
