// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.spi.Registration;
import io.mortise.spi.connector.FormatProvider;
import io.mortise.spi.connector.RecordFormat;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Formats and transforms of a connector that runs. */
class ConversionRuntimeTest {
    private final ConnectorNode node = new ConnectorNode();
    private final MemorySystem system = new MemorySystem();

    ConversionRuntimeTest() throws IOException {
        node.topic("t", 1);
        node.install(system);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    /** A plugin's format: text between exclamation marks. */
    private static final class Loud implements RecordFormat, RecordFormat.Converter {
        @Override
        public String name() {
            return "loud";
        }

        @Override
        public String description() {
            return "Loud text.";
        }

        @Override
        public List<Setting> settings() {
            return List.of();
        }

        @Override
        public Converter converter(Settings settings) {
            return this;
        }

        @Override
        public byte[] toJson(byte[] bytes) {
            return ("\"" + new String(bytes, UTF_8).replace("!", "") + "\"").getBytes(UTF_8);
        }

        @Override
        public byte[] fromJson(byte[] json) {
            return ("!" + new String(json, UTF_8) + "!").getBytes(UTF_8);
        }
    }

    private void awaitArrived(String... texts) {
        Await.until("all arrives", () -> system.arrived.size() >= texts.length);
        assertThat(system.arrived).containsExactly(texts);
    }

    @Test
    void aRecordThatDoesNotFitStopsItBehindTheOthers() {
        node.connector(
                "c",
                List.of("t"),
                Map.of(
                        "transforms", "h",
                        "transforms.h.type", "HoistField$Value",
                        "transforms.h.field", "v"));
        node.append("t", 0, "1", "x", "3");
        assertThat(node.await("c", State.FAILED).lastError())
                .contains("record t-0 offset 1: transforms: the data is not valid JSON");
        awaitArrived("{\"v\":1}");
        node.runtime.restart("c");
        node.await("c", State.FAILED);
        awaitArrived("{\"v\":1}");
    }

    @Test
    void waitsForAFormatWhosePluginIsAway() {
        assertThatThrownBy(() -> node.connector("c", List.of("t"), Map.of("value.format", "loud")))
                .hasMessageContaining("value.format: is 'loud'; valid values are bytes");
        FormatProvider provider = () -> List.of(new Loud());
        Registration formats = node.runtime.host().register(provider);
        node.connector("c", List.of("t"), Map.of("value.format", "loud"));
        node.append("t", 0, "!a!");
        awaitArrived("\"a\"");
        assertThat(node.runtime.host().namesOf(provider)).containsExactly("c");
        formats.close();
        node.await("c", State.RETRYING);
        node.append("t", 0, "!b!");
        node.runtime.host().register(provider);
        awaitArrived("\"a\"", "\"b\"");
    }

    /** What is dropped is passed for good, also the last record. */
    @Test
    void recordsOfASourceAreDropped() throws IOException {
        var counting = new CountingSystem();
        counting.end = 5;
        counting.maker =
                (row, number) -> counting.record("u", row, number, Integer.toString(number));
        try (var other = new ConnectorNode()) {
            other.install(counting);
            other.connector(
                    "s",
                    List.of("u"),
                    Map.of(
                            "transforms", "h,f",
                            "transforms.h.type", "HoistField",
                            "transforms.h.field", "n",
                            "transforms.f.type", "Filter",
                            "transforms.f.predicate", "some",
                            "predicates", "some",
                            "predicates.some.type", "FieldMatches",
                            "predicates.some.field", "n",
                            "predicates.some.pattern", "[24]"));
            Await.until("all is passed", () -> counting.acknowledged.size() == 5);
            assertThat(other.texts("u")).containsExactly("{\"n\":0}", "{\"n\":1}", "{\"n\":3}");
            assertThat(other.runtime.positions("s")).isEqualTo(Map.of("row 0", "5"));
        }
    }
}
