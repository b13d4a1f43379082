// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

/** The listener of the management API. */
public final class ManagementServer implements AutoCloseable {
    /** The listener's name in mortise.yaml. */
    static final String LISTENER = "amqp-management";

    private static final int PORT = 15672;

    private final HttpListener listener;

    /** Opens the listener, which serves requests when this returns. */
    public ManagementServer(ManagementContext inside) {
        this.listener =
                new HttpListener(inside.context(), LISTENER, PORT, new ApiResponder(inside));
    }

    @Override
    public void close() {
        listener.close();
    }
}
