// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.spi.storage.StorageEngineProvider;
import io.mortise.spi.testing.tck.LogStorageTck;
import io.mortise.tests.outside.postgres.PostgresStorageProvider;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import java.util.Map;

/** The guide's engine on a real PostgreSQL passes the storage kit. */
@Tag("system")
class PostgresEngineTest extends LogStorageTck {
    private static PostgresServer postgres;

    @BeforeAll
    static void startPostgres() throws Exception {
        postgres = new PostgresServer();
    }

    @AfterAll
    static void stopPostgres() throws Exception {
        postgres.close();
    }

    @Override
    protected StorageEngineProvider provider() {
        return new PostgresStorageProvider();
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("url", postgres.url(), "user", postgres.user());
    }

    @Override
    protected boolean keepsOwnFiles() {
        return true;
    }
}
