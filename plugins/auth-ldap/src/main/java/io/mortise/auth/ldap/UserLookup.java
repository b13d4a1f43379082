// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import static java.util.Objects.requireNonNullElse;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/** Finds the entry of a user by its name. */
sealed interface UserLookup {
    /**
     * Returns the user's entry, or null if the directory has none.
     *
     * @throws LDAPException also if the entry that should contain the users is missing or hidden.
     *     Otherwise a wrong setting or an empty replica would make every user unknown
     * @throws InvalidUserException if several entries have this name
     */
    @Nullable Entry find(Session session, String name, String... attributes)
            throws LDAPException, InvalidUserException;

    /** Searches a subtree. */
    record BySearch(DN base, FilterTemplate filter) implements UserLookup {
        @Override
        public @Nullable Entry find(Session session, String name, String... attributes)
                throws LDAPException, InvalidUserException {
            List<SearchResultEntry> found =
                    session.search(base, filter.fill(name, ""), 2, attributes);
            if (found == null || found.size() > 1) {
                throw new InvalidUserException(
                        "several entries of the directory have this user name");
            }
            return found.isEmpty() ? null : found.getFirst();
        }
    }

    /** Reads the entry whose DN is a template with the name in place of {@code {user}}. */
    record ByTemplate(DN template) implements UserLookup {
        @Override
        public @Nullable Entry find(Session session, String name, String... attributes)
                throws LDAPException {
            Entry entry = session.read(dn(name), attributes);
            if (entry == null) {
                DN base = base();
                if (session.read(base, SearchRequest.NO_ATTRIBUTES) == null) {
                    throw new LDAPException(ResultCode.NO_SUCH_OBJECT, "cannot read " + base);
                }
            }
            return entry;
        }

        /** Returns the DN of a user. The name becomes part of a value, and is never parsed. */
        DN dn(String name) {
            return new DN(Stream.of(template.getRDNs()).map(it -> fill(it, name)).toList());
        }

        private static RDN fill(RDN rdn, String name) {
            return new RDN(
                    rdn.getAttributeNames(),
                    Stream.of(rdn.getAttributeValues())
                            .map(it -> it.replace(FilterTemplate.USER, name))
                            .toArray(String[]::new));
        }

        /** Returns the part of the template that all users have in common. */
        private DN base() {
            DN base = template;
            while (base.toString().contains(FilterTemplate.USER)) {
                base = requireNonNullElse(base.getParent(), DN.NULL_DN);
            }
            return base;
        }
    }
}
