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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongBiFunction;

/**
 * Refuses commands that add topics, partitions, users or connectors for which there is no memory.
 * It also enforces the tenants' quotas of partitions. Internal topics, access rules, changes and
 * deletions always pass: consumers and operators need them most when memory is short.
 */
public final class MetadataLimits {
    /**
     * One request can add more partitions than the heap holds before it is measured again, so their
     * number is limited too.
     */
    private static final long HEAP_BYTES_PER_PARTITION = 12 * 1024;

    /**
     * The reserve is as large as the quota, and at least this. Clients can cause its use at will.
     */
    private static final long MIN_RESERVE_PARTITIONS = 100;

    private final MemoryBudget memory;
    private final long maxPartitions;
    private final ToLongBiFunction<MetadataImage, TenantId> partitionQuota;

    /**
     * Creates the limits.
     *
     * @param partitionQuota returns the maximum number of partitions of a tenant
     */
    public MetadataLimits(
            MemoryBudget memory,
            long maxHeapBytes,
            ToLongBiFunction<MetadataImage, TenantId> partitionQuota) {
        this.partitionQuota = partitionQuota;
        this.memory = memory;
        this.maxPartitions = maxHeapBytes / HEAP_BYTES_PER_PARTITION;
    }

    /** Throws a {@link RefusedException} if the records of one command may not be applied. */
    void check(MetadataImage image, List<MetadataRecord> records) {
        check(image, records, false);
    }

    /** Like {@link #check}, for a command that may use the reserve beyond a quota of partitions. */
    void checkWithReserve(MetadataImage image, List<MetadataRecord> records) {
        check(image, records, true);
    }

    private void check(MetadataImage image, List<MetadataRecord> records, boolean withReserve) {
        TopicCreated created = null;
        Map<TenantId, Integer> added = new HashMap<>();
        for (MetadataRecord record : records) {
            switch (record) {
                case TopicCreated topic -> created = topic;
                case PartitionPut put -> {
                    TopicEntry topic = image.topic(new TopicId(put.topic()));
                    if (topic == null && created != null && !created.internal()) {
                        added.merge(new TenantId(created.tenant()), 1, Integer::sum);
                    } else if (topic != null
                            && !topic.internal()
                            && put.partition() >= topic.partitions().size()) {
                        added.merge(topic.tenant(), 1, Integer::sum);
                    }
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
        if (!added.isEmpty()) {
            String what = created == null ? "more partitions" : "topic '" + created.name() + "'";
            added.forEach((tenant, count) -> checkQuota(image, tenant, what, count, withReserve));
            admit(what);
            checkPartitions(image, what, added.values().stream().mapToInt(it -> it).sum());
        }
    }

    /** Returns the number of a tenant's partitions that count against its quota. */
    public static long partitionsOf(MetadataImage image, TenantId tenant) {
        return image.topics().values().stream()
                .filter(it -> it.tenant().equals(tenant) && !it.internal())
                .mapToLong(it -> it.partitions().size())
                .sum();
    }

    boolean exceedsQuota(MetadataImage image, TenantId tenant, int added) {
        long quota = partitionQuota.applyAsLong(image, tenant);
        return quota != Long.MAX_VALUE && partitionsOf(image, tenant) + added > quota;
    }

    private void checkQuota(
            MetadataImage image, TenantId tenant, String what, int added, boolean withReserve) {
        long quota = partitionQuota.applyAsLong(image, tenant);
        if (quota == Long.MAX_VALUE) {
            return;
        }
        long total = partitionsOf(image, tenant) + added;
        long reserve = withReserve ? Math.max(quota, MIN_RESERVE_PARTITIONS) : 0;
        if (total - quota > reserve) {
            throw new RefusedException(
                    Reason.QUOTA_EXCEEDED,
                    "cannot create %s: tenant '%s' would have %d partitions, and its quota 'partitions' is %d"
                            .formatted(what, tenant, total, quota));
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
