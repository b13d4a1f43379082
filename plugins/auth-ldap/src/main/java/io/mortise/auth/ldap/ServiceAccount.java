// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

/**
 * The account with which the broker reads users and groups.
 *
 * @param name a DN, or another name that the server accepts in a simple bind
 */
record ServiceAccount(String name, String password) {
    @Override
    public String toString() {
        return name;
    }
}
