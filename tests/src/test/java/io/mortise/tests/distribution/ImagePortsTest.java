// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.config.BrokerConfigReader;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A port that a container image exposes is useless if its listener is on loopback. */
final class ImagePortsTest {
    private static final Path PACKAGES =
            Path.of(System.getProperty("mortise.root"), "distribution/packages");
    private static final Map<String, List<String>> PORTS =
            Map.of(
                    "mqtt", List.of("1883"),
                    "kafka", List.of("9092"),
                    "amqp", List.of("5672"),
                    "amqp-management", List.of("15672"),
                    "rocketmq", List.of("9874", "9876"),
                    "rocketmq-grpc", List.of("8081"),
                    "admin", List.of("8080"));

    @ParameterizedTest
    @ValueSource(strings = {"image", "slim"})
    void anImageExposesExactlyThePortsThatItBindsOnAllAddresses(String image) throws Exception {
        String yaml = Files.readString(PACKAGES.resolve("image/" + image + ".yaml"));
        Matcher exposed =
                Pattern.compile("pack_image " + image + " \\S+ ([0-9,]+)")
                        .matcher(Files.readString(PACKAGES.resolve("image.sh")));

        assertThat(exposed.find()).isTrue();
        assertThat(BrokerConfigReader.read("mortise.yaml", yaml).listeners().values())
                .filteredOn(it -> it.bind().contains("0.0.0.0"))
                .flatMap(it -> PORTS.get(it.name()))
                .containsExactlyInAnyOrder(exposed.group(1).split(","));
    }
}
