// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.remote.Rewrite;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.protocol.AppendStream.Result;
import io.mortise.spi.security.Principal;
import io.mortise.spi.tiered.Manifest;
import io.mortise.spi.tiered.RemoteLog;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The bodies with which a broker node appends, reports its object store, and uploads. */
final class IngestFrames {
    private IngestFrames() {}

    /**
     * One batch or stub.
     *
     * @param firstRank in a round, the rank of its first record
     */
    record Entry(PartitionKey partition, int firstRank, ByteBuf batch) {
        static Entry read(ByteBuf in) {
            return new Entry(PartitionKey.read(in), in.readShort(), Wire.getSlice(in));
        }

        void write(ByteBuf out) {
            Wire.putSlice(partition.write(out).writeShort(firstRank), batch);
        }

        boolean isStub() {
            return BatchStub.isStub(batch, 0);
        }
    }

    /** The client of a request. Its number is unique on its node. */
    record Client(
            long number,
            String protocol,
            Principal principal,
            String host,
            boolean durable,
            ByteBuf attachment) {
        static Client read(ByteBuf in) {
            return new Client(
                    in.readLong(),
                    Wire.getText(in),
                    Wire.getPrincipal(in),
                    Wire.getText(in),
                    in.readBoolean(),
                    Wire.getSlice(in));
        }

        void write(ByteBuf out) {
            Wire.putPrincipal(Wire.putText(out.writeLong(number), protocol), principal);
            Wire.putSlice(Wire.putText(out, host).writeBoolean(durable), attachment);
        }

        AckLevel level() {
            return durable ? AckLevel.DURABLE : AckLevel.WRITTEN;
        }
    }

    /**
     * The batches of one client's request or, without a client, a round of batches that the node
     * has built.
     */
    record Group(@Nullable Client client, int highestRank, List<Entry> entries) {
        /** Allows for the fields around a batch. */
        private static final int ENTRY_BYTES = 128;

        static Group read(ByteBuf in) {
            return new Group(
                    in.readBoolean() ? Client.read(in) : null,
                    in.readShort(),
                    Wire.getList(in, Entry::read));
        }

        void write(ByteBuf out) {
            Wire.putNullable(out, client, (_, it) -> it.write(out)).writeShort(highestRank);
            Wire.putList(out, entries, (_, it) -> it.write(out));
        }

        int sizeBytes() {
            int bytes = client == null ? 0 : client.attachment.readableBytes();
            for (Entry entry : entries) {
                bytes += ENTRY_BYTES + entry.batch.readableBytes();
            }
            return bytes;
        }
    }

    /** A frame of a lane, numbered from 0 on each stream. All its stubs name the same pack. */
    record Append(int lane, long number, List<Group> groups) implements Request {
        static Append read(ByteBuf in) {
            return new Append(in.readByte(), in.readLong(), Wire.getList(in, Group::read));
        }

        /** Returns the pack that the stubs name, or null if all batches are inline. */
        @Nullable PackId pack() {
            for (Group group : groups) {
                for (Entry entry : group.entries()) {
                    if (entry.isStub()) {
                        return BatchStub.read(entry.batch(), 0).pack();
                    }
                }
            }
            return null;
        }

        @Override
        public Op op() {
            return Op.APPEND;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(out.writeByte(lane).writeLong(number), groups, (_, it) -> it.write(out));
        }

        @Override
        public int sizeHint() {
            return groups.stream().mapToInt(Group::sizeBytes).sum();
        }
    }

    /** The response to an admitted {@link Append}, with the result of each entry. */
    record Appended(boolean rewritesBehind, List<Result> results) implements Body {
        static Appended read(ByteBuf in) {
            return new Appended(
                    in.readBoolean(),
                    Wire.getList(
                            in,
                            _ ->
                                    new Result(
                                            in.readLong(),
                                            in.readLong(),
                                            in.readBoolean() ? Wire.getRefusal(in) : null,
                                            in.readInt())));
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(
                    out.writeBoolean(rewritesBehind),
                    results,
                    (_, it) ->
                            Wire.putNullable(
                                            out.writeLong(it.baseOffset())
                                                    .writeLong(it.logAppendTimeMillis()),
                                            it.refusal(),
                                            Wire::putRefusal)
                                    .writeInt(it.guardCode()));
        }

        @Override
        public int sizeHint() {
            return 3 * Long.BYTES * results.size();
        }
    }

    /** Says why a node cannot use the object store. An active node that answers it takes frames. */
    record StoreState(String problem) implements Request {
        static StoreState read(ByteBuf in) {
            return new StoreState(Wire.getText(in));
        }

        @Override
        public Op op() {
            return Op.STORE_STATE;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putText(out, problem);
        }
    }

    /** Asks the active node to find a pack in its store, and offers memory for uploads. */
    record StoreProbe(PackId pack, long uploadBytes) implements Request {
        static StoreProbe read(ByteBuf in) {
            return new StoreProbe(PackId.read(in), in.readLong());
        }

        @Override
        public Op op() {
            return Op.STORE_PROBE;
        }

        @Override
        public void write(ByteBuf out) {
            pack.write(out).writeLong(uploadBytes);
        }
    }

    /** Asks a broker node for uploads. */
    record Upload(List<Rewrite> rewrites) implements Request {
        static Upload read(ByteBuf in) {
            return new Upload(
                    Wire.getList(
                            in,
                            _ ->
                                    new Rewrite(
                                            PartitionKey.read(in),
                                            getManifest(in),
                                            in.readLong(),
                                            in.readLong(),
                                            in.readLong(),
                                            in.readLong(),
                                            in.readLong(),
                                            Wire.getSlice(in))));
        }

        @Override
        public Op op() {
            return Op.UPLOAD;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(
                    out,
                    rewrites,
                    (_, it) -> {
                        putManifest(it.partition().write(out), it.manifest())
                                .writeLong(it.start())
                                .writeLong(it.version())
                                .writeLong(it.epoch());
                        Wire.putSlice(out.writeLong(it.from()).writeLong(it.to()), it.batches());
                    });
        }
    }

    /** The response to {@link Upload}. */
    record Uploaded(List<RemoteLog.Revision> revisions) implements Body {
        static Uploaded read(ByteBuf in) {
            return new Uploaded(
                    Wire.getList(
                            in,
                            _ ->
                                    new RemoteLog.Revision(
                                            getManifest(in),
                                            Wire.getList(in, Wire::getText),
                                            in.readBoolean())));
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(
                    out,
                    revisions,
                    (_, it) ->
                            Wire.putList(
                                            putManifest(out, it.manifest()),
                                            it.droppedKeys(),
                                            Wire::putText)
                                    .writeBoolean(it.dropsMore()));
        }
    }

    private static Manifest getManifest(ByteBuf in) {
        return new Manifest(
                Wire.getText(in),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong());
    }

    private static ByteBuf putManifest(ByteBuf out, Manifest it) {
        return Wire.putText(out, it.name())
                .writeLong(it.bytes())
                .writeLong(it.maxTimestamp())
                .writeLong(it.oldestEnd())
                .writeLong(it.oldestBytes())
                .writeLong(it.oldestMillis());
    }
}
