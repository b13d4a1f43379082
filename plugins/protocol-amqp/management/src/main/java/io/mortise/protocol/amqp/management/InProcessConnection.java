// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.management;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.AdmittedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.TrafficMeter;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Principal;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;

/**
 * The connection of an {@link InProcessClient}, which no listener has accepted or lists.
 *
 * @param forwardedPrincipal the user that the HTTP request has authenticated
 */
record InProcessConnection(Channel channel, InetSocketAddress remote, Principal forwardedPrincipal)
        implements Connection {
    @Override
    public String listener() {
        return ManagementServer.LISTENER;
    }

    @Override
    public boolean encrypted() {
        return false;
    }

    @Override
    public void established() {
        // There is no handshake timeout to cancel.
    }

    @Override
    public boolean greeted() {
        return false;
    }

    @Override
    public @Nullable X509Certificate certificate() {
        return null;
    }

    @Override
    public @Nullable CertificateLogin certificateLogin() {
        return null;
    }

    @Override
    public ClientOrigin origin() {
        return new ClientOrigin(listener(), certificate());
    }

    @Override
    public Broker.@Nullable Endpoint relayEndpoint() {
        return null;
    }

    @Override
    public int relayNodeId() {
        return -1;
    }

    @Override
    public boolean supportsSendFile() {
        return !encrypted();
    }

    @Override
    public void identified(String name, @Nullable Principal principal) {}

    @Override
    public AdmittedClient admit(String name, Admission admission) {
        throw new RefusedException(Reason.UNSUPPORTED, "this connection cannot admit a client");
    }

    @Override
    public void reportInternalError(Throwable cause) {}

    @Override
    public void extendFirstFrameTimeout() {}

    @Override
    public boolean upgradeToWebSocket(String target, Iterable<Map.Entry<String, String>> headers) {
        return false;
    }

    @Override
    public TrafficMeter meter() {
        return TrafficMeter.NONE;
    }
}
