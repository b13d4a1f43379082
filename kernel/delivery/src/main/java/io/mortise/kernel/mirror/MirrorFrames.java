// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.mortise.spi.broker.Partition.EpochEnd;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** The bodies with which a broker node mirrors and reads partitions. */
final class MirrorFrames {
    private MirrorFrames() {}

    /** A request about one partition, whose key begins the body. */
    interface PartitionRequest extends Request {
        PartitionKey partition();
    }

    /**
     * The new state of one partition.
     *
     * @param earlierEpochs the ended epochs, newest first, or null unless the stream or the epoch
     *     is new
     * @param pushed the new batches of a watched partition; empty if there are {@code
     *     earlierEpochs}
     */
    record Advance(
            PartitionKey partition,
            LogBounds bounds,
            @Nullable List<EpochEnd> earlierEpochs,
            List<Chunk> pushed) {
        static Advance read(ByteBuf in) {
            PartitionKey partition = PartitionKey.read(in);
            LogBounds bounds = LogBounds.read(in);
            if (!in.readBoolean()) {
                return new Advance(
                        partition,
                        bounds,
                        Wire.getList(in, _ -> new EpochEnd(in.readInt(), in.readLong())),
                        List.of());
            }
            List<Chunk> pushed = new ArrayList<>();
            while (in.readBoolean()) {
                pushed.add(Chunk.read(in));
            }
            return new Advance(partition, bounds, null, pushed);
        }

        void write(ByteBuf out) {
            bounds.write(partition.write(out));
            out.writeBoolean(earlierEpochs == null);
            if (earlierEpochs == null) {
                pushed.forEach(it -> it.write(out.writeBoolean(true)));
                out.writeBoolean(false);
            } else {
                Wire.putList(
                        out,
                        earlierEpochs,
                        (_, it) -> out.writeInt(it.leaderEpoch()).writeLong(it.endOffset()));
            }
        }
    }

    /** The partitions that have changed, and the last order stamp that was issued. */
    record Offsets(long issued, List<Advance> advances) implements Request {
        static Offsets read(ByteBuf in) {
            return new Offsets(in.readLong(), Wire.getRest(in, Advance::read));
        }

        @Override
        public Op op() {
            return Op.OFFSETS;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(issued);
            advances.forEach(it -> it.write(out));
        }

        @Override
        public int sizeHint() {
            return advances.stream()
                    .mapToInt(it -> 128 + it.pushed.stream().mapToInt(Chunk::encodedBytes).sum())
                    .sum();
        }
    }

    /** Ends the pushing of batches, which a read of recent ones begins. */
    record Unwatch(PartitionKey partition) implements PartitionRequest {
        static Unwatch read(ByteBuf in) {
            return new Unwatch(PartitionKey.read(in));
        }

        @Override
        public Op op() {
            return Op.UNWATCH;
        }

        @Override
        public void write(ByteBuf out) {
            partition.write(out);
        }
    }

    /** Reads committed batches, or with {@code stable} only those before the last stable offset. */
    record Read(PartitionKey partition, long offset, int maxBytes, boolean stable)
            implements PartitionRequest {
        static Read read(ByteBuf in) {
            return new Read(PartitionKey.read(in), in.readLong(), in.readInt(), in.readBoolean());
        }

        @Override
        public Op op() {
            return Op.READ;
        }

        @Override
        public void write(ByteBuf out) {
            partition.write(out).writeLong(offset).writeInt(maxBytes).writeBoolean(stable);
        }
    }

    /** Like {@link Read}, but the batches may be stubs, whose bodies count towards the limit. */
    record ReadStored(Read range) implements PartitionRequest {
        static ReadStored read(ByteBuf in) {
            return new ReadStored(Read.read(in));
        }

        @Override
        public PartitionKey partition() {
            return range.partition();
        }

        @Override
        public Op op() {
            return Op.READ_STORED;
        }

        @Override
        public void write(ByteBuf out) {
            range.write(out);
        }
    }

    /** The response to {@link Read}. */
    sealed interface ReadResult extends Body {
        static ReadResult read(ByteBuf in) {
            if (!in.readBoolean()) {
                return new Unreadable(Wire.getRefusal(in), in.readLong());
            }
            return new Batches(
                    Chunk.read(in),
                    Wire.getList(in, _ -> new AbortedTransaction(in.readLong(), in.readLong())));
        }
    }

    record Batches(Chunk chunk, List<AbortedTransaction> aborted) implements ReadResult {
        @Override
        public void write(ByteBuf out) {
            chunk.write(out.writeBoolean(true));
            Wire.putList(
                    out,
                    aborted,
                    (_, it) -> out.writeLong(it.producerId()).writeLong(it.firstOffset()));
        }

        @Override
        public int sizeHint() {
            return chunk.encodedBytes();
        }
    }

    /** A failed read. {@code readableAfter} is the offset after damaged records, or -1. */
    record Unreadable(Refusal refusal, long readableAfter) implements ReadResult {
        @Override
        public void write(ByteBuf out) {
            Wire.putRefusal(out.writeBoolean(false), refusal).writeLong(readableAfter);
        }
    }

    /** Finds the first record from a time on, or for null the one with the highest timestamp. */
    record FindOffset(PartitionKey partition, @Nullable Long timestampMillis)
            implements PartitionRequest {
        static FindOffset read(ByteBuf in) {
            return new FindOffset(PartitionKey.read(in), in.isReadable() ? in.readLong() : null);
        }

        @Override
        public Op op() {
            return Op.FIND_OFFSET;
        }

        @Override
        public void write(ByteBuf out) {
            partition.write(out);
            if (timestampMillis != null) {
                out.writeLong(timestampMillis);
            }
        }
    }

    /** The response to {@link FindOffset}. */
    record FoundOffset(long offset, long timestampMillis, int leaderEpoch) implements Body {
        static FoundOffset read(ByteBuf in) {
            return new FoundOffset(in.readLong(), in.readLong(), in.readInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(offset).writeLong(timestampMillis).writeInt(leaderEpoch);
        }
    }

    /** Asks for the block of postings that covers an offset. */
    record FetchPostings(PartitionKey partition, long offset) implements PartitionRequest {
        static FetchPostings read(ByteBuf in) {
            return new FetchPostings(PartitionKey.read(in), in.readLong());
        }

        @Override
        public Op op() {
            return Op.POSTINGS;
        }

        @Override
        public void write(ByteBuf out) {
            partition.write(out).writeLong(offset);
        }
    }

    /** The response to {@link FetchPostings}, which is empty if there is no block. */
    record PostingsBlock(ByteBuf block) implements Body {
        static PostingsBlock read(ByteBuf in) {
            return new PostingsBlock(in);
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putRest(out, block);
        }

        @Override
        public int sizeHint() {
            return block.readableBytes();
        }
    }
}
