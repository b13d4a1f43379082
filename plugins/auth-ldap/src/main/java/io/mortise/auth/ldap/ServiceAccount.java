// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import com.unboundid.ldap.sdk.DN;

/** The account with which the broker reads users and groups. */
record ServiceAccount(DN dn, String password) {
    @Override
    public String toString() {
        return dn.toString();
    }
}
