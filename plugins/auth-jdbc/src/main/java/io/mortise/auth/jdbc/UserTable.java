// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static java.util.Objects.requireNonNull;

import io.mortise.auth.jdbc.Query.Placeholder;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs the configured queries, and tells an outage from an invalid value. Thread-safe. */
final class UserTable implements AutoCloseable {
    /** The errors of MySQL and MariaDB for text that a column's character set cannot hold. */
    private static final Set<Integer> CHARACTER_SET_ERRORS = Set.of(1267, 1270, 1271, 3854, 3988);

    private final ConnectionPool pool;
    private final RowReader reader;
    private final Query login;
    private final @Nullable Query poll;

    UserTable(ConnectionPool pool, RowReader reader, Query login, @Nullable Query poll) {
        this.pool = pool;
        this.reader = reader;
        this.login = login;
        this.poll = poll;
    }

    RowReader reader() {
        return reader;
    }

    Query loginQuery() {
        return login;
    }

    boolean canPoll() {
        return poll != null;
    }

    /**
     * Returns the row for a login, or null if there is none.
     *
     * @param values has a value for each placeholder that the query uses
     * @throws IOException if the answer is unknown. The message can be logged
     */
    @Nullable Row findForLogin(Map<Placeholder, String> values)
            throws IOException, InvalidRowException {
        try {
            return single(pool.run(connection -> select(connection, login, values, true)));
        } catch (SQLException e) {
            if (rejectsValue(e, values)) {
                throw new InvalidRowException("the database rejects a value (" + codes(e) + ")");
            }
            throw failure(login, e);
        }
    }

    /**
     * Returns the row of a connected user, without its password, or null if there is none.
     *
     * @throws IOException if the answer is unknown. The message can be logged
     */
    @Nullable Row findByName(String name) throws IOException, InvalidRowException {
        Query query = requireNonNull(poll);
        Map<Placeholder, String> values = Map.of(Placeholder.USERNAME, name);
        try {
            return single(pool.run(connection -> select(connection, query, values, false)));
        } catch (SQLException e) {
            throw failure(query, e);
        }
    }

    private List<Row> select(
            Connection connection,
            Query query,
            Map<Placeholder, String> values,
            boolean withPassword)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query.sql())) {
            statement.setMaxRows(2);
            statement.setQueryTimeout((int) pool.timeout().toSeconds());
            for (int i = 0; i < query.parameters().size(); i++) {
                statement.setString(i + 1, requireNonNull(values.get(query.parameters().get(i))));
            }
            try (ResultSet result = statement.executeQuery()) {
                return reader.read(result, withPassword);
            }
        }
    }

    private static @Nullable Row single(List<Row> rows) throws InvalidRowException {
        if (rows.size() > 1) {
            throw new InvalidRowException("the query returns several rows");
        }
        return rows.isEmpty() ? null : rows.getFirst();
    }

    /**
     * Returns true if a client can cause the error with a value that does not fit its column
     * (SQLSTATE class 22). As an outage, it would let any client raise the alarm.
     */
    private static boolean rejectsValue(SQLException error, Map<Placeholder, String> values) {
        boolean ascii = String.join("", values.values()).chars().allMatch(it -> it < 0x80);
        return String.valueOf(error.getSQLState()).startsWith("22")
                || (!ascii && CHARACTER_SET_ERRORS.contains(error.getErrorCode()));
    }

    /**
     * The server's message may quote parameters and stored values. It is kept only for errors of
     * the connection, of syntax or rights, and for cancellations; and never if a parameter is a
     * password. The exception has no cause for the same reason.
     */
    private static IOException failure(Query query, SQLException error) {
        String state = String.valueOf(error.getSQLState());
        boolean safe =
                !query.uses(Placeholder.PASSWORD)
                        && List.of("08", "3D", "42", "57", "70").stream()
                                .anyMatch(state::startsWith);
        String message = String.valueOf(error.getMessage()).lines().findFirst().orElse("");
        return new IOException(
                "the query failed (" + codes(error) + ")" + (safe ? ": " + message : ""));
    }

    private static String codes(SQLException error) {
        return "SQLSTATE " + error.getSQLState() + ", code " + error.getErrorCode();
    }

    @Override
    public void close() {
        pool.close();
    }
}
