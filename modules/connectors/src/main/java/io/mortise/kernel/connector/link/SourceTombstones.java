// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.link;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.connector.LinkTask.Span;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Detects that a link's source may have removed a tombstone before the link read it, which would
 * leave the deleted key alive in the copy. It reasons as {@link TombstoneWatch} does for the other
 * direction, but cannot tell the gaps of compaction from those of transactions. Only a verification
 * decides. Confined to the task's thread.
 */
final class SourceTombstones {
    static final String DOUBT =
            "the link was behind for longer than delete.retention.ms, and may have missed"
                    + " tombstones";

    private static final String KEY_PREFIX = "read:";
    private static final int STORES_PER_RETENTION = 16;

    /** The source's end is sampled every 10 s, so a current link can seem almost this late. */
    private static final long MIN_RETENTION_MILLIS = 30_000;

    /** The compacted partitions by {@link LinkCheckpoint#key}. */
    private Map<String, Watch> watches = Map.of();

    /** The partitions about which a doubt has arisen since the task started. */
    private final NavigableSet<String> doubted = new TreeSet<>();

    /** Returns true if the link has a doubt about a copy that no verification has cleared. */
    static boolean isInDoubt(Map<String, String> stored, Partition partition) {
        return new Watch(partition, stored, 0).inDoubt;
    }

    /**
     * Returns true if a verification that begins now and finds no difference clears a doubt. That
     * requires that the link is no longer so far behind that it could miss further tombstones.
     *
     * @param atEnd true if the copy has all records of the source
     */
    static boolean isDecidable(
            Map<String, String> stored, Partition partition, boolean atEnd, long nowMillis) {
        var watch = new Watch(partition, stored, nowMillis);
        long retentionMillis = Long.parseLong(partition.topic().config("delete.retention.ms"));
        return watch.inDoubt
                && (atEnd
                        || nowMillis - watch.sinceMillis
                                < Math.max(MIN_RETENTION_MILLIS, retentionMillis));
    }

    /** Returns the changes that clear the doubts about partitions. No task may be running. */
    static Map<String, String> clear(Map<String, String> stored, List<Partition> partitions) {
        Map<String, String> changes = new HashMap<>();
        for (Partition partition : partitions) {
            var watch = new Watch(partition, stored, 0);
            if (watch.inDoubt) {
                watch.inDoubt = false;
                watch.store(changes);
            }
        }
        return changes;
    }

    /**
     * Follows the progress of the copies, and returns the positions to store.
     *
     * @param beforeMillis a time before the source described its topics
     */
    Map<String, String> refresh(
            List<LinkTopics.Pair> pairs,
            Map<String, LinkedLog> logs,
            Map<String, String> stored,
            long beforeMillis) {
        Map<String, Watch> current = new HashMap<>();
        Map<String, String> changes = new HashMap<>();
        for (LinkTopics.Pair pair : pairs) {
            if (!config(pair, "cleanup.policy").contains("compact")) {
                continue;
            }
            long retentionMillis = Long.parseLong(config(pair, "delete.retention.ms"));
            for (int i = 0; i < pair.remote().partitions().size(); i++) {
                LinkedLog log = logs.get(LinkCheckpoint.key(pair.local().name(), i));
                if (log != null) {
                    Partition partition = LinkTopics.partition(pair.local(), i);
                    Watch watch = watches.get(log.key());
                    if (watch == null || !watch.localId.equals(localId(partition))) {
                        watch = new Watch(partition, stored, beforeMillis);
                        doubted.remove(log.key());
                    }
                    watch.retentionMillis = Math.max(MIN_RETENTION_MILLIS, retentionMillis);
                    watch.sample(
                            log.end(),
                            beforeMillis,
                            pair.remote().partitions().get(i).end(),
                            changes);
                    current.put(log.key(), watch);
                }
            }
        }
        watches = current;
        doubted.retainAll(current.keySet());
        return changes;
    }

    /** The source's value is unknown if the config is not copied. */
    private static String config(LinkTopics.Pair pair, String name) {
        return pair.remote().configs().getOrDefault(name, pair.local().config(name));
    }

    private static String localId(Partition partition) {
        return partition.topic().id().uuid().toString();
    }

    /** Checks a span before it is appended, and adds a new doubt to {@code changes}. */
    void check(LinkedLog log, Span span, long nowMillis, Map<String, String> changes) {
        Watch watch = watches.get(log.key());
        if (watch != null
                && span.offsets().length < span.next().offset() - log.end()
                && nowMillis - watch.sinceMillis >= watch.retentionMillis
                && !log.isUnused()
                && doubted.add(log.key())) {
            watch.inDoubt = true;
            watch.store(changes);
        }
    }

    List<String> warnings() {
        if (doubted.isEmpty()) {
            return List.of();
        }
        String others = doubted.size() == 1 ? "" : " and " + (doubted.size() - 1) + " more";
        return List.of(
                "partition "
                        + doubted.first()
                        + others
                        + ": "
                        + DOUBT
                        + ". Check the copy with 'mortise link verify'");
    }

    /** One partition. The stored form is "LOCAL-ID SINCE IN-DOUBT". */
    private static final class Watch {
        private final String key;
        private final String localId;
        private long retentionMillis;

        /** No record that remains to be copied was appended before this time. */
        private long sinceMillis;

        private long storedMillis;
        private long sampleMillis;
        private long sampleEnd;
        private boolean inDoubt;

        Watch(Partition partition, Map<String, String> stored, long nowMillis) {
            key = KEY_PREFIX + LinkCheckpoint.key(partition.topic().name(), partition.index());
            localId = localId(partition);
            String[] parts = stored.getOrDefault(key, "").split(" ", 3);
            boolean known = parts[0].equals(localId);
            storedMillis = known ? Long.parseLong(parts[1]) : 0;
            inDoubt = known && Boolean.parseBoolean(parts[2]);
            sinceMillis = known ? storedMillis : nowMillis;
            sampleMillis = sinceMillis;
        }

        void sample(long end, long beforeMillis, long remoteEnd, Map<String, String> changes) {
            if (end >= sampleEnd) {
                sinceMillis = end >= remoteEnd ? beforeMillis : sampleMillis;
                sampleMillis = beforeMillis;
                sampleEnd = remoteEnd;
            }
            if (storedMillis == 0
                    || sinceMillis - storedMillis > retentionMillis / STORES_PER_RETENTION) {
                store(changes);
            }
        }

        void store(Map<String, String> changes) {
            storedMillis = sinceMillis;
            changes.put(key, localId + " " + sinceMillis + " " + inDoubt);
        }
    }
}
