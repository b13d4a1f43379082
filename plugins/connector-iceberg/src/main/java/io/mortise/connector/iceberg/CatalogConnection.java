// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static java.util.Objects.requireNonNull;

import io.mortise.drivers.DriverCertificates;
import io.mortise.drivers.DriverCleanup;
import io.mortise.lake.Clients;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Settings;

import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.SessionCatalog.SessionContext;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.jdbc.JdbcClientPool;
import org.apache.iceberg.jdbc.UncheckedSQLException;
import org.apache.iceberg.rest.RESTSessionCatalog;
import org.postgresql.Driver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

import java.io.Closeable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The connections to the catalog and the bucket, through which the table is opened once. */
final class CatalogConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CatalogConnection.class);
    private static final int MAX_METADATA_BYTES = 64 << 20;
    private static final String UNDEFINED_TABLE = "42P01";
    private static final Map<String, String> NEW_TABLE =
            Map.of(
                    TableProperties.FORMAT_VERSION, "2",
                    TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true",
                    TableProperties.MAX_SNAPSHOT_AGE_MS, Long.toString(TimeUnit.DAYS.toMillis(1)),
                    TableCommitter.EXPIRE_SNAPSHOTS, "true");

    private final Settings settings;
    private final TableIdentifier name;
    private final S3Client client;
    private final FileIO files;
    private Closeable connections = () -> {};

    CatalogConnection(Settings settings) {
        this.settings = settings;
        name = TableIdentifier.parse(settings.text(IcebergSink.TABLE));
        client =
                Clients.open(
                        settings,
                        Duration.ofMillis(settings.integer(Clients.TIMEOUT)),
                        MAX_METADATA_BYTES);
        files = new BucketFiles(client, settings);
    }

    /** Checks the bucket, the catalog and an existing table, and changes nothing. */
    void check(Schema columns) throws RetriableException {
        try {
            TableSchema.missingColumns(connect(false).loadTable(name), columns);
        } catch (NoSuchTableException | NoSuchNamespaceException missing) {
            // A task will create it.
        } catch (UncheckedSQLException e) {
            if (!(e.getCause() instanceof SQLException cause
                    && UNDEFINED_TABLE.equals(cause.getSQLState()))) {
                throw e;
            }
        }
    }

    /** Returns the table, after creating it or adding its missing columns. */
    Table open(Schema columns) throws RetriableException {
        Catalog catalog = connect(true);
        try {
            Table table = catalog.loadTable(name);
            TableSchema.extend(table, columns);
            return table;
        } catch (NoSuchTableException | NoSuchNamespaceException missing) {
            if (catalog instanceof SupportsNamespaces namespaces
                    && !namespaces.namespaceExists(name.namespace())) {
                namespaces.createNamespace(name.namespace());
            }
            return catalog.buildTable(name, columns).withProperties(NEW_TABLE).create();
        }
    }

    Catalog connect(boolean createCatalogTables) throws RetriableException {
        Clients.findBucket(client, settings.text("bucket"));
        return CatalogSettings.isJdbc(settings) ? jdbc(createCatalogTables) : rest();
    }

    private Catalog rest() {
        var catalog =
                new RESTSessionCatalog(
                        it ->
                                BoundedRestClient.create(
                                        it, settings.integer(Clients.TIMEOUT), MAX_METADATA_BYTES),
                        (_, _) -> files);
        connections = catalog;
        catalog.initialize("rest", CatalogSettings.restProperties(settings));
        return catalog.asCatalog(SessionContext.createEmpty());
    }

    private Catalog jdbc(boolean createCatalogTables) {
        String url = settings.text(CatalogSettings.ADDRESS);
        DriverCertificates.checkUrl(url);
        var driver = new Driver();
        DriverCleanup.deregisterJdbcDrivers(); // A driver registers itself when loaded.
        var pool =
                new JdbcClientPool(1, url, Map.of()) {
                    @Override
                    protected Connection newClient() {
                        try {
                            return requireNonNull(
                                    driver.connect(
                                            url, CatalogSettings.driverProperties(settings)));
                        } catch (SQLException e) {
                            throw new UncheckedSQLException(e, "cannot connect to the catalog");
                        }
                    }
                };
        connections = pool;
        var catalog = new JdbcCatalog(_ -> files, _ -> pool, createCatalogTables);
        catalog.initialize(
                textOr(CatalogSettings.NAME, "default"),
                Map.of(
                        "uri",
                        url,
                        "warehouse",
                        textOr(CatalogSettings.WAREHOUSE, "s3://" + settings.text("bucket"))));
        return catalog;
    }

    private String textOr(String setting, String otherwise) {
        return settings.has(setting) ? settings.text(setting) : otherwise;
    }

    /** Returns the exception for a retriable failure, or throws if an operator must intervene. */
    static RetriableException translated(RuntimeException failure) {
        if (failure instanceof RefusedException) {
            throw failure;
        }
        if (failure instanceof SdkException storage) {
            return Clients.translated("a file of the table", storage);
        }
        Throwable cause = failure.getCause();
        String message =
                "Iceberg: "
                        + failure.getMessage()
                        + (cause == null ? "" : ": " + cause.getMessage());
        if (failure instanceof BadRequestException || failure instanceof ForbiddenException) {
            throw new RefusedException(Reason.INVALID_CONFIG, message);
        }
        return new RetriableException(message, failure);
    }

    @Override
    public void close() {
        try (client) {
            connections.close();
        } catch (IOException | RuntimeException e) {
            LOG.debug("Cannot close the catalog of {}", name, e);
        }
    }
}
