// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.connector.ConnectorCatalog.Type;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.TaskContext;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** What users learn of a connector before it runs. */
class ConnectorCatalogTest {
    private final ConnectorNode node = new ConnectorNode();
    private final AtomicReference<TaskContext> tested = new AtomicReference<>();

    /** Knows one password. */
    private final MemorySystem system =
            new MemorySystem() {
                @Override
                public List<Setting> settings() {
                    return List.of(
                            Setting.text("url", "where").need(),
                            Setting.text("password", "").hidden());
                }

                @Override
                public void test(TaskContext context) {
                    tested.set(context);
                    String password = context.settings().text("password");
                    if (!password.equals("right")) {
                        throw new IllegalStateException(
                                "cannot log in", new SQLException("'" + password + "' is wrong"));
                    }
                }
            };

    ConnectorCatalogTest() throws IOException {}

    @BeforeEach
    void install() {
        node.install(system);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private static ConnectorDefinition definition(String... pairs) {
        Map<String, String> settings = new java.util.HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            settings.put(pairs[i], pairs[i + 1]);
        }
        return new ConnectorDefinition(
                "c", TenantId.DEFAULT, ConnectorNode.PLUGIN, List.of("t"), settings, false);
    }

    @Test
    void listsAndDescribesWhatThereIs() {
        ConnectorCatalog catalog = node.runtime.catalog();
        var type =
                new Type(
                        ConnectorNode.PLUGIN,
                        "memory",
                        "sink",
                        "A system in memory",
                        Guarantee.AT_LEAST_ONCE);
        assertThat(catalog.types()).containsExactly(type);
        ConnectorCatalog.Described described =
                catalog.describe(ConnectorNode.PLUGIN, Map.of("type", "MEMORY"));
        assertThat(described.about()).isEqualTo(type);
        assertThat(described.schema().get("required")).isEqualTo(List.of("url"));
        assertThat(described.schema().get("properties").toString())
                .contains("url", "password", "tasks.max", "batch.max.records");
        assertThatThrownBy(() -> catalog.describe(ConnectorNode.PLUGIN, Map.of("type", "x")))
                .hasMessageContaining("has no connector of type 'x'; it has memory");
        assertThatThrownBy(() -> catalog.describe("other", Map.of()))
                .hasMessageContaining("plugin other");
    }

    @Test
    void namesEveryFaultWithItsSetting() {
        assertThat(node.runtime.catalog().faults(definition("url", "x"))).isEmpty();
        assertThat(node.runtime.catalog().faults(definition("pasword", "x", "tasks.max", "0")))
                .extracting(SettingFault::setting)
                .containsExactlyInAnyOrder("url", "pasword", "tasks.max");
    }

    @Test
    void testsWithoutFencingAndSaysWhyItFailsWithoutSecrets() {
        node.runtime.test(definition("url", "x", "password", "right"));
        assertThat(tested.get().epoch()).isZero();
        assertThatThrownBy(
                        () -> node.runtime.test(definition("url", "x", "password", "geheim4711")))
                .hasMessageEndingWith("cannot log in: '***' is wrong");
        assertThatThrownBy(() -> node.runtime.test(definition()))
                .hasMessageContaining("url: is missing");
    }
}
