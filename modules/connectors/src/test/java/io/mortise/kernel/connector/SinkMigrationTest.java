// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.spi.TenantId;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

class SinkMigrationTest {
    private static final Map<String, String> WARN = Map.of("key.conflicts", "warn");

    private static ConnectorDefinition migrated(String plugin, Map<String, String> settings)
            throws IOException {
        try (var node = new ConnectorNode()) {
            var put =
                    new ConnectorPut(
                            "c", TenantId.DEFAULT.name(), plugin, List.of("t"), settings, true);
            ConnectorNode.done(node.metadata.change(_ -> new Change<>(List.of(put), true)));
            SinkMigration.run(node.metadata);
            return node.runtime.all().getFirst();
        }
    }

    @Test
    void onlyDatabaseSinksWithoutTheSettingGetIt() throws IOException {
        assertThat(migrated("connector-mongodb", Map.of()))
                .isEqualTo(
                        new ConnectorDefinition(
                                "c",
                                TenantId.DEFAULT,
                                "connector-mongodb",
                                List.of("t"),
                                WARN,
                                true));
        assertThat(migrated("connector-jdbc", Map.of("type", "Sink")).settings())
                .containsAllEntriesOf(WARN);
        assertThat(migrated("connector-file", Map.of()).settings()).isEmpty();
        for (var kept : List.of(Map.of("type", "source"), Map.of("key.conflicts", "reject"))) {
            assertThat(migrated("connector-jdbc", kept).settings()).isEqualTo(kept);
        }
    }

    @Test
    void anOlderPluginDoesNotReceiveTheSetting() throws IOException {
        ConnectorDefinition sink = migrated("connector-jdbc", Map.of());
        assertThat(sink.settings()).isEqualTo(WARN);
        assertThat(SinkMigration.settingsFor(new MemorySystem(), sink)).isEmpty();
    }
}
