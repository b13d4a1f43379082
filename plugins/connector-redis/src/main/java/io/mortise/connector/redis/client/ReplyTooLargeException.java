// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.redis.client;

import redis.clients.jedis.exceptions.JedisConnectionException;

/** A reply exceeds the memory limit. The connection cannot be used any more. */
public final class ReplyTooLargeException extends JedisConnectionException {
    private static final long serialVersionUID = 1L;

    ReplyTooLargeException(long maxBytes) {
        super("the reply exceeds " + maxBytes + " bytes, a sixteenth of the heap");
    }
}
