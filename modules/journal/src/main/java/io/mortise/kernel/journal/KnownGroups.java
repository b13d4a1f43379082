// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.remote.RemoteAccess;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The groups and the newest epoch in the metadata, decoded once for each change. Thread-safe. */
final class KnownGroups implements AutoCloseable {
    private final Registration following;
    private volatile Map<Integer, JournalGroup> groups = Map.of();
    private volatile long epoch;
    private volatile Runnable listener = () -> {};

    KnownGroups(Metadata metadata) {
        this.following =
                metadata.onChange(
                        (_, image, records) -> {
                            if (records.stream()
                                    .anyMatch(
                                            it ->
                                                    it instanceof MetadataRecord.DefinitionPut
                                                            || it
                                                                    instanceof
                                                                    MetadataRecord
                                                                            .DefinitionRemoved)) {
                                groups =
                                        JournalGroup.all(image).stream()
                                                .collect(
                                                        Collectors.toUnmodifiableMap(
                                                                JournalGroup::id, it -> it));
                                epoch = RemoteAccess.newestEpoch(image);
                                listener.run();
                            }
                        });
    }

    /** Runs a task now and after each change. It must not block. */
    void onChange(Runnable task) {
        listener = task;
        task.run();
    }

    @Nullable JournalGroup find(int id) {
        return groups.get(id);
    }

    boolean isActive(int id) {
        JournalGroup group = groups.get(id);
        return group != null && group.isActive();
    }

    /** Returns the groups that have not been removed, in the order of their numbers. */
    List<JournalGroup> present() {
        return groups.values().stream()
                .filter(it -> it.stage() != JournalGroup.Stage.REMOVED)
                .sorted(Comparator.comparingInt(JournalGroup::id))
                .toList();
    }

    /** Returns the epoch of new packs, or 0 until the cluster has claimed its store. */
    long epoch() {
        return epoch;
    }

    @Override
    public void close() {
        following.close();
    }
}
