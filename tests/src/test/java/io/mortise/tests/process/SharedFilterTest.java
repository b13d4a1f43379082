// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Shared subscriptions as a user runs them. */
@Tag("system")
class SharedFilterTest {
    private static final String GROUP = "$share/g/factory/#";

    @Test
    void severalMosquittoSubsShareOneFilter(@TempDir Path directory) throws Exception {
        TestTools.require("mosquitto_sub", "mosquitto_pub", "kcat");
        try (BrokerProcess broker = new BrokerProcess(directory).start()) {
            String line = "stdbuf -oL mosquitto_sub -t '" + GROUP + "' -q 1 -d";
            try (Tool a = Tool.start(broker, line);
                    Tool b = Tool.start(broker, line);
                    Tool c = Tool.start(broker, line)) {
                for (Tool each : List.of(a, b, c)) {
                    each.await(lines -> lines.stream().anyMatch(it -> it.startsWith("Subscribed")));
                }
                Tool.run(broker, "seq -f m%g 30 | mosquitto_pub -t factory/line1 -q 1 -l");
                Tool.run(
                        broker,
                        "for i in $(seq 30); do echo line$i:k$i;"
                                + " done | kcat -P -b localhost:9092 -t factory -K:");
                Set<String> expected = new HashSet<>();
                for (int i = 1; i <= 30; i++) {
                    expected.add("m" + i);
                    expected.add("k" + i);
                }
                a.await(lines -> payloads(a, b, c).containsAll(expected));
                assertThat(payloads(a, b, c)).containsExactlyInAnyOrderElementsOf(expected);
                for (Tool each : List.of(a, b, c)) {
                    assertThat(payloads(each)).hasSizeBetween(10, 30);
                }
            }
        }
    }

    private static List<String> payloads(Tool... tools) {
        List<String> payloads = new ArrayList<>();
        for (Tool tool : tools) {
            tool.lines().stream().filter(it -> it.matches("[mk]\\d+")).forEach(payloads::add);
        }
        return payloads;
    }
}
