// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.mirror;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.NodeStream.Reply;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.FetchedBatches;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.AbortedTransaction;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.List;

/**
 * Answers a broker node's reads. Each response follows the offsets that cover it. Confined to the
 * stream's event loop.
 */
final class MirrorReads {
    private interface LogHandler {
        void handle(Partition log, ByteBuf body, Reply reply);
    }

    private final DeliveryServices services;
    private final MirrorSource source;
    private final LoopTurn turn;
    private final LogReader reader;

    MirrorReads(DeliveryServices services, MirrorSource source, LoopTurn turn) {
        this.services = services;
        this.source = source;
        this.turn = turn;
        this.reader = new LogReader(turn, services.scheduler(), true);
    }

    void serve(NodeStream stream) {
        stream.on(Op.READ, withLog(this::read));
        stream.on(Op.FIND_OFFSET, withLog(this::findOffset));
        stream.on(
                Op.POSTINGS,
                withLog(
                        (log, body, reply) ->
                                services.postings()
                                        .export(
                                                log,
                                                body.readLong(),
                                                block ->
                                                        turn.execute(
                                                                () ->
                                                                        respond(
                                                                                log,
                                                                                reply,
                                                                                Unpooled
                                                                                        .wrappedBuffer(
                                                                                                block))))));
    }

    private NodeStream.Handler withLog(LogHandler handler) {
        return (body, reply) -> {
            PartitionKey key = PartitionKey.read(body);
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
                handler.handle(log, body, reply);
            }
        };
    }

    private void respond(Partition log, Reply reply, ByteBuf response) {
        source.flush(log);
        reply.send(response);
    }

    private void read(Partition log, ByteBuf body, Reply reply) {
        long offset = body.readLong();
        int maxBytes = body.readInt();
        Visibility sees = body.readBoolean() ? Visibility.STABLE : Visibility.COMMITTED;
        Partition.ReadCallback respond =
                (batches, refusal) -> {
                    try (batches) {
                        respond(
                                log,
                                reply,
                                batches == null
                                        ? refused(log, offset, requireNonNull(refusal))
                                        : found(log, offset, batches));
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

    private static ByteBuf found(Partition log, long offset, FetchedBatches batches) {
        List<AbortedTransaction> aborted = log.abortedTransactions(offset, batches.nextOffset());
        if (offset < log.logStartOffset()) {
            return refused(
                    log,
                    offset,
                    new Refusal(
                            Reason.OFFSET_OUT_OF_RANGE,
                            "the records were deleted during the read"));
        }
        ByteBuf out = Unpooled.buffer(batches.sizeInBytes() + 64).writeBoolean(true);
        Chunk.write(out, log, offset, batches);
        return Wire.putList(
                out,
                aborted,
                (_, it) -> out.writeLong(it.producerId()).writeLong(it.firstOffset()));
    }

    private static ByteBuf refused(Partition log, long offset, Refusal refusal) {
        return Wire.putRefusal(Wire.body().writeBoolean(false), refusal)
                .writeLong(log.readableAfter(offset));
    }

    private void findOffset(Partition log, ByteBuf body, Reply reply) {
        Partition.TimestampCallback respond =
                (offset, millis, epoch, refusal) -> {
                    if (refusal == null) {
                        respond(
                                log,
                                reply,
                                Wire.body().writeLong(offset).writeLong(millis).writeInt(epoch));
                    } else {
                        reply.complete(refusal);
                    }
                };
        if (body.isReadable()) {
            log.offsetForTimestamp(body.readLong(), turn::execute, respond);
        } else {
            log.offsetOfMaxTimestamp(turn::execute, respond);
        }
    }
}
