// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.kernel.traffic.ConnectionMeter;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.protocol.AdmittedClient;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.protocol.TrafficMeter;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Principal;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;

import javax.net.ssl.SSLPeerUnverifiedException;

/** The {@code Connection} that is passed to a plugin. Used on the channel's event loop. */
final class AcceptedConnection implements Connection {
    private static final AttributeKey<AcceptedConnection> KEY =
            AttributeKey.valueOf(AcceptedConnection.class, "connection");

    private final Arrival arrival;
    private final Channel channel;
    private final InetSocketAddress remote;
    private final long sinceMillis;
    private final ConnectionMeter meter;
    private volatile Claim claim;
    private volatile String name = "";
    private volatile @Nullable Principal principal;

    /** See {@link ConnectionFailures}. */
    private int round = ConnectionFailures.NO_ROUND;

    AcceptedConnection(Claim claim, Arrival arrival, InetSocketAddress remote, long sinceMillis) {
        this.claim = claim;
        this.arrival = arrival;
        this.channel = arrival.channel();
        this.remote = remote;
        this.sinceMillis = sinceMillis;
        this.meter =
                new ConnectionMeter(claim.plugin().loops().traffic(channel.eventLoop()), remote);
        channel.attr(KEY).set(this);
    }

    /** Returns the channel's connection, or null if the channel has not been passed to a plugin. */
    static @Nullable AcceptedConnection of(Channel channel) {
        return channel.attr(KEY).get();
    }

    /** Returns a snapshot of this connection for client listings. */
    Client client(String pluginId) {
        Principal known = principal;
        return new Client(
                channel.id().asLongText(),
                name,
                pluginId,
                listener(),
                NetUtil.toSocketAddressString(remote),
                known,
                encrypted(),
                sinceMillis,
                new ChannelControl(channel));
    }

    @Override
    public void identified(String clientName, @Nullable Principal clientPrincipal) {
        name = clientName;
        principal = clientPrincipal;
        meter.identify(
                clientName, clientPrincipal == null ? TenantId.DEFAULT : clientPrincipal.tenant());
    }

    @Override
    public TrafficMeter meter() {
        return meter;
    }

    @Override
    public AdmittedClient admit(String clientName, Admission admission) {
        AdmittedClient client =
                claim.plugin()
                        .admissions()
                        .admit(this, admission, new ChannelControl(channel)::close);
        identified(clientName, admission.principal());
        established();
        return client;
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public InetSocketAddress remote() {
        return remote;
    }

    @Override
    public String listener() {
        return arrival.listener();
    }

    @Override
    public boolean encrypted() {
        return arrival.encrypted();
    }

    @Override
    public boolean greeted() {
        RelayHeader relayed = RelayIntake.header(channel);
        return relayed == null
                ? Entrance.hasGreeted(channel)
                : relayed.encrypted()
                        && relayed.listeners().size() == 1
                        && claim.greeting().length > 0;
    }

    @Override
    public @Nullable X509Certificate certificate() {
        RelayHeader relayed = RelayIntake.header(channel);
        return relayed == null ? certificate(channel) : relayed.certificate();
    }

    @Override
    public @Nullable CertificateLogin certificateLogin() {
        // Only the port whose authorities verified the certificate may interpret it. That is not
        // the claim's port if an HTTP listener has handed the connection over.
        Port port = claim.name().equals(listener()) ? claim.port() : null;
        ListenerSettings.Tls tls = port == null ? null : port.settings().tls();
        if (tls == null || tls.login() == null) {
            return null;
        }
        X509Certificate certificate = certificate();
        return certificate == null ? null : tls.login().apply(certificate);
    }

    @Override
    public @Nullable Endpoint relayEndpoint() {
        RelayHeader relayed = RelayIntake.header(channel);
        return relayed == null ? null : relayed.endpoint(listener());
    }

    @Override
    public @Nullable Principal forwardedPrincipal() {
        RelayHeader relayed = RelayIntake.header(channel);
        return relayed == null ? null : relayed.principal();
    }

    @Override
    public int relayNodeId() {
        RelayHeader relayed = RelayIntake.header(channel);
        return relayed == null ? -1 : relayed.nodeId();
    }

    @Override
    public boolean supportsSendFile() {
        return !encrypted()
                && channel.pipeline().get(TunnelTls.class) == null
                && channel.pipeline().get(WebSocketFrames.class) == null;
    }

    /** Returns the certificate of a channel's TLS peer, or null if there is none. */
    static @Nullable X509Certificate certificate(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls == null
                    ? null
                    : (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    @Override
    public void established() {
        arrival.pending().done();
        arrival.buffers().established();
        if (round == ConnectionFailures.NO_ROUND) {
            round = claim.plugin().failures().established();
        }
    }

    @Override
    public void reportInternalError(Throwable cause) {
        claim.plugin().failures().failed(round, cause.toString());
        round = ConnectionFailures.PAST_ROUND;
    }

    @Override
    public void extendFirstFrameTimeout() {
        arrival.pending().extend();
    }

    @Override
    public boolean upgradeToWebSocket(String target, Iterable<Map.Entry<String, String>> headers) {
        return new WebSocketHandOver(claim, this).run(target, headers);
    }

    Claim claim() {
        return claim;
    }

    /** Records that the next version of the plugin serves this connection. */
    void adoptedBy(Claim successor) {
        claim = successor;
        round = ConnectionFailures.NO_ROUND;
        successor.plugin().failures().adopted();
    }

    Arrival arrival() {
        return arrival;
    }

    /**
     * Detaches this connection from its channel, which is handed over to another plugin or a relay.
     */
    void leave() {
        arrival.pending().done();
        channel.attr(KEY).set(null);
        claim.plugin().disown(channel);
    }

    @Override
    public ClientOrigin origin() {
        return new ClientOrigin(listener(), certificate());
    }
}
