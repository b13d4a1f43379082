// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.remote;

import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.TopicEntry;
import io.mortise.kernel.partition.TieredLog;
import io.mortise.spi.LogId;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.tiered.ObjectName;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * One search for an object that a later state of this broker has written, which shows that it was
 * started from a copy or an older snapshot of its disks. Such an object has a later version of the
 * metadata in its name, or is a manifest that ends beyond its log. Not thread-safe; blocks.
 */
final class NewerObjects {
    private final TierEnvironment environment;
    private final MetadataImage atStart;

    /** The newest objects of the current folder that may be manifests. */
    private final List<String> manifests = new ArrayList<>();

    private @Nullable String found;

    /** Creates a search that compares with the metadata at this node's activation. */
    NewerObjects(TierEnvironment environment, MetadataImage atStart) {
        this.environment = environment;
        this.atStart = atStart;
    }

    /** Describes such an object from one epoch up to another (exclusive), or returns null. */
    @Nullable String find(long fromEpoch, long toEpoch) throws IOException {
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
            long logEnd = logEnd(key);
            if (found != null
                    || logEnd < 0
                    || key.endsWith("/" + StoreKeys.root(atStart, key).manifest().name())) {
                continue;
            }
            long end = environment.access().inspector().indexEnd(key);
            if (end > logEnd) {
                found =
                        "the object %s has the offsets up to %d of %s, which continued at offset %d when this broker started"
                                .formatted(key, end - 1, label(key), logEnd);
            }
        }
        manifests.clear();
    }

    /** Returns the end of a key's log at the activation, or -1 if that is unknown. */
    private long logEnd(String key) {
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
        return log == null ? -1 : TieredLog.of(log).endAtLeadership();
    }

    private String label(String key) {
        TopicEntry topic = StoreKeys.topic(atStart, key);
        return topic == null
                ? "an unknown topic"
                : "topic '" + topic.name() + "' partition " + StoreKeys.partition(key);
    }
}
