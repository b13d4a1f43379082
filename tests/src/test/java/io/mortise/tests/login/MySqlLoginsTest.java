// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import org.junit.jupiter.api.Tag;

/** Logins through auth-jdbc and MySQL, whose driver is in a folder. */
@Tag("system")
class MySqlLoginsTest extends JdbcLoginsSuite {
    @Override
    UserDatabase.Kind kind() {
        return UserDatabase.Kind.MYSQL;
    }
}
