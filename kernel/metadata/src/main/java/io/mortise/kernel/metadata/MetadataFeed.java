// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.metadata;

import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.NodeStream.Reply;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Sends the metadata and its changes to one broker node, and commits that node's proposals.
 * Confined to the stream's event loop.
 */
public final class MetadataFeed {
    private final Metadata metadata;
    private final NodeStream stream;
    private final Queue<RecordCodec.Entry> unsent = new ConcurrentLinkedQueue<>();
    private long sentVersion;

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
        stream.send(
                Op.SNAPSHOT, Wire.putList(Wire.body(), SnapshotCodec.write(image), Wire::putBytes));
        stream.on(Op.PROPOSE, this::propose);
    }

    /** Sends all changes that this node has applied. */
    public void flush() {
        if (metadata.image().version() != sentVersion) {
            var _ = metadata.announcedImage();
        }
        for (RecordCodec.Entry entry = unsent.poll(); entry != null; entry = unsent.poll()) {
            if (entry.base() == sentVersion) {
                sentVersion++;
                stream.send(Op.METADATA, Unpooled.wrappedBuffer(RecordCodec.write(entry)));
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Earlier commands of a batch do not change the version.
    private void propose(ByteBuf body, Reply reply) {
        RecordCodec.Entry entry = FollowedMetadataLog.decode(ByteBufUtil.getBytes(body));
        reply.sendWhenDone(
                metadata.change(
                                image -> {
                                    boolean stale =
                                            image != metadata.image()
                                                    || image.version() != entry.base();
                                    return new Metadata.Change<>(
                                            stale ? List.of() : entry.records(), stale);
                                })
                        .thenApplyAsync(
                                stale -> {
                                    flush();
                                    return Wire.body().writeBoolean(stale);
                                },
                                stream.loop()));
    }
}
