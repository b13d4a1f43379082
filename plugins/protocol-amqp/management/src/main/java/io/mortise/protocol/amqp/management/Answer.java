// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import org.jspecify.annotations.Nullable;

/**
 * What a request is answered with.
 *
 * @param status as HTTP's
 * @param body null: none
 * @param location of what was made, relative to the request's own path; null if that says it
 */
public record Answer(int status, @Nullable Object body, @Nullable String location) {
    static final Answer CREATED = new Answer(201, null);
    static final Answer NO_CONTENT = new Answer(204, null);

    Answer(int status, @Nullable Object body) {
        this(status, body, null);
    }

    /** A body that is no JSON. */
    record Text(String contentType, String text) {
        @Override
        public String toString() {
            return text;
        }
    }

    /** One with a text that is no JSON. */
    public static Answer text(int status, String contentType, String text) {
        return new Answer(status, new Text(contentType, text));
    }

    static Answer ok(@Nullable Object body) {
        return new Answer(200, body);
    }

    /** Of a PUT: made, or changed. */
    static Answer put(boolean created) {
        return created ? CREATED : NO_CONTENT;
    }
}
