// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.LogHost;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.kernel.remote.TierEnvironment;
import io.mortise.kernel.remote.TierService;
import io.mortise.spi.LogId;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.MemoryObjectStore;
import io.mortise.spi.testing.TestBatches;
import io.mortise.spi.testing.TestMetrics;
import io.mortise.spi.testing.TestStorageContext;
import io.mortise.spi.testing.VolatileFileLayer;
import io.mortise.spi.tiered.Tier;
import io.mortise.storage.tiered.TierSizes;
import io.mortise.storage.tiered.TieredStorageProvider;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The object store of a run, and the real tasks and format on top of it. It fails, loses answers,
 * deletes in part and completes puts late. It checks that no deleted object is still needed.
 */
final class SimulatedBucket {
    private static final TierSizes SIZES = new TierSizes(1_000, 300, 3, 6_000);
    private static final long CYCLE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final MemoryObjectStore contents = new MemoryObjectStore();
    private final Map<String, byte[]> latePuts = new TreeMap<>();
    private final RandomGenerator random;
    private final Trace trace;
    private final PlantedDefect defect;
    private MetadataImage newest = MetadataImage.EMPTY;
    private int failurePercent;
    private long deletions;
    private boolean startsCopies;
    private long fullAtDeletions = -1;
    private @Nullable Violation violation;

    SimulatedBucket(RandomGenerator random, Trace trace, PlantedDefect defect) {
        this.random = random;
        this.trace = trace;
        this.defect = defect;
    }

    /** Returns the configs with which a topic soon has cold records. */
    static Map<String, String> topicConfigs(RandomGenerator random) {
        return Map.of(
                "remote.storage.enable",
                "true",
                "segment.ms",
                "1",
                "local.retention.ms",
                Integer.toString(1 << random.nextInt(16)));
    }

    /** Called at each step of the phase with faults. */
    void disturb() {
        if (random.nextInt(20) == 0) {
            heal();
            failurePercent = List.of(0, 0, 0, 5, 5, 30, 100).get(random.nextInt(7));
        }
    }

    void heal() {
        failurePercent = 0;
        contents.objects().putAll(latePuts);
        latePuts.clear();
        if (violation != null) {
            throw violation;
        }
    }

    /** Makes every request fail, until {@link #heal}. */
    void disconnect() {
        failurePercent = 100;
    }

    /** Makes every put fail, until an object of a log is deleted. */
    void fill() {
        fullAtDeletions = deletions;
    }

    /** Returns the keys that begin with a prefix. */
    List<String> keys(String prefix) {
        return contents.objects().keySet().stream().filter(it -> it.startsWith(prefix)).toList();
    }

    /**
     * Sets whether the processes that start from now on are copies, whose objects may be deleted.
     */
    void startCopies(boolean copies) {
        startsCopies = copies;
    }

    /** Stops requiring the objects of a broker that will never run again. */
    void forgetOwner() {
        newest = MetadataImage.EMPTY;
    }

    long deletions() {
        return deletions;
    }

    private boolean fails() {
        return random.nextInt(100) < failurePercent;
    }

    /** The store and the tasks of one process. */
    final class Client implements ObjectStore, TierEnvironment.Owner {
        private final TierEnvironment environment;
        private @Nullable TierService service;
        private boolean failover;
        private boolean closed;

        Client(Metadata metadata, LogHost logs, FakeClock clock, Scheduler scheduler)
                throws IOException {
            RemoteAccess access = openAccess(metadata, clock, scheduler);
            logs.useRemote(access);
            if (!startsCopies) {
                metadata.onChange(
                        (_, image, _) ->
                                newest = image.version() >= newest.version() ? image : newest);
            }
            this.environment =
                    new TierEnvironment(
                            access,
                            logs,
                            Life.OPTIONS.withIntervals(0, CYCLE_NANOS / 3, CYCLE_NANOS),
                            clock,
                            scheduler,
                            random,
                            CYCLE_NANOS,
                            4_000,
                            this);
        }

        /** Opens the store once more, as a broker node of this process does. */
        RemoteAccess openAccess(Metadata metadata, FakeClock clock, Scheduler scheduler)
                throws IOException {
            var access =
                    new RemoteAccess(
                            metadata, clock, scheduler, new TestMetrics(), () -> "no plugin");
            access.store().attach(this, getClass().getClassLoader());
            access.attach(defect.wrap(openTier(access.store(), clock, scheduler)));
            return access;
        }

        LogHost logs() {
            return environment.logs();
        }

        void activate(boolean afterFailover) {
            failover = afterFailover || defect == PlantedDefect.START_WITHOUT_GRACE;
            service = new TierService(environment);
        }

        TierService service() {
            return requireNonNull(service);
        }

        @Override
        public boolean isFailover() {
            return failover;
        }

        /**
         * Runs cycles until no orphan remains. Retention and compaction may drop further objects
         * during one.
         */
        void checkNoOrphans(Consumer<CompletionStage<?>> await, boolean mayLoseUploads) {
            for (int cycles = 0; !isClean(); cycles++) {
                if (cycles == 10) {
                    throw new Violation("orphans remain in the store");
                }
                // A single node that loses power during an upload may find more in the store than
                // in its log.
                boolean ahead = service().newerObjects() != null;
                if (ahead && !mayLoseUploads) {
                    throw new Violation("a false alarm: " + service().newerObjects());
                }
                await.accept(service().sync(ahead));
            }
        }

        /** Requires that all objects are intact, and returns true if there are no others. */
        private boolean isClean() {
            heal();
            var found = requireNonNull(service).check();
            if (!found.problems().isEmpty()) {
                throw new Violation("the store has lost objects: " + found.problems());
            }
            return found.orphans() == 0;
        }

        private void request() throws IOException {
            if (closed || fails()) {
                throw new IOException("the store has failed");
            }
        }

        @Override
        public void put(String key, ByteBuffer content) throws IOException {
            request();
            if (deletions == fullAtDeletions) {
                throw new IOException("the store is full");
            }
            trace.note("put", content.remaining(), 0, key);
            if (fails()) {
                latePuts.put(key, TestBatches.bytes(content));
                throw new IOException("the store has not answered in time");
            }
            contents.put(key, content);
            request();
        }

        @Override
        public byte[] read(String key, long position, int maxLength) throws IOException {
            request();
            return contents.read(key, position, maxLength);
        }

        @Override
        public void list(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
            request();
            contents.list(prefix, visitor);
        }

        @Override
        public void delete(List<String> keys) throws IOException {
            Set<String> needed = neededKeys();
            for (String key : keys) {
                request();
                trace.note("delete", 0, 0, key);
                if (needed.contains(key)) {
                    violation = new Violation("a sweep deletes a needed object: " + key);
                }
                deletions +=
                        contents.objects().remove(key) != null && key.startsWith("logs/") ? 1 : 0;
            }
        }

        @Override
        public boolean isRecovered() {
            return true;
        }

        @Override
        public long recoveryOffset(LogId log) {
            return Long.MAX_VALUE;
        }

        @Override
        public Map<Integer, Long> epochsOfVoters() {
            return Map.of();
        }

        @Override
        public long backupVersion() {
            return 0;
        }

        /** Writes nothing, but takes time, in which the rounds continue. */
        @Override
        public CompletionStage<?> backUp(long epoch) {
            var done = new CompletableFuture<Boolean>();
            environment
                    .scheduler()
                    .schedule(
                            () -> done.complete(true),
                            random.nextInt(4) == 0 ? random.nextLong(CYCLE_NANOS) : 0);
            return done;
        }

        @Override
        public void close() {
            closed = true;
            if (service != null) {
                service.close();
            }
        }
    }

    private Tier openTier(ObjectStore store, FakeClock clock, Scheduler scheduler)
            throws IOException {
        return new TieredStorageProvider(SIZES)
                .open(
                        new TestStorageContext(
                                new VolatileFileLayer(0),
                                Map.of("cacheBytes", "200000"),
                                clock,
                                scheduler,
                                random,
                                new TestMetrics()),
                        store);
    }

    private Set<String> neededKeys() throws IOException {
        Set<String> needed = new HashSet<>();
        var clock = new FakeClock();
        try (Tier tier = openTier(contents, clock, new FakeScheduler(clock))) {
            for (TopicEntry topic : newest.topics().values()) {
                for (int i = 0; i < topic.partitions().size(); i++) {
                    tier.log(
                                    "logs/" + topic.id().uuid() + "/" + i + "/",
                                    topic.root(i).manifest(),
                                    topic.root(i).start(),
                                    0)
                            .forEachKey(needed::add);
                }
            }
        }
        return needed;
    }
}
