// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.api;

/**
 * A processor with a table and a state, which it also keeps in a map of its own. Its inputs are
 * commands {@code VERB FROM TO VERSION} about a range of keys with values of about 100 bytes. A
 * command that checks values fails the task if one differs.
 */
final class FleetProcessor {
    private static final String SOURCE =
            """
            package made;
            import io.mortise.spi.connector.*;
            import java.util.*;
            public class Sink implements ConnectorProvider, ProcessorConnector {
                public List<Connector> connectors() { return List.of(this); }
                public String name() { return "fleet"; }
                public String description() { return "Runs commands."; }
                public List<Setting> settings() { return List.of(Setting.text("table", "table")); }
                public List<String> outputs(Settings settings) { return List.of("out"); }
                public List<String> tables(Settings settings) { return settings.list("table"); }
                public String stateSignature(Settings settings) { return "1"; }
                public long maxStateBytes(Settings settings) { return Long.MAX_VALUE; }
                public SinkTask task(TaskContext context) {
                    Output output = context.output();
                    return new RecordProcessor(context) {
                        Map<String, String> state;
                        public Map<SinkPartition, Long> start(List<SinkPartition> partitions) {
                            state = new HashMap<>(output.state());
                            return Map.of();
                        }
                        protected void process(SinkRecord record) {
                            String[] words = new String(record.value()).split(" ");
                            int end = Integer.parseInt(words[2]);
                            for (int i = Integer.parseInt(words[1]); i < end; i++) {
                                run(words[0], "device-" + i, words[3] + "x".repeat(80) + i);
                            }
                        }
                        void run(String verb, String key, String value) {
                            switch (verb) {
                                case "put" -> set(key, value);
                                case "delete" -> set(key, null);
                                case "check" -> expect(value, state.get(key));
                                case "absent" -> expect(null, state.get(key));
                                case "lookup" -> expect(value, new String(output.lookup("out", key)));
                                case "emit" -> output.emit(new SourceRecord(
                                    "out", -1, -1, key.getBytes(), value.getBytes(), List.of(), null));
                                default -> throw new IllegalStateException(verb);
                            }
                        }
                        void set(String key, String value) {
                            state.compute(key, (k, old) -> value);
                            output.setState(key, value);
                        }
                        void expect(String expected, String found) {
                            if (!Objects.equals(expected, found)) {
                                throw new IllegalStateException(found + " is not " + expected);
                            }
                        }
                    };
                }
            }
            """;

    private FleetProcessor() {}

    /** Returns the bundle, whose plugin id is {@code sink}. */
    static byte[] bundle() throws Exception {
        return OpenApiTest.sink("1.0.0").source("made.Sink", SOURCE).bytes();
    }
}
