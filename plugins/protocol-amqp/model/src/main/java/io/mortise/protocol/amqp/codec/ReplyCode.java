// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

/**
 * The reply codes with which a channel or connection is closed (AMQP 0-9-1, 1.2), named as in
 * RabbitMQ.
 */
public enum ReplyCode {
    NO_ROUTE(312, false),
    CONTENT_TOO_LARGE(311, false),
    NO_CONSUMERS(313, false),
    ACCESS_REFUSED(403, false),
    NOT_FOUND(404, false),
    RESOURCE_LOCKED(405, false),
    PRECONDITION_FAILED(406, false),
    CONNECTION_FORCED(320, true),
    INVALID_PATH(402, true),
    FRAME_ERROR(501, true),
    SYNTAX_ERROR(502, true),
    COMMAND_INVALID(503, true),
    CHANNEL_ERROR(504, true),
    UNEXPECTED_FRAME(505, true),
    RESOURCE_ERROR(506, true),
    NOT_ALLOWED(530, true),
    NOT_IMPLEMENTED(540, true),
    INTERNAL_ERROR(541, true);

    private final int code;
    private final boolean closesConnection;

    ReplyCode(int code, boolean closesConnection) {
        this.code = code;
        this.closesConnection = closesConnection;
    }

    /** The number on the wire. */
    public int code() {
        return code;
    }

    /** Returns true if the error closes the whole connection, not only the channel. */
    public boolean closesConnection() {
        return closesConnection;
    }
}
