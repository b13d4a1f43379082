// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.drivers;

import java.util.Locale;

/** The supported JDBC drivers. */
public enum DriverKind {
    POSTGRESQL("PostgreSQL", "org.postgresql.Driver", "org.postgresql:postgresql"),
    MYSQL("MySQL", "com.mysql.cj.jdbc.Driver", "com.mysql:mysql-connector-j"),
    MARIADB("MariaDB", "org.mariadb.jdbc.Driver", "org.mariadb.jdbc:mariadb-java-client");

    private final String database;
    private final String className;
    private final String coordinates;

    DriverKind(String database, String className, String coordinates) {
        this.database = database;
        this.className = className;
        this.coordinates = coordinates;
    }

    /** Returns the display name of the database product. */
    public String database() {
        return database;
    }

    /** Returns the name of the class that implements {@link java.sql.Driver}. */
    public String className() {
        return className;
    }

    /** Returns the command that installs a driver that is not bundled. */
    public String installCommand() {
        return "mortise connector install " + name().toLowerCase(Locale.ROOT) + "-driver";
    }

    /** Returns the driver's Maven coordinates, without a version. */
    String coordinates() {
        return coordinates;
    }
}
