// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.testing.FileLayerSuite;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** The real files are a file layer. */
class DiskFileLayerTest extends FileLayerSuite {
    @TempDir private Path directory;

    @Override
    protected FileLayer open() throws IOException {
        return new DiskFileLayer(directory.resolve("new/root"));
    }

    @Test
    void newDirectoriesAreClosedToOtherUsers() throws IOException {
        var layer = new DiskFileLayer(directory.resolve("data"));
        layer.createDirectories("metadata");
        layer.below("logs/segment");

        for (String name : List.of("", "metadata", "logs", "logs/segment")) {
            assertThat(
                            PosixFilePermissions.toString(
                                    Files.getPosixFilePermissions(layer.root().resolve(name))))
                    .as(name)
                    .startsWith("rwx")
                    .endsWith("---");
        }
    }

    @Test
    void offersAChannelForZeroCopy() throws IOException {
        try (StorageFile file = open().open("a", OpenMode.WRITE)) {
            assertThat(file.channel()).isNotNull();
        }
    }

    @Test
    void aLayerBelowSeesItsOwnDirectoryOnly() throws IOException {
        var layer = new DiskFileLayer(directory);
        try (StorageFile file = layer.below("segment").open("a", OpenMode.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[3]), 0);
        }
        assertThat(Files.size(directory.resolve("segment/a"))).isEqualTo(3);
        assertThat(layer.list("segment")).containsExactly("a");
    }

    private FileLayer withDirectIo() throws IOException {
        assumeThat(Files.getFileStore(directory).type()).isIn("ext4", "xfs");
        return new DiskFileLayer(directory);
    }

    @Test
    void directAppendsMixWithCachedWritesAndReads() throws IOException {
        var random = new Random(1);
        byte[] expected = new byte[64 << 20];
        int end = 0;
        try (StorageFile file = withDirectIo().open("a", OpenMode.WRITE)) {
            for (int step = 0; step < 400; step++) {
                int most = step % 40 == 0 ? 3 << 20 : 10_000;
                byte[] bytes = new byte[step % 7 == 0 ? 4096 - end % 4096 : random.nextInt(most)];
                random.nextBytes(bytes);
                int dice = random.nextInt(10);
                int at = end;
                if (dice == 0) {
                    at = Math.max(0, end - random.nextInt(6_000));
                    file.write(ByteBuffer.wrap(bytes), at);
                } else if (dice == 1) {
                    at = Math.max(0, end - random.nextInt(6_000));
                    file.truncate(at);
                    Arrays.fill(expected, at, end, (byte) 0);
                    end = at;
                    continue;
                } else {
                    at += dice == 2 ? random.nextInt(6_000) : 0;
                    int half = bytes.length / 2;
                    ByteBuffer[] sources = {
                        ByteBuffer.wrap(bytes, 0, half),
                        ByteBuffer.wrap(bytes, half, bytes.length - half)
                    };
                    assertThat(file.appendDirect(sources, at)).isTrue();
                    assertThat(sources).noneMatch(ByteBuffer::hasRemaining);
                }
                System.arraycopy(bytes, 0, expected, at, bytes.length);
                end = Math.max(end, at + bytes.length);
                if (random.nextBoolean()) {
                    assertHolds(file, expected, Math.max(0, end - 20_000));
                }
            }
            assertThat(file.size()).isBetween((long) end, end + 4095L);
            assertHolds(file, expected, 0);
        }
    }

    private static void assertHolds(StorageFile file, byte[] expected, int from)
            throws IOException {
        ByteBuffer found = ByteBuffer.allocate(Math.toIntExact(file.size() - from));
        var _ = file.read(found, from);
        assertThat(found.flip().mismatch(ByteBuffer.wrap(expected, from, found.limit())))
                .isEqualTo(-1);
    }

    @Test
    void aDirectAppendNeverReachesAnotherFileOfTheSameName() throws IOException {
        FileLayer layer = withDirectIo();
        try (StorageFile file = layer.open("a", OpenMode.WRITE)) {
            layer.open("b", OpenMode.WRITE).close();
            layer.rename("b", "a");

            assertThat(file.appendDirect(new ByteBuffer[] {ByteBuffer.allocate(10)}, 0)).isFalse();
            assertThat(directory.resolve("a")).isEmptyFile();
        }
    }

    @Test
    void otherFileSystemsGetNoDirectIo() throws IOException {
        Path memory = Path.of("/dev/shm");
        assumeThat(Files.isWritable(memory)).isTrue();
        Path file = Files.createTempFile(memory, "mortise", ".test");
        try (StorageFile opened =
                new DiskFileLayer(memory).open(file.getFileName().toString(), OpenMode.WRITE)) {
            ByteBuffer source = ByteBuffer.allocate(10);

            assertThat(opened.appendDirect(new ByteBuffer[] {source}, 0)).isFalse();
            assertThat(source.remaining()).isEqualTo(10);
            assertThat(opened.size()).isZero();
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void aFailedWriteNamesFileSizeAndRoom() throws IOException {
        var layer = new DiskFileLayer(Path.of("/dev"));
        try (StorageFile full = layer.open("full", OpenMode.WRITE)) {
            assertThatThrownBy(() -> full.write(ByteBuffer.allocate(10), 0))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("/dev/full")
                    .hasMessageContaining("10 bytes")
                    .hasMessageContaining("No space left on device");
        }
    }
}
