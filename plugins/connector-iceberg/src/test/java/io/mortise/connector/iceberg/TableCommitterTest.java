// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.ConnectorBroker;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask.SinkPartition;

import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Commits, conflicts and schemas, on Iceberg's catalog in memory. */
final class TableCommitterTest {
    private static final TableIdentifier NAME = TableIdentifier.of("shop", "orders");
    private static final SinkPartition PARTITION = new SinkPartition("orders", 0);

    private final InMemoryCatalog catalog = new InMemoryCatalog();
    private final RowMapping mapping = mapping("id:long");

    @BeforeEach
    void createTable() {
        catalog.initialize("test", Map.of());
        catalog.createNamespace(NAME.namespace());
        catalog.createTable(NAME, mapping.schema());
    }

    @Test
    void aNewerTaskFencesAnOlderOne() throws Exception {
        TableCommitter older = committer(1);
        append(older, 0);
        assertThat(committer(2).positions()).isEqualTo(Map.of(PARTITION, 1L));
        assertThatThrownBy(() -> append(older, 1)).hasMessageContaining("a newer task");
        assertThatThrownBy(() -> committer(1)).hasMessageContaining("a newer task");
        assertThat(Tables.rows(table().newScan())).isOne();
    }

    @Test
    void aDelayedCommitOfTheSameEpochIsNotRepeated() throws Exception {
        TableCommitter delayed = committer(1);
        TableCommitter restarted = committer(1);
        append(delayed, 0);
        assertThatThrownBy(() -> append(restarted, 0)).hasMessageContaining("have changed");
        assertThat(Tables.rows(table().newScan())).isOne();
    }

    @Test
    void rowsAreNotCommittedToAReplacedColumn() throws Exception {
        TableCommitter outdated = committer(1);
        table().updateSchema().deleteColumn("id").commit();
        TableSchema.extend(table(), mapping.schema());
        assertThatThrownBy(() -> append(outdated, 0)).hasMessageContaining("was dropped");
        append(committer(1), 0);
        assertThat(Tables.rows(table().newScan())).isOne();
    }

    @Test
    void positionsOutliveTheSnapshots() throws Exception {
        append(committer(1), 0);
        table().newAppend().commit();
        table().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
        assertThat(table().snapshots()).hasSize(1);
        assertThat(committer(2).positions()).isEqualTo(Map.of(PARTITION, 1L));
    }

    @Test
    void expiryKeepsTagsAndAllRows() throws Exception {
        table().updateProperties()
                .set(TableCommitter.EXPIRE_SNAPSHOTS, "true")
                .set(TableProperties.MAX_SNAPSHOT_AGE_MS, "1")
                .set(TableProperties.MANIFEST_MIN_MERGE_COUNT, "5")
                .commit();
        TableCommitter committer = committer(1);
        Snapshot first = table().currentSnapshot();
        append(committer, 0);
        table().manageSnapshots().createTag("v1", table().currentSnapshot().snapshotId()).commit();
        ConnectorBroker.await(
                () -> System.currentTimeMillis() > first.timestampMillis() + 1,
                () -> "the first snapshot is too young");
        for (int i = 1; i < TableCommitter.COMMITS_PER_EXPIRY; i++) {
            append(committer, i);
        }
        assertThat(table().snapshot(first.snapshotId())).isNull();
        assertThat(Tables.rows(table().newScan().useRef("v1"))).isOne();
        assertThat(Tables.rows(table().newScan())).isEqualTo(TableCommitter.COMMITS_PER_EXPIRY);
        assertThat(Tables.files(table().newScan().filter(Expressions.equal("id", 7)))).hasSize(1);
    }

    @Test
    void youngSnapshotsExpireIfTheMetadataGrowsTooLarge() throws Exception {
        table().updateProperties().set(TableCommitter.EXPIRE_SNAPSHOTS, "true").commit();
        TableCommitter committer = committer(1);
        Snapshot first = table().currentSnapshot();
        append(committer, 0);
        Snapshot tagged = table().currentSnapshot();
        table().manageSnapshots().createTag("v1", tagged.snapshotId()).commit();
        for (int i = 1; i < TableCommitter.COMMITS_PER_EXPIRY - 2; i++) {
            append(committer, i);
        }
        table().newAppend().set("filler", "x".repeat(17 << 20)).commit();
        append(committer, TableCommitter.COMMITS_PER_EXPIRY - 2);

        assertThat(table().snapshot(first.snapshotId())).isNull();
        assertThat(table().snapshot(tagged.snapshotId())).isNotNull();
        assertThat(Tables.rows(table().newScan())).isEqualTo(TableCommitter.COMMITS_PER_EXPIRY - 1);
    }

    @Test
    void addsColumnsButRefusesOtherTypesAndPartitions() {
        RowMapping wider = mapping("note:json, id:long");
        TableSchema.extend(table(), wider.schema());
        assertThat(wider.fileSchema(table()).getFields())
                .map(it -> it.getId().intValue())
                .containsExactly(7, 1, 2, 3, 4, 5, 6);
        assertThatThrownBy(() -> TableSchema.extend(table(), mapping("id:string").schema()))
                .hasMessageContaining("column id is long, not string");
        table().updateSpec().addField("id").commit();
        assertThatThrownBy(() -> TableSchema.extend(table(), wider.schema()))
                .hasMessageContaining("partitioned");
    }

    @Test
    void partitioningTheTableStopsTheTaskAndHidesNoRow() throws Exception {
        TableCommitter committer = committer(1);
        table().updateSpec().addField("id").commit();
        append(committer, 0);
        assertThatThrownBy(() -> append(committer, 1)).hasMessageContaining("partitioned");
        assertThat(Tables.rows(table().newScan().filter(Expressions.notNull("id")))).isOne();
        assertThat(committer(2).positions()).isEqualTo(Map.of(PARTITION, 1L));
    }

    @Test
    void aNameInAnotherCaseMatchesUnlessItIsAmbiguous() {
        assertThat(firstFieldId("ID:long")).isOne();
        assertThat(table().schema().columns()).hasSize(6);
        assertThatThrownBy(() -> firstFieldId("ID:string")).hasMessageContaining("id is long");
        table().updateSchema().addColumn("ID", Types.LongType.get()).commit();
        assertThat(firstFieldId("ID:long")).isEqualTo(7);
        assertThatThrownBy(() -> firstFieldId("Id:long")).hasMessageContaining("[id, ID]");
    }

    @Test
    void aRenamedColumnIsStillFilledAfterARestart() {
        table().updateSchema().renameColumn("id", "number").commit();
        table().updateSchema().renameColumn("number", "serial").commit();
        assertThat(firstFieldId("id:long")).isOne();
        assertThat(table().schema().columns()).hasSize(6);
        assertThat(firstFieldId("id:long, serial:long")).isEqualTo(7);
    }

    @Test
    void renamingAColumnFreesItsNameForAnotherType() {
        table().updateSchema().renameColumn("id", "old_id").commit();
        assertThat(firstFieldId("id:string")).isEqualTo(7);
    }

    /** Prepares the table as a starting task does. */
    private int firstFieldId(String columns) {
        RowMapping started = mapping(columns);
        TableSchema.extend(table(), started.schema());
        return started.fileSchema(table()).getType(0).getId().intValue();
    }

    private static RowMapping mapping(String columns) {
        return new RowMapping(new Settings(Map.of("columns", columns)));
    }

    private Table table() {
        return catalog.loadTable(NAME);
    }

    private TableCommitter committer(long epoch) {
        return new TableCommitter(table(), "lake", epoch);
    }

    private void append(TableCommitter committer, long offset) throws Exception {
        var rows = new DataFileBuilder(mapping.fileSchema(table()));
        byte[] value = ("{\"id\":" + offset + "}").getBytes(UTF_8);
        rows.add(
                mapping.row(
                        new SinkRecord("orders", "orders", 0, offset, 0, null, value, List.of())));
        committer.commit(
                rows.upload(committer.table(), UUID.randomUUID().toString()),
                Map.of(PARTITION, offset + 1));
    }
}
