// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.remote;

import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.record.StoredPrefix;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Stored batches of one partition, laid out with room for the bodies of their stubs. {@link
 * PackReader} fills those in.
 */
final class JoinedBatches {
    /** The place of one stub's batch. */
    static final class Slot implements PackReader.Body {
        private final BatchStub stub;
        private final int index;
        private final ByteBuf batch;

        /** Why the body is absent, or null once it is filled in. */
        private @Nullable String loss = "is missing";

        private Slot(BatchStub stub, int index, ByteBuf batch) {
            this.stub = stub;
            this.index = index;
            this.batch = batch;
        }

        @Override
        public BatchStub stub() {
            return stub;
        }

        @Override
        public boolean fill(byte[] part, int position) {
            if (loss != null) {
                loss = stub.restore(batch, part, stub.position() - position) ? null : "is damaged";
            }
            return isFilled();
        }

        @Override
        public boolean isFilled() {
            return loss == null;
        }

        String describeLoss() {
            return "the pack %s with the offsets %d to %d %s"
                    .formatted(
                            StoreKeys.describe(stub.pack()), baseOffset(), endOffset() - 1, loss);
        }

        long baseOffset() {
            return BatchFormat.baseOffset(batch, 0);
        }

        long endOffset() {
            return BatchFormat.nextOffset(batch, 0);
        }
    }

    final List<Slot> slots = new ArrayList<>();
    private final ByteBuf whole;
    private Map<Integer, IOException> failures = Map.of();

    JoinedBatches(ByteBuf stored) {
        whole = Unpooled.wrappedBuffer(new byte[StoredPrefix.wholeBytesOf(stored)]);
        int index = 0;
        for (int at = 0; at < stored.writerIndex(); at += BatchFormat.sizeBytes(stored, at)) {
            int size = BatchStub.wholeBytes(stored, at);
            boolean stub = BatchStub.isStub(stored, at);
            whole.setBytes(index, stored, at, stub ? BatchFormat.HEADER_BYTES : size);
            if (stub) {
                slots.add(
                        new Slot(
                                BatchStub.read(stored, at),
                                index,
                                Unpooled.wrappedBuffer(whole.array(), index, size)));
            }
            index += size;
        }
    }

    /** Notes the places that have not answered, whose absent bodies are not lost. */
    void noteFailures(Map<Integer, IOException> byPlace) {
        failures = byPlace;
    }

    /** Throws the failure of a place from which a body is absent. */
    void requireAnswers() throws IOException {
        for (Slot slot : lost()) {
            requireAnswer(slot);
        }
    }

    private void requireAnswer(Slot slot) throws IOException {
        IOException failure = failures.get(slot.stub.pack().place());
        if (failure != null) {
            throw failure;
        }
    }

    List<Slot> lost() {
        return slots.stream().filter(it -> it.loss != null).toList();
    }

    /** Fills in the lost bodies of which there is a copy. Blocks. */
    void recover(UploadedBodies copies) throws IOException {
        for (Slot slot : lost()) {
            byte[] body = copies.find(slot.stub, slot.baseOffset());
            if (body != null) {
                slot.fill(body, slot.stub.position());
            }
        }
    }

    /** Throws if a body is lost. */
    void requireAll() throws IOException {
        requireAllExcept(_ -> false);
    }

    /** Throws if a body is lost whose pack does not pass a test. */
    void requireAllExcept(Predicate<PackId> dispensable) throws IOException {
        for (Slot slot : lost()) {
            requireAnswer(slot);
            if (!dispensable.test(slot.stub.pack())) {
                throw new IOException(
                        slot.describeLoss()
                                + (slot.stub.pack().isInStore()
                                        ? ". Restore that object"
                                        : ". Start a node of that group that has it")
                                + ", or see what would be lost with 'mortise remote sync"
                                + " --skip-lost --dry-run'");
            }
        }
    }

    /** Returns the batches before the first absent body, and throws if there are none. */
    ByteBuffer beforeLoss() throws IOException {
        int end = lost().isEmpty() ? whole.capacity() : lost().getFirst().index;
        if (end == 0) {
            requireAll();
        }
        return whole.nioBuffer(0, end);
    }

    /** Returns all batches, with empty ones for the lost bodies. */
    ByteBuffer skippingLost() {
        if (lost().isEmpty()) {
            return whole.nioBuffer();
        }
        ByteBuf rest = Unpooled.buffer(whole.capacity());
        int from = 0;
        for (Slot slot : lost()) {
            rest.writeBytes(whole, from, slot.index - from)
                    .writeBytes(slot.stub.withoutRecords(slot.batch, 0));
            from = slot.index + slot.batch.capacity();
        }
        return rest.writeBytes(whole, from, whole.capacity() - from).nioBuffer();
    }
}
