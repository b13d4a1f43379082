// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import com.mysql.cj.jdbc.Driver;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.testing.MySqlServer;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("system")
class MySqlSourceTest extends BinlogSourceKit {
    @BeforeAll
    static void startServer() throws Exception {
        use(Database.MYSQL, new Driver(), MySqlServer.mysql());
    }
}
