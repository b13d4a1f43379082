// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Passes connections that another node relays to the plugins of this node, as if its own listeners
 * had accepted them. The caller must have authenticated that node. Thread-safe.
 */
public final class RelayIntake {
    private static final AttributeKey<ReadBuffers> BUFFERS =
            AttributeKey.valueOf(RelayIntake.class, "buffers");
    private static final AttributeKey<RelayHeader> HEADER =
            AttributeKey.valueOf(RelayIntake.class, "header");

    private final Listeners listeners;
    private final boolean anonymous;

    /**
     * Creates an intake.
     *
     * @param anonymous true if this node admits clients without credentials, and so only local ones
     */
    public RelayIntake(Listeners listeners, boolean anonymous) {
        this.listeners = listeners;
        this.anonymous = anonymous;
    }

    /** Prepares a channel that may turn out to be relayed. Must be called before its first read. */
    public static void prepare(Channel channel) {
        channel.attr(BUFFERS).set(ReadBuffers.of(channel));
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
    }

    /**
     * Lets a {@linkplain #prepare prepared} channel read in large pieces, because it carries a
     * node's own requests. A relayed one does so once its client has logged in. Must be called on
     * the channel's event loop.
     */
    public static void keepForNode(Channel channel) {
        channel.attr(BUFFERS).get().established();
    }

    /** Returns the header of a relayed channel, or null if a client has connected directly. */
    static @Nullable RelayHeader header(Channel channel) {
        return channel.hasAttr(HEADER) ? channel.attr(HEADER).get() : null;
    }

    /**
     * Returns the digest of the admin token of the node that relays a connection. The result is
     * empty unless that node's admin plugin has handed the connection over.
     */
    public static byte[] adminTokenDigest(Channel channel) {
        RelayHeader header = header(channel);
        return header == null ? new byte[0] : header.adminTokenDigest().clone();
    }

    /** A relayed connection that this node will serve. */
    public static final class Admission {
        private final RelayHeader header;
        private final List<Claim> claims;

        private Admission(RelayHeader header, List<Claim> claims) {
            this.header = header;
            this.claims = claims;
        }

        /** Returns the id of the node that relays it. */
        public int relayNodeId() {
            return header.nodeId();
        }

        /**
         * Hands a {@linkplain #prepare prepared} channel over. Must be called on its event loop,
         * with no write pending and no handler in its pipeline but a {@link TunnelTls}.
         */
        public void serve(Channel channel) {
            channel.attr(HEADER).set(header);
            PeerAddress.proxied(channel, header.client());
            channel.pipeline().addFirst(LingeringClose.INSTANCE);
            Claim first = claims.getFirst();
            var choice =
                    new ProtocolChoice(
                            claims,
                            channel.attr(BUFFERS).get(),
                            header.encrypted(),
                            first.expect(channel));
            channel.pipeline().addLast(choice);
            if (claims.size() == 1) { // The protocol may speak first.
                ChannelHandlerContext context = channel.pipeline().context(choice);
                choice.move(context, first);
            }
        }
    }

    /**
     * Decides on a connection by its header.
     *
     * @throws RefusedException with the reason {@code NOT_READY} if no plugin serves the listener
     *     yet
     */
    public Admission admit(byte[] encodedHeader) {
        RelayHeader header;
        try {
            header = RelayHeader.decode(encodedHeader);
        } catch (IOException | CertificateException invalid) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "its header cannot be read: run the same release on every node");
        }
        if (anonymous && !header.reached().getAddress().isLoopbackAddress()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "it admits clients without credentials, and therefore none from other machines:"
                            + " set 'security.anonymous: false' on every node");
        }
        List<Claim> claims = new ArrayList<>();
        for (var endpoint : header.listeners()) {
            Claim claim = listeners.newestClaim(endpoint.listener());
            if (claim != null) {
                requireSameProtection(claim, header);
                claims.add(claim);
            }
        }
        if (claims.isEmpty()) {
            throw new RefusedException(
                    Reason.NOT_READY,
                    "it does not serve the listener '"
                            + header.listeners().getFirst().listener()
                            + "'");
        }
        claims.sort(Comparator.comparing(Claim::takesAll));
        return new Admission(header, claims);
    }

    private static void requireSameProtection(Claim claim, RelayHeader header) {
        ListenerSettings settings = claim.settings();
        if ((settings.tls() != null && !header.encrypted())
                || (settings.requiresClientCertificate() && header.certificate() == null)) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "its listener '%s' requires TLS or a client certificate: give listeners.%1$s.tls the same requirements on every node"
                            .formatted(claim.name()));
        }
    }
}
