// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPSearchException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.SimpleBindRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/**
 * One connection to a server, and the identity to which it is bound. Used by one thread at a time.
 */
final class Session implements AutoCloseable {
    /** The results with which servers refuse a wrong password, or a locked or disabled account. */
    private static final Set<ResultCode> REFUSALS =
            Set.of(
                    ResultCode.INVALID_CREDENTIALS,
                    ResultCode.INAPPROPRIATE_AUTHENTICATION,
                    ResultCode.INSUFFICIENT_ACCESS_RIGHTS,
                    ResultCode.UNWILLING_TO_PERFORM,
                    ResultCode.CONSTRAINT_VIOLATION,
                    ResultCode.INVALID_DN_SYNTAX,
                    ResultCode.NO_SUCH_OBJECT);

    private final LDAPConnection connection;
    private final @Nullable ServiceAccount account;
    private boolean boundAsReader;

    Session(LDAPConnection connection, @Nullable ServiceAccount account) {
        this.connection = connection;
        this.account = account;
        this.boundAsReader = account == null;
    }

    /** Makes further searches run as the service account, or anonymously if there is none. */
    void bindAsReader() throws LDAPException {
        if (boundAsReader) {
            return;
        }
        try {
            connection.bind(
                    account == null
                            ? new SimpleBindRequest()
                            : new SimpleBindRequest(account.name(), account.password()));
        } catch (LDAPException e) {
            String reader = account == null ? "anonymous" : account.name();
            throw new LDAPException(
                    e.getResultCode(), "cannot bind as " + reader + ": " + e.getMessage(), e);
        }
        boundAsReader = true;
    }

    /** Returns true if the password is the user's. Further searches then run as that user. */
    boolean bindAsUser(DN user, byte[] password) throws LDAPException {
        // A server may accept an empty password as an anonymous bind (RFC 4513, section 5.1.2).
        if (password.length == 0) {
            return false;
        }
        boundAsReader = false;
        try {
            connection.bind(new SimpleBindRequest(user, password));
            return true;
        } catch (LDAPException e) {
            if (REFUSALS.contains(e.getResultCode())) {
                return false;
            }
            throw e;
        }
    }

    /** Returns an entry, or null if it does not exist. */
    @Nullable Entry read(DN dn, String... attributes) throws LDAPException {
        try {
            return connection.getEntry(dn.toString(), attributes);
        } catch (LDAPException e) {
            if (e.getResultCode().equals(ResultCode.INVALID_DN_SYNTAX)) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Searches a subtree. Returns null if more entries match than the limit or the server allows.
     */
    @Nullable List<SearchResultEntry> search(
            DN base, Filter filter, int limit, String... attributes) throws LDAPException {
        var request = new SearchRequest(base, SearchScope.SUB, filter, attributes);
        request.setSizeLimit(limit);
        try {
            return connection.search(request).getSearchEntries();
        } catch (LDAPSearchException e) {
            if (e.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED)) {
                return null;
            }
            throw new LDAPException(
                    e.getResultCode(), "cannot search below " + base + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
