// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.tiered.RemoteLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

/**
 * Compares the store with the roots of one image. It needs eight bytes for each object of one
 * partition. Not thread-safe; the methods block.
 */
public final class StoreAudit {
    private static final Logger LOG = LoggerFactory.getLogger(StoreAudit.class);
    private static final int MAX_PROBLEMS = 1_000;
    private static final int PARALLEL_PARTITIONS = 16;

    /**
     * The result of a check.
     *
     * @param objects the number of objects that the roots name
     * @param orphans the number of other objects of logs, which a sweep deletes
     */
    public record Findings(long objects, long orphans, List<String> problems) {}

    private record Stored(String label, String folder, RemoteRoot root) {}

    private final RemoteAccess access;
    private final MetadataImage image;
    private String folder = "";

    /**
     * The sorted tokens of the keys that are needed in that folder, or null if they are unknown.
     */
    private long @Nullable [] needed;

    public StoreAudit(RemoteAccess access, MetadataImage image) {
        this.access = access;
        this.image = image;
    }

    /** Visits the objects of logs below a prefix that no root names. */
    void forEachOrphan(String prefix, ObjectStore.KeyVisitor visitor) throws IOException {
        access.store()
                .list(
                        prefix,
                        key -> {
                            if (StoreKeys.epoch(key) != StoreKeys.FOREIGN && isOrphan(key)) {
                                visitor.visit(key);
                            }
                        });
    }

    private boolean isOrphan(String key) throws IOException {
        if (!folder.equals(StoreKeys.folder(key))) {
            folder = StoreKeys.folder(key);
            needed = null;
            RemoteLog log = access.tier().log(folder, StoreKeys.root(image, key).manifest());
            var tokens = LongStream.builder();
            try {
                log.forEachKey(it -> tokens.add(StoreKeys.token(it)));
                needed = tokens.build().sorted().toArray();
            } catch (StoreUnavailableException e) {
                throw e;
            } catch (IOException e) {
                LOG.warn("All objects below {} are kept, because {}", folder, Tasks.describe(e));
            }
        }
        return needed != null && Arrays.binarySearch(needed, StoreKeys.token(key)) < 0;
    }

    private List<Stored> partitions() {
        List<Stored> all = new ArrayList<>();
        for (TopicEntry topic : image.topics().values()) {
            topic.roots()
                    .forEach(
                            (partition, root) ->
                                    all.add(
                                            new Stored(
                                                    "topic '"
                                                            + topic.name()
                                                            + "' partition "
                                                            + partition,
                                                    StoreKeys.ofPartition(topic.id(), partition),
                                                    root)));
        }
        return all;
    }

    /** Reads every object. */
    Findings check() throws IOException {
        List<String> problems = new ArrayList<>();
        var orphans = new AtomicLong();
        forEachOrphan(StoreKeys.LOGS, _ -> orphans.incrementAndGet());
        long objects = 0;
        for (Stored it : partitions()) {
            objects +=
                    access.tier()
                            .log(it.folder, it.root.manifest())
                            .check(
                                    problem -> {
                                        if (problems.size() < MAX_PROBLEMS) {
                                            problems.add(it.label + ": " + problem);
                                        }
                                    });
        }
        return new Findings(objects, orphans.get(), problems);
    }

    /**
     * Describes the first missing object of each partition that has one. It reads only listings and
     * indexes.
     */
    public List<String> findMissing(Scheduler scheduler) {
        return partitions().stream()
                .filter(it -> it.root.manifest().hasObjects())
                .map(
                        it ->
                                CompletableFuture.supplyAsync(
                                        () -> firstMissing(it), scheduler::execute))
                .gather(Gatherers.windowFixed(PARALLEL_PARTITIONS))
                .flatMap(List::stream)
                .flatMap(it -> it.join().stream())
                .toList();
    }

    private Optional<String> firstMissing(Stored partition) {
        var missing = new AtomicReference<@Nullable String>();
        try {
            var tokens = LongStream.builder();
            access.store()
                    .list(
                            partition.folder,
                            key -> {
                                if (StoreKeys.epoch(key) != StoreKeys.FOREIGN) {
                                    tokens.add(StoreKeys.token(key));
                                }
                            });
            long[] present = tokens.build().sorted().toArray();
            access.tier()
                    .log(partition.folder, partition.root.manifest())
                    .forEachKey(
                            key -> {
                                if (Arrays.binarySearch(present, StoreKeys.token(key)) < 0) {
                                    missing.compareAndSet(
                                            null, "the store lacks the object " + key);
                                }
                            });
        } catch (IOException e) {
            missing.compareAndSet(null, Tasks.describe(e));
        }
        return Optional.ofNullable(missing.get()).map(it -> partition.label + ": " + it);
    }
}
