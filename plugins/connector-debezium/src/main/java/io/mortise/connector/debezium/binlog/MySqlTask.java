// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.binlog;

import io.debezium.DebeziumException;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.config.Configuration;
import io.debezium.connector.common.CdcSourceTaskContext;
import io.debezium.connector.mysql.MySqlConnectorConfig;
import io.debezium.connector.mysql.MySqlConnectorTask;
import io.debezium.connector.mysql.MySqlOffsetContext;
import io.debezium.connector.mysql.MySqlPartition;
import io.debezium.connector.mysql.gtid.MySqlGtidSet;
import io.debezium.function.LogPositionValidator;
import io.debezium.jdbc.JdbcConnection;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.schema.DatabaseSchema;
import io.debezium.spi.snapshot.Snapshotter;
import io.mortise.connector.debezium.client.DdlReader;
import io.mortise.connector.debezium.client.Fields;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Debezium's task for MySQL, with the corrections of this package. */
public final class MySqlTask extends MySqlConnectorTask {
    private static final Logger LOG = LoggerFactory.getLogger(MySqlTask.class);

    static {
        // Read-only incremental snapshots split a GTID with this into its source and its number.
        MySqlGtidSet.GTID_DELIMITER = Pattern.compile(":(?=\\d+$)");
    }

    private final DdlReader ddl;

    public MySqlTask(DdlReader ddl) {
        this.ddl = ddl;
    }

    /** Applies {@code gtid.source.includes} and {@code gtid.source.excludes} to all tags. */
    @Override
    public CdcSourceTaskContext<? extends CommonConnectorConfig> preStart(Configuration settings) {
        var context = super.preStart(settings);
        var config = (MySqlConnectorConfig) context.getConfig();
        Predicate<String> servers = config.getGtidSourceFilter();
        if (servers != null) {
            Predicate<String> sources = it -> servers.test(it.split(":", 2)[0]);
            Fields.write(config, "gtidSourceFilter", sources);
        }
        return context;
    }

    /** Debezium calls this after it has created the schema, and before it starts any thread. */
    @Override
    @SuppressWarnings("rawtypes") // The overridden method has the raw type.
    protected void validateSchemaHistory(
            CommonConnectorConfig config,
            LogPositionValidator validator,
            Offsets<MySqlPartition, MySqlOffsetContext> offsets,
            DatabaseSchema schema,
            Snapshotter snapshotter) {
        CorrectingDdlParser.install(schema, config, ddl);
        MySqlOffsetContext offset = offsets.getTheOnlyOffset();
        if (offset != null && offset.gtidSet() != null) {
            try {
                addMissingTags(offset, (MySqlConnectorConfig) config);
            } catch (SQLException failure) {
                throw new DebeziumException("cannot look for tagged GTIDs", failure);
            }
        }
        super.validateSchemaHistory(config, validator, offsets, schema, snapshotter);
    }

    private void addMissingTags(MySqlOffsetContext offset, MySqlConnectorConfig config)
            throws SQLException {
        Connection server =
                ((JdbcConnection) Objects.requireNonNull(Fields.read(this, "connection")))
                        .connection();
        if (!UntaggedOffsets.mayLackTags(server, offset.gtidSet())) {
            return;
        }
        String file = offset.getSource().binlogFilename();
        long position = offset.getSource().binlogPosition();
        Predicate<String> sources =
                Objects.requireNonNullElse(config.getGtidSourceFilter(), _ -> true);
        UntaggedOffsets.complete(server, offset.gtidSet(), file, position, sources)
                .ifPresentOrElse(
                        offset::setCompletedGtidSet,
                        () ->
                                LOG.warn(
                                        "Connector {} reads all transactions with tagged GTIDs,"
                                            + " because the server lacks its position {}:{}. Those"
                                            + " that release 0.8.0 or earlier has published are"
                                            + " published again",
                                        config.getLogicalName(),
                                        file,
                                        position));
    }
}
