// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Authentication by a simple bind to an LDAP directory (RFC 4513), which also supplies groups and
 * tenants.
 */
@NullMarked
package io.mortise.auth.ldap;

import org.jspecify.annotations.NullMarked;
