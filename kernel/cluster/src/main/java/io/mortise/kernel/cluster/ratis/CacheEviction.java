// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Method;

/**
 * Keeps the leader's cache of segments within its limit. While a follower is away or lags, Ratis
 * evicts at most one segment for each that it adds, and never makes up for a missed turn. The cache
 * then grows until the heap is full.
 */
final class CacheEviction {
    private static final Logger LOG = LoggerFactory.getLogger(CacheEviction.class);
    private static final int SEGMENTS_PER_RUN = 8;

    private final Method evictIfAboveLimit;

    CacheEviction() {
        try {
            evictIfAboveLimit = SegmentedRaftLog.class.getDeclaredMethod("checkAndEvictCache");
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("this version of Ratis is not supported", e);
        }
        evictIfAboveLimit.setAccessible(true);
    }

    /** Call it several times a second. May wait for the log's lock. */
    void run(RaftServer.Division division) {
        try {
            for (int i = 0; i < SEGMENTS_PER_RUN && division.getInfo().isLeader(); i++) {
                evictIfAboveLimit.invoke(division.getRaftLog());
            }
        } catch (ReflectiveOperationException e) {
            if (division.getInfo().isAlive()) {
                LOG.warn("Cannot evict the cache of the Raft log", e);
            }
        }
    }
}
