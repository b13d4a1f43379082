// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.mirror.MirrorFrames.Batches;
import io.mortise.kernel.mirror.MirrorFrames.FetchPostings;
import io.mortise.kernel.mirror.MirrorFrames.FindOffset;
import io.mortise.kernel.mirror.MirrorFrames.FoundOffset;
import io.mortise.kernel.mirror.MirrorFrames.PartitionRequest;
import io.mortise.kernel.mirror.MirrorFrames.PostingsBlock;
import io.mortise.kernel.mirror.MirrorFrames.Read;
import io.mortise.kernel.mirror.MirrorFrames.ReadResult;
import io.mortise.kernel.mirror.MirrorFrames.Unreadable;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.Unpooled;

import java.util.List;

/**
 * Answers a broker node's reads. Each response follows the offsets that cover it. Confined to the
 * stream's event loop.
 */
final class MirrorReads {
    private interface LogHandler<T> {
        void handle(Partition log, T request, Reply reply);
    }

    private final DeliveryServices services;
    private final MirrorSource source;
    private final LoopTurn turn;

    MirrorReads(DeliveryServices services, MirrorSource source, LoopTurn turn) {
        this.services = services;
        this.source = source;
        this.turn = turn;
    }

    void serve(NodeStream stream) {
        var whole = new LogReader(turn, services.scheduler(), true);
        LogReader stored = new LogReader(turn, services.scheduler(), true).keepingStubs();
        stream.on(
                Op.READ,
                Read::read,
                this.<Read>withLog((log, it, reply) -> read(whole, log, it, reply)));
        stream.on(
                Op.READ_STORED,
                MirrorFrames.ReadStored::read,
                this.<MirrorFrames.ReadStored>withLog(
                        (log, it, reply) -> read(stored, log, it.range(), reply)));
        stream.on(Op.FIND_OFFSET, FindOffset::read, withLog(this::findOffset));
        stream.on(Op.POSTINGS, FetchPostings::read, withLog(this::fetchPostings));
    }

    private <T extends PartitionRequest> NodeStream.Handler<T> withLog(LogHandler<T> handler) {
        return (request, reply) -> {
            PartitionKey key = request.partition();
            Topic topic = services.topics().find(key.topic());
            Partition log =
                    topic == null || key.index() >= topic.partitionCount()
                            ? null
                            : topic.partition(key.index());
            if (log == null) {
                reply.complete(
                        new Refusal(
                                Reason.NOT_READY, "the partition is not open on the active node"));
            } else {
                handler.handle(log, request, reply);
            }
        };
    }

    private void respond(Partition log, Reply reply, Body response) {
        source.flush(log);
        reply.send(response);
    }

    private void fetchPostings(Partition log, FetchPostings request, Reply reply) {
        services.postings()
                .export(
                        log,
                        request.offset(),
                        block ->
                                turn.execute(
                                        () ->
                                                respond(
                                                        log,
                                                        reply,
                                                        new PostingsBlock(
                                                                Unpooled.wrappedBuffer(block)))));
    }

    private void read(LogReader reader, Partition log, Read request, Reply reply) {
        long offset = request.offset();
        int maxBytes = request.maxBytes();
        Visibility sees = request.stable() ? Visibility.STABLE : Visibility.COMMITTED;
        Partition.ReadCallback respond =
                (batches, refusal) -> {
                    try (batches) {
                        respond(
                                log,
                                reply,
                                batches == null
                                        ? refused(log, offset, requireNonNull(refusal))
                                        : found(log, offset, maxBytes, batches));
                    }
                };
        FetchedBatches recent = reader.poll(log, offset, maxBytes, sees);
        if (recent == null) {
            reader.read(log, offset, maxBytes, sees, respond);
        } else {
            source.watch(PartitionKey.of(log), true);
            respond.completed(recent, null);
        }
    }

    private static ReadResult found(
            Partition log, long offset, int maxBytes, FetchedBatches batches) {
        List<AbortedTransaction> aborted = log.abortedTransactions(offset, batches.nextOffset());
        if (offset < log.logStartOffset()) {
            return refused(
                    log,
                    offset,
                    new Refusal(
                            Reason.OFFSET_OUT_OF_RANGE,
                            "the records were deleted during the read"));
        }
        Chunk chunk = Chunk.of(log, offset, batches);
        return new Batches(
                log.mayReadRemotely(offset) ? chunk.limitedTo(maxBytes) : chunk, aborted);
    }

    private static ReadResult refused(Partition log, long offset, Refusal refusal) {
        return new Unreadable(refusal, log.readableAfter(offset));
    }

    private void findOffset(Partition log, FindOffset request, Reply reply) {
        Partition.TimestampCallback respond =
                (offset, millis, epoch, refusal) -> {
                    if (refusal == null) {
                        respond(log, reply, new FoundOffset(offset, millis, epoch));
                    } else {
                        reply.complete(refusal);
                    }
                };
        Long timestampMillis = request.timestampMillis();
        if (timestampMillis != null) {
            log.offsetForTimestamp(timestampMillis, turn::execute, respond);
        } else {
            log.offsetOfMaxTimestamp(turn::execute, respond);
        }
    }
}
