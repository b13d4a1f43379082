// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.connector.s3.MinioServer;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SinkRun;

import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Commits through a REST catalog whose responses are lost, wrong or late. */
@Tag("deep")
final class RestCatalogTest {
    private static final TableIdentifier TABLE = TableIdentifier.of("shop", "orders");

    private long records;

    @Test
    void everyRowExistsOnceWhateverTheCatalogAnswers() throws Exception {
        try (var minio = new MinioServer();
                var postgres = new PostgresServer();
                var store =
                        new CatalogConnection(
                                Tables.withDefaults(
                                        settings(
                                                minio,
                                                postgres.url(),
                                                Map.of("catalog.user", postgres.user()))))) {
            Catalog catalog = store.connect(true);
            try (var server = new RestCatalogServer(catalog, TABLE);
                    var harness =
                            new SinkHarness(
                                    new IcebergSink(),
                                    "lake",
                                    settings(
                                            minio,
                                            server.url(),
                                            Map.of("catalog.oauth.credential", "shop:secret")),
                                    "orders")) {
                loseResponses(server, harness);
                stopTheBucket(minio, harness);
                takeOverDuringACommit(server, harness, catalog);
            }
            assertThat(Tables.rows(catalog.loadTable(TABLE).newScan())).isEqualTo(records);
        }
    }

    private void loseResponses(RestCatalogServer server, SinkHarness harness) throws Exception {
        try (SinkRun run = harness.task()) {
            run.start();
            server.interceptNextCommit(
                    apply -> {
                        apply.call();
                        throw new IOException("lost");
                    });
            failOnce(harness, run);

            // A conflict is what a client sees if a proxy repeats its successful request.
            server.interceptNextCommit(
                    apply -> {
                        apply.call();
                        throw new CommitFailedException("repeated");
                    });
            harness.append(0, records++, null, new byte[1]);
            run.finish();

            server.expireToken();
            failOnce(harness, run);
        }
    }

    private void stopTheBucket(MinioServer minio, SinkHarness harness) throws Exception {
        try (SinkRun run = harness.task()) {
            run.start();
            minio.stop();
            harness.append(0, records++, null, new byte[1]);
            assertThatThrownBy(() -> run.put(1)).isInstanceOf(RetriableException.class);
            run.stop();
            minio.startAgain();
            run.finish();
        }
    }

    private void failOnce(SinkHarness harness, SinkRun run) throws Exception {
        harness.append(0, records++, null, new byte[1]);
        assertThatThrownBy(() -> run.put(1)).isInstanceOf(RetriableException.class);
        run.stop();
        run.start();
        run.finish();
    }

    private void takeOverDuringACommit(
            RestCatalogServer server, SinkHarness harness, Catalog catalog) throws Exception {
        try (SinkRun older = harness.task();
                SinkRun newer = harness.task()) {
            older.start();
            harness.append(0, records++, null, null);
            server.interceptNextCommit(
                    apply -> {
                        Table table = catalog.loadTable(TABLE);
                        long epoch =
                                Checkpoint.read(table.properties(), "mortise.checkpoint.lake")
                                        .epoch();
                        var _ = new TableCommitter(table, "lake", epoch + 1);
                        return apply.call();
                    });
            assertThatThrownBy(() -> older.put(1)).hasMessageContaining("a newer task");
            newer.finish();
        }
    }

    private static Map<String, String> settings(
            MinioServer minio, String uri, Map<String, String> login) {
        Map<String, String> settings = new HashMap<>(minio.settings());
        settings.putAll(
                Map.of("catalog.uri", uri, "table", TABLE.toString(), "commit.interval.ms", "0"));
        settings.putAll(login);
        return settings;
    }
}
