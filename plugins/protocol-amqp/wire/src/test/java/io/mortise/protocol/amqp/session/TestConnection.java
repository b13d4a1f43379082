// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.testing.stubs.ConnectionStub;
import io.netty.channel.Channel;

import java.net.InetSocketAddress;

/** An accepted connection that is no socket. */
public record TestConnection(Channel channel) implements ConnectionStub {
    @Override
    public InetSocketAddress remote() {
        return InetSocketAddress.createUnresolved("client", 50_000);
    }

    @Override
    public String listener() {
        return "amqp";
    }

    @Override
    public boolean encrypted() {
        return false;
    }

    @Override
    public void established() {}
}
