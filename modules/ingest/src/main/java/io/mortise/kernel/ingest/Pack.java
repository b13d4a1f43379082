// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.ingest.IngestFrames.Entry;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.PackWriter;
import io.mortise.kernel.remote.Rewrite;
import io.mortise.spi.TopicId;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;

/** The bodies of a frame's large batches, sorted by partition and otherwise in order. Immutable. */
final class Pack {
    /** A smaller batch costs the members about as much as its stub. */
    static final int MIN_BATCH_BYTES = 1 << 10;

    private final IdentityHashMap<Entry, Integer> positions = new IdentityHashMap<>();
    private final int sizeBytes;

    /** Selects the batches of the topics that pass a test. */
    Pack(List<Group> groups, Predicate<TopicId> packed) {
        int position = Long.BYTES;
        for (Entry entry :
                groups.stream()
                        .flatMap(it -> it.entries().stream())
                        .filter(
                                it ->
                                        it.batch().readableBytes() >= MIN_BATCH_BYTES
                                                && packed.test(it.partition().topic()))
                        .sorted(Comparator.comparing(Entry::partition, Rewrite.PACK_ORDER))
                        .toList()) {
            positions.put(entry, position);
            position += bodyBytes(entry);
        }
        this.sizeBytes = position;
    }

    private static int bodyBytes(Entry entry) {
        return entry.batch().readableBytes() - BatchFormat.HEADER_BYTES;
    }

    /** Returns the size of the selected batches. */
    int batchBytes() {
        return sizeBytes - Long.BYTES + positions.size() * BatchFormat.HEADER_BYTES;
    }

    byte[] content() {
        byte[] content = ByteBuffer.allocate(sizeBytes).putLong(PackWriter.HEADER).array();
        positions.forEach(
                (entry, position) ->
                        entry.batch()
                                .getBytes(
                                        BatchFormat.HEADER_BYTES,
                                        content,
                                        position,
                                        bodyBytes(entry)));
        return content;
    }

    /** Returns the groups with stubs in place of the selected batches. */
    List<Group> withStubs(List<Group> groups, PackId id, byte[] content) {
        return groups.stream()
                .map(
                        group ->
                                new Group(
                                        group.client(),
                                        group.highestRank(),
                                        group.entries().stream()
                                                .map(it -> asStub(it, id, content))
                                                .toList()))
                .toList();
    }

    private Entry asStub(Entry entry, PackId id, byte[] content) {
        Integer position = positions.get(entry);
        return position == null
                ? entry
                : new Entry(
                        entry.partition(),
                        entry.firstRank(),
                        BatchStub.create(entry.batch(), id, content, position));
    }
}
