// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.session.LookupFrames.FindRetained;
import io.mortise.kernel.session.LookupFrames.Found;
import io.mortise.kernel.session.LookupFrames.LoadRetained;
import io.mortise.kernel.session.LookupFrames.LoadedRetained;
import io.mortise.kernel.session.LookupFrames.RetainedPage;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The active node's retained messages, as a broker node reads them. */
final class RemoteRetained implements RetainedMessages {
    private static final int MAX_PAGES = 256;

    /** A page waits for the commit of its messages, so the topics share the room for requests. */
    private final SharedWindow window = new SharedWindow(MAX_PAGES);

    private final Uplink.Lane pages;
    private final Uplink.Lane loads;
    private final LongSupplier term;

    /** {@code term} returns that of the current stream's active node. */
    RemoteRetained(Uplink uplink, LongSupplier term) {
        this.pages = uplink.lane(MAX_PAGES);
        this.loads = uplink.lane(8);
        this.term = term;
    }

    @Override
    public RetainedIndex.@Nullable Page matching(
            TenantId tenant,
            AddressFilter filter,
            @Nullable String from,
            LoopTurn turn,
            Consumer<RetainedIndex.Page> later) {
        String topic = StateLog.key(tenant, TopicSelection.firstLevel(filter));
        NodeStream.Callback answered =
                (body, refusal) -> {
                    window.release(topic, 1);
                    // With a refusal, this node is cut off and closes its sessions.
                    if (refusal == null) {
                        long answeredIn = term.getAsLong();
                        turn.execute(
                                () -> later.accept(toPage(RetainedPage.read(body), answeredIn)));
                    }
                };
        window.whenReserved(
                topic, () -> pages.call(new FindRetained(tenant, filter, from), answered));
        return null;
    }

    private static RetainedIndex.Page toPage(RetainedPage page, long term) {
        page.found().forEach(it -> it.entry().bytes = it.bytes());
        return new RetainedIndex.Page(
                page.found().stream().map(Found::entry).toList(),
                page.next(),
                page.sequence(),
                term);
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
                new LoadRetained(messages),
                (body, _) ->
                        turn.execute(() -> callback.loaded(LoadedRetained.read(body).messages())));
    }
}
