// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;

import org.junit.jupiter.api.Test;

import java.util.Map;

class RemoteTest {
    @Test
    void refusesALoginThatTheClientWouldIgnore() {
        assertThat(Remote.faults(new Settings(Map.of("url", "tcp://shop:pin@localhost:1883"))))
                .containsExactly(
                        new SettingFault(
                                "url", "must not contain a login: set username and password"));
    }
}
