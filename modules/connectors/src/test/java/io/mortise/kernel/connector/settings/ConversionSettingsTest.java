// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.connector.Setting;

import org.junit.jupiter.api.Test;

import java.util.List;

final class ConversionSettingsTest {
    /** As a connector does that hosts transforms of others. */
    @Test
    void whatAConnectorHasItselfIsItsOwn() {
        List<Setting> left =
                ConversionSettings.beside(
                        List.of(Setting.list("transforms", ""), Setting.text("*", "")));
        assertThat(left)
                .extracting(Setting::name)
                .contains("value.format", "value.format.*", "predicates")
                .doesNotContain("transforms", "transforms.*");
    }
}
