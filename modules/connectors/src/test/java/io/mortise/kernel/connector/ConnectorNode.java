// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.connector.SinkReader.ReadRefusedException;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.link.LinkControl;
import io.mortise.kernel.connector.link.Links;
import io.mortise.kernel.connector.settings.ConfinedFiles;
import io.mortise.kernel.connector.settings.SecretReferences;
import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.OpenSecurity;
import io.mortise.kernel.delivery.append.PartitionOrder;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.partition.LeadershipListener;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.partition.settings.PartitionOptions;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transaction;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.postings.Postings;
import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.SystemClock;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.kernel.topic.TopicLogs;
import io.mortise.kernel.topic.TopicPolicy;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.connector.ConnectorProvider;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;
import io.mortise.spi.testing.Await;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.TestStorageContext;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.testing.reference.ReferenceStorageProvider;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A node with connectors and without clients: metadata, logs, positions and the runtime, on files
 * in memory that survive its death.
 */
public final class ConnectorNode implements AutoCloseable {
    public static final ConnectorAuthor OWNER =
            new ConnectorAuthor("default", "BROKER", true, "", -1, List.of(), List.of());
    static final String PLUGIN = "test";

    /** The share of a heap of 1 GB that processors may use. */
    private static final long PROCESSOR_BYTES = 409L << 20;

    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final VolatileFileLayer files;
    private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("connector-test");
    final Metadata metadata;
    private final TopicLogs logs;
    private final Postings postings;
    private final ConnectorServices connectorServices;
    private final ConnectorStores stores;
    private final SecretReferences secrets =
            new SecretReferences(new ConfinedFiles(List.of()), List.of(), name -> null);
    private final ShiftedClock clock = new ShiftedClock();
    final BrokerMetrics brokerMetrics = new BrokerMetrics();
    public final BrokerTopics topics;
    public final ConnectorRuntime runtime;
    public final LinkControl links;
    public final Positions positions;
    final Transactions transactions;
    final ProcessorMemory memory;

    /** Counts against {@link #memory} as stored positions do. */
    private volatile long withheldBytes;

    /** Partitions begin to serve only when this is complete. */
    volatile CompletableFuture<Void> mayServe = CompletableFuture.completedFuture(null);

    /** Of an engine in memory under the name that topics have by default. */
    private static final class Engine implements StorageEngineProvider {
        @Override
        public String name() {
            return "segment";
        }

        @Override
        public StorageEngine open(StorageContext context) throws IOException {
            return new ReferenceStorageProvider().open(context);
        }
    }

    /** The machine's, ahead by what a test says. */
    private static final class ShiftedClock implements Clock {
        private final Clock machine = new SystemClock();
        private final AtomicLong aheadNanos = new AtomicLong();

        @Override
        public long wallMillis() {
            return machine.wallMillis() + TimeUnit.NANOSECONDS.toMillis(aheadNanos.get());
        }

        @Override
        public long nanoTime() {
            return machine.nanoTime() + aheadNanos.get();
        }
    }

    private record Plugin(Clock clock, Scheduler scheduler, RandomGenerator random, Metrics metrics)
            implements PluginContext {
        @Override
        public String pluginId() {
            return PLUGIN;
        }

        @Override
        public PluginConfig config() {
            return new PluginConfig(Map.of());
        }
    }

    public ConnectorNode() throws IOException {
        this(new VolatileFileLayer(), -1);
    }

    private ConnectorNode(VolatileFileLayer files, int restoredEpoch) throws IOException {
        this.files = files;
        var metrics = new TestMetrics();
        var random = new Random(); // ids of topics differ from those that it finds
        metadata =
                Metadata.open(new LocalMetadataLog(files, "metadata", 1 << 20), scheduler, random);
        logs =
                new TopicLogs(
                        leadership ->
                                new LogHost(
                                        PartitionOptions.defaults(),
                                        clock,
                                        scheduler,
                                        files,
                                        metrics,
                                        writer -> DedicatedThreads.start("test-writer", writer),
                                        heldBack(leadership)));
        var storage = new TestStorageContext(files, Map.of(), clock, scheduler, random, metrics);
        logs.logs().register(new Engine(), storage);
        topics = new BrokerTopics(metadata, TopicPolicy.DEFAULT, logs, logs, 0, random);
        postings = new Postings(topics, scheduler, files, metrics);
        var services = new DeliveryServices(topics, new OpenSecurity(), clock, scheduler, postings);
        positions = new Positions(services, new StateCounters(metrics));
        done(positions.start());
        transactions = new Transactions(positions, metadata::allocateProducerIds, TIMEOUT_NANOS);
        memory =
                new ProcessorMemory(
                        PROCESSOR_BYTES, () -> positions.heapBytes() + withheldBytes, _ -> null);
        connectorServices =
                new ConnectorServices(
                        topics,
                        services.order(),
                        scheduler,
                        brokerMetrics,
                        () -> restoredEpoch,
                        memory,
                        new Formats(),
                        (_, _) -> true);
        var running =
                new Links(
                        () -> null,
                        List::of,
                        (_, _) -> {},
                        _ -> CompletableFuture.completedFuture(0L));
        stores =
                new ConnectorStores(
                        positions,
                        transactions,
                        new RetainedRecords(() -> null, scheduler, clock),
                        (_, _, _) -> {},
                        running);
        runtime =
                new ConnectorRuntime(
                        metadata,
                        connectorServices,
                        stores,
                        TaskLauncher.LOCAL,
                        secrets,
                        id -> null);
        links = new LinkControl(runtime, topics, positions, running);
        runtime.useLinks(links);
    }

    private LeadershipListener heldBack(LeadershipListener leadership) {
        return new LeadershipListener() {
            @Override
            public void won(Partition partition) {
                mayServe.join();
                leadership.won(partition);
            }

            @Override
            public void lost(Partition partition, Refusal why) {
                leadership.lost(partition, why);
            }
        };
    }

    /**
     * The node as it would be after a crash at this very moment, without power too; this one goes
     * on by itself.
     */
    VolatileFileLayer crashed() {
        var left = new VolatileFileLayer();
        synchronized (files) {
            left.takeOver(files);
        }
        left.crash();
        return left;
    }

    static ConnectorNode after(VolatileFileLayer crash) throws IOException {
        return new ConnectorNode(crash, -1);
    }

    /** Starts a node on files that count as a restored backup with the given highest epoch. */
    static ConnectorNode restored(VolatileFileLayer backup, int epoch) throws IOException {
        return new ConnectorNode(backup, epoch);
    }

    /** Starts a version of the plugin. */
    public Registration install(ConnectorProvider provider) {
        return runtime.host()
                .register(
                        PLUGIN,
                        provider,
                        new Plugin(clock, scheduler, new Random(2), new TestMetrics()));
    }

    /** Returns a write that leaves its transaction open. */
    TaskBackend.Appends appendsIn(@Nullable Transaction transaction) {
        var appends = new LocalAppends(null, stores.retained(), _ -> {});
        return new TaskBackend.Appends() {
            @Override
            public void add(Partition to, ByteBuf batch, List<Message> retained)
                    throws InterruptedException {
                if (transaction != null) {
                    BatchFormat.makeTransactional(
                            batch, 0, transaction.producerId(), transaction.epoch());
                }
                appends.add(to, batch, retained);
            }

            @Override
            public AppendedOffsets finish(Map<String, ? extends @Nullable String> positions)
                    throws InterruptedException {
                return appends.finish(positions);
            }

            @Override
            public void close() {
                appends.close();
            }
        };
    }

    TaskBackend backend(ConnectorDefinition definition) {
        return new LocalBackend(
                definition, connectorServices, stores, new BrokerIdentity(positions, runtime::all));
    }

    /** Leaves only this much memory to processors. */
    void limitMemory(long bytes) {
        withheldBytes = PROCESSOR_BYTES - bytes;
    }

    /** Returns the memory that tasks have reserved in addition to what is stored. */
    long reservedBytes() {
        return memory.usedBytes() - positions.heapBytes() - withheldBytes;
    }

    /** Time passes. */
    public void pass(long seconds) {
        clock.aheadNanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    SinkLags lags() {
        return new SinkLags(runtime, positions, scheduler);
    }

    void limitDisk(long bytes) {
        files.capacityBytes(bytes);
    }

    public static <T> T done(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    void topic(String name, int partitions) {
        topic(name, partitions, Map.of());
    }

    void topic(String name, int partitions, Map<String, String> configs) {
        done(topics.create(new TopicSpec(TenantId.DEFAULT, name, partitions, configs, false)));
    }

    /** What readers of committed transactions find in a topic, partition by partition. */
    List<String> texts(String topic) {
        return records(topic).stream().map(it -> new String(it.value(), UTF_8)).toList();
    }

    /** Headers of all records of a topic, each as {@code NAME=VALUE}. */
    List<String> headers(String topic) {
        return records(topic).stream()
                .flatMap(it -> it.headers().stream())
                .map(it -> it.name() + "=" + new String(it.value(), UTF_8))
                .toList();
    }

    private List<SinkRecord> records(String topic) {
        List<SinkRecord> records = new ArrayList<>();
        for (int i = 0; i < topics.find(TenantId.DEFAULT, topic).partitionCount(); i++) {
            Partition partition = partition(topic, i);
            Await.until(
                    "nothing is open",
                    () -> partition.lastStableOffset() == partition.logEndOffset());
            var reader = new SinkReader(partition, true, scheduler, LogPosition.at(0), null);
            try {
                var batch = new SinkBatch(Integer.MAX_VALUE);
                while (reader.take(batch)) {
                    records.addAll(batch.records());
                    batch = new SinkBatch(Integer.MAX_VALUE);
                }
            } catch (IOException | ReadRefusedException e) {
                throw new AssertionError(e);
            }
        }
        return records;
    }

    /** A topic whose records are not forced to the disk. */
    void forgetfulTopic(String name) {
        var spec = new TopicSpec(TenantId.DEFAULT, name, 1, Map.of("durability", "MEMORY"), false);
        done(topics.create(spec));
    }

    /** A position that is a number; 0 if there is none. */
    int next(String connector, String key) {
        return Integer.parseInt(runtime.positions(connector).getOrDefault(key, "0"));
    }

    void grow(String name, int partitions) {
        done(topics.addPartitions(topics.find(TenantId.DEFAULT, name).id(), partitions));
    }

    void delete(String name) {
        done(topics.delete(topics.find(TenantId.DEFAULT, name).id()));
    }

    Partition partition(String topic, int index) {
        Await.until(
                topic + "-" + index + " is open",
                () -> topics.find(TenantId.DEFAULT, topic).partition(index) != null);
        return topics.find(TenantId.DEFAULT, topic).partition(index);
    }

    /** Appends texts and waits until they are durable. */
    public void append(String topic, int index, String... texts) {
        appendAt(1, topic, index, texts);
    }

    void appendAt(long millis, String topic, int index, String... texts) {
        append(millis, BatchBuilder::finish, topic, index, texts);
    }

    /** Appends a text with an order stamp, as an MQTT client does. */
    void appendStamped(long stamp, String topic, int index, String text) {
        append(OrderStamp.millisOf(stamp), it -> it.finishStamped(stamp), topic, index, text);
    }

    PartitionOrder order(String topic, int index) {
        return connectorServices.order().of(partition(topic, index).topic(), index);
    }

    private void append(
            long millis, Consumer<BatchBuilder> finish, String topic, int index, String... texts) {
        Partition partition = partition(topic, index);
        ByteBuf batch = Unpooled.directBuffer();
        var builder = new BatchBuilder();
        builder.begin(batch);
        for (String text : texts) {
            builder.append(
                    millis, null, Unpooled.copiedBuffer(text, UTF_8), Unpooled.EMPTY_BUFFER, 0);
        }
        finish.accept(builder);
        var durable = new CompletableFuture<@Nullable Refusal>();
        Refusal refusal =
                partition
                        .append(
                                batch,
                                -1,
                                Partition.Origin.BROKER,
                                AckLevel.DURABLE,
                                Runnable::run,
                                durable::complete)
                        .refusal();
        batch.release();
        if (refusal != null || durable.join() != null) {
            throw new AssertionError(refusal);
        }
    }

    /** Creates a connector of the first type. */
    void connector(String name, List<String> topics, Map<String, String> settings) {
        done(runtime.create(definition(name, topics, settings), OWNER));
    }

    /** Returns the definition of a connector of the first type. */
    public static ConnectorDefinition definition(
            String name, List<String> topics, Map<String, String> settings) {
        return new ConnectorDefinition(name, TenantId.DEFAULT, PLUGIN, topics, settings, false);
    }

    /** Defines a connector without storing the broker's id first, as release 0.4.0 did. */
    void earlierConnector(String name, List<String> topics) {
        var put = new ConnectorPut(name, TenantId.DEFAULT.name(), PLUGIN, topics, Map.of(), false);
        done(metadata.change(_ -> new Change<>(List.of(put), name)));
    }

    public ConnectorStatus await(String connector, ConnectorStatus.State state) {
        var seen = new AtomicReference<ConnectorStatus>();
        Await.until(
                connector + " is " + state,
                () -> {
                    seen.set(runtime.status(connector));
                    return seen.get().state() == state;
                });
        return seen.get();
    }

    @Override
    public void close() throws IOException {
        links.close();
        runtime.close();
        postings.close();
        topics.close();
        logs.logs().close();
        metadata.close();
        scheduler.close();
    }
}
