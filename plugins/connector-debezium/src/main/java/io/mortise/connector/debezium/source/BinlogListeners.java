// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.BinaryLogClient.EventListener;

import io.mortise.connector.debezium.binlog.TaggedGtids;
import io.mortise.connector.debezium.client.Fields;
import io.mortise.connector.debezium.client.TableDefinitions;
import io.mortise.connector.debezium.columns.ExactRows;

import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Adds listeners to the client with which a task of Debezium reads a binary log. Debezium has no
 * extension point for this, so the client is taken from the task's fields.
 */
final class BinlogListeners {
    private BinlogListeners() {}

    /**
     * Registers the listeners with a task that has just started, ahead of Debezium's own.
     *
     * @return the connection, through which the task must be polled
     * @throws RetriableException if the task did not start, or if its thread registered first
     */
    static BinlogConnection install(SourceTask task, BinlogGaps gaps, Map<String, String> settings)
            throws ReflectiveOperationException {
        Object factory = factory(task);
        if (!(Fields.read(factory, "binaryLogClient") instanceof BinaryLogClient client)) {
            throw new RetriableException("Debezium could not start; see the broker's log");
        }
        EventListener rows =
                Class.forName(ExactRows.class.getName(), true, task.getClass().getClassLoader())
                        .asSubclass(EventListener.class)
                        .getConstructor(
                                Object.class,
                                BinaryLogClient.class,
                                Map.class,
                                Consumer.class,
                                Consumer.class)
                        .newInstance(
                                Fields.read(factory, "schema"),
                                client,
                                settings,
                                (Consumer<String>) gaps::report,
                                (Consumer<String>) gaps::loseValues);
        gaps.ddl().use((TableDefinitions) rows);
        var connection = new BinlogConnection();
        client.registerLifecycleListener(connection);
        client.registerEventListener(new TaggedGtids(client));
        client.registerEventListener(gaps);
        client.registerEventListener(rows);
        if (client.getEventListeners().stream()
                .takeWhile(it -> !it.equals(rows))
                .anyMatch(
                        it ->
                                it.getClass()
                                        .getName()
                                        .contains("BinlogStreamingChangeEventSource$"))) {
            throw new RetriableException("Debezium began to read the binary log too early");
        }
        return connection;
    }

    /** A check that reads the server's catalog. */
    interface CatalogCheck {
        void run(Connection database) throws SQLException;
    }

    /** Runs a check on a new connection with the task's settings. */
    static void checkCatalog(SourceTask task, CatalogCheck check) throws Exception {
        Object connections =
                Objects.requireNonNull(Fields.read(factory(task), "connectionFactory"));
        try (var database = (AutoCloseable) call(connections, "newConnection")) {
            check.run((Connection) call(database, "connection"));
        }
    }

    private static Object call(Object owner, String method) throws ReflectiveOperationException {
        return owner.getClass().getMethod(method).invoke(owner);
    }

    private static @Nullable Object factory(SourceTask task) {
        return Fields.read(task, "coordinator", "changeEventSourceFactory");
    }
}
