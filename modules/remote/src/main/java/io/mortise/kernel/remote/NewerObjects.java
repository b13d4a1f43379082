// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.spi.LogId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.ObjectName;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Searches for an object that a later state of this broker has written, which shows that it was
 * started from a copy or an older snapshot of its disks. Such an object has a later version of the
 * metadata in its name, or is a manifest whose last record its log does not have. A search blocks,
 * and only one runs at a time.
 */
final class NewerObjects {
    private final TierEnvironment environment;
    private final MetadataImage atStart;

    /** The end offsets at the activation of the logs that have been deleted since, by folder. */
    private final Map<String, Long> deletedEnds = new ConcurrentHashMap<>();

    /** The newest objects of the current folder that may be manifests. */
    private final List<String> manifests = new ArrayList<>();

    private @Nullable String found;

    /** Call it at the activation, with whose metadata the searches compare. */
    NewerObjects(TierEnvironment environment) {
        this.environment = environment;
        this.atStart = environment.access().metadata().image();
    }

    /** Called on the metadata's thread, while the topic still has its logs. */
    void beforeDeletion(TopicId id) {
        TopicEntry topic = atStart.topic(id);
        for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
            String folder = StoreKeys.ofPartition(id, i);
            TieredLog log = logOf(folder);
            if (log != null) {
                deletedEnds.put(folder, log.endAtLeadership());
            }
        }
    }

    /** Describes such an object from one epoch up to another (exclusive), or returns null. */
    @Nullable String find(long fromEpoch, long toEpoch) throws IOException {
        found = null;
        manifests.clear();
        environment
                .access()
                .store()
                .list(
                        StoreKeys.LOGS,
                        key -> {
                            long epoch = StoreKeys.epoch(key);
                            ObjectName name = ObjectName.parse(key);
                            if (found == null
                                    && name != null
                                    && epoch >= fromEpoch
                                    && epoch < toEpoch) {
                                visit(key, name);
                            }
                        });
        readManifests();
        return found;
    }

    private void visit(String key, ObjectName name) throws IOException {
        if (!manifests.isEmpty()
                && !StoreKeys.folder(key).equals(StoreKeys.folder(manifests.getFirst()))) {
            readManifests();
        }
        if (name.version() > atStart.version()) {
            found =
                    "the object %s of %s is newer than this broker's metadata"
                            .formatted(key, label(key));
        } else if (name.mayBe(ObjectName.Kind.MANIFEST)) {
            int age =
                    manifests.isEmpty()
                            ? 0
                            : ObjectName.BY_AGE.compare(
                                    name,
                                    Objects.requireNonNull(ObjectName.parse(manifests.getFirst())));
            if (age > 0) {
                manifests.clear();
            }
            if (age >= 0) {
                manifests.add(key);
            }
        }
    }

    private void readManifests() throws IOException {
        for (String key : manifests) {
            TieredLog log = logOf(key);
            long logEnd =
                    log == null
                            ? deletedEnds.getOrDefault(StoreKeys.folder(key), -1L)
                            : log.endAtLeadership();
            if (found != null
                    || logEnd < 0
                    || key.endsWith("/" + StoreKeys.root(atStart, key).manifest().name())) {
                continue;
            }
            long end = environment.access().inspector().indexEnd(key);
            if (end > logEnd
                    || (log != null && end > 0 && hasOtherLeaderEpoch(key, end - 1, log))) {
                found =
                        "the object %s has records of %s, up to offset %d, that this broker lacks"
                                .formatted(key, label(key), end - 1);
            }
        }
        manifests.clear();
    }

    /** The log may have grown in an earlier run that could not reach the store. */
    private boolean hasOtherLeaderEpoch(String key, long offset, TieredLog log) throws IOException {
        String folder = StoreKeys.folder(key);
        int own = log.leaderEpochAt(offset);
        if (own < 0 || offset < StoreKeys.root(atStart, key).end()) {
            return false;
        }
        var manifest = new Manifest(key.substring(folder.length()), 0, -1, 0, 0, 0);
        try {
            ByteBuffer batch =
                    environment.access().tier().log(folder, manifest).read(offset, offset + 1, 1);
            return BatchHeader.recordCount(batch, 0) > 0
                    && BatchHeader.leaderEpoch(batch, 0) != own;
        } catch (StoreUnavailableException e) {
            throw e;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private @Nullable TieredLog logOf(String key) {
        TopicEntry topic = StoreKeys.topic(atStart, key);
        Partition log =
                topic == null
                        ? null
                        : environment
                                .logs()
                                .find(
                                        new LogId(
                                                topic.tenant(),
                                                topic.id(),
                                                StoreKeys.partition(key),
                                                0,
                                                0));
        return log == null ? null : TieredLog.of(log);
    }

    private String label(String key) {
        TopicEntry topic = StoreKeys.topic(atStart, key);
        return topic == null
                ? "an unknown topic"
                : "topic '" + topic.name() + "' partition " + StoreKeys.partition(key);
    }
}
