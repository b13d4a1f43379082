// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.record;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class PlainConverterTest {
    private static Object read(byte[] value) {
        try (var converter = new PlainConverter()) {
            converter.configure(Map.of(), false);
            return converter.toConnectData("topic", value).value();
        }
    }

    @Test
    void textThatBeginsLikeJsonStaysWhole() {
        for (String text : List.of("21 degrees", "true story", "{} {}")) {
            assertThat(read(text.getBytes(UTF_8))).isEqualTo(text);
        }
    }

    @Test
    void bytesThatAreNoTextStayBytes() {
        byte[] picture = {(byte) 0xff, (byte) 0xd8, 0, 1};
        assertThat(read(picture)).isEqualTo(picture);
    }

    @Test
    void nullDoesNotBecomeTheDefault() {
        Schema row =
                SchemaBuilder.struct()
                        .field("n", SchemaBuilder.int32().optional().defaultValue(10).build())
                        .build();
        try (var converter = new PlainConverter()) {
            converter.configure(Map.of(), false);
            assertThat(converter.fromConnectData("topic", row, new Struct(row)))
                    .asString(UTF_8)
                    .isEqualTo("{\"n\":null}");
        }
    }
}
