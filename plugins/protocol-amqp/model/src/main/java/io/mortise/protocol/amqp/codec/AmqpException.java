// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

/**
 * What the peer did cannot be done: it is told code and text, and its channel or connection ends.
 * Thrown and caught on one event loop; it is no fault of the broker's, so it carries no stack.
 */
public final class AmqpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ReplyCode code;

    /**
     * @param text as RabbitMQ words it, without the code's name
     */
    public AmqpException(ReplyCode code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    public ReplyCode code() {
        return code;
    }

    /** The reply text of the close: {@code NOT_FOUND - no queue 'a' in vhost '/'}. */
    public String replyText() {
        return code + " - " + getMessage();
    }
}
