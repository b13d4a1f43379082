// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

final class EnvironmentTest {
    @TempDir Path path;

    private ConfigDirectory with(String... assignments) {
        Map<String, String> environment = new HashMap<>();
        for (String assignment : assignments) {
            String[] parts = assignment.split("=", 2);
            environment.put(parts[0], parts[1]);
        }
        return new ConfigDirectory(path, environment);
    }

    private void file(String text) throws Exception {
        Files.writeString(path.resolve("mortise.yaml"), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MORTISE_LISTENERS__AMQP_MANAGEMENT__MAX_CONNECTIONS=7",
                "MORTISE_LISTENERS__AMQP_MANAGEMENT__MAXCONNECTIONS='7'",
                "mortise_listeners__amqp-management__maxConnections=7\r",
                "MORTISE_LISTENERS__AMQP_MANAGEMENT={maxConnections: 7}",
                "MORTISE_LISTENERS={\"amqp-management\": {\"maxConnections\": 7}}",
                "MORTISE_LISTENERS=amqp-management:\n  maxConnections: 7\n"
            })
    void setsOneSettingAndLeavesItsNeighbours(String assignment) throws Exception {
        assertThat(with(assignment).config().listener("amqp-management").maxConnections())
                .isEqualTo(7);

        file("listeners: {amqp-management: {port: 99, maxConnections: 5}, mqtt: {port: 98}}");
        BrokerConfig config = with(assignment).config();

        assertThat(config.listener("amqp-management").maxConnections()).isEqualTo(7);
        assertThat(config.listener("amqp-management").port()).isEqualTo(99);
        assertThat(config.listener("mqtt").port()).isEqualTo(98);
    }

    @Test
    void replacesListsAndTakesSettingsAway() throws Exception {
        file("eventLoops: 3\nlisteners: {mqtt: {bind: [a, b], tls: {certificate: c, key: k}}}");

        BrokerConfig config =
                with(
                                "MORTISE_NODE_ID=4",
                                "MORTISE_EVENT_LOOPS=",
                                "MORTISE_LISTENERS__MQTT={port: 1}",
                                "MORTISE_LISTENERS__MQTT__PORT=2",
                                "MORTISE_LISTENERS__MQTT__BIND=[0.0.0.0, '::']",
                                "MORTISE_LISTENERS__MQTT__TLS=null")
                        .config();

        assertThat(config.nodeId()).isEqualTo(4);
        assertThat(config.eventLoops()).isEqualTo(3);
        assertThat(config.listener("mqtt").port()).isEqualTo(2);
        assertThat(config.listener("mqtt").bind()).containsExactly("0.0.0.0", "::");
        assertThat(config.listener("mqtt").tls()).isNull();
        assertThat(config.listener("mqtt").where()).startsWith("MORTISE_LISTENERS__MQTT__BIND: ");
    }

    @Test
    void reachesDottedNamesInEitherFormOfTheFile() throws Exception {
        file("topics: {defaults: {retention: {ms: 5}, retention.bytes: 6}}");
        BrokerConfig config =
                with(
                                "MORTISE_TOPICS__DEFAULTS__RETENTION_MS=1h",
                                "MORTISE_TOPICS__DEFAULTS__RETENTION__BYTES=1kB",
                                "MORTISE_TOPICS__DEFAULTS__PARTITIONS=2")
                        .config();

        file("topics: {defaults: {retention.ms: 1h, retention.bytes: 1kB, partitions: 2}}");
        assertThat(config.topics()).isEqualTo(with().config().topics());
    }

    @Test
    void spellsSettingsAsThePluginDoesAndKeepsSecretsWhole() throws Exception {
        file("plugins: {auth-jwt: {audience: a, userClaim: b}}");

        PluginSection section =
                with(
                                "MORTISE_PLUGINS__AUTH_JWT__USER_CLAIM=name",
                                "MORTISE_PLUGINS__AUTH_JWT__CLOCK_SKEW_SECONDS=5",
                                "MORTISE_PLUGINS__AUTH_JWT__SECRET=&x *y #z")
                        .config()
                        .plugin("auth-jwt")
                        .spelt(List.of("audience", "userClaim", "clockSkewSeconds", "secret"));

        assertThat(section.settings())
                .isEqualTo(
                        Map.of(
                                "audience", "a",
                                "userClaim", "name",
                                "clockSkewSeconds", "5",
                                "secret", "&x *y #z"));
        assertThat(section.variables())
                .containsEntry("clockSkewSeconds", "MORTISE_PLUGINS__AUTH_JWT__CLOCK_SKEW_SECONDS")
                .doesNotContainKey("audience");
    }

    @Test
    void ignoresVariablesOfKubernetesTheLauncherAndConnectors() throws Exception {
        ConfigDirectory conf =
                with(
                        "MORTISE_PORT=tcp://10.0.0.1:1883",
                        "MORTISE_PORT_1883_TCP_ADDR=10.0.0.1",
                        "MORTISE_SERVICE_PORT_MQTT__WS=8084",
                        "MORTISE_METADATA_SERVICE_HOST=10.0.0.2",
                        "MORTISE_METADATA_PORT=tcp://10.0.0.2:9100",
                        "MORTISE_LOGS_PORT_80_TCP_PROTO=tcp",
                        "MORTISE_A__B_SERVICE_PORT=80",
                        "MORTISE_JAVA_OPTS=[-Xmx1g",
                        "MORTISE_DATA=/data",
                        "MORTISE_SECRET_DB__PASSWORD=x",
                        "OTHER__PORT=1");

        assertThat(conf.variables()).isEmpty();
        assertThat(conf.config()).isEqualTo(with().config());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    MORTISE_LISTENERS__MQTT__PORT=high | value 'high' is not allowed
                    MORTISE_LISTENERS__MQTT__PROT=1 | unknown setting 'listeners.mqtt.prot'
                    MORTISE_LISTENER__MQTT__PORT=1 | did you mean 'listeners'?
                    MORTISE_LISTENERS_MQTT_PORT=1 | two underscores
                    MORTISE_LISTENERS__=1 | a name is missing
                    MORTISE_LISTENERS__MQTT=1883 | expected a section
                    MORTISE_LISTENERS__MQTT__TLS__KEY=k | certificate: is missing
                    MORTISE_LISTENERS__MQTT__BIND=[a, b | 'quotes'
                    MORTISE_TOPICS__DEFAULTS__RETENTION_MS=soon | topics.defaults.retention.ms
                    """)
    void namesTheVariableThatIsWrong(String assignment, String said) throws Exception {
        file("listeners: {mqtt: {port: 1}}");

        assertThatThrownBy(() -> with(assignment).config())
                .hasMessageStartingWith(assignment.split("=", 2)[0])
                .hasMessageContaining(said);
    }

    @Test
    void refusesTwoSpellingsOfOneSetting() {
        assertThatThrownBy(() -> with("MORTISE_NODE_ID=1", "MORTISE_NODEID=2").config())
                .hasMessageContaining("MORTISE_NODEID and MORTISE_NODE_ID");
    }

    @Test
    void findsTheFirstAdministrator() throws Exception {
        Path secret = Files.writeString(path.resolve("secret"), "\uFEFFa #b\r\n");
        String inFile = "MORTISE_ADMIN_PASSWORD_FILE=" + secret;

        assertThat(with("MORTISE_ADMIN_PASSWORD=").administrator()).isNull();
        assertThat(with("MORTISE_ADMIN_USER=ann").administrator())
                .isEqualTo(new FirstAdministrator("ann", null));
        assertThat(with(inFile).administrator()).isEqualTo(new FirstAdministrator("admin", "a #b"));
        assertThatThrownBy(() -> with(inFile, "MORTISE_ADMIN_PASSWORD=x").administrator())
                .hasMessageContaining("both set");
        assertThatThrownBy(() -> with(inFile + ".absent").administrator())
                .hasMessageStartingWith("MORTISE_ADMIN_PASSWORD_FILE: there is no file");
        assertThatThrownBy(() -> with("MORTISE_ADMIN_USER=*").administrator())
                .hasMessageStartingWith("MORTISE_ADMIN_USER: ");
        Files.writeString(secret, "\n");
        assertThatThrownBy(() -> with(inFile).administrator()).hasMessageEndingWith("is empty");
    }
}
