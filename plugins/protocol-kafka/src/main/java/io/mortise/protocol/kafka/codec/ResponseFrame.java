// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.codec;

import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.util.ReferenceCounted;

import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

import java.util.ArrayList;
import java.util.List;

/**
 * An encoded response: length, header and body, with record bytes spliced between buffers. It must
 * be written or released exactly once.
 */
public final class ResponseFrame {
    private static final int LENGTH_BYTES = 4;
    private static final int CORRELATION_BYTES = 4;

    private final List<ReferenceCounted> parts;
    private final List<RecordSlices> leases;
    private final int bufferBytes;
    private final int sizeInBytes;

    private ResponseFrame(
            List<ReferenceCounted> parts,
            List<RecordSlices> leases,
            int bufferBytes,
            int sizeInBytes) {
        this.bufferBytes = bufferBytes;
        this.parts = parts;
        this.leases = leases;
        this.sizeInBytes = sizeInBytes;
    }

    /**
     * Encodes a response and takes ownership of the {@link RecordSlices} in it.
     *
     * @param headerVersion 1 if tagged fields follow the correlation id, otherwise 0
     */
    public static ResponseFrame encode(
            ByteBufAllocator allocator,
            int correlationId,
            short headerVersion,
            ApiMessage body,
            short version) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int length = CORRELATION_BYTES + headerVersion + body.size(cache, version);
        ByteBuf buffer = allocator.ioBuffer(LENGTH_BYTES + length - recordBytes(body));
        buffer.writeInt(length);
        buffer.writeInt(correlationId);
        if (headerVersion > 0) {
            buffer.writeByte(0);
        }
        ByteBufWritable writable = new ByteBufWritable(buffer);
        body.write(writable, cache, version);
        return splice(buffer, writable.splices(), LENGTH_BYTES + length);
    }

    /** Takes ownership of a response that is already encoded. */
    public static ResponseFrame of(ByteBuf encoded) {
        return splice(encoded, List.of(), encoded.readableBytes());
    }

    private static int recordBytes(ApiMessage body) {
        if (!(body instanceof FetchResponseData fetch)) {
            return 0;
        }
        int bytes = 0;
        for (var topic : fetch.responses()) {
            for (var partition : topic.partitions()) {
                bytes += partition.records() == null ? 0 : partition.records().sizeInBytes();
            }
        }
        return bytes;
    }

    private static ResponseFrame splice(
            ByteBuf buffer, List<ByteBufWritable.Splice> splices, int sizeInBytes) {
        if (splices.isEmpty()) {
            return new ResponseFrame(List.of(buffer), List.of(), sizeInBytes, sizeInBytes);
        }
        List<ReferenceCounted> parts = new ArrayList<>(2 * splices.size() + 1);
        int bufferBytes = buffer.readableBytes();
        List<RecordSlices> leases = new ArrayList<>(splices.size());
        for (ByteBufWritable.Splice splice : splices) {
            int gap = splice.index() - buffer.readerIndex();
            if (gap > 0) {
                parts.add(buffer.readRetainedSlice(gap));
            }
            parts.addAll(splice.records().parts());
            leases.add(splice.records());
        }
        if (buffer.isReadable()) {
            parts.add(buffer);
        } else {
            buffer.release();
        }
        return new ResponseFrame(parts, leases, bufferBytes, sizeInBytes);
    }

    /** Returns the size of the response on the wire, including the length prefix. */
    public int sizeInBytes() {
        return sizeInBytes;
    }

    /**
     * Writes all parts to the pipeline without flushing. The record slices are closed after the
     * last part is sent.
     */
    public void write(ChannelOutboundInvoker channel, MemoryBudget memory) {
        int last = parts.size() - 1;
        for (int i = 0; i < last; i++) {
            channel.write(parts.get(i), channel.voidPromise());
        }
        if (leases.isEmpty() && bufferBytes <= MemoryBudget.SMALL_BYTES) {
            channel.write(parts.get(last), channel.voidPromise());
        } else {
            Registration charged = memory.chargeResponse(bufferBytes);
            channel.write(parts.get(last))
                    .addListener(
                            sent -> {
                                charged.close();
                                leases.forEach(RecordSlices::close);
                            });
        }
    }

    /** Releases all buffers and file regions without sending them. */
    public void release() {
        parts.forEach(ReferenceCounted::release);
        leases.forEach(RecordSlices::close);
    }
}
