// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

/**
 * The response to an HTTP request.
 *
 * @param status the HTTP status code
 * @param body the body, or null if there is none
 * @param location the location of the created resource relative to the request path, or null if it
 *     is the request path
 */
public record Answer(int status, @Nullable Object body, @Nullable String location) {
    static final Answer CREATED = new Answer(201, null);
    static final Answer NO_CONTENT = new Answer(204, null);

    Answer(int status, @Nullable Object body) {
        this(status, body, null);
    }

    /** A response body that is not JSON. */
    record Text(String contentType, String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** Creates a response with a body that is not JSON. */
    public static Answer text(int status, String contentType, String text) {
        return new Answer(status, new Text(contentType, text));
    }

    static Answer ok(@Nullable Object body) {
        return new Answer(200, body);
    }

    /** Returns the response to a PUT: 201 if it created the resource, otherwise 204. */
    static Answer put(boolean created) {
        return created ? CREATED : NO_CONTENT;
    }
}
