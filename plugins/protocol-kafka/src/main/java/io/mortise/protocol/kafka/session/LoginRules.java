// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.session;

import io.mortise.protocol.kafka.sasl.SaslMechanisms;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Security;

import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.security.cert.X509Certificate;

/** The authentication settings of the plugin. Immutable. */
public final class LoginRules {
    private static final String MAX_REAUTH = "connections.max.reauth.ms";
    private static final String MAPPING_RULES = "ssl.principal.mapping.rules";

    private final Security security;
    private final SaslMechanisms mechanisms;
    private final long maxSessionMillis;
    private final SslPrincipalMapper subjects;

    /**
     * Reads the plugin's settings.
     *
     * @throws RefusedException if a setting is invalid
     */
    public LoginRules(ProtocolContext context) {
        this.security = context.broker().security();
        this.mechanisms = new SaslMechanisms(security, context.random());
        long reauth = context.config().integer(MAX_REAUTH);
        if (reauth < 0) {
            throw invalid(MAX_REAUTH + " is " + reauth + "; it must be 0 (never) or greater");
        }
        this.maxSessionMillis = reauth == 0 ? Admission.UNLIMITED : reauth;
        try {
            this.subjects = SslPrincipalMapper.fromRules(context.config().text(MAPPING_RULES));
        } catch (IllegalArgumentException e) {
            throw invalid(MAPPING_RULES + ": " + e.getMessage());
        }
    }

    private static RefusedException invalid(String why) {
        return new RefusedException(Reason.INVALID_CONFIG, "plugins.protocol-kafka." + why);
    }

    Security security() {
        return security;
    }

    SaslMechanisms mechanisms() {
        return mechanisms;
    }

    /** Limits the lifetime of a SASL login to {@code connections.max.reauth.ms}. */
    Admission limited(Admission admission) {
        return new Admission(
                admission.principal(), Math.min(admission.lifeMillis(), maxSessionMillis));
    }

    /** Returns the user name for a certificate, or null if no mapping rule matches its subject. */
    @Nullable String user(X509Certificate certificate) {
        try {
            return subjects.getName(certificate.getSubjectX500Principal().getName());
        } catch (IOException noMatchingRule) {
            return null;
        }
    }
}
