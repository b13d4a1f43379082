// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import io.mortise.tests.tenants.Account;

import java.util.List;

/**
 * A generated user.
 *
 * @param id a short name that is unique in the scenario, for the user's own queues and addresses
 * @param account the login. A visitor's account belongs to the tenant {@code default}
 */
record User(String id, Account account, List<String> groups) {
    String name() {
        return account.name();
    }

    /**
     * Returns true for a user of {@code default} who may enter the scenario's tenant. Only such
     * users can manage connectors, and only AMQP and the HTTP API let them select a tenant.
     */
    boolean isVisitor() {
        return account.tenant().equals("default");
    }
}
