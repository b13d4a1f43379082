// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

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

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.Map;

/** A base for a fake {@link Connection} without TLS, relays or supervision. */
public interface ConnectionStub extends Connection {
    @Override
    default boolean greeted() {
        return false;
    }

    @Override
    default @Nullable X509Certificate certificate() {
        return null;
    }

    @Override
    default @Nullable CertificateLogin certificateLogin() {
        return null;
    }

    @Override
    default ClientOrigin origin() {
        return new ClientOrigin(listener(), certificate());
    }

    @Override
    default Broker.@Nullable Endpoint relayEndpoint() {
        return null;
    }

    @Override
    default int relayNodeId() {
        return -1;
    }

    @Override
    default @Nullable Principal forwardedPrincipal() {
        return null;
    }

    @Override
    default boolean supportsSendFile() {
        return !encrypted();
    }

    @Override
    default void identified(String name, @Nullable Principal principal) {}

    @Override
    default AdmittedClient admit(String name, Admission admission) {
        throw new RefusedException(Reason.UNSUPPORTED, "this connection cannot admit a client");
    }

    @Override
    default void reportInternalError(Throwable cause) {}

    @Override
    default void extendFirstFrameTimeout() {}

    @Override
    default boolean upgradeToWebSocket(String target, Iterable<Map.Entry<String, String>> headers) {
        return false;
    }

    @Override
    default TrafficMeter meter() {
        return TrafficMeter.NONE;
    }
}
