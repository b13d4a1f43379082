// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.RDN;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads a user's name, tenant and groups from the directory.
 *
 * @param tenant the tenant of all users, unless {@code tenantAttribute} is set
 * @param groupBase the subtree whose groups count, or null if users have no groups
 * @param groupFilter finds a user's groups, or null if its attribute {@code memberOf} lists them
 */
record IdentityReader(
        String nameAttribute,
        TenantId tenant,
        @Nullable String tenantAttribute,
        @Nullable DN groupBase,
        @Nullable FilterTemplate groupFilter) {
    private static final String MEMBER_OF = "memberOf";

    /** Returns the attributes that the other methods need in a user's entry. */
    String[] attributes() {
        String memberOf = groupBase != null && groupFilter == null ? MEMBER_OF : null;
        return Stream.of(nameAttribute, tenantAttribute, memberOf)
                .filter(Objects::nonNull)
                .toArray(String[]::new);
    }

    /** Returns the user under the name that the directory has, however the client spelled it. */
    Principal principal(Entry user) throws LDAPException, InvalidUserException {
        return new Principal(tenant(user), name(user), false);
    }

    /** Of several names, only the one in the DN counts, so that a user has one identity. */
    private String name(Entry user) throws LDAPException, InvalidUserException {
        String[] names = user.getAttributeValues(nameAttribute);
        RDN rdn = user.getRDN();
        if (names != null && names.length > 1 && rdn != null) {
            for (String name : names) {
                if (rdn.hasAttributeValue(nameAttribute, name)) {
                    return name;
                }
            }
        }
        return singleValue(user, nameAttribute);
    }

    /**
     * A missing attribute has no fallback, because the default tenant is the most privileged one.
     */
    private TenantId tenant(Entry user) throws InvalidUserException {
        try {
            return tenantAttribute == null
                    ? tenant
                    : new TenantId(singleValue(user, tenantAttribute));
        } catch (IllegalArgumentException _) {
            throw new InvalidUserException(
                    "the user's '" + tenantAttribute + "' is not a valid tenant name");
        }
    }

    private static String singleValue(Entry user, String attribute) throws InvalidUserException {
        String[] values = user.getAttributeValues(attribute);
        if (values == null || values.length != 1) {
            throw new InvalidUserException(
                    "the user must have exactly one value of '" + attribute + "'");
        }
        return values[0];
    }

    /**
     * Returns the user's groups, each named by the first value in its DN. Invalid names are
     * omitted, because no rule can name them. An incomplete list is refused, because a rule may
     * deny something to a missing group.
     */
    Set<String> groups(Session session, Entry user, String name)
            throws LDAPException, InvalidUserException {
        if (groupBase == null) {
            return Set.of();
        }
        List<String> dns =
                groupFilter == null
                        ? memberOf(user)
                        : search(session, groupBase, groupFilter.fill(name, user.getDN()));
        Set<String> groups = new HashSet<>();
        for (String text : dns) {
            var dn = new DN(text);
            if (!dn.isNullDN() && dn.isDescendantOf(groupBase, true)) {
                groups.add(dn.getRDN().getAttributeValues()[0]);
            }
        }
        // A search fails if its base is missing, but memberOf would just have no value below it.
        if (groups.isEmpty()
                && groupFilter == null
                && session.read(groupBase, SearchRequest.NO_ATTRIBUTES) == null) {
            throw new LDAPException(
                    ResultCode.NO_SUCH_OBJECT, "cannot read groupBase " + groupBase);
        }
        groups.removeIf(it -> !GroupNames.isValid(it));
        if (groups.size() > GroupNames.MAX_GROUPS) {
            throw tooManyGroups();
        }
        return groups;
    }

    private static List<String> memberOf(Entry user) throws InvalidUserException {
        // Active Directory returns part of a long list as "memberOf;range=0-1499".
        if (user.getAttributesWithOptions(MEMBER_OF, null).stream()
                .anyMatch(Attribute::hasOptions)) {
            throw tooManyGroups();
        }
        String[] dns = user.getAttributeValues(MEMBER_OF);
        return dns == null ? List.of() : List.of(dns);
    }

    private static List<String> search(Session session, DN base, Filter filter)
            throws LDAPException, InvalidUserException {
        List<SearchResultEntry> found =
                session.search(base, filter, GroupNames.MAX_GROUPS, SearchRequest.NO_ATTRIBUTES);
        if (found == null) {
            throw tooManyGroups();
        }
        return found.stream().map(Entry::getDN).toList();
    }

    private static InvalidUserException tooManyGroups() {
        return new InvalidUserException(
                "the user is in more than "
                        + GroupNames.MAX_GROUPS
                        + " groups, or in more than the directory returns");
    }
}
