// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.state.StateWriter;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.End;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** The backend of a session on the node that stores it. */
final class LocalBackend implements SessionBackend, Journal.Store {
    private final SessionRegistry registry;
    private final SessionConnection claim;
    private final LoopContext context;

    private final StateWriter<StoredSession> writer;
    private final Journal journal;
    private final SessionGauges.Connected counted;

    LocalBackend(
            SessionRegistry registry,
            SessionConnection claim,
            LoopContext context,
            String key,
            boolean kept) {
        this.registry = registry;
        this.claim = claim;
        this.context = context;

        this.writer = registry.log().writer(context.turn);
        this.journal = new Journal(this, context.turn.loop(), key, kept);
        this.counted = registry.gauges().connected();
    }

    LoopContext context() {
        return context;
    }

    @Override
    public Journal journal() {
        return journal;
    }

    @Override
    public void append(ByteBuf event, Journal.@Nullable Confirmation then) {
        writer.append(journal.key(), event, then == null ? null : then::completed);
    }

    @Override
    public void settle(Runnable then) {
        writer.settle(journal.key(), then);
    }

    @Override
    public LocalPublisher publisher(SessionBackend.Client client, ResumedState resumed) {
        return new LocalPublisher(registry, context, journal, resumed, client);
    }

    @Override
    public SessionGroups groups() {
        return registry.groups();
    }

    @Override
    public @Nullable Refusal claim(AddressFilter filter) {
        if (!registry.log().readable()) {
            return new Refusal(
                    Reason.NOT_READY,
                    "exclusive subscriptions are unavailable while sessions are being recovered");
        }
        return registry.claims().tryRetain(journal.key(), filter)
                ? null
                : new Refusal(
                        Reason.QUOTA_EXCEEDED,
                        "another session has an exclusive subscription to '" + filter + "'");
    }

    @Override
    public void retainClaim(AddressFilter filter) {
        registry.claims().retain(journal.key(), filter);
    }

    @Override
    public void releaseClaim(AddressFilter filter) {
        registry.claims().release(journal.key(), filter);
    }

    @Override
    public void noted(Map<PartitionKey, Long> positions) {
        registry.unsettled().noted(journal.key(), positions);
    }

    @Override
    public void count(int notShared, int shared) {
        counted.subscriptions(notShared, shared);
    }

    @Override
    public void nearlyCaughtUp() {
        claim.returnPermit();
    }

    /** Ends the session from any thread, even if its event loop has terminated. */
    void end(Refusal reason) {
        claim.end(reason);
    }

    /** Removes the will before the session ends. */
    void discardWill(Journal.Confirmation then) {
        writer.append(
                journal.key(),
                journal.kept() ? SessionEvents.willDone() : null,
                refusal -> {
                    if (refusal == null) {
                        claim.willDiscarded();
                    }
                    then.completed(refusal);
                });
    }

    @Override
    public void closing(End end) {
        counted.close();
    }

    @Override
    public void ended(End end) {
        claim.ended(journal.kept(), end);
    }
}
