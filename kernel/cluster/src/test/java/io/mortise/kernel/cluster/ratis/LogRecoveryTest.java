// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.cluster.group.GroupLog.Position;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.VolatileFileLayer;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Recovers segments that Ratis itself has written. */
@Tag("no-rerun")
class LogRecoveryTest {
    private static final int ENTRIES = 3;
    private static final int PREALLOCATED_BYTES = 4096;

    @TempDir private Path folder;

    /** The contents of a segment after each entry. */
    private final List<byte[]> segments = new ArrayList<>();

    private Path segment() {
        return folder.resolve("current/log_inprogress_0");
    }

    @BeforeEach
    void writeWithRatis() throws IOException {
        Files.createDirectories(segment().getParent());
        var random = new Random(1);
        for (int index = 0; index < ENTRIES; index++) {
            byte[] data = new byte[200];
            random.nextBytes(data);
            try (var out =
                    new SegmentedRaftLogOutputStream(
                            segment().toFile(),
                            index > 0,
                            1 << 20,
                            1 << 10,
                            ByteBuffer.allocateDirect(1 << 10))) {
                out.write(
                        LogEntryProto.newBuilder()
                                .setTerm(300)
                                .setIndex(index)
                                .setStateMachineLogEntry(
                                        StateMachineLogEntryProto.newBuilder()
                                                .setLogData(ByteString.copyFrom(data)))
                                .build());
            }
            segments.add(Files.readAllBytes(segment()));
        }
    }

    private Path marker() {
        return folder.resolve("truncated");
    }

    private static void recover(FileLayer files, Position checkpoint) throws IOException {
        new LogRecovery(files, new Segments(files, "current"), new VoteRestriction(files))
                .run(checkpoint, false);
    }

    private byte[] inspect(byte[] contents) throws IOException {
        Files.write(segment(), contents);
        Files.deleteIfExists(marker());
        recover(new DiskFileLayer(folder), Position.NONE);
        return Files.readAllBytes(segment());
    }

    @Test
    void anIntactSegmentIsNotChanged() throws IOException {
        byte[] preallocated = Arrays.copyOf(segments.getLast(), PREALLOCATED_BYTES);

        assertThat(inspect(preallocated)).isEqualTo(preallocated);
        assertThat(marker()).doesNotExist();
        assertThat(inspect(segments.getLast())).isEqualTo(segments.getLast());
    }

    @Test
    void aLastEntryThatIsTornAnywhereIsRemoved() throws IOException {
        byte[] before = segments.get(ENTRIES - 2);
        for (int end = before.length + 1; end < segments.getLast().length; end += 7) {
            byte[] torn = Arrays.copyOf(segments.getLast(), end);

            assertThat(inspect(torn)).isEqualTo(before);
            assertThat(inspect(Arrays.copyOf(torn, PREALLOCATED_BYTES))).isEqualTo(before);
            assertThat(marker()).exists();
        }
    }

    @Test
    void aFlippedBitTruncatesTheLogThereAndRestrictsVotes() throws IOException {
        for (int at = 0; at < segments.getLast().length; at += 5) {
            byte[] damaged = Arrays.copyOf(segments.getLast(), PREALLOCATED_BYTES);
            damaged[at] ^= 0x10;
            int intact = at < 8 ? 0 : 8;
            for (byte[] earlier : segments) {
                intact = earlier.length <= at ? earlier.length : intact;
            }

            assertThat(inspect(damaged)).isEqualTo(Arrays.copyOf(damaged, intact));
            assertThat(marker()).exists();
        }
    }

    /** Closes the segment with a flipped bit, and returns the open one that follows it. */
    private Path damageClosedSegment() throws IOException {
        byte[] damaged = segments.getLast().clone();
        damaged[300] ^= 1;
        Files.delete(segment());
        Files.write(folder.resolve("current/log_0-2"), damaged);
        return Files.write(folder.resolve("current/log_inprogress_3"), Arrays.copyOf(damaged, 8));
    }

    @Test
    void aDamagedSegmentBeforeTheCheckpointIsDeleted() throws IOException {
        Path open = damageClosedSegment();

        recover(new DiskFileLayer(folder), new Position(300, 2));

        assertThat(folder.resolve("current").toFile().listFiles()).containsExactly(open.toFile());
        assertThat(marker()).doesNotExist();
    }

    @Test
    void aDamagedSegmentAfterTheCheckpointEndsTheLogAndRestrictsVotes() throws IOException {
        damageClosedSegment();

        recover(new DiskFileLayer(folder), new Position(300, 1));

        assertThat(folder.resolve("current")).isEmptyDirectory();
        assertThat(marker()).exists();
    }

    @Test
    void anEmptiedSegmentRestrictsVotes() throws IOException {
        assertThat(inspect(new byte[0])).isEmpty();
        assertThat(marker()).exists();
    }

    @Test
    void aLogThatEndsBeforeTheCheckpointIsDeletedAndRestrictsVotes() throws IOException {
        recover(new DiskFileLayer(folder), new Position(300, ENTRIES));

        assertThat(segment()).doesNotExist();
        assertThat(marker()).exists();
    }

    @Test
    void entriesInThePageCacheSurviveAPowerLossAfterTheRecovery() throws IOException {
        var files = new VolatileFileLayer();
        String path = "current/log_inprogress_0";
        files.createDirectories("current");
        try (StorageFile file = files.open(path, OpenMode.CREATE_NEW)) {
            file.write(ByteBuffer.wrap(segments.getLast()), 0);
        }
        files.forceDirectory("current");
        files.forceDirectory("");

        recover(files, Position.NONE);
        files.crash();

        try (StorageFile file = files.open(path, OpenMode.READ)) {
            assertThat(SegmentInspection.validPrefix(file).entries()).isEqualTo(ENTRIES);
        }
    }
}
