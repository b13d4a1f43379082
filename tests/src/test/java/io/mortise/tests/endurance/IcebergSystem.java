// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.testing.OtherSystem;
import io.mortise.connector.testing.TestTools;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An Iceberg catalog in PostgreSQL with its files in MinIO, which pyiceberg reads. */
public final class IcebergSystem implements OtherSystem {
    private static final String KEY = "mortise-test";

    private final Path python = TestTools.file(TestTools.servers().resolve("pyiceberg/bin/python"));
    private final PostgresServer catalog = new PostgresServer();
    private final OtherSystem minio;

    public IcebergSystem(Path folder) throws Exception {
        minio = Server.MINIO.start(folder);
    }

    @Override
    public int port() {
        return catalog.port();
    }

    public String catalogUri() {
        return catalog.url();
    }

    @Override
    public Map<String, String> sinkSettings() {
        return Map.of(
                "catalog.user",
                catalog.user(),
                "endpoint",
                endpoint(),
                "bucket",
                "records",
                "access.key.id",
                KEY,
                "secret.access.key",
                KEY);
    }

    @Override
    public List<String> read(String place) throws Exception {
        return python(
                """
                from pyiceberg.catalog import load_catalog
                catalog, name = load_catalog("default"), "routes.%s"
                if catalog.table_exists(name):
                    for text in catalog.load_table(name).scan().to_arrow()["text"]:
                        print(text)
                """
                        .formatted(place));
    }

    /** Runs a script for which this is the catalog {@code default}, and returns what it prints. */
    public List<String> python(String script) throws Exception {
        var builder =
                new ProcessBuilder(
                                "timeout", "120", python.toString(), "-W", "ignore", "-c", script)
                        .redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        Map.of(
                        "URI",
                        catalog.url()
                                .replace(
                                        "jdbc:postgresql://",
                                        "postgresql+psycopg2://" + catalog.user() + "@"),
                        "S3__ENDPOINT",
                        endpoint(),
                        "S3__REGION",
                        "us-east-1",
                        "S3__ACCESS_KEY_ID",
                        KEY,
                        "S3__SECRET_ACCESS_KEY",
                        KEY)
                .forEach(
                        (name, value) ->
                                environment.put("PYICEBERG_CATALOG__DEFAULT__" + name, value));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }

    private String endpoint() {
        return "http://127.0.0.1:" + minio.port();
    }

    @Override
    public void close() throws Exception {
        try (catalog) {
            minio.close();
        }
    }
}
