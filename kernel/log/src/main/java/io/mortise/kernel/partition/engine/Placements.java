// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.kernel.partition.core.PartitionContext;
import io.mortise.kernel.partition.settings.Generation;
import io.mortise.kernel.partition.settings.PartitionInfo;
import io.mortise.spi.LogId;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Assigns partitions to directories. A new partition is placed in the in-service directory with the
 * fewest partitions and never moves. Internal topics are always stored in the data directory, with
 * the metadata. Thread-safe; may block.
 */
public final class Placements {
    private static final Logger LOG = LoggerFactory.getLogger(Placements.class);

    private final PartitionContext context;
    private final HostedEngines engines;
    private final Map<LogId, String> known = new ConcurrentHashMap<>();

    /** The number of partitions of non-internal topics, by directory id. Guarded by itself. */
    private final Map<String, Integer> counts = new HashMap<>();

    public Placements(PartitionContext context, HostedEngines engines) {
        this.context = context;
        this.engines = engines;
    }

    /**
     * Returns the id of a partition's directory, choosing one and recording it durably if the
     * partition is new. Calls for the same partition must not overlap.
     *
     * @param of the generations of the partition
     * @param primary the data directory's instance of one of the partition's engines
     * @throws IOException if the directory cannot be determined or recorded
     */
    String place(PartitionInfo log, List<Generation> of, HostedEngine primary) throws IOException {
        LogId id = log.logId();
        String at = known.get(id);
        if (at != null || !primary.onDisk() || context.directories().onlyPrimary()) {
            return at == null ? LogDirectory.PRIMARY : at;
        }
        boolean internal = log.topic().internal();
        at = findExisting(id, of);
        if (at != null) {
            count(at, internal ? 0 : 1);
        } else {
            at = placeNew(log, primary.name());
        }
        context.references().addDirectory(at);
        known.put(id, at);
        return at;
    }

    private String placeNew(PartitionInfo log, String engine) throws IOException {
        if (log.topic().internal()) {
            return LogDirectory.PRIMARY;
        }
        String at = choose(engine);
        if (!at.equals(LogDirectory.PRIMARY)) {
            try {
                file(log.logId()).write(at);
            } catch (IOException failed) {
                count(at, -1);
                throw failed;
            }
        }
        return at;
    }

    private String choose(String engine) {
        synchronized (counts) {
            String best = LogDirectory.PRIMARY;
            int least = Integer.MAX_VALUE;
            for (LogDirectory directory : context.directories().all()) {
                String id = directory.id();
                if (id == null || directory.offline() != null || engines.find(engine, id) == null) {
                    continue;
                }
                int count = counts.getOrDefault(id, 0);
                if (count < least) {
                    best = id;
                    least = count;
                }
            }
            count(best, 1);
            return best;
        }
    }

    private void count(String directoryId, int change) {
        synchronized (counts) {
            counts.merge(directoryId, change, Integer::sum);
        }
    }

    /**
     * Returns the directory id recorded for a partition, or else that of the directory in which its
     * log is found. Returns null if the partition is new.
     */
    private @Nullable String findExisting(LogId id, List<Generation> of) throws IOException {
        PlaceFile file = file(id);
        String noted = file.read();
        if (noted != null) {
            return noted;
        }
        HostedEngine found = found(id, of);
        if (found != null) {
            String at = Objects.requireNonNull(found.directory().id());
            if (!found.directory().isPrimary()) {
                LOG.warn(
                        "Found log {} in directory {} without a valid placement file; rewriting"
                                + " that file",
                        id,
                        found.directory());
                file.write(at);
            }
            return at;
        }
        if (file.exists()) {
            throw new IOException(
                    "partitions/"
                            + file.path()
                            + " in the data directory, which records the log's directory, is"
                            + " damaged, and no directory in service contains the log; the search"
                            + " will be retried");
        }
        return null;
    }

    private @Nullable HostedEngine found(LogId id, List<Generation> of) {
        for (Generation one : of) {
            for (HostedEngine hosted : engines.of(one.engine())) {
                if (hosted.directory().id() != null
                        && hosted.onDisk()
                        && hosted.found().contains(id.inGeneration(one.number()))) {
                    return hosted;
                }
            }
        }
        return null;
    }

    /** Returns the directory id recorded for a partition, even if its engine is not running. */
    String recordedDirectory(LogId id) throws IOException {
        String at = known.get(id);
        if (at == null && !context.directories().onlyPrimary()) {
            at = file(id).read();
        }
        return at == null ? LogDirectory.PRIMARY : at;
    }

    /** Removes the assignment of a deleted partition. */
    public void forget(PartitionInfo log) {
        String at = known.remove(log.logId());
        if (at != null && !log.topic().internal()) {
            count(at, -1);
        }
    }

    private PlaceFile file(LogId id) {
        return new PlaceFile(context.files(), id);
    }
}
