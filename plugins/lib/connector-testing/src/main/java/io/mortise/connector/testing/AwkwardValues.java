// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.NullHeaders;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.UnsupportedHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.connector.SinkHarness;
import io.mortise.spi.testing.connector.SourceHarness;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Values that change if a connector decodes, parses or truncates them. */
public final class AwkwardValues {
    /** Has a supplementary character, a variation selector and a full-width comma. */
    public static final String TEXT = "\u00fc\ud83d\ude00\u2764\ufe0f\uff0c";

    private AwkwardValues() {}

    /** Returns the bodies, the last of which has the given size. */
    public static List<byte[]> bodies(int largeBytes) {
        byte[] large = new byte[largeBytes];
        new Random(1).nextBytes(large);
        return List.of(
                new byte[0],
                new byte[] {0, -1, -2, '\r', '\n'},
                new byte[] {(byte) 0xED, (byte) 0xA0, (byte) 0xBD},
                TEXT.getBytes(UTF_8),
                "[\"\\ud83d\", 18446744073709551616, 0.10000000000000000010, 1e999]"
                        .getBytes(UTF_8),
                large);
    }

    /** Creates a record of partition 0 whose key is {@link #TEXT}. */
    public static SinkRecord record(
            String topic, long offset, byte @Nullable [] value, Header... headers) {
        return new SinkRecord(
                topic, topic, 0, offset, -1, TEXT.getBytes(UTF_8), value, List.of(headers));
    }

    /**
     * Writes the bodies with a sink, and checks that a source reads the same keys, values and
     * headers. The source may add headers.
     */
    public static void assertRoundTrip(
            SinkHarness sink,
            SourceHarness source,
            String topic,
            List<? extends byte @Nullable []> bodies,
            Header... headers)
            throws Exception {
        for (int i = 0; i < bodies.size(); i++) {
            sink.append(record(topic, i, bodies.get(i), headers));
        }
        try (var in = source.task();
                var out = sink.task()) {
            in.start();
            in.commit(in.poll());
            out.finish();
            in.bring(records -> records.size() >= bodies.size());
        }
        assertEquals(bodies.size(), source.records().size());
        List<String> names = Stream.of(headers).map(Header::name).toList();
        for (int i = 0; i < bodies.size(); i++) {
            SourceRecord record = source.records().get(i);
            assertArrayEquals(TEXT.getBytes(UTF_8), record.key(), "key " + i);
            assertArrayEquals(bodies.get(i), record.value(), "value " + i);
            assertEquals(
                    describe(Stream.of(headers)),
                    describe(record.headers().stream().filter(it -> names.contains(it.name()))));
        }
    }

    private static List<String> describe(Stream<Header> headers) {
        return headers.sorted(Comparator.comparing(Header::name))
                .map(it -> it.name() + Arrays.toString(NullHeaders.valueOf(it)))
                .toList();
    }

    /** Checks that a sink rejects a record with these headers, unless it may drop them. */
    public static void assertUnsupported(
            SinkConnector connector, Map<String, String> settings, Header... headers)
            throws Exception {
        for (String choice : List.of("reject", "drop")) {
            Map<String, String> all = new HashMap<>(settings);
            all.put("errors.tolerance", "all");
            all.put(UnsupportedHeaders.SETTING.name(), choice);
            try (var sink = new SinkHarness(connector, choice, all, "headers");
                    var run = sink.task()) {
                sink.append(record("headers", 0, new byte[1], headers));
                run.finish();
                assertEquals(choice.equals("reject") ? 1 : 0, run.rejected().size());
                run.rejected()
                        .forEach(
                                it ->
                                        assertTrue(
                                                it.why().contains("headers.unsupported"),
                                                it.why()));
            }
        }
    }

    /** Returns the JSON object {"s":"A"} with the letter in an overlong, invalid form of UTF-8. */
    public static byte[] overlongJson() {
        return new byte[] {'{', '"', 's', '"', ':', '"', (byte) 0xC1, (byte) 0x81, '"', '}'};
    }
}
