// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.kernel.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

final class ConfiguredNamesTest {
    private static final List<PluginDescriptor> SHIPPED =
            List.of(
                    plugin("protocol-mqtt", "protocol", "\"listeners\": [\"mqtt\"]"),
                    plugin("protocol-kafka", "protocol", "\"listeners\": [\"kafka\"]"),
                    plugin("auth-builtin", "auth", "\"optional\": false"));

    private static PluginDescriptor plugin(String id, String kind, String more) {
        String json =
                """
                {"id": "%s", "kind": "%s", "version": "1", "spi": {"a": "[0,1)"},
                 "provides": ["a.B"], "licence": "MIT", %s}
                """
                        .formatted(id, kind, more);
        return DescriptorParser.parse(id, json.getBytes(StandardCharsets.UTF_8));
    }

    private static List<String> check(String yaml, List<PluginDescriptor> plugins)
            throws ConfigException {
        return ConfiguredNames.check(BrokerConfigReader.read("mortise.yaml", yaml), plugins);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "listeners: {MQTT: {port: 1999}}|listeners.MQTT -> mqtt",
                "listeners: {kafak: {port: 1999}}|listeners.kafak -> kafka",
                "listeners: {mqtts: {port: 8883}}|listeners.mqtts -> mqtt",
                "plugins: {auth-builtn: {iterations: 1}}|plugins.auth-builtn -> auth-builtin",
                "plugins: {Protocol-MQTT: {x: 1}}|plugins.Protocol-MQTT -> protocol-mqtt",
            })
    void refusesMisspeltNamesWithTheRightOne(String yaml, String names) {
        String[] wrongAndRight = names.split(" -> ", 2);
        assertThatThrownBy(() -> check(yaml, SHIPPED))
                .hasMessageStartingWith(
                        "INVALID_CONFIG: mortise.yaml line 1: unknown name '%s'; did you mean"
                                + " '%s'?",
                        (Object[]) wrongAndRight);
    }

    @Test
    void aFurtherListenerIsJudgedByItsProtocol() throws Exception {
        assertThat(check("listeners: {mqtts: {protocol: mqtt, port: 8883}}", SHIPPED)).isEmpty();
        assertThatThrownBy(() -> check("listeners: {mqtts: {port: 8883}}", SHIPPED))
                .hasMessageContaining("names it by 'protocol:'");
        assertThatThrownBy(() -> check("listeners: {out: {protocol: kafak}}", SHIPPED))
                .hasMessageEndingWith("'listeners.out.protocol: kafak'; did you mean 'kafka'?");
        assertThatThrownBy(() -> check("listeners: {kafka: {protocol: mqtt}}", SHIPPED))
                .hasMessageContaining("'listeners.kafka' is a protocol itself");
    }

    @Test
    void namesMayWaitForTheirPlugin() throws Exception {
        assertThat(check("listeners: {mqtt: {port: 1}, kafka: {port: 2}}", SHIPPED)).isEmpty();
        assertThat(check("listeners: {lines: {port: 7000}}\nplugins: {lines: {a: 1}}", SHIPPED))
                .containsExactly(
                        "mortise.yaml line 2: 'plugins.lines' has no effect until there is a plugin"
                            + " 'lines'; there are: auth-builtin, protocol-kafka, protocol-mqtt",
                        "mortise.yaml line 1: 'listeners.lines' has no effect until there is a"
                                + " plugin with the listener 'lines'; there are: kafka, mqtt");
    }

    /** One that was made before plugins said so may have a listener of any name. */
    @Test
    void aPluginThatDoesNotNameItsListenersMayHaveAny() throws Exception {
        List<PluginDescriptor> plugins = new ArrayList<>(SHIPPED);
        plugins.add(plugin("mqtts", "protocol", "\"optional\": false"));
        assertThat(check("listeners: {mqtts: {port: 8883}}", plugins)).isEmpty();
    }
}
