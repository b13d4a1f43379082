// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.netty.channel.EventLoop;

import java.net.InetSocketAddress;

/** Answers HTTP requests. It runs outside the event loops and may block. */
public interface Responder {
    /**
     * Authenticates a request before its body is read. An exception becomes an error response.
     *
     * @param loop of the client's connection
     */
    Action admit(Request request, InetSocketAddress remote, EventLoop loop);

    /** Produces the response to an admitted request. */
    @FunctionalInterface
    interface Action {
        /** Answers the request. An exception becomes an error response. */
        Answer answer(byte[] body);
    }
}
