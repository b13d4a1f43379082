// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.journal.JournalFrames.NodeState;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.remote.RecentLatency;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Signal;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a stream open to one journal node, and knows its state. Confined to the link's event loop.
 */
final class NodeConnection {
    /** Timeouts count ticks, so that a pause of this process ends none. */
    static final int TICK_MILLIS = 250;

    static final Refusal UNREACHABLE = new Refusal(Reason.NOT_READY, "it is unreachable");

    private static final int SLOW_MILLIS = 1_000;
    private static final int GIVE_UP_MILLIS = 5_000;
    private static final int RECONNECT_TICKS = 2;

    /** A journal node at one address. */
    record Target(StreamHello group, JournalGroup.Node node) {}

    final Target target;
    private final PeerLink link;
    private final Scheduler scheduler;
    private final Runnable onChange;
    private final CompletableFuture<Boolean> firstAttempt = new CompletableFuture<>();
    private @Nullable NodeStream stream;
    private NodeState state = NodeState.NO_PUTS;
    private int silentTicks;
    private boolean connecting;
    private boolean closed;

    /** The number of unanswered puts. */
    int puts;

    final RecentLatency putLatency;

    NodeConnection(
            Target target, PeerLink link, Scheduler scheduler, Clock clock, Runnable onChange) {
        this.putLatency = new RecentLatency(clock);
        this.target = target;
        this.link = link;
        this.scheduler = scheduler;
        this.onChange = onChange;
        connect();
    }

    int group() {
        return target.group.group();
    }

    /** Returns the term in which the node takes packs, or 0. */
    long term() {
        return state.stalledMillis() < GIVE_UP_MILLIS ? state.term() : 0;
    }

    /** Returns true if another node should get the requests. */
    boolean isSlow() {
        return stream == null
                || Math.max(state.stalledMillis(), silentTicks * TICK_MILLIS) >= SLOW_MILLIS;
    }

    void tick() {
        silentTicks = stream != null && stream.takeHeard() ? 0 : silentTicks + 1;
        if (stream == null) {
            if (!connecting && silentTicks >= RECONNECT_TICKS) {
                connect();
            }
        } else if (silentTicks * TICK_MILLIS >= GIVE_UP_MILLIS) {
            stream.close();
        } else {
            askState(stream);
        }
    }

    private void askState(NodeStream on) {
        on.call(
                Signal.JOURNAL_STATE,
                (body, refusal) ->
                        update(refusal == null ? NodeState.read(body) : NodeState.NO_PUTS));
    }

    private void update(NodeState next) {
        long before = term();
        state = next;
        if (term() != before) {
            onChange.run();
        }
    }

    /** The host name is resolved in the background. */
    private void connect() {
        connecting = true;
        PeerClient client = link.client(target.node.host(), target.node.port() + 1);
        byte[] hello = NodeJson.encode(target.group);
        scheduler.execute(
                () ->
                        client.request(FrameKind.STREAM, hello)
                                .whenCompleteAsync(
                                        (response, _) -> {
                                            Channel channel =
                                                    !closed && Arrays.equals(response, hello)
                                                            ? client.detach()
                                                            : null;
                                            client.disconnect();
                                            connecting = false;
                                            silentTicks = 0;
                                            if (channel != null) {
                                                use(new NodeStream(channel, () -> true));
                                            }
                                            firstAttempt.complete(true);
                                        },
                                        link.eventLoop()));
    }

    private void use(NodeStream opened) {
        stream = opened;
        opened.onClose(
                () -> {
                    stream = null;
                    update(NodeState.NO_PUTS);
                });
        askState(opened);
    }

    /**
     * Sends a request. It waits only for the first attempt to connect, and may complete at once.
     */
    void call(Request request, NodeStream.Callback callback) {
        if (stream != null) {
            stream.call(request, callback);
        } else if (firstAttempt.isDone()) {
            callback.completed(Unpooled.EMPTY_BUFFER, UNREACHABLE);
        } else {
            var _ = firstAttempt.thenRun(() -> call(request, callback));
        }
    }

    void close() {
        closed = true;
        if (stream != null) {
            stream.close();
        }
    }
}
