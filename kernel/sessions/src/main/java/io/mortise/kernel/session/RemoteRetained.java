// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Uplink;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The active node's retained messages, as a broker node reads them. */
record RemoteRetained(Uplink.Lane pages, Uplink.Lane loads) implements RetainedMessages {
    RemoteRetained(Uplink uplink) {
        this(uplink.lane(128), uplink.lane(8));
    }

    @Override
    public RetainedIndex.@Nullable Page matching(
            TenantId tenant,
            AddressFilter filter,
            @Nullable String from,
            LoopTurn turn,
            Consumer<RetainedIndex.Page> later) {
        ByteBuf request = SessionWire.putFilter(SessionWire.tenant(tenant), filter);
        pages.call(
                Op.RETAINED_PAGE,
                from == null ? request : Wire.putText(request, from),
                (body, refusal) -> {
                    if (refusal
                            == null) { // Otherwise this node is cut off, and closes its sessions.
                        turn.execute(() -> later.accept(readPage(body)));
                    }
                });
        return null;
    }

    private static RetainedIndex.Page readPage(ByteBuf body) {
        long sequence = body.readLong();
        List<RetainedMessage> messages =
                Wire.getList(
                        body,
                        in -> {
                            RetainedMessage entry = RetainedMessage.readEntry(in);
                            entry.bytes = SessionFields.readBlob(in);
                            return entry;
                        });
        return new RetainedIndex.Page(messages, SessionWire.getTextIfAny(body), sequence);
    }

    @Override
    public RetainedMessage at(TenantId tenant, RetainedPlace place) {
        return RetainedMessage.at(tenant, place);
    }

    @Override
    public RetainedMessage current(TenantId tenant, RetainedMessage message) {
        return message;
    }

    @Override
    public void load(
            List<RetainedMessage> messages, LoopTurn turn, RetainedCache.Callback callback) {
        loads.call(
                Op.RETAINED_LOAD,
                Wire.putList(Wire.body(), messages, (out, it) -> it.writeEntry(out)),
                (body, _) -> {
                    List<byte @Nullable []> loaded = new ArrayList<>();
                    while (body.isReadable()) {
                        loaded.add(SessionFields.readBlob(body));
                    }
                    turn.execute(() -> callback.loaded(loaded));
                });
    }
}
