// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.outside.postgres;

import io.mortise.spi.plugin.PluginConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The engine's only connection. The appends of a round share one transaction. Any failure drops the
 * connection with that transaction, and the next call connects again. Thread-safe.
 */
final class Database {
    /** Statements that run without interruption by other threads. */
    interface Work<T> {
        T run(Sql sql) throws SQLException, IOException;
    }

    /** Reads one row of a result. */
    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Runs statements on the open connection. */
    record Sql(Connection connection) {
        boolean execute(String text, Object... parameters) throws SQLException {
            try (PreparedStatement statement = prepare(text, parameters)) {
                return statement.execute();
            }
        }

        <T> List<T> query(RowReader<T> reader, String text, Object... parameters)
                throws SQLException {
            try (PreparedStatement statement = prepare(text, parameters);
                    ResultSet rows = statement.executeQuery()) {
                List<T> result = new ArrayList<>();
                while (rows.next()) {
                    result.add(reader.read(rows));
                }
                return result;
            }
        }

        private PreparedStatement prepare(String text, Object... parameters) throws SQLException {
            PreparedStatement statement = connection.prepareStatement(text);
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return statement;
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final String url;
    private final Properties properties = new Properties();
    private @Nullable Connection connection;

    /** The store whose lock each connection takes, or 0. */
    private long store;

    /** The number of connections that were lost. A log is valid for one value. */
    private long failures;

    private boolean hasAppends;
    private boolean lostAppends;
    private boolean closed;

    Database(PluginConfig config) {
        url = config.text("url");
        properties.setProperty("user", config.text("user"));
        String password = config.optional("password");
        if (password != null) {
            properties.setProperty("password", password);
        }
        properties.setProperty("socketTimeout", "30");
        properties.setProperty("options", "-c synchronous_commit=on -c lock_timeout=5s");
    }

    /**
     * Excludes other connections from a store. The lock also makes a new connection wait for a lost
     * one whose commit is still in progress.
     */
    void own(long id) throws IOException {
        commit(
                sql -> {
                    store = id;
                    return sql.execute("SELECT pg_advisory_lock(?)", id);
                });
    }

    /** Returns the number of lost connections. Call it within a {@link Work}. */
    long failures() {
        return failures;
    }

    /** Runs work that the next {@link #commitRound} commits. */
    <T> T append(Work<T> work) throws IOException {
        return run(
                sql -> {
                    T result = work.run(sql);
                    hasAppends = true;
                    return result;
                },
                false);
    }

    /** Runs work that changes nothing. It sees the appends of the current round. */
    <T> T read(Work<T> work) throws IOException {
        return run(work, false);
    }

    /** Runs work and commits it, with the appends before it. */
    <T> T commit(Work<T> work) throws IOException {
        return run(work, true);
    }

    /** Commits the appends of a round, and throws if a call from another thread has lost them. */
    void commitRound() throws IOException {
        lock.lock();
        try {
            if (lostAppends) {
                throw new IOException("the connection to PostgreSQL was lost during the round");
            }
            if (hasAppends) {
                commit(_ -> true);
            }
        } finally {
            lostAppends = false;
            lock.unlock();
        }
    }

    private <T> T run(Work<T> work, boolean commits) throws IOException {
        lock.lock();
        try {
            Connection open = connect();
            T result = work.run(new Sql(open));
            if (commits || !hasAppends) {
                open.commit();
                hasAppends = false;
            }
            return result;
        } catch (SQLException failed) {
            drop();
            throw new IOException("PostgreSQL: " + failed.getMessage(), failed);
        } finally {
            lock.unlock();
        }
    }

    private Connection connect() throws SQLException, IOException {
        if (closed) {
            throw new IOException("the engine is closed");
        }
        Connection open = connection;
        if (open == null) {
            open = DriverManager.getConnection(url, properties);
            connection = open;
            open.setAutoCommit(false);
            if (store != 0) {
                new Sql(open).execute("SELECT pg_advisory_lock(?)", store);
            }
        }
        return open;
    }

    private void drop() {
        failures++;
        lostAppends |= hasAppends;
        hasAppends = false;
        try (Connection _ = connection) {
            connection = null;
        } catch (SQLException _) {
            // The server rolls back when it notices.
        }
    }

    /** Closes the connection for good, without a commit. */
    void disconnect() {
        lock.lock();
        try {
            closed = true;
            drop();
        } finally {
            lock.unlock();
        }
    }
}
