// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.Endpoint;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * What a passive node knows about a client whose connection it relays.
 *
 * @param nodeId the id of the relaying node
 * @param listeners the listeners of the port that the client reached, as that node advertises them
 * @param client the client's address, from a PROXY header if there was one
 * @param reached the address of the socket that the client reached
 * @param encrypted true if the relaying node has terminated TLS
 * @param certificate the client's verified certificate, or null if it presented none
 * @param adminTokenDigest the digest of the relaying node's admin token on a connection that its
 *     admin plugin has handed over; otherwise empty
 * @param principal the user that a broker node has authenticated, or null
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
record RelayHeader(
        int nodeId,
        List<Endpoint> listeners,
        InetSocketAddress client,
        InetSocketAddress reached,
        boolean encrypted,
        @Nullable X509Certificate certificate,
        byte[] adminTokenDigest,
        @Nullable Principal principal) {
    /** The node id is sent as the host of a listener with this name. */
    private static final String NODE_ID = "$node";

    /** So is a principal, as {@code tenant/name}, with port 1 if it is anonymous. */
    private static final String PRINCIPAL = "$principal";

    /**
     * Returns the relaying node's endpoint of a listener, or null if the port is not that
     * listener's.
     */
    @Nullable Endpoint endpoint(String listener) {
        return listeners.stream()
                .filter(it -> it.listener().equals(listener))
                .findFirst()
                .orElse(null);
    }

    byte[] encode() throws IOException, CertificateException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        List<Endpoint> entries = new ArrayList<>(listeners);
        if (principal != null) {
            entries.add(
                    new Endpoint(
                            PRINCIPAL,
                            principal.tenant().name() + "/" + principal.name(),
                            principal.anonymous() ? 1 : 0));
        }
        entries.add(new Endpoint(NODE_ID, Integer.toString(nodeId), 0));
        out.writeShort(entries.size());
        for (Endpoint endpoint : entries) {
            out.writeUTF(endpoint.listener());
            out.writeUTF(endpoint.host());
            out.writeShort(endpoint.port());
        }
        write(out, client);
        write(out, reached);
        out.writeBoolean(encrypted);
        out.writeByte(adminTokenDigest.length);
        out.write(adminTokenDigest);
        out.write(certificate == null ? new byte[0] : certificate.getEncoded());
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, InetSocketAddress address) throws IOException {
        byte[] host = address.getAddress().getAddress();
        out.writeByte(host.length);
        out.write(host);
        out.writeShort(address.getPort());
    }

    static RelayHeader decode(byte[] bytes) throws IOException, CertificateException {
        var in = new DataInputStream(new ByteArrayInputStream(bytes));
        List<Endpoint> listeners = new ArrayList<>();
        for (int i = in.readUnsignedShort(); i > 0; i--) {
            listeners.add(new Endpoint(in.readUTF(), in.readUTF(), in.readUnsignedShort()));
        }
        if (listeners.size() < 2 || !listeners.getLast().listener().equals(NODE_ID)) {
            throw new IOException("the header names no listener or no node");
        }
        int nodeId = parseNodeId(listeners.removeLast().host());
        Principal principal =
                listeners.size() > 1 && listeners.getLast().listener().equals(PRINCIPAL)
                        ? parsePrincipal(listeners.removeLast())
                        : null;
        InetSocketAddress client = readAddress(in);
        InetSocketAddress reached = readAddress(in);
        boolean encrypted = in.readBoolean();
        byte[] adminTokenDigest = in.readNBytes(in.readUnsignedByte());
        X509Certificate certificate =
                in.available() == 0
                        ? null
                        : (X509Certificate)
                                CertificateFactory.getInstance("X.509").generateCertificate(in);
        return new RelayHeader(
                nodeId,
                listeners,
                client,
                reached,
                encrypted,
                certificate,
                adminTokenDigest,
                principal);
    }

    private static Principal parsePrincipal(Endpoint entry) {
        String[] parts = entry.host().split("/", 2);
        return new Principal(new TenantId(parts[0]), parts[1], entry.port() == 1);
    }

    private static int parseNodeId(String text) throws IOException {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException invalid) {
            throw new IOException("invalid node id", invalid);
        }
    }

    private static InetSocketAddress readAddress(DataInputStream in) throws IOException {
        InetAddress host = InetAddress.getByAddress(in.readNBytes(in.readUnsignedByte()));
        return new InetSocketAddress(host, in.readUnsignedShort());
    }
}
