// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.PemText;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** The setting with which a connector trusts a private certificate authority. */
public final class TrustedCertificates {
    /** The setting, to be included in {@link Connector#settings}. */
    public static final Setting SETTING =
            Setting.text(
                            "connection.ca.certificate",
                            "The certificates to trust for TLS, as PEM; default: the JDK's.")
                    .in("Connection");

    private TrustedCertificates() {}

    /** Returns true if the settings replace the JDK's trusted certificates. */
    public static boolean isSet(Settings settings) {
        return settings.has(SETTING.name());
    }

    /**
     * Validates the setting.
     *
     * @param tls whether the connector's address selects TLS
     */
    public static List<SettingFault> faults(Settings settings, boolean tls) {
        if (!isSet(settings)) {
            return List.of();
        }
        if (!tls) {
            return List.of(new SettingFault(SETTING.name(), "needs an address with TLS"));
        }
        try {
            trustManagers(settings);
            return List.of();
        } catch (RefusedException e) {
            return List.of(new SettingFault(SETTING.name(), e.refusal().message()));
        }
    }

    /**
     * Returns a TLS context that uses the {@link #trustManagers}. The caller must verify host
     * names.
     */
    public static SSLContext context(Settings settings) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trustManagers(settings), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("TLS is not available", e);
        }
    }

    /**
     * Returns trust managers that accept only the configured certificates.
     *
     * @throws RefusedException if the setting is missing or malformed
     */
    public static TrustManager[] trustManagers(Settings settings) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            String text = PemText.withoutCommentedBlocks(settings.text(SETTING.name()));
            var pem = new ByteArrayInputStream(text.getBytes(UTF_8));
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
            if (store.size() == 0) {
                throw new GeneralSecurityException("no certificate was found");
            }
            var factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "must be certificates as PEM text, from BEGIN CERTIFICATE to END CERTIFICATE: "
                            + e.getMessage());
        }
    }
}
