// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Random;

/** The sizes of stubs stay close to the truth in a bounded index, and survive the state file. */
final class StubIndexTest {
    @Test
    void sizesSurviveMergingAndEncoding() {
        var random = new Random(1);
        PartitionState state = PartitionState.empty(0);
        long[] sums = new long[20_001];
        for (int offset = 0; offset < 20_000; offset++) {
            byte[] body = new byte[1_000 + random.nextInt(4_000)];
            ByteBuf batch =
                    Unpooled.buffer()
                            .writeZero(BatchHeader.SIZE)
                            .writeBytes(body)
                            .setLong(BatchHeader.BASE_OFFSET, offset)
                            .setLong(BatchHeader.PRODUCER_ID, -1);
            state.replay(
                    BatchStub.create(batch, new PackId(0, 1, 1), body, 0).nioBuffer(), 0, 0, true);
            sums[offset + 1] = sums[offset] + body.length;
        }
        byte[] encoded = state.encode();
        StubIndex stubs = PartitionState.decode(ByteBuffer.wrap(encoded)).stubs();

        assertThat(encoded.length).isLessThan(6_500);
        assertThat(stubs.bytes(0, Long.MAX_VALUE)).isEqualTo(sums[20_000]);
        assertThat(stubs.bytes(5_000, 9_000))
                .isCloseTo(sums[9_000] - sums[5_000], withinPercentage(1));
        stubs.forgetBelow(20_000);
        assertThat(stubs.end()).isEqualTo(20_000);
        assertThat(stubs.bytes(20_000, Long.MAX_VALUE)).isZero();
    }
}
