// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.cluster.ratis.SegmentInspection.ValidPrefix;
import io.mortise.kernel.runtime.DiskFileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.Await;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;

class SegmentWriterTest {
    private static final int BUFFER_BYTES = 400_000;
    private static final String SEGMENT = "segment";

    @TempDir Path directory;

    private final Random random = new Random(1);
    private final List<String> calls = new ArrayList<>();

    private SegmentedRaftLogOutputStream ratisWriter(String name) throws IOException {
        return new SegmentedRaftLogOutputStream(
                directory.resolve(name).toFile(),
                false,
                8 << 20,
                0,
                ByteBuffer.allocateDirect(BUFFER_BYTES));
    }

    private SegmentWriter writer(UnaryOperator<StorageFile> wrapper) throws IOException {
        ratisWriter(SEGMENT).close();
        return continued(wrapper);
    }

    private SegmentWriter continued(UnaryOperator<StorageFile> wrapper) throws IOException {
        return new SegmentWriter(
                directory.resolve(SEGMENT).toFile(),
                wrapper.apply(new DiskFileLayer(directory).open(SEGMENT, OpenMode.WRITE)),
                ByteBuffer.allocateDirect(BUFFER_BYTES));
    }

    /** Records the calls to a file, which refuses direct I/O or fails after it if asked to. */
    private StorageFile observed(StorageFile file, boolean direct, boolean failing) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    calls.add(method.getName());
                    if (method.getName().equals("appendDirect") && !direct) {
                        return false;
                    }
                    Object result = method.invoke(file, arguments);
                    if (method.getName().equals("appendDirect") && failing) {
                        throw new IOException("the disk is full");
                    }
                    return result;
                };
        return proxy(handler);
    }

    /** Suspends the direct writes to a file. */
    private StorageFile suspended(StorageFile file, CountDownLatch begun, CountDownLatch resumed) {
        return proxy(
                (_, method, arguments) -> {
                    if (method.getName().equals("appendDirect")) {
                        begun.countDown();
                        resumed.await();
                    }
                    return method.invoke(file, arguments);
                });
    }

    private StorageFile proxy(InvocationHandler handler) {
        return (StorageFile)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {StorageFile.class}, handler);
    }

    private LogEntryProto entry(int index, int size) {
        byte[] data = new byte[size];
        random.nextBytes(data);
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFrom(data)))
                .build();
    }

    private ValidPrefix inspect() throws IOException {
        try (StorageFile file = new DiskFileLayer(directory).open(SEGMENT, OpenMode.READ)) {
            return SegmentInspection.validPrefix(file);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void smallAndLargeWritesGiveTheFileOfRatis(boolean direct) throws IOException {
        try (var expected = ratisWriter("expected");
                var writer = writer(file -> observed(file, direct, /* failing= */ false))) {
            for (int index = 0; index < 150; index++) {
                LogEntryProto entry =
                        entry(index, random.nextInt(random.nextInt(4) == 0 ? 300_000 : 9_000));
                expected.write(entry);
                writer.write(entry);
                if (random.nextBoolean()) {
                    writer.flush();
                    assertThat(calls).last().isEqualTo("force");
                    ValidPrefix valid = inspect();
                    assertThat(valid.entries()).isEqualTo(index + 1);
                    assertThat(valid.complete()).as("only zeros follow entry %d", index).isTrue();
                }
            }
        }
        assertThat(calls).contains("appendDirect", "allocate");
        assertThat(directory.resolve(SEGMENT))
                .hasSameBinaryContentAs(directory.resolve("expected"));
    }

    @Test
    void aFailedWriteIsReportedAndRemovedAtTheClose() throws IOException {
        try (var writer = writer(file -> observed(file, /* direct= */ true, /* failing= */ true))) {
            writer.write(entry(0, 100));
            writer.flush();
            writer.write(entry(1, 100_000));
            assertThatThrownBy(writer::flush).hasMessage("the disk is full");
        }
        ValidPrefix valid = inspect();
        assertThat(valid.entries()).isOne();
        assertThat(directory.resolve(SEGMENT)).hasSize(valid.bytes().limit());
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 100_000})
    void zerosThatRatisHasLeftAreOverwritten(int size) throws IOException {
        try (var ratis = ratisWriter(SEGMENT)) {
            ratis.write(entry(0, 100));
        }
        Files.write(directory.resolve(SEGMENT), new byte[40_000], StandardOpenOption.APPEND);

        try (var writer = continued(UnaryOperator.identity())) {
            writer.write(entry(1, size));
        }

        ValidPrefix valid = inspect();
        assertThat(valid.entries()).isEqualTo(2);
        assertThat(directory.resolve(SEGMENT)).hasSize(valid.bytes().limit());
    }

    @Test
    void aDamagedSegmentIsNotContinued() throws IOException {
        ratisWriter(SEGMENT).close();
        Files.write(directory.resolve(SEGMENT), new byte[] {0, 7}, StandardOpenOption.APPEND);

        assertThatThrownBy(() -> continued(UnaryOperator.identity()))
                .hasMessageEndingWith("is damaged after 0 entries");
    }

    @Test
    void aCloseDuringASlowWriteWaitsForIt() throws Exception {
        var writing = new CountDownLatch(1);
        var resumed = new CountDownLatch(1);
        SegmentWriter writer = writer(file -> suspended(file, writing, resumed));
        writer.write(entry(0, 100_000));
        var flush =
                new FutureTask<>(
                        () -> {
                            writer.flush();
                            return true;
                        });
        var close =
                new FutureTask<>(
                        () -> {
                            writer.close();
                            return true;
                        });
        Thread.ofPlatform().start(flush);
        writing.await();
        Thread closing = Thread.ofPlatform().start(close);
        try {
            Await.until("the close waits", () -> closing.getState() == Thread.State.BLOCKED);
        } finally {
            resumed.countDown();
        }
        flush.get();
        close.get();

        ValidPrefix valid = inspect();
        assertThat(valid.entries()).isOne();
        assertThat(directory.resolve(SEGMENT)).hasSize(valid.bytes().limit());
        assertThatThrownBy(() -> writer.write(entry(1, 1))).isInstanceOf(IOException.class);
        assertThatThrownBy(writer::flush).isInstanceOf(IOException.class);
    }
}
