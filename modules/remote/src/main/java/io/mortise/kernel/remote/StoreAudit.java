// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.tiered.ObjectName;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

/**
 * Compares the store with the roots of one image. It needs eight bytes for each object of one
 * partition. Not thread-safe; the methods block.
 */
public final class StoreAudit {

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

    public StoreAudit(RemoteAccess access, MetadataImage image) {
        this.access = access;
        this.image = image;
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

    /** Reads every object of the logs, and adds their problems to known ones. */
    Findings check(List<String> known) throws IOException {
        List<String> problems = new ArrayList<>(known);
        var orphans = new AtomicLong();
        var unneeded = new Orphans(access, image);
        access.store()
                .list(StoreKeys.LOGS, key -> orphans.addAndGet(unneeded.contains(key) ? 1 : 0));
        long objects = 0;
        for (Stored it : partitions()) {
            objects +=
                    access.open(it.folder, it.root)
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
        return findInParallel(scheduler, this::firstMissing);
    }

    /**
     * Names the partitions that have uploaded in an epoch, and of whose last upload the store has
     * nothing.
     */
    List<String> findWithoutLastUpload(long epoch, Scheduler scheduler) throws IOException {
        try {
            return findInParallel(
                    scheduler,
                    it -> lacksLastUpload(it, epoch) ? Optional.of(it.label) : Optional.empty());
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw failure.getCause();
            }
            throw e;
        }
    }

    private boolean lacksLastUpload(Stored partition, long epoch) {
        String key = partition.folder + partition.root.manifest().name();
        ObjectName manifest = ObjectName.parse(key);
        try {
            if (manifest == null || manifest.epoch() != epoch || access.exists(key)) {
                return false;
            }
            // If only the manifest is lost, the other partitions continue.
            return !StoreKeys.anyMatch(
                    access.store(),
                    partition.folder,
                    it -> {
                        ObjectName name = ObjectName.parse(it);
                        return name != null && ObjectName.BY_AGE.compare(name, manifest) >= 0;
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> findInParallel(
            Scheduler scheduler, Function<Stored, Optional<String>> finder) {
        return partitions().stream()
                .filter(it -> it.root.manifest().hasObjects())
                .map(it -> new Tasks(scheduler).fork(() -> finder.apply(it)))
                .gather(Gatherers.windowFixed(PARALLEL_PARTITIONS))
                .flatMap(List::stream)
                .flatMap(it -> it.get().stream())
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
            access.open(partition.folder, partition.root)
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
