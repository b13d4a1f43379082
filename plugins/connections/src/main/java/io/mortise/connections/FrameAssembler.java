// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connections;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

/**
 * Cuts a connection's bytes into frames that say their length first. Whole frames are handed on in
 * the buffer they arrived in; only a frame that straddles reads is copied, into a buffer that grows
 * with what arrives until its memory is reserved. On the connection's event loop.
 */
public final class FrameAssembler {
    private static final int LEAST_BYTES = 64;

    private final @Nullable FrameReservation memory;
    private @Nullable ByteBuf partial;

    /** For a protocol whose frames are small, or that reserves their memory itself. */
    public FrameAssembler() {
        this.memory = null;
    }

    /**
     * @param memory reserves incomplete frames; the caller releases it, and stops reading while it
     *     waits
     */
    public FrameAssembler(FrameReservation memory) {
        this.memory = memory;
    }

    /** Knows the frames of a protocol, and takes them. */
    public interface Frames {
        /** Whether a frame may come now; if not, bytes are kept until {@link #read} again. */
        boolean accepts();

        /**
         * Bytes of the frame at the reader index, which stays; 0 if they do not say yet.
         *
         * @param in borrowed, readable
         * @return negative: the stream cannot be read on, and whoever says so has dealt with it
         */
        int length(ByteBuf in);

        /**
         * A whole frame at the reader index, to be moved behind it.
         *
         * @param in borrowed
         */
        void frame(ByteBuf in, int length);
    }

    /**
     * Hands on what is whole and keeps the rest.
     *
     * @param in borrowed; empty to go on with what was kept
     */
    public void read(ByteBuf in, ByteBufAllocator allocator, Frames frames) {
        if (partial != null && !readPartial(partial, in, frames)) {
            keep(in, allocator);
            return;
        }
        while (frames.accepts() && in.isReadable()) {
            int length = frames.length(in);
            if (length < 0) {
                return;
            }
            if (length == 0 || length > in.readableBytes()) {
                break;
            }
            frames.frame(in, length);
        }
        keep(in, allocator);
    }

    /** Gives back what is kept. */
    public void release() {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }

    /** Completes the frames kept, moving over as few bytes as that takes; false if one is left. */
    private boolean readPartial(ByteBuf kept, ByteBuf in, Frames frames) {
        while (kept.isReadable()) {
            if (!frames.accepts()) {
                return false;
            }
            int length = frames.length(kept);
            if (length < 0) {
                return false;
            }
            int missing = length == 0 ? 1 : length - kept.readableBytes();
            if (missing > 0) {
                int moved = Math.min(missing, in.readableBytes());
                kept.writeBytes(in, moved);
                if (moved < missing) {
                    reserve(kept, length);
                    return false;
                }
            }
            if (length > 0) {
                if (memory != null) {
                    memory.arrived();
                }
                frames.frame(kept, length);
            }
        }
        release();
        return true;
    }

    private void reserve(ByteBuf kept, int length) {
        if (memory != null
                && memory.arriving(length, kept.readableBytes())
                && kept.capacity() < kept.readerIndex() + length) {
            kept.capacity(kept.readerIndex() + length);
        }
    }

    private void keep(ByteBuf in, ByteBufAllocator allocator) {
        int bytes = in.readableBytes();
        if (bytes == 0) {
            return;
        }
        if (partial == null) {
            partial = allocator.buffer(Math.max(LEAST_BYTES, bytes));
        }
        partial.writeBytes(in);
    }
}
