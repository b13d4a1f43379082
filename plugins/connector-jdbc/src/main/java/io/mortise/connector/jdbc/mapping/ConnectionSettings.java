// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import io.mortise.connector.jdbc.database.Database;
import io.mortise.connector.jdbc.database.Dialect;
import io.mortise.drivers.Drivers;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;

/** The JDBC URL and credentials of a database. */
public record ConnectionSettings(String url, String user, String password) {
    private static final String CONNECTION = "Connection";

    /** Returns the connection settings that sinks and sources share. */
    static List<Setting> documented() {
        return List.of(
                Setting.text(
                                "connection.url",
                                "jdbc:mysql://HOST:PORT/DATABASE, jdbc:mariadb://... or"
                                        + " jdbc:postgresql://...")
                        .need()
                        .in(CONNECTION),
                Setting.text("connection.user", "database user name").in(CONNECTION),
                Setting.text("connection.password", "the user's password").hidden().in(CONNECTION));
    }

    static List<SettingFault> faults(Settings settings) {
        return Dialect.of(settings.text("connection.url")) != null
                ? List.of()
                : List.of(
                        new SettingFault(
                                "connection.url",
                                "must begin with jdbc:mysql:, jdbc:mariadb: or"
                                        + " jdbc:postgresql:"));
    }

    static List<SettingFault> zoneFaults(Settings settings) {
        try {
            ZoneId.of(settings.text("db.timezone"));
            return List.of();
        } catch (DateTimeException e) {
            return List.of(
                    new SettingFault(
                            "db.timezone",
                            "must be a time zone such as UTC, +02:00 or Europe/Berlin"));
        }
    }

    static ConnectionSettings of(Settings settings) {
        return new ConnectionSettings(
                settings.text("connection.url").strip(),
                settings.text("connection.user"),
                settings.text("connection.password"));
    }

    /** Opens a connection to the database. */
    public Database open(Drivers drivers) throws SQLException {
        return Database.open(drivers, url, user, password);
    }

    /** Throws a refusal that says how to install the driver if it is missing. */
    public void requireDriver(Drivers drivers) {
        drivers.lease(Objects.requireNonNull(Dialect.of(url)).driver()).close();
    }

    /** Tests the settings by opening and closing a connection. */
    public void test(Drivers drivers) throws RetriableException {
        try {
            open(drivers).close();
        } catch (SQLException e) {
            throw refused(e);
        }
    }

    /**
     * Translates a failure of {@link #open}. Throws a {@code RefusedException} if it is not
     * retriable.
     *
     * @return the exception to throw if a retry may succeed
     */
    public RetriableException refused(SQLException e) {
        Dialect dialect = Dialect.of(url);
        if (dialect == null) {
            throw new IllegalStateException("connection.url does not name a supported database");
        }
        if (e.getClass().getSimpleName().equals("PacketTooBigException")) {
            // MySQL's driver read the first bytes of another protocol as a packet length.
            return new RetriableException(
                    "cannot connect to " + this + ": the answer is not in MySQL's protocol", e);
        }
        return Database.translated(dialect, "cannot connect to " + this, e);
    }

    /**
     * Returns the URL without secrets, as in {@code ?password=...} or {@code //user:password@host}.
     */
    @Override
    public String toString() {
        return url.replaceAll("\\?.*", "?...").replaceAll("//[^/@]*@", "//...@");
    }
}
