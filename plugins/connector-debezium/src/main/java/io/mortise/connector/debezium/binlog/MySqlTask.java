// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.binlog;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.mysql.MySqlConnectorTask;
import io.debezium.connector.mysql.MySqlOffsetContext;
import io.debezium.connector.mysql.MySqlPartition;
import io.debezium.function.LogPositionValidator;
import io.debezium.pipeline.spi.Offsets;
import io.debezium.schema.DatabaseSchema;
import io.debezium.spi.snapshot.Snapshotter;
import io.mortise.connector.debezium.client.DdlReader;

/** Debezium's task for MySQL, with the corrections of this package. */
public final class MySqlTask extends MySqlConnectorTask {
    private final DdlReader ddl;

    public MySqlTask(DdlReader ddl) {
        this.ddl = ddl;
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
        super.validateSchemaHistory(config, validator, offsets, schema, snapshotter);
    }
}
