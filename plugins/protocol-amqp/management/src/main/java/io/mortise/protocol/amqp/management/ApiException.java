// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

/** A request that is answered with an error. It is no fault of the broker's: it has no stack. */
final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String error;

    /**
     * @param status as HTTP's
     * @param error RabbitMQ's word for the kind
     */
    ApiException(int status, String error, @Nullable String reason) {
        super(reason, null, false, false);
        this.status = status;
        this.error = error;
    }

    static ApiException badRequest(@Nullable String reason) {
        return new ApiException(400, "bad_request", reason);
    }

    static ApiException notAuthorised(String reason) {
        return new ApiException(401, "not_authorised", reason);
    }

    static ApiException notFound() {
        return new ApiException(404, "Object Not Found", "Not Found");
    }

    static ApiException notServed(String what) {
        return new ApiException(501, "not_implemented", what + " is not served by Mortise");
    }

    int status() {
        return status;
    }

    Answer answer() {
        return new Answer(status, Json.object("error", error, "reason", getMessage()));
    }
}
