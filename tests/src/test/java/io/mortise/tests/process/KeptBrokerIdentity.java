// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.testing.Await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The id with which the broker qualifies its connectors. A paused file sink has claimed its folder
 * with that id, and would refuse to continue under another one. Must follow {@link KeptConnectors},
 * which installs the plugin. Since 0.5.0.
 */
final class KeptBrokerIdentity implements KeptFeature {
    private static final String NAME = "journal";
    private static final String SINK = "/connectors/" + NAME;

    private final AdminClient admin;
    private final KafkaClients kafka;
    private final Path folder;

    KeptBrokerIdentity(BrokerProcess broker) {
        this.admin = new AdminClient(broker);
        this.kafka = new KafkaClients(broker);
        this.folder = broker.data().resolve("connector-file").resolve(NAME);
    }

    @Override
    public void fill() throws IOException {
        admin.createTopic(NAME);
        admin.call(
                "POST",
                "/connectors",
                Map.of(
                        "name",
                        NAME,
                        "plugin",
                        "connector-file",
                        "topics",
                        List.of(NAME),
                        "paused",
                        true,
                        "settings",
                        Map.of("path", NAME, "format", "text")));
        assertThat(write("1")).containsExactly("1");
    }

    @Override
    public void check() throws IOException {
        assertThat(write("2")).containsExactly("1", "2");
    }

    @Override
    public void checkAgain() throws IOException {
        assertThat(write("3")).containsExactly("1", "2", "3");
        try (Stream<Path> files = Files.list(folder.resolve(".positions").resolve(NAME))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .filteredOn(name -> name.endsWith(".owner"))
                    .singleElement()
                    .asString()
                    .matches(NAME + "@\\p{XDigit}{16}\\.owner");
        }
    }

    /** Runs the sink until it has written a new record, and returns all lines of its files. */
    private List<String> write(String value) throws IOException {
        Files.createDirectories(folder);
        kafka.commit(NAME, value);
        admin.call("POST", SINK + "/resume");
        Await.until("the line " + value, () -> lines().contains(value));
        admin.call("POST", SINK + "/pause");
        Await.until(
                "the sink to pause",
                () -> admin.call("GET", SINK).at("/status/state").asText().equals("PAUSED"));
        return lines();
    }

    private List<String> lines() {
        try (Stream<Path> files = Files.list(folder)) {
            var text = new StringBuilder();
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                text.append(Files.readString(file));
            }
            return text.toString().lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
