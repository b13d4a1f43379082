// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.delivery.publish.LaneMessage;
import io.mortise.kernel.delivery.publish.MessageLane;
import io.mortise.kernel.ingest.IngestFrames.Append;
import io.mortise.kernel.ingest.IngestFrames.Entry;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.protocol.AppendStream.Result;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The submissions that one {@link Append} carries. It keeps their bytes until the response. Guarded
 * by its lane.
 */
final class LaneFrame {
    /** The memory of a message, beside its record. */
    private static final int MESSAGE_OVERHEAD_BYTES = 400;

    enum State {
        /** Its pack has yet to be put. */
        WAITING,
        PUTTING,
        READY,
        SENT
    }

    final long number;
    State state = State.WAITING;

    /** The number of times that the active node has refused its stubs. */
    int refusals;

    private final List<Submission> submissions = new ArrayList<>();
    private @Nullable MessageRound round;
    private int sizeBytes;

    /** The groups to send, one for each submission. */
    private List<Group> prepared = List.of();

    private List<Submission> sent = List.of();
    private int packedBytes;
    private int fallbackBytes;
    private int sentBytes;

    LaneFrame(long number) {
        this.number = number;
    }

    void add(Submission request) {
        submissions.add(request);
        sizeBytes += request.group().sizeBytes();
    }

    void add(LaneMessage message, PublishCallback done) {
        while (round == null || !round.add(message, done)) {
            finishRound();
            round = new MessageRound();
        }
        sizeBytes += MESSAGE_OVERHEAD_BYTES + message.sizeBytes();
    }

    void finishRound() {
        if (round != null) {
            submissions.add(round.finish());
            round = null;
        }
    }

    int sizeBytes() {
        return sizeBytes;
    }

    int fallbackBytes() {
        return fallbackBytes;
    }

    int sentBytes() {
        return sentBytes;
    }

    List<Group> wholeGroups() {
        return submissions.stream().map(Submission::group).toList();
    }

    /** Makes the frame ready, with stubs for batches of this size. */
    void packed(List<Group> groups, int bytes) {
        prepared = groups;
        packedBytes = bytes;
        fallbackBytes = 0;
        state = State.READY;
    }

    /** Makes the frame ready with whole batches, of which this many bytes belong in a pack. */
    void inline(int bytes) {
        packed(wholeGroups(), 0);
        fallbackBytes = bytes;
    }

    Append send(int lane) {
        List<Group> groups = new ArrayList<>();
        sent = new ArrayList<>();
        for (int i = 0; i < submissions.size(); i++) {
            if (!submissions.get(i).abandoned().getAsBoolean()) {
                sent.add(submissions.get(i));
                groups.add(prepared.get(i));
            }
        }
        var request = new Append(lane, number, groups);
        state = State.SENT;
        sentBytes = request.sizeHint();
        return request;
    }

    void complete(List<Result> results, LaneContext.Counters counters, WritePath path) {
        int next = 0;
        long bytes = 0;
        for (Submission submission : sent) {
            List<Entry> entries = submission.group().entries();
            submission.done().accept(results.subList(next, next + entries.size()));
            next += entries.size();
            for (Entry entry : entries) {
                bytes += entry.batch().readableBytes();
            }
        }
        counters.of(path).add(packedBytes);
        counters.fallback().add(fallbackBytes);
        counters.members().add(Math.max(0, bytes - packedBytes - fallbackBytes));
    }

    /** Fails the frame because its stream has closed. See {@link NodeStream#isDrained}. */
    void fail(boolean drained) {
        finishRound();
        boolean inDoubt = state == State.SENT && !drained;
        submissions.forEach(it -> it.fail(inDoubt ? NodeStream.BROKEN : MessageLane.UNSENT));
    }
}
