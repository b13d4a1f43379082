// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

class JsonReaderTest {
    private static final String[] PIECES = {"a", "7", "é", "订", "😀", "\"", "\\", "\1", " "};

    private static final long[] NUMBERS = {
        0,
        7,
        -1,
        999_999_999_999_999_999L,
        1_000_000_000_000_000_000L,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    @Test
    void membersAreReadAsTheyWereWritten() {
        var random = new Random(16);
        for (int header = 0; header < 500; header++) {
            Map<String, Object> members = new HashMap<>();
            for (int i = random.nextInt(12); i > 0; i--) {
                members.put(
                        text(random),
                        random.nextBoolean()
                                ? text(random)
                                : NUMBERS[random.nextInt(NUMBERS.length)]);
            }

            Fields read = JsonReader.object(JsonWriter.text(members).getBytes(UTF_8));

            assertThat(read.values()).isEqualTo(members);
        }
    }

    private static String text(Random random) {
        var text = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            text.append(PIECES[random.nextInt(PIECES.length)]);
        }
        return text.toString();
    }

    @Test
    void digitsMayGoOnAsAFractionOrAnExponent() {
        assertThat(JsonReader.object("{\"a\":1.5,\"b\":2e2,3:4 }".getBytes(UTF_8)).values())
                .isEqualTo(Map.of("a", 1.5, "b", 200.0, "3", 4L));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":1",
                "{\"a\":1x}",
                "{\"a\":9223372036854775808}",
                "{\"a",
                "{\"a\\",
                "{\"a\\n"
            })
    void whatEndsEarlyOrIsNoNumberIsMalformed(String json) {
        assertThatThrownBy(() -> JsonReader.object(json.getBytes(UTF_8)))
                .isInstanceOf(MalformedException.class);
    }
}
