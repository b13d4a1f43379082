// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.amqp.ForeignProgram;

import org.apache.kafka.clients.admin.Admin;

import java.nio.file.Path;

/**
 * Kafka's LogCompactionTester against a broker of its own with a fast cleaner. The tool ends by
 * waiting 20 s for more records, so it is started before other tests and verified behind them.
 */
final class CompactionRun implements AutoCloseable {
    private static final int RECORDS = 300_000;

    private final KafkaBroker broker;
    private final ForeignProgram tester;

    CompactionRun(Path folder) throws Exception {
        // What is still in the ring is read as it was written.
        String config =
                "{logs: {compactionCheckSeconds: 1, ringBytes: 1MB}, topics: {defaults:"
                        + " {segment.ms: 1}}}";
        broker = new KafkaBroker(folder.resolve("data"), config);
        String words =
                """
                -Djava.io.tmpdir=. org.apache.kafka.tools.LogCompactionTester --bootstrap-server %s
                --duplicates 20 --percent-deletes 10 --sleep 3 --messages %d
                """
                        .formatted(broker.bootstrap(), RECORDS);
        var command =
                JavaCommand.of(
                        System.getProperty("java.class.path"), words.strip().split("\\s", -1));
        tester = new ForeignProgram(folder, broker.bootstrap(), command);
    }

    /** Waits for the tool's end. It has found no mismatch, and most records are gone. */
    void verify() throws Exception {
        assertThat(tester.succeeds()).contains(", 0 mismatches", "Data verification is completed");
        try (Admin admin = broker.admin()) {
            String topic =
                    admin.listTopics().names().get().stream()
                            .filter(name -> name.startsWith("log-cleaner-test"))
                            .findAny()
                            .orElseThrow();
            int left = Stored.values(broker.bootstrap(), topic, "read_uncommitted").size();
            assertThat(left).isLessThan(RECORDS / 2);
        }
    }

    @Override
    public void close() {
        tester.close();
        broker.close();
    }
}
