// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.TenantId;

import java.util.Set;

/**
 * The identity that a listener with {@code tls.login} derives from a trusted client certificate.
 *
 * @param user the user name, or an empty string if the certificate lacks the configured field or
 *     has it more than once
 * @param groups the groups that the listener gives its users
 */
public record CertificateLogin(TenantId tenant, String user, Set<String> groups) {
    public CertificateLogin {
        groups = GroupNames.copyOf(groups);
    }
}
