// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.partition.read.HeaderWalk;
import io.mortise.kernel.record.TransactionMarker;
import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.runtime.FileLayer.OpenMode;
import io.mortise.spi.runtime.StorageFile;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.testing.VolatileFileLayer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class HeaderWalkTest {
    private static final int FIRST = 100;

    @ParameterizedTest
    @ValueSource(ints = {10, 1_000, 40_000})
    void everyHeaderAndEveryMarkerOfAFileIsVisited(int greatestValueBytes) throws IOException {
        var random = new Random(1);
        ByteBuf all = Unpooled.buffer();
        List<ByteBuffer> expected = new ArrayList<>();
        while (all.readableBytes() < 500_000) {
            ByteBuf batch =
                    random.nextBoolean()
                            ? new TransactionMarker(expected.size(), (short) 0, true, 0).batch(1)
                            : Batches.of("x".repeat(random.nextInt(greatestValueBytes)));
            expected.add(promised(batch.nioBuffer(), 0));
            all.writeBytes(batch);
        }

        List<ByteBuffer> visited = new ArrayList<>();
        try (StorageFile file = new VolatileFileLayer().open("log", OpenMode.WRITE)) {
            file.write(all.nioBuffer(), FIRST);
            HeaderWalk.over(
                    new LogSlice.Region(file, FIRST, all.readableBytes()),
                    (bytes, at) -> visited.add(promised(bytes, at)));
        }
        assertThat(visited).isEqualTo(expected);
    }

    private static ByteBuffer promised(ByteBuffer bytes, int at) {
        boolean control = (BatchHeader.attributes(bytes, at) & BatchHeader.CONTROL) != 0;
        return bytes.slice(at, control ? BatchHeader.sizeInBytes(bytes, at) : BatchHeader.SIZE);
    }
}
