// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.tests.process.BrokerProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;

/** Settings of auth-jdbc that mortise.yaml names without a value. No broker is started. */
class JdbcSettingsFileTest {
    @TempDir private Path data;

    private List<String> check(String line) throws Exception {
        return EmbeddedBroker.builder(data)
                .bundles(BrokerProcess.distribution().resolve("plugins"))
                .config("plugins:\n  auth-jdbc:\n    tenant: default\n    " + line)
                .check();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "' '"})
    void groupsColumnWithoutAValueIsRefused(String value) {
        assertThatThrownBy(() -> check("groupsColumn: " + value))
                .hasMessageContaining("plugins.auth-jdbc.groupsColumn has no value");
    }

    @Test
    void otherSettingsWithoutAValueAreUnset() throws Exception {
        assertThat(check("maxConnections:")).isEmpty();
        assertThat(check("groupsColumn: roles")).isEmpty();
    }
}
