// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.client;

/** A kind of database, with Debezium's connector for it. */
public enum Database {
    POSTGRESQL("PostgreSQL", "io.debezium.connector.postgresql.PostgresConnector"),
    MYSQL("MySQL", "io.debezium.connector.mysql.MySqlConnector"),
    MARIADB("MariaDB", "io.debezium.connector.mariadb.MariaDbConnector"),
    MONGODB("MongoDB", "io.debezium.connector.mongodb.MongoDbConnector");

    private final String title;
    private final String connectorClass;

    Database(String title, String connectorClass) {
        this.title = title;
        this.connectorClass = connectorClass;
    }

    /** Returns the product name, as its vendor spells it. */
    public String title() {
        return title;
    }

    /** Returns the name of Debezium's Kafka Connect connector class. */
    public String connectorClass() {
        return connectorClass;
    }

    /**
     * Returns true if the database logs only changes to table definitions, so that Debezium needs a
     * schema history to know the current ones.
     */
    public boolean needsSchemaHistory() {
        return this == MYSQL || this == MARIADB;
    }
}
