// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import java.util.List;

/** The bodies with which a broker node follows and changes the metadata. */
@SuppressWarnings("ArrayRecordComponent") // Bodies are never compared.
final class MetadataFrames {
    private MetadataFrames() {}

    /** The whole image, as {@link SnapshotCodec} writes it. */
    record Snapshot(List<byte[]> chunks) implements Request {
        static Snapshot read(ByteBuf in) {
            return new Snapshot(Wire.getList(in, Wire::getBytes));
        }

        @Override
        public Op op() {
            return Op.SNAPSHOT;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(out, chunks, Wire::putBytes);
        }
    }

    /** A committed entry, as {@link RecordCodec} writes it. */
    record Committed(byte[] entry) implements Request {
        static Committed read(ByteBuf in) {
            return new Committed(ByteBufUtil.getBytes(in));
        }

        @Override
        public Op op() {
            return Op.METADATA;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeBytes(entry);
        }

        @Override
        public int sizeHint() {
            return entry.length;
        }
    }

    /** An entry that the broker node has decided. */
    record Propose(byte[] entry) implements Request {
        static Propose read(ByteBuf in) {
            return new Propose(ByteBufUtil.getBytes(in));
        }

        @Override
        public Op op() {
            return Op.PROPOSE;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeBytes(entry);
        }

        @Override
        public int sizeHint() {
            return entry.length;
        }
    }

    /**
     * The response to {@link Propose}. A stale entry was decided on an earlier image, and has no
     * effect.
     */
    record Proposed(boolean stale) implements Body {
        static Proposed read(ByteBuf in) {
            return new Proposed(in.readBoolean());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeBoolean(stale);
        }
    }
}
