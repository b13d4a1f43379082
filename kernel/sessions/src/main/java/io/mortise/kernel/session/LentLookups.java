// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.NodeStream.Reply;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Answers a broker node's requests for retained messages and position tables. Confined to its
 * stream's event loop.
 */
record LentLookups(SessionRegistry registry, MirrorSource mirrors, LoopTurn turn) {
    /** A page includes this many bytes of the messages that are in memory. */
    private static final int INLINE_BYTES = 16 << 10;

    void serve(NodeStream stream) {
        stream.on(Op.RETAINED_PAGE, this::search);
        stream.on(Op.RETAINED_LOAD, this::load);
        stream.on(
                Op.TABLE,
                (body, reply) ->
                        reply.sendWhenDone(
                                registry.tables()
                                        .load(SessionWire.getTenant(body), body.readLong())
                                        .thenApplyAsync(this::encode, turn::execute)));
        stream.on(Op.NEWEST_TABLE, this::newestTable);
    }

    private void search(ByteBuf body, Reply reply) {
        RetainedIndex.Page page =
                registry.retained()
                        .matching(
                                SessionWire.getTenant(body),
                                SessionWire.getFilter(body),
                                SessionWire.getTextIfAny(body));
        ByteBuf response =
                Wire.putList(
                        Wire.body().writeLong(page.sequence()),
                        page.messages(),
                        (out, it) -> {
                            it.writeEntry(out);
                            SessionFields.writeBlob(
                                    out,
                                    SysTopics.made(it)
                                                    || out.readableBytes() + it.sizeBytes()
                                                            > INLINE_BYTES
                                            ? null
                                            : it.bytes);
                        });
        if (page.next() != null) {
            Wire.putText(response, page.next());
        }
        if (page.messages().isEmpty()) {
            reply.send(response);
        } else {
            mirrors.afterCommit(() -> reply.send(response)); // The index has uncommitted messages.
        }
    }

    private void load(ByteBuf body, Reply reply) {
        List<Optional<RetainedMessage>> wanted =
                Wire.getList(body, in -> find(RetainedMessage.readEntry(in)));
        RetainedCache.Callback respond =
                loaded -> {
                    Iterator<byte @Nullable []> bytes = loaded.iterator();
                    ByteBuf response = Wire.body();
                    for (int i = 0;
                            i < wanted.size() && (wanted.get(i).isEmpty() || bytes.hasNext());
                            i++) {
                        SessionFields.writeBlob(
                                response, wanted.get(i).isEmpty() ? null : bytes.next());
                    }
                    reply.send(response);
                };
        List<RetainedMessage> found = wanted.stream().flatMap(Optional::stream).toList();
        if (found.stream().allMatch(SysTopics::made)) { // A later update must not overtake these.
            respond.loaded(found.stream().map(it -> it.bytes).toList());
        } else {
            registry.retained().load(found, turn, respond);
        }
    }

    private Optional<RetainedMessage> find(RetainedMessage entry) {
        var tenant = new TenantId(entry.key.substring(0, entry.key.indexOf('/')));
        return Optional.ofNullable(registry.retained().at(tenant, entry.address()))
                .filter(it -> SysTopics.made(it) || it.sameAs(entry));
    }

    /**
     * Loading the node's table makes it the newest after a failover, so that no sweep deletes it.
     */
    private void newestTable(ByteBuf body, Reply reply) {
        TenantId tenant = SessionWire.getTenant(body);
        long known = body.readLong();
        int stored = body.readInt();
        PositionTables tables = registry.tables();
        reply.sendWhenDone(
                tables.load(tenant, Math.max(known, tables.newest(tenant).id()))
                        .thenApplyAsync(
                                _ -> {
                                    PositionTable newest = tables.newest(tenant);
                                    if (newest.id() != known) {
                                        return encode(newest);
                                    }
                                    if (stored >= 0) {
                                        tables.outdated(tenant, newest, stored, true);
                                    }
                                    return Unpooled.EMPTY_BUFFER;
                                },
                                turn::execute));
    }

    /** A node must know all topics of a table, or its sessions would skip their first messages. */
    private ByteBuf encode(PositionTable table) {
        mirrors.flush();
        return Wire.body().writeLong(table.id()).writeBytes(table.encode());
    }
}
