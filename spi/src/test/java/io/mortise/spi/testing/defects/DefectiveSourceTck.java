// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.defects;

import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.testing.connector.SourceConnectorTck;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs the source kit on the defective source. Only {@link ConnectorDefectsTest} runs it. */
final class DefectiveSourceTck extends SourceConnectorTck {
    private final MemoryDatabase system = new MemoryDatabase();
    private final DefectiveSource source =
            new DefectiveSource(system, ConnectorDefectsTest.defect());

    @Override
    protected SourceConnector connector() {
        return source;
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of("password", "p");
    }

    @Override
    protected void give(List<Long> numbers) {
        system.add(numbers);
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
}
