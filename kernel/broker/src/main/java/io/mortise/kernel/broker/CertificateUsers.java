// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.config.ListenerConfig.Login;
import io.mortise.spi.security.CertificateLogin;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * Derives the identity of a client from its certificate, as a listener's {@code tls.login} says.
 */
record CertificateUsers(Login settings) implements Function<X509Certificate, CertificateLogin> {
    // The tags of GeneralName (RFC 5280, 4.2.1.6).
    private static final int EMAIL_TAG = 1;
    private static final int DNS_TAG = 2;
    private static final int URI_TAG = 6;

    @Override
    public CertificateLogin apply(X509Certificate certificate) {
        return new CertificateLogin(settings.tenant(), user(certificate), settings.groups());
    }

    /** Returns an empty string unless the certificate has exactly one such name. */
    private String user(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        try {
            List<?> names =
                    switch (settings.user()) {
                        case CN -> commonNames(subject);
                        case SUBJECT -> List.of(subject);
                        case DNS -> alternativeNames(certificate, DNS_TAG);
                        case EMAIL -> alternativeNames(certificate, EMAIL_TAG);
                        case URI -> alternativeNames(certificate, URI_TAG);
                    };
            return names.size() == 1 && names.getFirst() instanceof String name ? name : "";
        } catch (NamingException | CertificateParsingException malformed) {
            return "";
        }
    }

    private static List<?> commonNames(String subject) throws NamingException {
        List<Object> names = new ArrayList<>();
        for (Rdn part : new LdapName(subject).getRdns()) {
            Attribute values = part.toAttributes().get("CN");
            if (values != null) {
                names.addAll(Collections.list(values.getAll()));
            }
        }
        return names;
    }

    private static List<?> alternativeNames(X509Certificate certificate, int tag)
            throws CertificateParsingException {
        Collection<List<?>> all = certificate.getSubjectAlternativeNames();
        return all == null
                ? List.of()
                : all.stream().filter(it -> it.get(0).equals(tag)).map(it -> it.get(1)).toList();
    }
}
