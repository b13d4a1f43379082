// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import java.util.List;

/**
 * The tenant, users and rules of one seed.
 *
 * @param isolated whether the tenant is created with {@code PUT /tenants}
 */
record Scenario(long seed, String tenant, boolean isolated, List<User> users, List<Rule> rules) {}
