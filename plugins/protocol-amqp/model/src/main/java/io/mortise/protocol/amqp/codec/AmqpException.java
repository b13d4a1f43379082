// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

/**
 * An AMQP error that closes the peer's channel or connection with a reply code and text. It is
 * thrown and caught on one event loop, and has no stack trace because it is not a broker fault.
 */
public final class AmqpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ReplyCode code;

    /**
     * Creates an error.
     *
     * @param text the text as RabbitMQ words it, without the name of the code
     */
    public AmqpException(ReplyCode code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    public ReplyCode code() {
        return code;
    }

    /**
     * Returns the reply text of the close method, such as {@code NOT_FOUND - no queue 'a' in vhost
     * '/'}.
     */
    public String replyText() {
        return code + " - " + getMessage();
    }
}
