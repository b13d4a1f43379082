// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.s3.DuckDb;
import io.mortise.connector.s3.MinioServer;
import io.mortise.connector.testing.TlsCheck;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.ValueSample;

import org.apache.iceberg.DataFile;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The kit's rules, with a JDBC catalog in PostgreSQL and files in MinIO, which DuckDB reads. */
@Tag("deep")
class IcebergSinkKitTest extends SinkConnectorTck {
    private static final AtomicInteger TABLES = new AtomicInteger();
    private static MinioServer minio;
    private static PostgresServer postgres;

    private final String table = "kit.t" + TABLES.incrementAndGet();

    @TempDir private Path folder;

    @BeforeAll
    static void start() throws Exception {
        minio = new MinioServer();
        postgres = new PostgresServer();
    }

    @AfterAll
    static void end() throws Exception {
        try {
            minio.close();
        } finally {
            postgres.close();
        }
    }

    @Test
    void commentedAuthorityOfTheCatalogIsRefused() throws Exception {
        try (var tls = new TlsCheck(0)) {
            Path commented = tls.commentedCertificate();
            Map<String, String> settings = new HashMap<>(settings());
            settings.put(
                    "catalog.uri",
                    postgres.url() + "?sslmode=verify-full&sslrootcert=" + commented);
            try (var harness = new SinkHarness(connector(), "c", settings, "t")) {
                assertThatThrownBy(harness::test)
                        .isInstanceOf(RefusedException.class)
                        .hasMessageContaining(commented + " has a commented-out PEM block");
            }
        }
    }

    @Override
    protected SinkConnector connector() {
        return new IcebergSink();
    }

    @Override
    protected Map<String, String> settings() {
        Map<String, String> settings = new HashMap<>(minio.settings());
        settings.putAll(
                Map.of(
                        "catalog.uri",
                        postgres.url(),
                        "catalog.user",
                        postgres.user(),
                        "table",
                        table,
                        "columns",
                        "id:long, text:string, amount:decimal(38,10)",
                        "commit.interval.ms",
                        "0"));
        return settings;
    }

    @Override
    protected Collection<Long> arrived() throws Exception {
        return query("SELECT id FROM $file WHERE id IS NOT NULL").stream()
                .map(Long::valueOf)
                .toList();
    }

    @Override
    protected SampleReader sampleReader() {
        return number -> {
            String sql = "SELECT %1$s FROM $file WHERE %1$s IS NOT NULL AND id = " + number;
            return new ValueSample(
                    query(sql.formatted("text")).stream().findFirst().orElse(null),
                    query(sql.formatted("amount")).stream()
                            .findFirst()
                            .map(BigDecimal::new)
                            .orElse(null));
        };
    }

    @Override
    protected Savepoints savepoints() {
        return () -> {
            String where = " WHERE table_namespace || '.' || table_name = '" + table + "'";
            String location =
                    postgres.rows("SELECT metadata_location FROM iceberg_tables" + where)
                            .getFirst();
            return () ->
                    postgres.execute(
                            "UPDATE iceberg_tables SET metadata_location = '"
                                    + location
                                    + "'"
                                    + where);
        };
    }

    @Override
    protected void away() throws Exception {
        postgres.stop();
    }

    @Override
    protected void back() throws Exception {
        postgres.start();
    }

    private List<String> query(String sql) throws Exception {
        List<String> rows = new ArrayList<>();
        try (var catalog = new CatalogConnection(Tables.withDefaults(settings()))) {
            Table loaded = catalog.connect(false).loadTable(TableIdentifier.parse(table));
            for (DataFile file : Tables.files(loaded.newScan())) {
                try (var in = loaded.io().newInputFile(file.location()).newStream()) {
                    rows.addAll(DuckDb.query(folder, in.readAllBytes(), sql));
                }
            }
        }
        return rows;
    }
}
