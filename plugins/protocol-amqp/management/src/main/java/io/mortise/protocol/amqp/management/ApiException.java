// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

/** An error response to a request. It has no stack trace because it is not a broker fault. */
final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String error;

    /**
     * Creates an error response.
     *
     * @param status the HTTP status code
     * @param error RabbitMQ's name for the kind of error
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
        return new Answer(status, ManagementJson.object("error", error, "reason", getMessage()));
    }
}
