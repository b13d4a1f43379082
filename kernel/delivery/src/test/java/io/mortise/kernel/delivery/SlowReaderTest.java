// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.CatchUpWorld.Sleeper;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.record.BatchHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/** Subscribers that take one message at a time from large or compressed batches. */
final class SlowReaderTest {
    private static final int RECORDS = 50;

    private final CatchUpWorld world = new CatchUpWorld();

    @Test
    void aLargeBatchIsReadFromTheDiskOnce() {
        ByteBuf batch = CatchUpWorld.batchOf(keys(9_000), 0);
        int batchBytes = batch.readableBytes();
        world.append(batch);
        world.partition.cold = true;
        Sleeper reader = waitingReader();

        takeSingly(RECORDS, reader);

        assertThat(batchBytes).isGreaterThan(800_000);
        assertThat(world.partition.readBytes).isLessThan(3L * batchBytes);
        assertThat(reader.got).isEqualTo(messages(0, keys(9_000), 0));
    }

    @Test
    void aCompressedBatchIsDecompressedOnceForAllReaders() throws IOException {
        world.append(gzip(CatchUpWorld.batchOf(keys(10), 0)));
        Sleeper first = waitingReader();
        eraseCompressedRecords();
        Sleeper second = waitingReader();

        takeSingly(RECORDS - 2, first, second);

        List<String> expected = messages(0, keys(10), 0).subList(0, RECORDS - 2);
        assertThat(first.got).isEqualTo(expected);
        assertThat(second.got).isEqualTo(expected);
    }

    @Test
    void eachMessageOfSeveralCompressedBatchesArrivesOnce() throws IOException {
        world.append(gzip(CatchUpWorld.batchOf(keys(10), 0)));
        world.append(gzip(CatchUpWorld.batchOf(keys(10), 1)));
        Sleeper ahead = waitingReader();
        Sleeper behind = waitingReader();

        takeSingly(RECORDS / 2, ahead);
        takeSingly(2 * RECORDS, ahead, behind);

        assertThat(ahead.got.subList(0, RECORDS)).isEqualTo(messages(0, keys(10), 0));
        assertThat(ahead.got.subList(RECORDS, ahead.got.size()))
                .isEqualTo(messages(RECORDS, keys(10), 1));
        assertThat(behind.got).isEqualTo(ahead.got);
    }

    @Test
    void aBatchThatReplacesAnotherAtItsOffsetIsDecompressedAnew() throws IOException {
        world.append(gzip(CatchUpWorld.batchOf(keys(10), 0)));
        takeSingly(3, waitingReader());
        world.partition.loseEnd(0);
        world.append(gzip(CatchUpWorld.batchOf(keys(20), 1)));
        Sleeper reader = waitingReader();

        takeSingly(RECORDS, reader);

        assertThat(reader.got).isEqualTo(messages(0, keys(20), 1));
    }

    private static List<String> keys(int length) {
        return IntStream.range(0, RECORDS).mapToObj(it -> "k".repeat(length) + it).toList();
    }

    private static List<String> messages(int firstOffset, List<String> keys, int number) {
        return IntStream.range(0, keys.size())
                .mapToObj(it -> (firstOffset + it) + " " + keys.get(it) + " " + number)
                .toList();
    }

    private Sleeper waitingReader() {
        Sleeper reader = world.wake(0, List.of("t/#"));
        reader.maxMessages = 0;
        world.run(20);
        return reader;
    }

    private void takeSingly(int messages, Sleeper... readers) {
        for (int i = 0; i < messages; i++) {
            for (Sleeper reader : readers) {
                reader.maxMessages++;
                reader.proceed();
                world.run(20);
            }
        }
    }

    /** Makes the stored batch impossible to decompress, and leaves its header. */
    private void eraseCompressedRecords() {
        try (FetchedBatches stored =
                Objects.requireNonNull(world.partition.readCached(0, 1, Visibility.COMMITTED))) {
            ByteBuf bytes = ((FetchedBatches.Memory) stored.parts().getFirst()).bytes();
            bytes.setZero(BatchHeader.SIZE, bytes.writerIndex() - BatchHeader.SIZE);
        }
    }

    private static ByteBuf gzip(ByteBuf plain) throws IOException {
        ByteBuf batch = Unpooled.buffer().writeBytes(plain, BatchHeader.SIZE);
        try (var out = new GZIPOutputStream(new ByteBufOutputStream(batch))) {
            plain.readBytes(out, plain.readableBytes());
        }
        batch.setInt(BatchHeader.LENGTH, batch.readableBytes() - BatchHeader.OVERHEAD);
        batch.setShort(BatchHeader.ATTRIBUTES, 1);
        return batch.setInt(
                BatchHeader.CRC, BatchFormat.computeCrc(batch, 0, batch.readableBytes()));
    }
}
