// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.AuthenticatorProvider;

import java.time.Duration;

/** The entry point of the plugin {@code auth-jdbc}. */
public final class JdbcAuth implements AuthenticatorProvider {
    /** Opens no connection, so that the plugin also starts while the database is down. */
    @Override
    public Authenticator open(AuthenticatorContext context) {
        var settings = new JdbcSettings(context.config());
        Endpoint endpoint = settings.endpoint();
        Duration timeout = settings.timeout();
        int maxConnections = settings.maxConnections();
        Query login = settings.query();
        Query poll = settings.pollQuery();
        var passwords = new PasswordChecker(settings.passwordHash(), timeout);
        var warnings = new Warnings(context.clock());
        var rows = new RowReader(settings.columns(), warnings);
        // The driver is leased last, so that an invalid setting leaves nothing to release.
        var pool =
                new ConnectionPool(
                        endpoint, settings.leaseDriver(), maxConnections, timeout, context);
        var users = new UserTable(pool, rows, login, poll);
        return new JdbcAuthenticator(users, passwords, warnings, 2 * maxConnections);
    }
}
