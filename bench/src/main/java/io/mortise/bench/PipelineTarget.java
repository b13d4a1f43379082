// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.CountOptions;

import org.bson.Document;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The table or collection, in the database {@code bench}, that {@link PipelineFlow} waits for. */
abstract class PipelineTarget implements AutoCloseable {
    /** Prepares a fresh server: the arguments are its URL and the names of tables. */
    public static void main(String[] arguments) throws SQLException {
        for (int i = 1; i < arguments.length; i++) {
            try (PipelineTarget target = open(arguments[0], arguments[i])) {
                target.prepare();
            }
        }
    }

    static PipelineTarget open(String url, String name) throws SQLException {
        return url.startsWith("jdbc:") ? new Table(url, name) : new Documents(url, name);
    }

    abstract void prepare() throws SQLException;

    abstract long count() throws SQLException;

    abstract long sumOfIds() throws SQLException;

    @Override
    public abstract void close() throws SQLException;

    /**
     * Waits until the target has {@code rows} rows. The polling uses at most a fifth of the
     * server's time.
     */
    final void await(long rows) throws SQLException, InterruptedException {
        long asked = System.nanoTime();
        long deadline = asked + TimeUnit.MINUTES.toNanos(5);
        while (count() < rows) {
            if (asked > deadline) {
                throw new IllegalStateException(count() + " rows arrived, expected " + rows);
            }
            TimeUnit.NANOSECONDS.sleep(Math.max(100_000_000, 4 * (System.nanoTime() - asked)));
            asked = System.nanoTime();
        }
    }

    /**
     * Verifies that the count and the sum of the ids match the range from 0 to {@code rows},
     * exclusive.
     */
    final void check(long rows) throws SQLException {
        if (count() != rows || sumOfIds() != rows * (rows - 1) / 2) {
            throw new IllegalStateException("the rows do not match the published documents");
        }
    }

    private static final class Table extends PipelineTarget {
        private final Connection connection;
        private final String name;

        Table(String url, String name) throws SQLException {
            this.connection = DriverManager.getConnection(url, "root", "");
            this.name = name;
        }

        @Override
        void prepare() throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute(
                        "CREATE TABLE "
                                + name
                                + " (id bigint PRIMARY KEY, device varchar(20), temperature double,"
                                + " millis bigint, note varchar(1000))");
            }
        }

        @Override
        long count() throws SQLException {
            return select("count(*)");
        }

        @Override
        long sumOfIds() throws SQLException {
            return select("sum(id)");
        }

        private long select(String what) throws SQLException {
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT " + what + " FROM " + name)) {
                row.next();
                return row.getLong(1);
            }
        }

        @Override
        public void close() throws SQLException {
            connection.close();
        }
    }

    private static final class Documents extends PipelineTarget {
        private final MongoClient client;
        private final MongoCollection<Document> collection;

        Documents(String url, String name) {
            this.client = MongoClients.create(url);
            this.collection = client.getDatabase("bench").getCollection(name);
        }

        @Override
        void prepare() {
            var admin = client.getDatabase("admin");
            if (!admin.runCommand(new Document("hello", 1)).containsKey("setName")) {
                admin.runCommand(new Document("replSetInitiate", new Document()));
            }
        }

        @Override
        long count() {
            return collection.countDocuments(new Document(), new CountOptions().hintString("_id_"));
        }

        @Override
        long sumOfIds() {
            var sum = Document.parse("{$group: {_id: 0, sum: {$sum: '$id'}}}");
            return collection.aggregate(List.of(sum)).first().get("sum", Number.class).longValue();
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
