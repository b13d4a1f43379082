// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Signal;
import io.mortise.kernel.stream.Wire;
import io.netty.buffer.ByteBuf;

/** The bodies on a stream to a journal node. */
final class JournalFrames {
    private JournalFrames() {}

    /**
     * The response to {@link Signal#JOURNAL_STATE}.
     *
     * @param term the term in which the node leads and takes packs, or 0
     * @param stalledMillis the time for which its puts have been waiting without any commit
     */
    record NodeState(long term, int stalledMillis) implements Body {
        static final NodeState NO_PUTS = new NodeState(0, 0);

        static NodeState read(ByteBuf in) {
            return new NodeState(in.readLong(), in.readInt());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(term).writeInt(stalledMillis);
        }
    }

    /** Asks the leader to append a pack. The response follows its commit, and has its token. */
    record PutPack(long epoch, ByteBuf content) implements Request {
        static PutPack read(ByteBuf in) {
            return new PutPack(in.readLong(), Wire.getSlice(in));
        }

        @Override
        public Op op() {
            return Op.PUT_PACK;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putSlice(out.writeLong(epoch), content);
        }

        @Override
        public int sizeHint() {
            return content.readableBytes();
        }
    }

    /** Asks any node for a range of a pack. */
    record ReadPack(long epoch, long token, int position, int length) implements Request {
        static ReadPack read(ByteBuf in) {
            return new ReadPack(in.readLong(), in.readLong(), in.readInt(), in.readInt());
        }

        @Override
        public Op op() {
            return Op.READ_PACK;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(epoch).writeLong(token).writeInt(position).writeInt(length);
        }
    }

    /** The response to {@link PutPack}. */
    record LedgerOffset(long offset) implements Body {
        static LedgerOffset read(ByteBuf in) {
            return new LedgerOffset(in.readLong());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(offset);
        }
    }
}
