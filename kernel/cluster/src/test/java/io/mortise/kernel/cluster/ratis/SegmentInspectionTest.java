// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.runtime.DiskFileLayer;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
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

/** Inspects segments that Ratis itself has written. */
class SegmentInspectionTest {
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

    private byte[] inspect(byte[] contents) throws IOException {
        Files.write(segment(), contents);
        SegmentInspection.truncateTornEntry(new DiskFileLayer(folder), "current");
        return Files.readAllBytes(segment());
    }

    @Test
    void anIntactSegmentIsNotChanged() throws IOException {
        byte[] preallocated = Arrays.copyOf(segments.getLast(), PREALLOCATED_BYTES);

        assertThat(inspect(preallocated)).isEqualTo(preallocated);
        assertThat(inspect(segments.getLast())).isEqualTo(segments.getLast());
    }

    @Test
    void aLastEntryThatIsTornAnywhereIsRemoved() throws IOException {
        byte[] before = segments.get(ENTRIES - 2);
        for (int end = before.length + 1; end < segments.getLast().length; end += 7) {
            byte[] torn = Arrays.copyOf(segments.getLast(), end);

            assertThat(inspect(torn)).isEqualTo(before);
            assertThat(inspect(Arrays.copyOf(torn, PREALLOCATED_BYTES))).isEqualTo(before);
        }
    }

    @Test
    void aFlippedBitBeforeTheLastEntryIsRefusedAndLeftInPlace() throws IOException {
        for (int at = 8; at < segments.get(ENTRIES - 2).length; at++) {
            byte[] damaged = Arrays.copyOf(segments.getLast(), PREALLOCATED_BYTES);
            damaged[at] ^= 0x10;

            assertThatThrownBy(() -> inspect(damaged)).hasMessageContaining("is damaged at byte");
            assertThat(segment()).hasBinaryContent(damaged);
        }
    }
}
