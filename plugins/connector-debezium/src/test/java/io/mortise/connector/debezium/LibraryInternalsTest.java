// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;

/**
 * Lists every member of a library that the plugin reaches by reflection, so that an upgrade which
 * removes one fails here with its name.
 */
class LibraryInternalsTest {
    @ParameterizedTest(name = "{1}.{2}")
    @CsvSource(
            textBlock =
                    """
                    DebeziumTask, io.debezium.connector.postgresql.PostgresConnectorTask, schema, PostgresSchema
                    DebeziumTask, io.debezium.connector.postgresql.PostgresSchema, schemaBuilder, TableSchemaBuilder
                    DebeziumTask, io.debezium.relational.TableSchemaBuilder, valueConverterProvider, ValueConverterProvider
                    BinlogListeners, io.debezium.connector.mysql.MySqlConnectorTask, coordinator, ChangeEventSourceCoordinator
                    BinlogListeners, io.debezium.connector.mariadb.MariaDbConnectorTask, coordinator, ChangeEventSourceCoordinator
                    BinlogListeners, io.debezium.pipeline.ChangeEventSourceCoordinator, changeEventSourceFactory, ChangeEventSourceFactory
                    BinlogListeners, io.debezium.connector.mysql.MySqlChangeEventSourceFactory, binaryLogClient, BinaryLogClient
                    BinlogListeners, io.debezium.connector.mysql.MySqlChangeEventSourceFactory, schema, MySqlDatabaseSchema
                    BinlogListeners, io.debezium.connector.mysql.MySqlChangeEventSourceFactory, connectionFactory, MainConnectionProvidingConnectionFactory
                    BinlogListeners, io.debezium.connector.mariadb.MariaDbChangeEventSourceFactory, binaryLogClient, BinaryLogClient
                    BinlogListeners, io.debezium.connector.mariadb.MariaDbChangeEventSourceFactory, schema, MariaDbDatabaseSchema
                    BinlogListeners, io.debezium.connector.mariadb.MariaDbChangeEventSourceFactory, connectionFactory, MainConnectionProvidingConnectionFactory
                    BinlogListeners, io.debezium.jdbc.DefaultMainConnectionProvidingConnectionFactory, newConnection(), JdbcConnection
                    BinlogListeners, io.debezium.jdbc.JdbcConnection, connection(), Connection
                    CorrectingDdlParser, io.debezium.connector.binlog.BinlogDatabaseSchema, ddlParser, DdlParser
                    CorrectingDdlParser, io.debezium.relational.RelationalDatabaseSchema, schemasByTableId, SchemasByTableId
                    CorrectingDdlParser, io.debezium.relational.RelationalDatabaseSchema$SchemasByTableId, storage, TableMappingStorage
                    MySqlTask, io.debezium.connector.mysql.MySqlConnectorTask, connection, BinlogConnectorConnection
                    MySqlTask, io.debezium.connector.mysql.MySqlConnectorConfig, gtidSourceFilter, Predicate
                    TaggedGtids, com.github.shyiko.mysql.binlog.event.Event, data, EventData
                    TaggedGtids, com.github.shyiko.mysql.binlog.BinaryLogClient, gtid, Object
                    GtidRedirects, com.github.shyiko.mysql.binlog.GtidSet$UUIDSet, getUUID(), String
                    ZeroDates, com.github.shyiko.mysql.binlog.BinaryLogClient, eventDeserializer, EventDeserializer
                    ZeroDates, com.github.shyiko.mysql.binlog.event.deserialization.AbstractRowsEventDataDeserializer, tableMapEventByTableId, Map
                    ZeroDates, io.debezium.connector.binlog.event.RowDeserializers$WriteRowsDeserializer, eventProcessingFailureHandlingMode, EventProcessingFailureHandlingMode
                    Drivers, com.mongodb.internal.connection.PowerOfTwoBufferPool, DEFAULT, PowerOfTwoBufferPool
                    Drivers, com.mongodb.internal.connection.PowerOfTwoBufferPool, disablePruning(), void
                    the driver cleanup, com.mysql.cj.jdbc.AbandonedConnectionCleanupThread, uncheckedShutdown(), void
                    """)
    void memberExists(String user, String owner, String member, String type) throws Exception {
        Map<String, String> members = new HashMap<>();
        for (Class<?> declaring = Class.forName(owner, false, getClass().getClassLoader());
                declaring != null;
                declaring = declaring.getSuperclass()) {
            for (var field : declaring.getDeclaredFields()) {
                members.putIfAbsent(field.getName(), field.getType().getSimpleName());
            }
            for (Method method : declaring.getDeclaredMethods()) {
                if (method.getParameterCount() == 0 && !method.isBridge()) {
                    members.putIfAbsent(
                            method.getName() + "()", method.getReturnType().getSimpleName());
                }
            }
        }
        assertThat(members.get(member))
                .as("the type of %s.%s, which %s uses by reflection", owner, member, user)
                .isEqualTo(type);
    }
}
