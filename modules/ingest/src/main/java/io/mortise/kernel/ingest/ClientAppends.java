// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.MessageLane;
import io.mortise.kernel.ingest.IngestFrames.Client;
import io.mortise.kernel.ingest.IngestFrames.Entry;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.partition.callback.ForeignExecutors;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.AppendStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The appends of one connection, which changes its lane only when all of them are answered.
 * Confined to its event loop.
 */
final class ClientAppends implements AppendStream {
    /** The lanes of one stream. */
    record Lanes(Lane members, Lane store, Lane journal) {
        /** Returns the lanes that put packs, the slower one first. */
        List<Lane> packing() {
            return List.of(store, journal);
        }

        void close(boolean drained) {
            members.close(drained);
            packing().forEach(it -> it.close(drained));
        }
    }

    private final long number;
    private final String protocol;
    private final Executor loop;
    private final Runnable disconnect;
    private final Supplier<@Nullable Lanes> current;
    private @Nullable Lane lane;
    private @Nullable Runnable onIdle;
    private int unanswered;
    private int unansweredPacked;
    private volatile boolean closed;

    ClientAppends(
            long number,
            String protocol,
            Executor loop,
            Runnable disconnect,
            Supplier<@Nullable Lanes> current) {
        this.number = number;
        this.protocol = protocol;
        this.loop = loop;
        this.disconnect = disconnect;
        this.current = current;
    }

    /** Called when the connection has closed. */
    void closed() {
        closed = true;
    }

    @Override
    public boolean isAvailable() {
        return current.get() != null;
    }

    @Override
    public boolean writesToStore(Topic topic) {
        Lanes lanes = current.get();
        return lanes != null && (lanes.store.packs(topic.id()) || lanes.journal.packs(topic.id()));
    }

    @Override
    public boolean offer(
            AppendStream.Append append, Consumer<List<AppendStream.Result>> done, Runnable retry) {
        check(append);
        Lanes lanes = current.get();
        if (closed || lanes == null) {
            fail();
            return true;
        }
        Lane wanted = choose(lanes, append);
        boolean slow = !wanted.equals(lanes.members);
        boolean packed = slow && needsPack(wanted, append);
        if (unanswered > 0 && !wanted.equals(lane)) {
            onIdle = retry;
            return false;
        }
        if (!wanted.hasRoom(() -> ForeignExecutors.on(loop, retry))) {
            return false;
        }
        lane = wanted;
        unanswered++;
        unansweredPacked += packed ? 1 : 0;
        // A client that has given up on a slow put may have sent later batches through another
        // connection.
        wanted.add(
                new Submission(
                        copy(append),
                        () -> slow && closed,
                        results ->
                                ForeignExecutors.on(loop, () -> answered(packed, results, done))));
        return true;
    }

    /** A request follows the unanswered ones in a slower lane, instead of waiting for them. */
    private Lane choose(Lanes lanes, AppendStream.Append append) {
        for (Lane candidate : lanes.packing()) {
            if ((unansweredPacked > 0 && candidate.equals(lane)) || needsPack(candidate, append)) {
                return candidate;
            }
        }
        return lanes.members;
    }

    private static boolean needsPack(Lane lane, AppendStream.Append append) {
        return append.batches().stream()
                .anyMatch(
                        it ->
                                it.bytes().readableBytes() >= Pack.MIN_BATCH_BYTES
                                        && lane.packs(it.topic().id()));
    }

    /** The active node sees only a stub, and must never take a client's batch for one. */
    private static void check(AppendStream.Append append) {
        long bytes = 0;
        for (AppendStream.Batch it : append.batches()) {
            ByteBuf batch = it.bytes();
            int at = batch.readerIndex();
            bytes += batch.readableBytes();
            if (batch.readableBytes() < BatchFormat.HEADER_BYTES
                    || batch.readableBytes() != BatchFormat.sizeBytes(batch, at)
                    || BatchFormat.magic(batch, at) != BatchFormat.MAGIC
                    || BatchFormat.brokerBuilt(batch, at)
                    || BatchFormat.control(batch, at)
                    || BatchFormat.lastOffsetDelta(batch, at) < 0) {
                throw new IllegalArgumentException("not a record batch of a client");
            }
        }
        if (bytes == 0 || bytes > MAX_BYTES || append.level() == AckLevel.SEQUENCED) {
            throw new IllegalArgumentException(
                    "cannot append " + bytes + " bytes at the level " + append.level());
        }
    }

    private Group copy(AppendStream.Append append) {
        var client =
                new Client(
                        number,
                        protocol,
                        append.principal(),
                        append.host(),
                        append.level() == AckLevel.DURABLE,
                        copy(append.attachment()));
        return new Group(
                client,
                0,
                append.batches().stream()
                        .map(
                                it ->
                                        new Entry(
                                                new PartitionKey(it.topic().id(), it.partition()),
                                                0,
                                                copy(it.bytes())))
                        .toList());
    }

    private static ByteBuf copy(ByteBuf bytes) {
        return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes));
    }

    private void answered(
            boolean packed,
            List<AppendStream.Result> results,
            Consumer<List<AppendStream.Result>> done) {
        Refusal first = results.getFirst().refusal();
        if (closed || NodeStream.BROKEN.equals(first) || MessageLane.UNSENT.equals(first)) {
            fail();
            return;
        }
        unanswered--;
        unansweredPacked -= packed ? 1 : 0;
        done.accept(results);
        Runnable retry = onIdle;
        if (retry != null && unanswered == 0) {
            onIdle = null;
            retry.run();
        }
    }

    private void fail() {
        closed = true;
        disconnect.run();
    }
}
