// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.testing.connector.SinkConnectorTck;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;

/** Runs the sink kit on the defective sink. Only {@link ConnectorDefectsTest} runs this class. */
class DefectiveSinkTck extends SinkConnectorTck {
    private final MemoryDatabase system = new MemoryDatabase();

    @Override
    protected SinkConnector connector() {
        return new DefectiveSink(system, ConnectorDefectsTest.defect());
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("password", "p");
    }

    @Override
    protected Collection<Long> arrived() {
        return system.rows();
    }

    @Override
    protected @Nullable Savepoints savepoints() {
        return settings().containsKey("gather") ? null : system::savepoint;
    }

    @Override
    protected void away() {
        system.away(true);
    }

    @Override
    protected void back() {
        system.away(false);
    }

    @Override
    protected Duration patience() {
        return Duration.ofMillis(200);
    }

    /** The variant in which the sink buffers rows and the broker stores the positions. */
    static final class Gathering extends DefectiveSinkTck {
        @Override
        protected Map<String, String> settings() {
            return Map.of("password", "p", "gather", "true");
        }
    }
}
