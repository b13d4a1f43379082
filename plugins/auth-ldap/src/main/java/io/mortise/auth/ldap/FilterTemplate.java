// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A search filter with placeholders, whose values are escaped (RFC 4515, section 3). */
record FilterTemplate(String text) {
    static final String USER = "{user}";
    static final String USER_DN = "{dn}";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(user|dn)}");

    /** Replaces the placeholders in one pass, so that one within a value stays text. */
    Filter fill(String user, String dn) throws LDAPException {
        return Filter.create(
                PLACEHOLDER
                        .matcher(text)
                        .replaceAll(it -> escape(it.group().equals(USER) ? user : dn)));
    }

    private static String escape(String value) {
        return Matcher.quoteReplacement(Filter.encodeValue(value));
    }
}
