// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.drivers.DriverCertificates;
import io.mortise.drivers.Drivers;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.UUID;

/** A database connection with auto-commit disabled. Not thread-safe. */
public final class Database implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Database.class);

    private final Drivers.Lease lease;
    private final Dialect dialect;
    private final Connection connection;

    /** The advisory lock of a sink task, or null if this connection has none. */
    private @Nullable Long taskLock;

    private Database(Drivers.Lease lease, Dialect dialect, Connection connection) {
        this.lease = lease;
        this.dialect = dialect;
        this.connection = connection;
    }

    /**
     * Opens a connection.
     *
     * @param url a JDBC URL that {@link Dialect#of} supports
     */
    public static Database open(Drivers drivers, String url, String user, String password)
            throws SQLException {
        Dialect dialect = Dialect.of(url);
        if (dialect == null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG, "connection.url does not name a supported database");
        }
        Drivers.Lease lease = drivers.lease(dialect.driver());
        Connection connection = null;
        try {
            connection = connect(lease, dialect, url, user, password);
            dialect.prepare(connection);
            connection.setAutoCommit(false);
            return new Database(lease, dialect, connection);
        } catch (SQLException | RuntimeException e) {
            try (lease) {
                if (connection != null) {
                    connection.close();
                }
            }
            throw e;
        }
    }

    private static Connection connect(
            Drivers.Lease lease, Dialect dialect, String url, String user, String password)
            throws SQLException {
        DriverCertificates.checkUrl(url);
        Properties properties = new Properties();
        if (!user.isEmpty()) {
            properties.setProperty("user", user);
        }
        if (!password.isEmpty()) {
            properties.setProperty("password", password);
        }
        dialect.configure(properties);
        Connection connection = lease.driver().connect(dialect.url(url), properties);
        if (connection == null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "connection.url is not accepted by the JDBC driver for "
                            + dialect.driver().database()
                            + "; check the URL's syntax");
        }
        return connection;
    }

    public Connection connection() {
        return connection;
    }

    public Dialect dialect() {
        return dialect;
    }

    /**
     * Ends the session of a sink task's predecessor, whose node may hang inside a transaction and
     * would then keep its row locks. The session is found by an advisory lock that is derived from
     * the task's name. If the database does not allow this, the task waits for such row locks
     * instead. Ends the transaction.
     */
    public void takeOver(String task) throws SQLException {
        String name = connection.getCatalog() + "/" + connection.getSchema() + "/" + task;
        long lock = UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).getMostSignificantBits() >>> 1;
        try {
            dialect.markTransaction(connection, lock);
            taskLock = lock;
            dialect.takeOver(connection, lock);
            connection.commit();
        } catch (SQLException e) {
            if (dialect.retriable(e)) {
                throw e;
            }
            connection.rollback();
            LOG.warn(
                    "Connector {} cannot end the database sessions of earlier tasks, and may have"
                            + " to wait for their locks: {}",
                    task,
                    text(e));
        }
    }

    /**
     * Lets a successor {@link #takeOver take over} from the current transaction. Precedes its
     * writes.
     */
    public void markTransaction() throws SQLException {
        if (taskLock != null) {
            dialect.markTransaction(connection, taskLock);
        }
    }

    /** Returns the definition of a table, or null if it does not exist. Commits the transaction. */
    public @Nullable Table describe(String table) throws SQLException {
        Table found = dialect.describe(connection, table);
        connection.commit();
        return found;
    }

    /**
     * Returns the result columns of a query. Commits the transaction.
     *
     * @param from the query in parentheses with an alias, as in a FROM clause
     */
    public List<Column> describeQuery(String from) throws SQLException {
        List<Column> columns = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet none = statement.executeQuery("SELECT * FROM " + from + " WHERE 1 = 0")) {
            ResultSetMetaData result = none.getMetaData();
            for (int i = 1; i <= result.getColumnCount(); i++) {
                columns.add(dialect.ofResult(result, i));
            }
        }
        connection.commit();
        return columns;
    }

    /**
     * Translates an SQL failure into the exception that the broker expects.
     *
     * @param what the start of the message, such as "cannot write"
     * @return the exception to throw if a retry may succeed
     * @throws RefusedException if the failure is not retriable
     */
    public static RetriableException translated(Dialect dialect, String what, SQLException e) {
        if (dialect.retriable(e)) {
            return new RetriableException(what + ": " + text(e), e);
        }
        throw new RefusedException(Reason.INVALID_CONFIG, what + ": " + text(e));
    }

    /** Returns the SQLSTATE and message of a failure as a single line. */
    public static String text(SQLException failure) {
        SQLException cause =
                failure.getNextException() == null ? failure : failure.getNextException();
        String message = String.valueOf(cause.getMessage()).strip().replaceAll("\\s*\\n\\s*", " ");
        // PostgreSQL's driver reports an exceeded limit first, and chains the resulting I/O error.
        if (String.valueOf(failure.getMessage()).contains("maxResultBuffer")) {
            message = failure.getMessage();
        }
        for (Throwable inner = failure.getCause(); inner != null; inner = inner.getCause()) {
            // The drivers of MySQL and MariaDB report an exceeded limit as a broken connection.
            if (inner instanceof MySqlMessageLimit.ExceededException
                    || inner.getClass().getSimpleName().equals("MaxAllowedPacketException")) {
                message = inner.getMessage();
            }
        }
        return "SQLSTATE " + cause.getSQLState() + ": " + message;
    }

    @Override
    public void close() throws SQLException {
        try (lease) {
            connection.close();
        }
    }
}
