// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.routing.FilterText;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueSpec;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keeps {@link OverlappingGroups} from repeating a message after a restart, which loses their
 * claims. A message from before the start that several stored filters of its group match may have
 * been delivered by any of them, so all drop it. Thread-safe.
 *
 * <p>The queue of a filter can be deleted while other queues still have messages that it has
 * delivered. Its filter then stays stored as a <em>marker</em>: a hidden queue without messages.
 */
final class OverlapRecovery {
    private static final String SHARED = "$share/";
    private static final String MARKER = QueueSpec.HIDDEN_PREFIX + "departed/";
    private static final long MARKER_CHECK_NANOS = TimeUnit.SECONDS.toNanos(60);

    private record Name(TenantId tenant, String group) {}

    private final QueueRegistry queues;
    private final DeliveryServices services;
    private final OverlappingGroups overlaps;
    private final BooleanSupplier allowsMarkers;

    /** The filters at the start, for each group in which they can overlap. */
    private final Map<Name, Set<String>> storedFilters = new ConcurrentHashMap<>();

    /** The end of each partition at the start, in the tenants that have such groups. */
    private final Map<PartitionKey, Long> endOffsets = new ConcurrentHashMap<>();

    OverlapRecovery(
            QueueRegistry queues,
            DeliveryServices services,
            OverlappingGroups overlaps,
            BooleanSupplier allowsMarkers) {
        this.queues = queues;
        this.services = services;
        this.overlaps = overlaps;
        this.allowsMarkers = allowsMarkers;
    }

    /** Reads the recovered queues. Called before any member joins. */
    void start() {
        Map<Name, Set<String>> found = new HashMap<>();
        for (NamedQueue queue : queues.every()) {
            TenantId tenant = queue.spec().tenant();
            String name = queue.spec().name();
            boolean isMarker = name.startsWith(MARKER + SHARED);
            if (isMarker || name.startsWith(SHARED)) {
                var filter = new AddressFilter(name.substring(isMarker ? MARKER.length() : 0));
                found.computeIfAbsent(name(tenant, filter), _ -> new HashSet<>())
                        .add(filter.within().text());
                if (isMarker) {
                    expireLater(tenant, filter);
                } else {
                    overlaps.add(tenant, filter); // It gets messages before its members return.
                }
            }
        }
        found.values()
                .removeIf(
                        it ->
                                it.size() < 2
                                        || it.stream().noneMatch(OverlappingGroups::hasWildcard));
        storedFilters.putAll(found);
        found.keySet().stream().map(Name::tenant).distinct().forEach(this::noteEndOffsets);
    }

    private static Name name(TenantId tenant, AddressFilter filter) {
        return new Name(tenant, OverlappingGroups.groupName(filter));
    }

    private void noteEndOffsets(TenantId tenant) {
        for (Topic topic : services.topics().all(tenant)) {
            for (int index = 0; index < topic.partitionCount(); index++) {
                Partition partition = topic.partition(index);
                if (partition != null) {
                    endOffsets.put(PartitionKey.of(partition), partition.logEndOffset());
                }
            }
        }
    }

    /** Returns the stored filters of a filter's group, or none if they cannot overlap. */
    Set<String> storedFilters(TenantId tenant, AddressFilter filter) {
        return storedFilters.getOrDefault(name(tenant, filter), Set.of());
    }

    /**
     * Returns true if another filter may have delivered a borrowed message before the start.
     *
     * @param stored the {@link #storedFilters} of its group
     */
    boolean mayRepeat(Set<String> stored, PartitionKey partition, RecordView record) {
        if (stored.isEmpty() || record.offset() >= endOffsets.getOrDefault(partition, 0L)) {
            return false;
        }
        String address = record.address().toString();
        return stored.stream().filter(it -> FilterText.matches(it, address)).limit(2).count() == 2;
    }

    /** Completes when the queue of a filter may be deleted. Never fails. */
    CompletionStage<?> beforeDeletion(TenantId tenant, AddressFilter filter) {
        if (!overlaps.hasClaims(tenant, filter) || !allowsMarkers.getAsBoolean()) {
            return CompletableFuture.completedFuture(null);
        }
        return queues.declareAny(
                        new QueueSpec(tenant, MARKER + filter.text(), true),
                        List.of(),
                        Runnable::run)
                .handle(
                        (declared, failure) -> {
                            if (failure == null && declared.created()) {
                                expireLater(tenant, filter);
                            }
                            return null;
                        });
    }

    private void expireLater(TenantId tenant, AddressFilter filter) {
        services.scheduler().schedule(() -> expire(tenant, filter), MARKER_CHECK_NANOS);
    }

    private void expire(TenantId tenant, AddressFilter filter) {
        NamedQueue marker = queues.find(tenant, MARKER + filter.text());
        if (marker != null && overlaps.hasClaims(tenant, filter)) {
            expireLater(tenant, filter);
        } else if (marker != null) {
            marker.delete(false, false, Runnable::run);
        }
    }
}
