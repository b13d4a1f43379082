// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Principal;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;

/** An accepted client connection. Methods must be called on the connection's event loop. */
@ProviderType
public interface Connection {
    Channel channel();

    /**
     * Returns the client's address. This is the socket's peer, or the address that a trusted proxy
     * gave in its PROXY header.
     */
    InetSocketAddress remote();

    /**
     * Returns the name of the listener that accepted the connection. This is either the name in the
     * {@link ListenerSpec} or that of an additional listener for the same protocol.
     */
    String listener();

    /** Returns true if the connection uses TLS. */
    boolean encrypted();

    /** Returns true if the client was sent the {@link ConnectionAcceptor#greetingBeforeTls}. */
    boolean greeted();

    /**
     * Returns the certificate that the client presented in the TLS handshake, or null if it
     * presented none. The certificate is signed by an authority that the listener trusts. It is
     * available once the client's first bytes have arrived.
     */
    @Nullable X509Certificate certificate();

    /**
     * Returns the identity in the client's certificate, or null if the client presented none or the
     * listener has no {@code tls.login}. The protocol passes it to {@code Security.identify}. It is
     * available once the client's first bytes have arrived.
     */
    @Nullable CertificateLogin certificateLogin();

    /** Returns the listener and the certificate, to be passed to {@code Security.authenticate}. */
    ClientOrigin origin();

    /**
     * Returns the address that the node which the client reached advertises for this listener, if
     * that is another node of the cluster and relays the connection. Otherwise returns null. On a
     * relayed connection, the channel's own addresses are those of the link between the nodes.
     */
    Broker.@Nullable Endpoint relayEndpoint();

    /**
     * Returns the id of the node that relays this connection. That is this node if the client was
     * waiting here during its election. Returns -1 for a direct connection.
     */
    int relayNodeId();

    /**
     * Returns the principal that was authenticated elsewhere, such as by a broker node that
     * {@linkplain StatelessProtocolContext#forward forwards} this connection. Otherwise returns
     * null.
     */
    @Nullable Principal forwardedPrincipal();

    /**
     * Returns true if a file region that is written to the channel is sent without being copied.
     */
    boolean supportsSendFile();

    /**
     * Sets the identity under which the client appears in client lists. Each call replaces the
     * previous identity.
     *
     * @param name the name that the client gave for itself, such as a client id or a connection
     *     name; may be empty
     * @param principal the client's principal, or null if it is not known yet
     */
    void identified(String name, @Nullable Principal principal);

    /**
     * Admits an authenticated client until the connection closes. The kernel counts it against its
     * tenant's quota of connections, and calls {@link #identified} and {@link #established}. When
     * the admission expires or its user is revoked, the kernel calls {@link
     * ConnectedClient#disconnect}, or closes the channel if it has no such handler. The channel is
     * closed after 2 s at the latest.
     *
     * <p>Authenticate with the connection's event loop as the executor, and call this method in the
     * callback, so that no revocation is missed. Do not call {@link
     * io.mortise.spi.broker.Quotas#connect} as well. A further call for the same principal replaces
     * the name and the expiry, and returns the same object.
     *
     * @param name as for {@link #identified}
     * @throws RefusedException with {@code QUOTA_EXCEEDED} if the tenant has reached its quota of
     *     connections, with {@code NOT_AUTHORIZED} if the connection was admitted for another
     *     principal, or with {@code NOT_AUTHENTICATED} if it has closed or its admission has ended
     */
    AdmittedClient admit(String name, Admission admission);

    /**
     * Reports that the first complete frame was valid or, for a protocol with authentication, that
     * the client is authenticated. This cancels the first-frame timeout and allows the read buffers
     * to grow.
     */
    void established();

    /**
     * Reports that the plugin fails this connection because of an error in its own code, not
     * because of the client or the network. While that happens to all new connections, the kernel
     * raises an alarm, or reverts an upgrade that is in progress. It neither logs the error nor
     * closes the connection.
     */
    void reportInternalError(Throwable cause);

    /**
     * Restarts the first-frame timeout. Call it when reading resumes after the plugin made a client
     * wait in the middle of a frame.
     */
    void extendFirstFrameTimeout();

    /**
     * Offers the kernel a GET request for a WebSocket upgrade that an HTTP plugin has received. If
     * the listener serves MQTT over WebSocket at that path, the kernel removes the plugin's
     * handlers, sends the response, and either passes the connection to the MQTT plugin or closes
     * it. Call this only after all earlier requests have been answered.
     *
     * @param target the path and query, as in the request line
     * @param headers the request headers, borrowed for the duration of the call
     * @return true if the kernel took over the connection, which the plugin must then neither use
     *     nor close; false if the call had no effect
     */
    boolean upgradeToWebSocket(String target, Iterable<Map.Entry<String, String>> headers);

    /** Returns the meter of the connection's messages. May be called on any thread. */
    TrafficMeter meter();
}
