// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import io.mortise.drivers.DriverKind;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Properties;
import java.util.regex.Pattern;

/** A database, and the account and driver properties with which connections to it are opened. */
record Endpoint(DriverKind kind, String url, @Nullable String user, @Nullable String password) {
    /** A secret in a URL, as in {@code ?sslpassword=SECRET}. */
    private static final Pattern SECRET = Pattern.compile("(?i)password\\d?=([^&]+)");

    /**
     * Opens a connection. Its socket waits a second longer than {@code timeout}, so that a slow
     * query is first cancelled in the server. Otherwise it would keep a connection slot there.
     */
    Connection connect(Driver driver, Duration timeout) throws SQLException {
        Duration socketTimeout = timeout.plusSeconds(1);
        Connection connection = driver.connect(url, properties(timeout, socketTimeout));
        if (connection == null) {
            throw new SQLException("the driver for " + kind.database() + " rejects the URL");
        }
        try {
            // The URL could disable both. A lasting transaction would not see changed rows.
            connection.setNetworkTimeout(Runnable::run, (int) socketTimeout.toMillis());
            connection.setAutoCommit(true);
            return connection;
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
    }

    private Properties properties(Duration timeout, Duration socketTimeout) {
        var properties = new Properties();
        if (user != null) {
            properties.setProperty("user", user);
        }
        if (password != null) {
            properties.setProperty("password", password);
        }
        if (kind == DriverKind.POSTGRESQL) {
            properties.setProperty("connectTimeout", Long.toString(timeout.toSeconds()));
            properties.setProperty("socketTimeout", Long.toString(socketTimeout.toSeconds()));
            properties.setProperty("cancelSignalTimeout", Long.toString(timeout.toSeconds()));
            properties.setProperty("maxResultBuffer", "1M");
            properties.setProperty("ApplicationName", "mortise-auth");
            // The server infers each parameter's type, so a name can be compared with a uuid.
            properties.setProperty("stringtype", "unspecified");
            // Named statements fail behind a pooler that shares sessions.
            properties.setProperty("prepareThreshold", "0");
            return properties;
        }
        properties.setProperty("connectTimeout", Long.toString(timeout.toMillis()));
        properties.setProperty("socketTimeout", Long.toString(socketTimeout.toMillis()));
        // By default, both drivers escape parameters and insert them into the statement's text.
        properties.setProperty("useServerPrepStmts", "true");
        properties.setProperty("cachePrepStmts", "true");
        properties.setProperty("tinyInt1isBit", "false");
        if (kind == DriverKind.MYSQL) {
            properties.setProperty("emulateUnsupportedPstmts", "false");
        } else {
            properties.setProperty("allowLocalInfile", "false");
        }
        return properties;
    }

    /** Removes the secrets of the URL from a driver's message, which may quote it. */
    String redact(String message) {
        String redacted = message.replace(url, "the URL");
        for (var secret = SECRET.matcher(url); secret.find(); ) {
            redacted = redacted.replace(secret.group(1), "...");
        }
        return redacted;
    }

    @Override
    public String toString() {
        return "Endpoint[" + kind + "]";
    }
}
