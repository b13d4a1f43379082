// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import com.unboundid.ldap.sdk.ExtendedResult;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;

import java.net.URI;

import javax.net.ssl.SSLSocketFactory;

/**
 * One server of the directory, and how to connect to it.
 *
 * @param startTls whether a connection to an {@code ldap} URL must be upgraded to TLS
 */
record Server(URI url, boolean startTls, SSLSocketFactory tls, int timeoutMillis) {
    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    static boolean isLdaps(URI url) {
        return "ldaps".equals(url.getScheme());
    }

    /** Returns a new connection, which is not bound. */
    LDAPConnection connect() throws LDAPException {
        boolean ldaps = isLdaps(url);
        int port = url.getPort() > 0 ? url.getPort() : ldaps ? 636 : 389;
        String host = url.getHost().replaceAll("[\\[\\]]", "");
        var connection = new LDAPConnection(ldaps ? tls : null, options(), host, port);
        if (startTls && !ldaps) {
            upgrade(connection);
        }
        return connection;
    }

    private void upgrade(LDAPConnection connection) throws LDAPException {
        try {
            ExtendedResult result =
                    connection.processExtendedOperation(new StartTLSExtendedRequest(tls));
            if (!result.getResultCode().equals(ResultCode.SUCCESS)) {
                throw new LDAPException(result);
            }
        } catch (LDAPException e) {
            connection.closeWithoutUnbind();
            throw new LDAPException(e.getResultCode(), "StartTLS failed: " + e.getMessage(), e);
        }
    }

    private LDAPConnectionOptions options() {
        var options = new LDAPConnectionOptions();
        options.setUseSynchronousMode(true); // needs no reader thread
        options.setConnectTimeoutMillis(timeoutMillis);
        options.setResponseTimeoutMillis(timeoutMillis);
        options.setMaxMessageSize(MAX_MESSAGE_BYTES);
        options.setFollowReferrals(false); // would send passwords to other servers
        options.setAllowConcurrentSocketFactoryUse(true);
        options.setUseLinger(false, 0);
        return options;
    }
}
