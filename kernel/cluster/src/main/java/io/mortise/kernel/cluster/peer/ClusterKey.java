// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import io.mortise.kernel.listener.PemParser;
import io.mortise.kernel.runtime.WholeFile;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.PemText;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The private key and self-signed certificate that all nodes of a cluster share. While the key is
 * replaced, the file has two, and this node presents the first. A peer is trusted if it presents
 * exactly one of the certificates, for which TLS makes it prove that it holds the key. Host names
 * and validity dates are not checked. Immutable.
 */
public final class ClusterKey {
    private static final String ALGORITHM = "EC";
    private static final Pattern PRIVATE_KEY = Pattern.compile("-----BEGIN (EC )?PRIVATE KEY-----");
    private static final int FINGERPRINT_BYTES = 8;

    private final PrivateKey key;
    private final List<X509Certificate> certificates;

    private ClusterKey(PrivateKey key, List<X509Certificate> certificates) {
        this.key = key;
        this.certificates = certificates;
    }

    /**
     * Reads a PEM file that {@code mortise cluster key} wrote.
     *
     * @throws RefusedException if the file is missing, unreadable or invalid
     */
    public static ClusterKey load(Path file) {
        try {
            String pem = new String(WholeFile.read(file), StandardCharsets.UTF_8);
            X509Certificate[] all = PemParser.certificates(pem);
            X509Certificate certificate = all[0];
            // A certificate without a key may be an issuer's, which must not be trusted.
            int keys =
                    (int)
                            PRIVATE_KEY
                                    .matcher(PemText.withoutCommentedBlocks(pem))
                                    .results()
                                    .count();
            if (!certificate.getPublicKey().getAlgorithm().equals(ALGORITHM)) {
                throw refusal("the file " + file + " does not hold an elliptic-curve key");
            }
            return new ClusterKey(
                    PemParser.key(pem, certificate, "its certificate"),
                    Stream.of(all).limit(keys).toList());
        } catch (IOException unreadable) {
            throw refusal(String.valueOf(unreadable.getMessage()));
        } catch (IllegalArgumentException invalid) {
            throw refusal("the file " + file + " " + invalid.getMessage());
        }
    }

    private static RefusedException refusal(String cause) {
        return new RefusedException(
                Reason.INVALID_CONFIG,
                "cluster.key: "
                        + cause
                        + ". Copy the file from another node, and let the broker's user read it."
                        + " For a new cluster, create it once with 'mortise cluster key'");
    }

    /** Returns an {@link X509ExtendedKeyManager} for both clients and servers. */
    public KeyManager keyManager() {
        return new SingleCredential();
    }

    /** Returns an {@link X509ExtendedTrustManager} that trusts only this file's certificates. */
    public TrustManager trustManager() {
        return new PinnedTrust();
    }

    /** Returns the beginning of each certificate's SHA-256, the presented one first. */
    public List<String> fingerprints() {
        return certificates.stream().map(ClusterKey::fingerprint).toList();
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()),
                            0,
                            FINGERPRINT_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    SSLContext newContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(
                    new KeyManager[] {keyManager()}, new TrustManager[] {trustManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM does not support TLS 1.3", e);
        }
    }

    /** Offers the key whichever issuers the peer asks for, so that the peer detects a mismatch. */
    private final class SingleCredential extends X509ExtendedKeyManager {
        private static @Nullable String alias(String... keyTypes) {
            return Arrays.asList(keyTypes).contains(ALGORITHM) ? "cluster" : null;
        }

        private static String @Nullable [] aliases(String keyType) {
            String alias = alias(keyType);
            return alias == null ? null : new String[] {alias};
        }

        @Override
        public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
            return aliases(keyType);
        }

        @Override
        public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
            return aliases(keyType);
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] keyTypes, Principal[] issuers, Socket socket) {
            return alias(keyTypes);
        }

        @Override
        public @Nullable String chooseServerAlias(
                String keyType, Principal[] issuers, Socket socket) {
            return alias(keyType);
        }

        @Override
        public @Nullable String chooseEngineClientAlias(
                String[] keyTypes, Principal[] issuers, SSLEngine engine) {
            return alias(keyTypes);
        }

        @Override
        public @Nullable String chooseEngineServerAlias(
                String keyType, Principal[] issuers, SSLEngine engine) {
            return alias(keyType);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[] {certificates.getFirst()};
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return key;
        }
    }

    /** JSSE would wrap a plain {@code X509TrustManager} in one that checks the host name. */
    private final class PinnedTrust extends X509ExtendedTrustManager {
        private void check(X509Certificate[] chain) throws CertificateException {
            if (chain.length == 0 || !certificates.contains(chain[0])) {
                throw new CertificateException("the peer has a different cluster.key");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
                throws CertificateException {
            check(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
                throws CertificateException {
            check(chain);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return certificates.toArray(X509Certificate[]::new);
        }
    }
}
