// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.connector.debezium.source.DebeziumConnector;
import io.mortise.connector.jdbc.PostgresServer;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.testing.connector.SourceConnectorTck;
import io.mortise.spi.testing.connector.SourceHarness;
import io.mortise.spi.testing.connector.SourceRun;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** A PostgreSQL that writes a logical log. */
@Tag("system")
class PostgresSourceTest extends SourceConnectorTck {
    private static final Pattern PORT = Pattern.compile(":(\\d+)/");
    private static final AtomicInteger SLOTS = new AtomicInteger();
    private static PostgresServer server;

    private final String slot = "kit_" + SLOTS.incrementAndGet();

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
        server.execute("ALTER SYSTEM SET wal_level = logical");
        server.execute("ALTER SYSTEM SET max_replication_slots = 50");
        server.stop();
        server.start();
        server.execute("CREATE TABLE item (id bigint PRIMARY KEY, text varchar(100))");
        server.execute("INSERT INTO item VALUES (0, 'first')");
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    private static String port() {
        Matcher port = PORT.matcher(server.url());
        port.find();
        return port.group(1);
    }

    @Override
    protected SourceConnector connector() {
        return new DebeziumConnector(Database.POSTGRESQL, new Drivers(Path.of("none")));
    }

    @Override
    protected Map<String, String> settings() throws Exception {
        return Map.of(
                "database.hostname", "127.0.0.1",
                "database.port", port(),
                "database.user", server.user(),
                "database.dbname", "postgres",
                "slot.name", slot,
                "poll.interval.ms", "50",
                "unwrap", "true");
    }

    @Override
    protected void give(List<Long> numbers) throws Exception {
        Snapshots.awaitEnd();
        server.execute(
                "INSERT INTO item VALUES "
                        + numbers.stream()
                                .map(it -> "(%d, 'record %d')".formatted(it, it))
                                .collect(joining(",")));
    }

    @Override
    protected void away() throws Exception {
        server.stop();
    }

    @Override
    protected void back() throws Exception {
        server.start();
    }

    /** Rows that COPY writes together have one place in the log. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void goesOnInsideATransaction(int earlier) throws Exception {
        var settings = new HashMap<>(settings());
        settings.put("max.batch.size", "70");
        settings.put("max.queue.size", "150");
        long first = 900_000_000L + earlier * 10_000L;
        try (var harness = new SourceHarness(connector(), "copy" + earlier, settings)) {
            try (SourceRun run = harness.task()) {
                run.start();
                run.bring(records -> !records.isEmpty()); // the copy of the table
                for (int i = 0; i < earlier; i++) {
                    give(List.of(first - 1));
                    run.bring(records -> ids(records, first - 1, first).size() == 1);
                }
                server.execute(
                        "COPY item (id) FROM PROGRAM 'seq %d %d'".formatted(first, first + 999));
                server.execute("UPDATE item SET text = 'end' WHERE id = " + (first + 999));
            }
            for (int i = 0; i < 5; i++) {
                try (SourceRun run = harness.task()) {
                    run.start();
                    List<SourceRecord> some = List.of();
                    while (some.isEmpty()) {
                        some = run.poll();
                    }
                    run.commit(some);
                    run.committed(some);
                }
            }
            try (SourceRun run = harness.task()) {
                run.bring(
                        records ->
                                new String(records.getLast().value(), UTF_8).contains("\"end\""));
            }
            List<Long> ids = ids(harness.records(), first, first + 1000);
            assertThat(ids)
                    .isEqualTo(
                            LongStream.concat(
                                            LongStream.range(first, first + 1000),
                                            LongStream.of(first + 999))
                                    .boxed()
                                    .toList());
        }
    }

    @Test
    void reportsTheSessionThatHoldsItsSlot() throws Exception {
        long id = 800_000_000L;
        try (var harness = new SourceHarness(connector(), "held", settings());
                SourceRun earlier = harness.task();
                SourceRun later = harness.task()) {
            earlier.start();
            earlier.bring(records -> !records.isEmpty());
            give(List.of(id));
            earlier.bring(records -> ids(records, id, id + 1).size() == 1);

            assertThatThrownBy(later::start)
                    .isInstanceOf(RetriableException.class)
                    .hasMessageContainingAll(slot, "from 127.0.0.1", "wal_sender_timeout");

            later.stop();
            earlier.stop();
            give(List.of(id + 1));
            later.bring(records -> ids(records, id + 1, id + 2).size() == 1);
            assertThat(ids(harness.records(), id, id + 2)).containsExactly(id, id + 1);
        }
    }

    private List<Long> ids(List<SourceRecord> records, long from, long to) {
        return records.stream().map(this::number).filter(it -> it >= from && it < to).toList();
    }
}
