// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import org.junit.jupiter.api.Tag;

/** Logins through auth-jdbc and PostgreSQL. */
@Tag("system")
class PostgresLoginsTest extends JdbcLoginsSuite {
    @Override
    UserDatabase.Kind kind() {
        return UserDatabase.Kind.POSTGRESQL;
    }
}
