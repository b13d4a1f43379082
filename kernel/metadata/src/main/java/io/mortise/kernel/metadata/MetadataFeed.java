// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.metadata.MetadataFrames.Committed;
import io.mortise.kernel.metadata.MetadataFrames.Propose;
import io.mortise.kernel.metadata.MetadataFrames.Proposed;
import io.mortise.kernel.metadata.MetadataFrames.Snapshot;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Reply;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Sends the metadata and its changes to one broker node, and commits that node's proposals.
 * Confined to the stream's event loop.
 *
 * <p>A proposal is valid only for the image on which it was decided, and the active node's own
 * commands would nearly always be quicker. A stale proposal therefore gets a turn, in which the
 * node receives the current image and decides again.
 */
public final class MetadataFeed {
    private final Metadata metadata;
    private final NodeStream stream;
    private final Queue<RecordCodec.Entry> unsent = new ConcurrentLinkedQueue<>();
    private long sentVersion;

    /** The turn that is kept for the node's next proposal, or null. */
    private CommandQueue.@Nullable Turn kept;

    /** Sends a snapshot, and serves the stream until it closes. */
    public MetadataFeed(Metadata metadata, NodeStream stream) {
        this.metadata = metadata;
        this.stream = stream;
        stream.onClose(
                metadata.onChange(
                                (before, _, records) -> {
                                    unsent.add(
                                            new RecordCodec.Entry(before.version(), "", records));
                                    stream.loop().execute(this::flush);
                                })
                        ::close);
        MetadataImage image = metadata.announcedImage();
        sentVersion = image.version();
        stream.send(new Snapshot(SnapshotCodec.write(image)));
        stream.on(Op.PROPOSE, Propose::read, this::propose);
    }

    /** Sends all changes that this node has applied. */
    public void flush() {
        if (metadata.image().version() != sentVersion) {
            var _ = metadata.announcedImage();
        }
        for (RecordCodec.Entry entry = unsent.poll(); entry != null; entry = unsent.poll()) {
            if (entry.base() == sentVersion) {
                sentVersion++;
                stream.send(new Committed(RecordCodec.write(entry)));
            }
        }
    }

    private void propose(Propose request, Reply reply) {
        RecordCodec.Entry entry = FollowedMetadataLog.decode(request.entry());
        CommandQueue.Turn held = kept;
        kept = null;
        if (entry.records().isEmpty()) {
            if (held != null) {
                held.close();
            }
            reply.send(new Proposed(false));
            return;
        }
        CompletionStage<CommandQueue.Turn> turn =
                held == null ? metadata.takeTurn() : completedFuture(held);
        reply.sendWhenDone(
                turn.thenComposeAsync(it -> commit(entry, it), stream.loop())
                        .thenApplyAsync(
                                stale -> {
                                    flush();
                                    return new Proposed(stale);
                                },
                                stream.loop()));
    }

    /** Completes with true if the entry is stale. */
    @SuppressWarnings("ReferenceEquality") // Earlier commands of a batch do not change the version.
    private CompletionStage<Boolean> commit(RecordCodec.Entry entry, CommandQueue.Turn turn) {
        if (!turn.hasEnded() && metadata.image().version() != entry.base()) {
            kept = turn;
            return completedFuture(true);
        }
        return turn.submit(
                metadata.limited(
                        image -> {
                            boolean stale =
                                    image != metadata.image() || image.version() != entry.base();
                            return new Metadata.Change<>(
                                    stale ? List.of() : entry.records(), stale);
                        }));
    }
}
