// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.journal.JournalFrames.NodeState;
import io.mortise.kernel.journal.JournalFrames.PutPack;
import io.mortise.kernel.journal.JournalFrames.ReadPack;
import io.mortise.kernel.listener.DedicatedLoop;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves the streams of broker nodes and of the active node on a journal node. Its state is
 * confined to its event loop.
 */
final class PackServer implements AutoCloseable {
    private static final int MAX_STREAMS = 256;

    /** A client asks for this node's state several times in a second. */
    private static final int IDLE_SECONDS = 30;

    private static final Refusal NO_PUTS = new Refusal(Reason.NOT_LEADER, "it takes no packs");

    private final int group;
    private final ClusterNode cluster;
    private final LedgerReads reads;
    private final GroupLeadership leadership;
    private final Scheduler scheduler;
    private final Metrics.Counter readBytes;
    private final DedicatedLoop loop = new DedicatedLoop("journal");
    private final LedgerAppends appends;
    private final Set<NodeStream> streams = new HashSet<>();

    PackServer(
            int group,
            ClusterNode cluster,
            Ledgers ledgers,
            GroupLeadership leadership,
            PluginEnvironment environment) {
        Metrics metrics = environment.metrics().kernel();
        this.group = group;
        this.cluster = cluster;
        this.reads = new LedgerReads(ledgers, cluster.replicator());
        this.leadership = leadership;
        this.scheduler = environment.scheduler();
        this.readBytes =
                metrics.counter(
                        "mortise_journal_read_bytes_total",
                        "Bytes of packs that this journal node has sent to readers");
        this.appends = new LedgerAppends(ledgers, loop.eventLoop(), environment.clock(), metrics);
        var _ =
                loop.eventLoop()
                        .scheduleWithFixedDelay(
                                this::closeIdleStreams,
                                IDLE_SECONDS,
                                IDLE_SECONDS,
                                TimeUnit.SECONDS);
        cluster.link()
                .serveStreams(
                        hello ->
                                CompletableFuture.supplyAsync(
                                        () -> answer(hello), loop.eventLoop()));
    }

    /** Returns the appends, for their thread-safe figures. */
    LedgerAppends appends() {
        return appends;
    }

    private PeerLink.StreamAnswer answer(byte[] hello) {
        if (streams.size() >= MAX_STREAMS
                || !NodeJson.decode(hello, StreamHello.class)
                        .equals(new StreamHello(group, cluster.members().roster().group()))) {
            return new PeerLink.StreamAnswer(new byte[0], null);
        }
        return new PeerLink.StreamAnswer(hello, channel -> loop.adopt(channel, this::serve));
    }

    private void serve(Channel channel) {
        var stream = new NodeStream(channel, () -> true);
        streams.add(stream);
        stream.onClose(() -> streams.remove(stream));
        stream.on(
                Signal.JOURNAL_STATE,
                reply ->
                        reply.send(
                                leadership.takesPacks()
                                        ? new NodeState(
                                                cluster.replicator().term(),
                                                appends.stalledMillis())
                                        : NodeState.NO_PUTS));
        stream.on(Op.PUT_PACK, PutPack::read, this::put);
        stream.on(
                Op.READ_PACK,
                ReadPack::read,
                (range, reply) ->
                        reply.sendWhenDone(
                                CompletableFuture.supplyAsync(
                                        () -> read(range), scheduler::execute)));

        channel.config().setAutoRead(true);
    }

    private void closeIdleStreams() {
        streams.stream().filter(it -> !it.takeHeard()).toList().forEach(NodeStream::close);
    }

    private void put(PutPack pack, Reply reply) {
        if (!leadership.takesPacks()) {
            reply.refuse(NO_PUTS);
        } else if (pack.epoch() < leadership.packsFrom()) {
            reply.refuse(new Refusal(Reason.FENCED_EPOCH, "the pack's epoch has ended"));
        } else {
            appends.put(pack, reply);
        }
    }

    private Body read(ReadPack range) {
        try {
            ByteBuf found = find(range);
            readBytes.add(found.readableBytes());
            return new Encoded(Op.RESPONSE, found);
        } catch (IOException e) {
            throw new RefusedException(Reason.STORAGE_FAILED, PlainFailure.text(e));
        }
    }

    /**
     * Returns a range, or refuses with {@code UNKNOWN_RESOURCE} if the whole group lacks it, and
     * with {@code OFFSET_OUT_OF_RANGE} if this node does. A follower says neither: it may be
     * behind, or its leader may have just failed.
     */
    private ByteBuf find(ReadPack range) throws IOException {
        boolean wasLeading = leadership.isLeading();
        ByteBuf found = reads.readCommitted(range);
        if (found != null) {
            return found;
        }
        if (wasLeading && cluster.replicator().awaitLease()) {
            throw new RefusedException(Reason.UNKNOWN_RESOURCE, "it lacks the pack");
        }
        if (cluster.replicator().status().leader() >= 0) {
            throw new RefusedException(Reason.BUSY, "it has not applied the pack");
        }
        found = reads.readIncludingUnapplied(range);
        if (found == null) {
            throw new RefusedException(Reason.OFFSET_OUT_OF_RANGE, "it lacks the pack");
        }
        return found;
    }

    @Override
    public void close() {
        loop.close();
    }
}
