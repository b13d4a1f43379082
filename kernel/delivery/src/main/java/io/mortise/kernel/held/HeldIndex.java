// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.held.HeldRecords.Envelope;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The ids and due times of all held messages, stored without an object for each message.
 *
 * <p>Each partition has an {@link IdTable} of its messages. Another table maps an id to its topic,
 * with one entry for each run of consecutive messages for the same topic. A message therefore costs
 * 12 bytes, or 24 if its neighbours belong to other topics. Not thread-safe, except for {@link
 * #size()} and {@link #bytes}.
 */
final class HeldIndex {
    static final Comparator<Entry> BY_DUE_TIME =
            Comparator.comparingLong(Entry::dueMillis).thenComparingLong(Entry::id);

    private final Function<TopicId, @Nullable TenantId> tenantOfTopic;
    private final Map<TopicId, TopicEntries> topics = new HashMap<>();
    private final Map<Integer, TopicEntries> topicsByNumber = new HashMap<>();
    private final Map<TenantId, Count> tenants = new HashMap<>();
    private final Map<TenantId, Count> bytesByTenant = new ConcurrentHashMap<>();
    private final Map<String, Integer> owners = new HashMap<>();
    private final Count heapBytes = new Count();
    private final Count messages = new Count();

    /**
     * Maps the first id of a run to its topic number (upper 32 bits) and length (lower 32 bits).
     */
    private final IdTable runs = new IdTable(Long.SIZE - 2, heapBytes::add);

    private int nextNumber;

    /** A counter with a single writer. The metric reads it from another thread. */
    private static final class Count {
        private long value;

        void add(long change) {
            value += change;
        }
    }

    private record PartitionEntries(PartitionKey key, IdTable table) {
        @Nullable Entry find(long id) {
            long bits = id == IdTable.NO_ID ? IdTable.ABSENT : table.get(id);
            return bits == IdTable.ABSENT ? null : new Entry(id, key, bits);
        }
    }

    private static final class TopicEntries {
        final int number;
        final Count tenant;
        final Count tenantBytes;
        final Map<Integer, PartitionEntries> partitions = new HashMap<>();
        long messages;
        long undecided;

        /**
         * The partition of the last lookup. Consecutive lookups are usually for the same partition.
         */
        @Nullable PartitionEntries recent;

        TopicEntries(int number, Count tenant, Count tenantBytes) {
            this.number = number;
            this.tenant = tenant;
            this.tenantBytes = tenantBytes;
        }

        @Nullable Entry find(long id) {
            Entry entry = recent == null ? null : recent.find(id);
            for (var each = partitions.values().iterator(); entry == null && each.hasNext(); ) {
                recent = each.next();
                entry = recent.find(id);
            }
            return entry;
        }
    }

    /**
     * Creates an empty index.
     *
     * @param tenantOfTopic returns a topic's tenant, or null if the topic was deleted
     */
    HeldIndex(Function<TopicId, @Nullable TenantId> tenantOfTopic) {
        this.tenantOfTopic = tenantOfTopic;
    }

    /** Returns the number of messages. On other threads the value may be out of date. */
    long size() {
        return messages.value;
    }

    long size(TenantId tenant) {
        Count count = tenants.get(tenant);
        return count == null ? 0 : count.value;
    }

    /** Returns the sum of {@link Entry#bytes}. On other threads the value may be out of date. */
    long bytes(TenantId tenant) {
        Count count = bytesByTenant.get(tenant);
        return count == null ? 0 : count.value;
    }

    long size(TopicId topic) {
        TopicEntries entries = topics.get(topic);
        return entries == null ? 0 : entries.messages;
    }

    long undecidedCount(TopicId topic) {
        TopicEntries entries = topics.get(topic);
        return entries == null ? 0 : entries.undecided;
    }

    long heapBytes() {
        return heapBytes.value;
    }

    /** Returns the topics that have messages. */
    List<TopicId> topics() {
        return List.copyOf(topics.keySet());
    }

    /** Returns the partitions of a topic that have messages. */
    List<PartitionKey> partitions(TopicId topic) {
        TopicEntries entries = topics.get(topic);
        return entries == null
                ? List.of()
                : entries.partitions.values().stream().map(PartitionEntries::key).toList();
    }

    /**
     * Adds a message.
     *
     * @param id greater than every id that was added before
     * @throws IllegalArgumentException if there are too many owners; then nothing has changed
     */
    void add(long id, Envelope envelope, int bytes) {
        int owner = ownerNumber(envelope.owner());
        PartitionKey key = envelope.partition();
        TopicEntries topic = topics.computeIfAbsent(key.topic(), this::newTopic);
        PartitionEntries partition = topic.partitions.get(key.index());
        if (partition == null) {
            partition = new PartitionEntries(key, new IdTable(Entry.RANK_SHIFT, heapBytes::add));
            topic.partitions.put(key.index(), partition);
        }
        long bits = Entry.bits(envelope.dueMillis(), owner, bytes, envelope.brokerBuilt());
        partition.table.add(id, bits);
        count(topic, new Entry(id, key, bits), 1);
        long run = runs.floor(id);
        if (run != IdTable.NO_ID && topicNumber(run) == topic.number) {
            runs.set(run, runs.get(run) + 1);
        } else {
            runs.add(id, ((long) topic.number << Integer.SIZE) + 1);
        }
    }

    private int ownerNumber(String owner) {
        if (owners.size() == Entry.MAX_OWNERS && !owners.containsKey(owner)) {
            throw new IllegalArgumentException(
                    "cannot hold messages for more than "
                            + Entry.MAX_OWNERS
                            + " owners; refused owner: "
                            + owner);
        }
        return owners.computeIfAbsent(owner, _ -> owners.size());
    }

    private TopicEntries newTopic(TopicId id) {
        do {
            nextNumber = (nextNumber + 1) % (1 << 30); // keeps the rank of every run at 0
        } while (topicsByNumber.containsKey(nextNumber));
        TenantId tenant = tenantOfTopic.apply(id);
        Count ofTenant =
                tenant == null ? new Count() : tenants.computeIfAbsent(tenant, _ -> new Count());
        Count bytes =
                tenant == null
                        ? new Count()
                        : bytesByTenant.computeIfAbsent(tenant, _ -> new Count());
        var topic = new TopicEntries(nextNumber, ofTenant, bytes);
        topicsByNumber.put(topic.number, topic);
        return topic;
    }

    private void count(TopicEntries topic, Entry entry, int change) {
        messages.add(change);
        topic.tenant.add(change);
        topic.tenantBytes.add(change * entry.bytes());
        topic.messages += change;
        topic.undecided += entry.undecided() ? change : 0;
    }

    private int topicNumber(long run) {
        return (int) (runs.get(run) >>> Integer.SIZE);
    }

    private TopicEntries topicOfRun(long run) {
        return Objects.requireNonNull(topicsByNumber.get(topicNumber(run)));
    }

    @Nullable Entry find(long id) {
        long run = runs.floor(id);
        return run == IdTable.NO_ID ? null : topicOfRun(run).find(id);
    }

    boolean isOwner(String owner, Entry entry) {
        return owners.getOrDefault(owner, -1) == entry.owner();
    }

    /** Sets the due time of an undecided message. */
    void decide(Entry entry, long dueMillis) {
        TopicEntries topic = topicOf(entry);
        var decided = new Entry(entry.id(), entry.partition(), entry.bitsWhenDecided(dueMillis));
        tableOf(entry).set(entry.id(), decided.bits());
        count(topic, entry, -1);
        count(topic, decided, 1);
    }

    void markLeaving(Entry entry) {
        tableOf(entry).set(entry.id(), entry.bitsWhenLeaving());
    }

    void remove(Entry entry) {
        TopicEntries topic = topicOf(entry);
        IdTable table = tableOf(entry);
        table.remove(entry.id());
        count(topic, entry, -1);
        shortenRun(runs.floor(entry.id()));
        if (table.isEmpty()) {
            topic.partitions.remove(entry.partition().index());
        }
        if (topic.messages == 0) {
            topics.remove(entry.partition().topic());
            topicsByNumber.remove(topic.number);
        }
    }

    private void shortenRun(long run) {
        long shorter = runs.get(run) - 1;
        if ((int) shorter != 0) {
            runs.set(run, shorter);
            return;
        }
        runs.remove(run);
        long before = runs.floor(run);
        long after = runs.higher(run);
        if (before != IdTable.NO_ID
                && after != IdTable.NO_ID
                && topicNumber(before) == topicNumber(after)) {
            runs.set(before, runs.get(before) + (int) runs.get(after));
            runs.remove(after);
        }
    }

    private TopicEntries topicOf(Entry entry) {
        return Objects.requireNonNull(topics.get(entry.partition().topic()));
    }

    private IdTable tableOf(Entry entry) {
        return Objects.requireNonNull(partition(entry.partition())).table;
    }

    private @Nullable PartitionEntries partition(PartitionKey key) {
        TopicEntries topic = topics.get(key.topic());
        return topic == null ? null : topic.partitions.get(key.index());
    }

    /** Returns the delayed message of a partition that is due first, or null. */
    @Nullable Entry firstDue(PartitionKey key) {
        PartitionEntries partition = partition(key);
        Entry entry = partition == null ? null : partition.find(partition.table.lowestRanked());
        return entry != null && entry.delayed() ? entry : null;
    }

    /** Returns the message of a partition with the least id above {@code id}, or null. */
    @Nullable Entry higher(PartitionKey key, long id) {
        PartitionEntries partition = partition(key);
        return partition == null ? null : partition.find(partition.table.higher(id));
    }

    /** Returns the least id of all messages, or {@code otherwise} if there are none. */
    long firstId(long otherwise) {
        long run = runs.higher(IdTable.NO_ID);
        if (run == IdTable.NO_ID) {
            return otherwise;
        }
        long first = Long.MAX_VALUE;
        for (PartitionEntries partition : topicOfRun(run).partitions.values()) {
            first = Math.min(first, partition.table.higher(IdTable.NO_ID));
        }
        return first;
    }

    /** Returns the ids of an owner's undecided messages in ascending order. */
    List<Long> undecided(String owner) {
        List<Long> ids = new ArrayList<>();
        for (TopicEntries topic : topics.values()) {
            if (topic.undecided > 0) {
                topic.partitions.values().forEach(it -> addUndecided(it, owner, ids));
            }
        }
        ids.sort(null);
        return ids;
    }

    private void addUndecided(PartitionEntries partition, String owner, List<Long> ids) {
        partition.table.visit(
                _ -> true,
                (id, bits) -> {
                    if (bits >>> Entry.RANK_SHIFT == Entry.UNDECIDED_RANK
                            && isOwner(owner, new Entry(id, partition.key, bits))) {
                        ids.add(id);
                    }
                });
    }

    /**
     * Returns up to {@code limit} delayed messages of a topic that follow the given due time and
     * id, ordered by due time and then by id.
     */
    List<Entry> delayedAfter(TopicId topic, long afterMillis, long afterId, int limit) {
        var page = new Selection(afterMillis, afterId, limit);
        TopicEntries entries = topics.get(topic);
        if (entries != null) {
            for (PartitionEntries partition : entries.partitions.values()) {
                partition.table.visit(
                        due -> due <= page.lastMillis,
                        (id, bits) -> page.offer(id, partition.key, bits));
            }
        }
        return List.copyOf(page.entries);
    }

    /** Collects the first entries after a position, up to a limit. */
    private static final class Selection {
        final TreeSet<Entry> entries = new TreeSet<>(BY_DUE_TIME);
        final long afterMillis;
        final long afterId;
        final int limit;
        long lastMillis = Entry.UNDECIDED_RANK - 1;
        long lastId = Long.MAX_VALUE;

        Selection(long afterMillis, long afterId, int limit) {
            this.afterMillis = afterMillis;
            this.afterId = afterId;
            this.limit = limit;
        }

        void offer(long id, PartitionKey partition, long bits) {
            long due = bits >>> Entry.RANK_SHIFT;
            if ((due > afterMillis || (due == afterMillis && id > afterId))
                    && (due < lastMillis || (due == lastMillis && id < lastId))) {
                entries.add(new Entry(id, partition, bits));
                if (entries.size() > limit) {
                    entries.removeLast();
                    lastMillis = entries.last().dueMillis();
                    lastId = entries.last().id();
                }
            }
        }
    }
}
