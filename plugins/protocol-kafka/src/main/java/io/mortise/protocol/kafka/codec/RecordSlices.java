// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.codec;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCounted;

import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * The record bytes of one partition in a response, sent without copying: memory by reference, files
 * by sendfile. Owns the slice until a {@link ResponseFrame} takes it or {@link #release} is called.
 */
public final class RecordSlices implements BaseRecords {
    private final FetchedBatches slice;
    private final List<ReferenceCounted> parts = new ArrayList<>(2);
    private int sizeInBytes;
    private Registration charged = () -> {};

    /**
     * Takes ownership of the slice, even if this constructor throws.
     *
     * @param sendFile whether the connection supports sendfile; if not (TLS), file regions are read
     *     into memory here
     */
    public RecordSlices(
            FetchedBatches slice, boolean sendFile, ByteBufAllocator allocator, MemoryBudget budget)
            throws IOException {
        this(slice, slice.parts(), sendFile, allocator, budget);
    }

    /**
     * Like the other constructor, but sends only {@code selected}, which are views of the slice.
     */
    public RecordSlices(
            FetchedBatches slice,
            List<FetchedBatches.Part> selected,
            boolean sendFile,
            ByteBufAllocator allocator,
            MemoryBudget budget)
            throws IOException {
        this.slice = slice;
        try {
            for (FetchedBatches.Part part : selected) {
                sizeInBytes += part.length();
                parts.add(
                        switch (part) {
                            case FetchedBatches.Memory memory -> memory.bytes().retainedDuplicate();
                            case FetchedBatches.Region region ->
                                    region(region, sendFile, allocator);
                        });
            }
        } catch (IOException | RuntimeException e) {
            release();
            throw e;
        }
        long memoryBytes = 0;
        for (ReferenceCounted part : parts) {
            memoryBytes += part instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        }
        charged = budget.chargeResponse(memoryBytes);
    }

    private static ReferenceCounted region(
            FetchedBatches.Region region, boolean sendFile, ByteBufAllocator allocator)
            throws IOException {
        FileChannel channel = region.file().channel();
        return sendFile && channel != null
                ? new LentFileRegion(channel, region.position(), region.length())
                : read(region, allocator.ioBuffer(region.length(), region.length()));
    }

    private static ByteBuf read(FetchedBatches.Region region, ByteBuf into) throws IOException {
        try {
            ByteBuffer target = into.nioBuffer(0, region.length());
            while (target.hasRemaining()) {
                if (region.file().read(target, region.position() + target.position()) < 0) {
                    throw new EOFException(
                            region.file().path()
                                    + " ends before position "
                                    + (region.position() + region.length()));
                }
            }
            return into.writerIndex(region.length());
        } catch (IOException | RuntimeException e) {
            into.release();
            throw e;
        }
    }

    @Override
    public int sizeInBytes() {
        return sizeInBytes;
    }

    /** Releases all buffers and file regions without sending them. */
    public void release() {
        parts.forEach(ReferenceCounted::release);
        parts.clear();
        close();
    }

    /** Ends the lease after the parts were sent or released. */
    void close() {
        slice.close();
        charged.close();
    }

    /**
     * Returns the parts in order. The caller must send or release each one and then call {@link
     * #close}.
     */
    List<ReferenceCounted> parts() {
        return parts;
    }

    /** Returns the batches, which stay owned by this object. */
    public FetchedBatches lease() {
        return slice;
    }

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new UnsupportedOperationException(
                "RecordSlices is written by ResponseFrame and does not support Kafka's " + "Send");
    }
}
