// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.kernel.metadata.MetadataRecord.PartitionPut;
import io.mortise.kernel.metadata.MetadataRecord.TopicCreated;
import io.mortise.kernel.metadata.MetadataRecord.UserPut;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.MemoryBudget;

import java.util.List;

/**
 * Refuses commands that add topics, partitions, users or connectors for which there is no memory.
 * Internal topics, access rules, changes and deletions always pass: consumers and operators need
 * them most when memory is short.
 */
public final class MetadataLimits {
    /**
     * One request can add more partitions than the heap holds before it is measured again, so their
     * number is limited too.
     */
    private static final long HEAP_BYTES_PER_PARTITION = 12 * 1024;

    private final MemoryBudget memory;
    private final long maxPartitions;

    public MetadataLimits(MemoryBudget memory, long maxHeapBytes) {
        this.memory = memory;
        this.maxPartitions = maxHeapBytes / HEAP_BYTES_PER_PARTITION;
    }

    /** Throws a {@link RefusedException} if the records of one command may not be applied. */
    void check(MetadataImage image, List<MetadataRecord> records) {
        TopicCreated created = null;
        int newPartitions = 0;
        for (MetadataRecord record : records) {
            switch (record) {
                case TopicCreated topic -> created = topic;
                case PartitionPut put -> {
                    TopicEntry topic = image.topic(new TopicId(put.topic()));
                    boolean counts =
                            topic == null
                                    ? created != null && !created.internal()
                                    : !topic.internal()
                                            && put.partition() >= topic.partitions().size();
                    newPartitions += counts ? 1 : 0;
                }
                case UserPut user
                        when image.users()
                                        .find(new UserKey(new TenantId(user.tenant()), user.name()))
                                == null ->
                        admit("user '" + user.name() + "'");
                case ConnectorPut connector
                        when image.connectors().find(connector.name()) == null ->
                        admit("connector '" + connector.name() + "'");
                default -> {}
            }
        }
        if (newPartitions > 0) {
            String what = created == null ? "more partitions" : "topic '" + created.name() + "'";
            admit(what);
            checkPartitions(image, what, newPartitions);
        }
    }

    private void admit(String what) {
        Refusal refusal = memory.admit(what);
        if (refusal != null) {
            throw refusal.asException();
        }
    }

    private void checkPartitions(MetadataImage image, String what, int added) {
        long total = added;
        for (TopicEntry topic : image.topics().values()) {
            total += topic.partitions().size();
        }
        if (total > maxPartitions) {
            throw new RefusedException(
                    Reason.QUOTA_EXCEEDED,
                    ("no memory for %s: the broker would have %d partitions, and its heap allows"
                                    + " %d. Delete topics, or raise -Xmx in MORTISE_JAVA_OPTS")
                            .formatted(what, total, maxPartitions));
        }
    }
}
