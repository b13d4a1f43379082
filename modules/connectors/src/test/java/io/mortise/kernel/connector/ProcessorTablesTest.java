// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static io.mortise.kernel.connector.ConnectorNode.done;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.ConnectorStatus.State;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.position.Transaction;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;
import io.mortise.spi.testing.Await;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

@Tag("no-rerun")
class ProcessorTablesTest {
    private static final Map<String, String> COMPACT = Map.of("cleanup.policy", "compact");

    private final SummingProcessor processor = new SummingProcessor();
    private final List<byte @Nullable []> found = new CopyOnWriteArrayList<>();
    private ConnectorNode node;
    private long timestampMillis;

    @BeforeEach
    void start() throws IOException {
        processor.tables = List.of("devices");
        processor.beforeRecord =
                (record, output) ->
                        found.add(output.lookup("devices", new String(record.value(), UTF_8)));
        node = new ConnectorNode();
        node.install(processor);
        node.topic("in", 1);
        node.topic("out", 1);
        node.topic("devices", 2, COMPACT);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    @Test
    void loadsTheTableBeforeTheFirstRecord() throws Exception {
        node.append("in", 0, "1", "2", "3");
        put(
                0,
                row("1", "old"),
                row("2", "deleted"),
                row(null, "no key"),
                row("1", "new"),
                row("2", null));
        put(1, row(" 3 ", "normalized"));
        create();
        assertThat(result(0)).isEqualTo("new");
        assertThat(result(1)).isNull();
        assertThat(result(2)).isEqualTo("normalized");
    }

    @Test
    void eachRecordSeesTheRowsWrittenBeforeIt() throws Exception {
        put(1, row("2", "constant"));
        create();
        assertThat(lookup("2")).isEqualTo("constant");
        for (int i = 0; i < 30; i++) {
            put(0, row("1", "v" + i));
            assertThat(lookup("1")).isEqualTo("v" + i);
        }
        put(0, row("1", null));
        assertThat(lookup("1")).isNull();
        assertThat(lookup("2")).isEqualTo("constant");
        assertThat(found.getLast()).isSameAs(found.getFirst());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsForAnOpenTransactionAndSeesOnlyCommittedRows(boolean commit) throws Exception {
        create();
        assertThat(lookup("1")).isNull();
        Transaction open = putUncommitted(row("1", "transactional"));
        put(0, row("2", "behind it"));
        node.append("in", 0, "1", "2");
        awaitStatus("open transaction in table devices");
        assertThat(found).hasSize(1);
        if (commit) {
            done(open.commit(Map.of()));
        } else {
            open.abort();
        }
        assertThat(result(1)).isEqualTo(commit ? "transactional" : null);
        assertThat(result(2)).isEqualTo("behind it");
    }

    @Test
    void waitsOnlyForPendingRowsThatPrecedeTheInput() throws Exception {
        create();
        PartitionOrder table = node.order("devices", 1);
        table.expect(OrderStamp.ofMillis(2_000), 0);
        node.appendStamped(OrderStamp.ofMillis(1_000), "in", 0, "1");
        assertThat(result(0)).isNull();

        node.appendStamped(OrderStamp.ofMillis(3_000), "in", 0, "1");
        awaitStatus("earlier records of table devices");
        put(1, row("1", "earlier"));
        table.follow(PartitionOrder.NOTHING_PENDING);
        assertThat(result(1)).isEqualTo("earlier");
    }

    @Test
    void theStatusShowsTheFirstWarningOfTheTask() {
        processor.beforeRecord = (record, output) -> output.warn("odd\noffset " + record.offset());
        node.append("in", 0, "1", "2");
        create();
        Await.until("all is committed", () -> node.next("p", "in-0") == 2);
        assertThat(node.await("p", State.RUNNING).lastError()).endsWith("odd offset 0");
    }

    @Test
    void stoppingDuringAWaitSkipsNoInput() throws Exception {
        processor.onFlush =
                _ -> {
                    if (node.topics.find(TenantId.DEFAULT, "devices") != null
                            && found.size() == 1) {
                        node.delete("devices");
                    }
                };
        node.append("in", 0, "1", "2");
        node.connector("p", List.of("in"), Map.of("batch.max.records", "1"));
        awaitStatus("table devices does not exist");
        node.runtime.restart("p");
        node.topic("devices", 1, COMPACT);
        Await.until("all is committed", () -> node.next("p", "in-0") == 2);
        assertThat(node.texts("out")).containsExactly("1", "2");
    }

    @Test
    void theNewestRecordOfAKeyWinsAcrossAddedPartitions() throws Exception {
        put(1, row("1", "old"), row("2", "old"), row("3", "old"));
        create();
        assertThat(lookup("1")).isEqualTo("old");
        node.grow("devices", 3);
        put(2, row("1", "new"));
        put(0, row("2", "new"), row("3", null));
        for (int run = 0; run < 2; run++) {
            assertThat(lookup("1")).isEqualTo("new");
            assertThat(lookup("2")).isEqualTo("new");
            assertThat(lookup("3")).isNull();
            node.runtime.restart("p");
        }
    }

    @Test
    void followsARecreatedTopic() throws Exception {
        put(0, row("1", "old"), row("2", "old"));
        create();
        assertThat(lookup("1")).isEqualTo("old");
        node.delete("devices");
        node.topic("devices", 2, COMPACT);
        put(0, row("2", "new"));
        assertThat(lookup("1")).isNull();
        assertThat(lookup("2")).isEqualTo("new");
    }

    @Test
    void waitsForAMissingTable() {
        node.delete("devices");
        node.append("in", 0, "1");
        create();
        awaitStatus("table devices does not exist");
        assertThat(node.runtime.status("p").state()).isEqualTo(State.RETRYING);
        assertThat(found).isEmpty();
        node.topic("devices", 1, COMPACT);
        assertThat(result(0)).isNull();
        assertThat(node.await("p", State.RUNNING).lastError()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact,delete"})
    void refusesATopicWithRetention(String policy) {
        String remedy = "mortise topic config devices --set cleanup.policy=compact";
        create();
        done(
                node.topics.alterConfig(
                        node.partition("devices", 0).topic().id(),
                        Map.of("cleanup.policy", policy)));
        assertThat(node.await("p", State.FAILED).lastError()).contains(remedy);
        assertThatThrownBy(() -> node.connector("q", List.of("in"), Map.of()))
                .hasMessageContaining(remedy);
    }

    @Test
    void refusesInternalInvalidAndUndeclaredTables() {
        processor.tables = List.of();
        create();
        node.append("in", 0, "1");
        assertThat(node.await("p", State.FAILED).lastError())
                .contains("not among the processor's tables");
        processor.tables = List.of("__mortise_positions", "a/b");
        assertThatThrownBy(() -> node.connector("q", List.of("in"), Map.of()))
                .hasMessageContainingAll(
                        "internal to the broker", "'a/b' is not a valid topic name");
    }

    @Test
    void filtersAndFormatsDoNotApply() throws Exception {
        put(0, row("1", "plain"));
        processor.beforeRecord = (_, output) -> found.add(output.lookup("devices", "1"));
        node.connector("p", List.of("in"), Map.of("topics.filter", "in/#", "value.format", "text"));
        assertThat(lookup("1")).isEqualTo("plain");
    }

    @Test
    void anUpdateKeepsTheValuesThatItLeftOut() throws Exception {
        put(
                0,
                row("1", "{\"n\":1,\"body\":\"large\"}"),
                update("1", "{\"n\":2.50}", "body"),
                row("2", "{\"after\":{\"body\":\"large\"}}"),
                update(
                        "2",
                        "{\"after\":{\"body\":\"__debezium_unavailable_value\"}}",
                        "after/body"));
        create();
        assertThat(lookup("1")).isEqualTo("{\"n\":2.50,\"body\":\"large\"}");
        assertThat(lookup("2")).isEqualTo("{\"after\":{\"body\":\"large\"}}");
        assertThat(node.runtime.status("p").lastError()).isEmpty();

        put(0, update("3", "{}", "body"));
        assertThat(lookup("3")).isEqualTo("{\"body\":\"__debezium_unavailable_value\"}");
        awaitStatus("REPLICA IDENTITY FULL");
    }

    @Test
    void aTrialRunSeesTheTable() throws Exception {
        var definition = ConnectorNode.definition("p", List.of("in"), Map.of());
        putMegabytes(2);
        put(0, row("1", "found"));
        node.append("in", 0, "1");
        node.runtime.trial(definition, null, 1);
        assertThat(result(0)).isEqualTo("found");
        assertThat(node.reservedBytes()).isZero();
        node.delete("devices");
        assertThatThrownBy(() -> node.runtime.trial(definition, null, 1))
                .hasMessageContaining("table devices does not exist");
    }

    @Test
    void aTableBeyondTheMemoryFailsItsConnectorAndIsReleased() throws Exception {
        node.limitMemory(5 << 20);
        putMegabytes(2);
        create();
        assertThat(lookup("1")).isNotNull();
        assertThat(node.reservedBytes()).isEqualTo(2 << 20);
        putMegabytes(6);
        assertThat(node.await("p", State.FAILED).lastError())
                .contains("no memory for table devices", "-Xmx");
        assertThat(node.reservedBytes()).isZero();
    }

    private void create() {
        node.connector("p", List.of("in"), Map.of());
    }

    private void awaitStatus(String text) {
        Await.until(text, () -> node.runtime.status("p").lastError().contains(text));
    }

    private @Nullable String lookup(String key) {
        int index = found.size();
        node.append("in", 0, key);
        return result(index);
    }

    private @Nullable String result(int index) {
        Await.until("record " + index + " is processed", () -> found.size() > index);
        byte[] value = found.get(index);
        return value == null ? null : new String(value, UTF_8);
    }

    private static SourceRecord row(
            @Nullable String key, @Nullable String value, Header... headers) {
        return new SourceRecord(
                "devices",
                -1,
                -1,
                key == null ? null : key.getBytes(UTF_8),
                value == null ? null : value.getBytes(UTF_8),
                List.of(headers),
                null);
    }

    private static SourceRecord update(String key, String value, String unchanged) {
        return row(
                key,
                value,
                new Header(FieldTypes.HEADER, (unchanged + "=string;unchanged").getBytes(UTF_8)));
    }

    private void putMegabytes(int count) throws InterruptedException {
        for (int i = 0; i < count * 8; i++) {
            put(0, row(Integer.toString(i), "x".repeat(128 << 10)));
        }
    }

    private void put(int partition, SourceRecord... rows) throws InterruptedException {
        write(null, partition, rows);
    }

    private Transaction putUncommitted(SourceRecord row) throws InterruptedException {
        long epoch = done(node.positions.begin(TenantId.DEFAULT, "writer"));
        Transaction open =
                done(node.transactions.producer(TenantId.DEFAULT, "writer", epoch).begin());
        done(open.enlist(List.of(PartitionKey.of(node.partition("devices", 0)))));
        write(open, 0, row);
        return open;
    }

    private void write(@Nullable Transaction transaction, int partition, SourceRecord... rows)
            throws InterruptedException {
        try (var appends = new SourceAppends(node.appendsIn(transaction), ++timestampMillis)) {
            for (SourceRecord row : rows) {
                appends.add(node.partition("devices", partition), row);
            }
            appends.finish(Map.of());
        }
    }
}
