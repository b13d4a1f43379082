// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.util.PureJavaCrc32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Makes Ratis' log writer compute its checksums with the JDK's CRC-32C, which uses the processor's
 * instructions. The files are the same.
 *
 * <p>Ratis creates a checksum for each segment, and has no setting for it. The only call that it
 * makes between that and the segment's first entry counts the entry, so {@link NoMetrics} passes
 * that call on. Confined to the writer's thread.
 */
final class SegmentChecksums {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentChecksums.class);
    private static final ThreadLocal<SegmentChecksums> OF_WRITER = new ThreadLocal<>();

    private final RaftLog log;
    private final Field writer = field(SegmentedRaftLog.class, "fileLogWorker");
    private final Field segment = field(writer.getType(), "out");
    private final Field checksum = field(SegmentedRaftLogOutputStream.class, "checksum");
    private final JdkChecksum replacement = new JdkChecksum();
    private boolean refused;

    /** Overrides the methods that the writer calls. */
    private static final class JdkChecksum extends PureJavaCrc32C {
        private final CRC32C crc = new CRC32C();

        @Override
        public void reset() {
            if (crc != null) { // The superclass' constructor calls this method.
                crc.reset();
            }
        }

        @Override
        public void update(ByteBuffer bytes) {
            crc.update(bytes.duplicate());
        }

        @Override
        public void update(byte[] bytes, int offset, int length) {
            crc.update(bytes, offset, length);
        }

        @Override
        public long getValue() {
            return crc.getValue();
        }
    }

    SegmentChecksums(RaftLog log) {
        this.log = log;
    }

    /** Declares that the calling thread writes a log. */
    static void attach(RaftLog log) {
        if (OF_WRITER.get() == null) {
            OF_WRITER.set(new SegmentChecksums(log));
        }
    }

    /** Called before each entry is written. */
    static void beforeEntry() {
        SegmentChecksums own = OF_WRITER.get();
        if (own != null && !own.refused) {
            own.replace();
        }
    }

    private void replace() {
        try {
            Object open = segment.get(writer.get(log));
            if (open != null && !isReplaced()) {
                checksum.set(open, replacement);
            }
        } catch (IllegalAccessException e) {
            refused = true;
            LOG.warn(
                    "The Raft log uses a slower checksum, because this JVM forbids replacing it",
                    e);
        }
    }

    /** Returns true if the open segment has the JDK's checksum. */
    boolean isReplaced() throws IllegalAccessException {
        return checksum.get(segment.get(writer.get(log))) instanceof JdkChecksum;
    }

    private static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException("this version of Ratis is not supported", e);
        }
    }
}
