// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.connector.settings.ConnectorSettings;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Which filters a sink may have. */
class SinkSelectionTest {
    private static List<SettingFault> faults(String topic, String filter) {
        return SinkSelection.faults(
                List.of(topic), new Settings(Map.of(ConnectorSettings.TOPICS_FILTER, filter)));
    }

    @Test
    void onlyReservedDollarTopicsAreRefused() {
        assertThat(faults("mqtt", "$aws/#")).isEmpty();
        assertThat(faults("factory", "$aws/#"))
                .singleElement()
                .asString()
                .contains("add 'mqtt' to topics");
        assertThat(faults("mqtt", "$SYS/#")).singleElement().asString().contains("not stored");
        assertThat(faults("mqtt", "$share/g/a")).singleElement().asString().contains("not stored");
    }
}
