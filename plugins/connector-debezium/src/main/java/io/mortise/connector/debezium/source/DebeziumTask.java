// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.DebeziumException;
import io.debezium.data.Envelope;
import io.debezium.relational.ValueConverterProvider;
import io.mortise.connector.debezium.binlog.MariaDbTask;
import io.mortise.connector.debezium.binlog.MySqlTask;
import io.mortise.connector.debezium.client.Database;
import io.mortise.connector.debezium.client.DdlReader;
import io.mortise.connector.debezium.client.Drivers;
import io.mortise.connector.debezium.client.Failures;
import io.mortise.connector.debezium.client.Fields;
import io.mortise.connector.debezium.client.JournalSchemaHistory;
import io.mortise.connector.debezium.client.Journals;
import io.mortise.connector.debezium.columns.ValueConverters;
import io.mortise.connector.debezium.mapping.OffsetText;
import io.mortise.connector.debezium.mapping.PostgresPositions;
import io.mortise.connector.debezium.mapping.RecordMapping;
import io.mortise.connector.debezium.mapping.SourceSettings;
import io.mortise.connector.debezium.source.Warnings.Loss;
import io.mortise.connector.debezium.source.Warnings.Warning;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.InputGap;
import io.mortise.spi.connector.SourcePosition;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.connector.SourceTask;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs a Debezium task, which reads on its own threads into a bounded queue. */
final class DebeziumTask implements SourceTask {
    private static final Logger LOG = LoggerFactory.getLogger(DebeziumTask.class);
    private static final long DDL_CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Database database;
    private final Drivers drivers;
    private final TaskContext context;
    private final boolean tolerant;
    private @Nullable RecordMapping mapping;

    /** The committed offsets by source partition, which Debezium reads periodically. */
    private final Map<String, Map<String, Object>> committed = new ConcurrentHashMap<>();

    /** Null for databases other than PostgreSQL, whose offsets identify each row. */
    private @Nullable PostgresPositions postgres;

    private @Nullable PostgresGaps postgresGaps;
    private @Nullable PostgresDdl postgresDdl;
    private @Nullable BinlogGaps binlogGaps;
    private @Nullable BinlogConnection binlog;
    private @Nullable Warnings warnings;
    private long nextDdlCheckNanos;
    private @Nullable InexactColumns inexactColumns;
    private @Nullable ValueConverters valueConverters;
    private final List<Skipped> skipped = new ArrayList<>();
    private final List<InputGap> toleratedGaps = new ArrayList<>();

    private WholeChanges changes = new WholeChanges();

    /** The name of the schema history's journal in {@link Journals}, while it is registered. */
    private @Nullable String journal;

    private @Nullable ClassLoader loader;
    private @Nullable ConnectionCheck check;
    private org.apache.kafka.connect.source.@Nullable SourceTask task;

    DebeziumTask(Database database, Drivers drivers, TaskContext context) {
        this.database = database;
        this.drivers = drivers;
        this.context = context;
        this.tolerant = context.settings().text("errors.tolerance").equals("all");
    }

    @Override
    public void start(Map<String, String> positions) throws Exception {
        committed.clear();
        changes = new WholeChanges();
        postgres = database == Database.POSTGRESQL ? new PostgresPositions(null) : null;
        positions.forEach(
                (partition, offset) -> {
                    Map<String, Object> position = OffsetText.parse(offset);
                    if (postgres != null) {
                        postgres = new PostgresPositions(position);
                    }
                    keep(OffsetText.of(OffsetText.parse(partition)), position);
                });
        boolean unwrapKey =
                database == Database.MONGODB
                        && KeyFormat.isUnwrapped(context, !positions.isEmpty());
        mapping = new RecordMapping(context.settings(), unwrapKey);
        SourceSettings.checkCertificates(database, context.settings());
        loader = drivers.loader(database);
        Map<String, String> settings =
                SourceSettings.forDebezium(database, context.connector(), context.settings());
        if (database.needsSchemaHistory()) {
            journal = Journals.lend(context.journal("schema-history"));
            settings.put(JournalSchemaHistory.JOURNAL, journal);
        }
        nextDdlCheckNanos = context.plugin().clock().nanoTime();
        inexactColumns = new InexactColumns(database, settings, this::report);
        withLoader(
                () -> {
                    if (database == Database.POSTGRESQL) {
                        ReplicationSlot.requireUnused(settings);
                        Publications.prepare(settings, text -> lose(Loss.lasting(text)));
                        postgresGaps =
                                new PostgresGaps(
                                        settings,
                                        context.plugin().clock(),
                                        this::report,
                                        text -> lose(Loss.lasting(text)));
                        postgresDdl = new PostgresDdl(settings, context.journal("catalog"));
                        // Without a position, nothing was published before the current catalog.
                        checkDefinitions(positions.isEmpty() ? _ -> {} : this::warn);
                    }
                    var made = newTask(Objects.requireNonNull(loader));
                    if (database == Database.POSTGRESQL) {
                        valueConverters = new ValueConverters(settings, () -> convertersOf(made));
                    }
                    made.initialize(new Positions(settings));
                    task = made;
                    if (database == Database.MYSQL || database == Database.MARIADB) {
                        binlogGaps = new BinlogGaps(settings, storedWarnings()::isKnown);
                    }
                    made.start(settings);
                    if (binlogGaps != null) {
                        binlog = BinlogListeners.install(made, binlogGaps, settings);
                        checkCatalog(made, binlogGaps);
                    }
                    return made;
                });
        check = new ConnectionCheck(database, loader, settings, context.plugin().clock());
        if (database == Database.MONGODB
                && context.settings().flag(SourceSettings.UNWRAP)
                && !unwrapKey) {
            LOG.warn(
                    "Connector {} writes Debezium's keys, which a sink that takes ids from keys"
                            + " stores in place of the _id; set unwrap.key=true to keep the _id",
                    context.connector());
        }
        List<String> added =
                AddedTables.update(context.journal(AddedTables.JOURNAL), context.settings());
        if (!added.isEmpty()
                && !positions.isEmpty()
                && !SourceSettings.copiesNothing(context.settings())
                && !"always".equalsIgnoreCase(settings.get("snapshot.mode"))) {
            reportUncopiedRows(added);
        }
    }

    private org.apache.kafka.connect.source.SourceTask newTask(ClassLoader classes)
            throws ReflectiveOperationException {
        Object made =
                switch (database) {
                    case MYSQL -> newBinlogTask(MySqlTask.class, classes);
                    case MARIADB -> newBinlogTask(MariaDbTask.class, classes);
                    case POSTGRESQL, MONGODB ->
                            Drivers.connector(database, classes)
                                    .taskClass()
                                    .getDeclaredConstructor()
                                    .newInstance();
                };
        return (org.apache.kafka.connect.source.SourceTask) made;
    }

    /** Instantiates the copy of a class that the driver's loader defines. */
    private static Object newBinlogTask(Class<?> type, ClassLoader classes)
            throws ReflectiveOperationException {
        return classes.loadClass(type.getName())
                .getConstructor(DdlReader.class)
                .newInstance(new TokenDdlReader());
    }

    private static ValueConverterProvider convertersOf(Object postgresTask) {
        return (ValueConverterProvider)
                Objects.requireNonNull(
                        Fields.read(
                                postgresTask, "schema", "schemaBuilder", "valueConverterProvider"));
    }

    /** A failed check does not end a task that works, for example at the limit of connections. */
    private void checkCatalog(org.apache.kafka.connect.source.SourceTask started, BinlogGaps gaps) {
        try {
            BinlogListeners.checkCatalog(started, gaps::checkForeignKeys);
        } catch (Exception failure) {
            LOG.warn(
                    "Connector {} cannot check the foreign keys of its tables: {}",
                    context.connector(),
                    Failures.explain(failure).getMessage());
        }
    }

    private void reportUncopiedRows(List<String> added) {
        report(
                "the existing rows of added tables are not copied, only their changes ("
                        + String.join(", ", added)
                        + "); start the connector once with snapshot.mode=always to copy all tables"
                        + " again");
    }

    /** Handles changes that are known to be missing or wrong. */
    private void lose(Loss loss) {
        if (tolerant) {
            toleratedGaps.add(new InputGap(loss.text(), 1, ""));
        } else {
            storedWarnings().add(loss);
        }
    }

    /** Leaves out a change that cannot be published, which is a loss for the copies. */
    private void skip(
            org.apache.kafka.connect.source.SourceRecord change,
            SourceRecord mapped,
            String reason) {
        if (!tolerant && change.value() instanceof Struct event) {
            Struct source = event.getStruct(Envelope.FieldName.SOURCE);
            String place =
                    database == Database.POSTGRESQL
                            ? String.valueOf(source.get("lsn"))
                            : source.get("file") + " " + source.get("pos");
            storedWarnings().add(new Loss(reason, Set.of(place)));
        }
        skipped.add(new Skipped(mapped, false, reason));
    }

    /** A stored loss stops the task after every start, until the operator clears it. */
    @Override
    public List<InputGap> gaps() {
        List<InputGap> gaps = tolerant ? List.copyOf(toleratedGaps) : storedWarnings().gaps();
        toleratedGaps.clear();
        return gaps;
    }

    /** Logs a possible loss that has no record of its own, and shows it as a rejected record. */
    private void report(String reason) {
        LOG.warn("Connector {}: {}", context.connector(), reason);
        var notice = new SourceRecord(context.connector(), -1, -1, null, null, List.of(), null);
        skipped.add(new Skipped(notice, false, reason));
    }

    /** Reports a loss, and keeps it in the status until the operator clears it. */
    private void warn(Warning warning) {
        if (storedWarnings().add(warning)) {
            report(warning.text());
        }
    }

    @Override
    public List<String> warnings() {
        return storedWarnings().messages();
    }

    private Warnings storedWarnings() {
        if (warnings == null) {
            long cleared =
                    context.settings().has(SourceSettings.CLEARED)
                            ? context.settings().integer(SourceSettings.CLEARED)
                            : 0;
            warnings = new Warnings(context.journal("warnings"), cleared);
        }
        return warnings;
    }

    /** A failed check does not end a stream that works, and is repeated later. */
    private void checkDefinitions(Consumer<Warning> report) throws Exception {
        long now = context.plugin().clock().nanoTime();
        if (now - nextDdlCheckNanos < 0) {
            return;
        }
        try {
            if (postgresDdl != null) {
                nextDdlCheckNanos = now + DDL_CHECK_NANOS;
                postgresDdl.check(report);
            } else if (binlogGaps != null && binlogGaps.ddl().hasUncheckedTables()) {
                BinlogListeners.checkCatalog(
                        Objects.requireNonNull(task), binlogGaps.ddl()::checkCharsets);
            }
        } catch (SQLException | ReflectiveOperationException | DebeziumException failure) {
            nextDdlCheckNanos = now + DDL_CHECK_NANOS;
            LOG.warn(
                    "Connector {} cannot check the definitions of its tables: {}",
                    context.connector(),
                    Failures.explain(failure).getMessage());
        }
    }

    @Override
    public List<SourceRecord> poll() throws Exception {
        List<org.apache.kafka.connect.source.SourceRecord> found =
                withLoader(
                        () -> {
                            checkPublication();
                            var polled = binlog == null ? task.poll() : binlog.poll(task);
                            checkDefinitions(this::warn);
                            if (polled == null || polled.isEmpty()) {
                                check.checkIfQuiet();
                            } else {
                                check.heard();
                            }
                            return polled == null ? List.of() : polled;
                        });
        if (binlogGaps != null) {
            binlogGaps.drain().forEach(this::report);
            binlogGaps.drainLosses().forEach(this::lose);
            binlogGaps.ddl().drain(this::warn);
        }
        List<SourceRecord> records = new ArrayList<>();
        for (var record : postgres == null ? changes.after(found) : found) {
            Map<String, ?> offset =
                    postgres == null ? record.sourceOffset() : postgres.positionAfter(record);
            if (offset != null) {
                String partition = OffsetText.of(record.sourcePartition());
                var position = new SourcePosition(partition, OffsetText.of(offset));
                SourceRecord mapped = Objects.requireNonNull(mapping).map(record, position);
                Objects.requireNonNull(inexactColumns).check(record);
                String rejection = rejection(record);
                if (rejection != null) {
                    skip(record, mapped, rejection);
                } else if (RecordMapping.isTruncation(record)
                        && !context.settings().has(SourceSettings.SKIPPED)) {
                    skip(
                            record,
                            mapped,
                            "the table of topic "
                                    + record.topic()
                                    + " was truncated, but its copies keep their rows; empty them."
                                    + " skipped.operations=none publishes such events, and t"
                                    + " ignores them");
                } else {
                    records.add(mapped);
                }
            }
        }
        return records;
    }

    /** A failed check does not end a stream that works, for example at the limit of connections. */
    private void checkPublication() {
        try {
            if (postgresGaps != null) {
                postgresGaps.checkPublication();
            }
        } catch (SQLException failure) {
            LOG.warn(
                    "Connector {} cannot check its publication: {}",
                    context.connector(),
                    failure.getMessage());
        }
    }

    private @Nullable String rejection(org.apache.kafka.connect.source.SourceRecord record)
            throws Exception {
        try {
            return postgresGaps == null ? null : postgresGaps.rejection(record);
        } catch (SQLException failure) {
            throw Failures.explain(failure);
        }
    }

    @Override
    public List<Skipped> skipped() {
        List<Skipped> reported = List.copyOf(skipped);
        skipped.clear();
        return reported;
    }

    private void keep(String partition, Map<String, Object> position) {
        committed.put(partition, PostgresPositions.forDebezium(position));
    }

    @Override
    public void committed(List<SourceRecord> records) throws Exception {
        Map<String, String> last = new HashMap<>();
        records.forEach(it -> last.put(it.position().partition(), it.position().offset()));
        last.forEach((partition, offset) -> keep(partition, OffsetText.parse(offset)));
        withLoader(
                () -> {
                    task.commit();
                    return null;
                });
    }

    @Override
    public void stop() {
        if (task != null) {
            ClassLoader before = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(loader);
            try {
                task.stop();
            } finally {
                Thread.currentThread().setContextClassLoader(before);
                task = null;
            }
        }
        if (valueConverters != null) {
            valueConverters.close();
            valueConverters = null;
        }
        if (journal != null) {
            Journals.withdraw(journal);
            journal = null;
        }
    }

    @Override
    public void close() {
        stop();
    }

    private <T> T withLoader(Callable<T> call) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return call.call();
        } catch (InterruptedException | RefusedException ofBroker) {
            throw ofBroker;
        } catch (Exception failure) {
            throw Failures.explain(failure);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /** The task context, through which Debezium reads its settings and committed offsets. */
    private final class Positions implements SourceTaskContext, OffsetStorageReader {
        private final Map<String, String> settings;

        Positions(Map<String, String> settings) {
            this.settings = settings;
        }

        @Override
        public Map<String, String> configs() {
            return settings;
        }

        @Override
        public PluginMetrics pluginMetrics() {
            throw new UnsupportedOperationException("plugin metrics are not supported");
        }

        @Override
        public OffsetStorageReader offsetStorageReader() {
            return this;
        }

        @Override
        public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
            return committed.get(OffsetText.of(partition));
        }

        @Override
        public <T> Map<Map<String, T>, Map<String, Object>> offsets(
                Collection<Map<String, T>> partitions) {
            Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
            for (Map<String, T> partition : partitions) {
                found.put(partition, offset(partition));
            }
            return found;
        }
    }
}
