// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.TopicRoutes;
import io.mortise.kernel.session.LendingFrames.Adopt;
import io.mortise.kernel.session.LendingFrames.Connect;
import io.mortise.kernel.session.LendingFrames.Inspected;
import io.mortise.kernel.session.LendingFrames.Opened;
import io.mortise.kernel.session.SessionFrames.Count;
import io.mortise.kernel.session.SessionFrames.DiscardWill;
import io.mortise.kernel.session.SessionFrames.Event;
import io.mortise.kernel.session.SessionFrames.Unsettled;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.OpenCallback;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.RejectedExecutionException;

/**
 * The backend of a session on a broker node. Confined to the session's event loop unless a method
 * states otherwise.
 *
 * <p>It returns the session only when all its requests are answered, and then forgets it. A new
 * active node can therefore trust the list of sessions that a broker node names.
 */
final class BorrowedSession implements SessionBackend, Journal.Store {
    private static final Refusal UNKNOWN_OUTCOME =
            new Refusal(
                    Reason.NOT_READY,
                    "a QoS 2 exchange was interrupted by a failover; connect again");

    private record Destination(NodeStream stream, long term) {}

    private final BorrowedSessions node;
    private final long number;
    private final SessionRequest request;
    private final boolean hasWill;
    private final ResumedState state;
    private final SessionRequests requests;
    private final Journal journal;
    private final RemoteClaims claims;
    private final RemoteGroups groups;
    private @Nullable LoopContext context;
    private @Nullable RemotePublisher publisher;
    private @Nullable OnlineSession session;
    private @Nullable Registration permit;

    /** Why the session must end before it has begun, or null. */
    private @Nullable Refusal ending;

    /** The term of the last active node that has accepted the session. */
    private long term;

    /** The stream on which the session has yet to be named, or null. */
    private @Nullable Destination unlisted;

    private int notSharedCount;
    private int sharedCount;
    private boolean returned;

    BorrowedSession(BorrowedSessions node, SessionRequest request, Opened opened, long term) {
        this.node = node;
        this.number = opened.session();
        this.request = SessionConnection.withoutWill(request);
        this.hasWill = request.will() != null;
        this.term = term;
        StoredSession stored = opened.stored();
        this.state =
                stored == null
                        ? ResumedState.fresh(opened.incarnation(), request.expirySeconds())
                        : ResumedState.of(stored, request.expirySeconds());
        String key = StateLog.key(tenant(), request.clientId());
        this.requests = new SessionRequests(number, StateLog.shardIndex(key), node, this::execute);
        this.journal = new Journal(this, request.loop(), key, opened.kept());
        this.claims = new RemoteClaims(requests);
        this.groups = new RemoteGroups(requests, node.services, node::isUpgraded);
    }

    long number() {
        return number;
    }

    private TenantId tenant() {
        return request.principal().tenant();
    }

    /**
     * Runs a task on the event loop, or returns the session if its plugin has stopped. Thread-safe.
     */
    boolean execute(Runnable task) {
        try {
            request.loop().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            if (node.giveBack(number)) {
                requests.discard();
                nearlyCaughtUp();
                node.contexts.forget(tenant(), request.loop());
            }
            return false;
        }
    }

    // Opening.

    /**
     * Waits for a resume permit and the position table, and then passes the session to its
     * connection.
     */
    void begin(NodeStream stream, Receiver receiver, OpenCallback callback) {
        requests.resume(stream);
        Journal.Confirmation load =
                refusal -> {
                    var _ =
                            node.tables()
                                    .load(tenant(), state.positions().tableId())
                                    .whenComplete(
                                            (table, failure) ->
                                                    execute(
                                                            () -> {
                                                                if (failure == null) {
                                                                    state.table(table);
                                                                }
                                                                opened(
                                                                        failure == null
                                                                                ? refusal
                                                                                : TopicRoutes
                                                                                        .refusal(
                                                                                                failure),
                                                                        receiver,
                                                                        callback);
                                                            }));
                };
        permit = node.throttle.request(tenant(), state, load::completed);
        if (permit == null) {
            load.completed(null);
        }
    }

    private void opened(@Nullable Refusal refusal, Receiver receiver, OpenCallback callback) {
        if (refusal == null && ending == null) {
            context = node.contexts.acquire(tenant(), request.loop());
            session = new OnlineSession(node, this, context, request, receiver, state);
            session.closeWithPlugin(reason -> execute(() -> end(reason)));
            callback.completed(session, null);
        } else {
            callback.completed(null, refusal == null ? ending : refusal);
            closing(End.NORMAL);
            journal.note(SessionEvents.disconnected(node.services.clock().wallMillis(), false));
            ended(End.NORMAL);
        }
    }

    // Requests of the active node, and failovers.

    void end(Refusal reason) {
        ending = reason;
        if (session != null) {
            session.fail(reason);
        }
    }

    void inspect(Reply reply) {
        if (session == null) {
            reply.complete(null);
        } else {
            reply.sendWhenDone(session.snapshot().thenApply(Inspected::new));
        }
    }

    /** Prepares to name the session on a new stream, and does so as soon as it has a request. */
    void moveTo(NodeStream stream, long activeTerm) {
        if (returned) {
            return;
        }
        requests.interrupt(activeTerm == term);
        // A queue repeats its message, and a later active node recognizes a repeated publish only
        // for a stored session.
        boolean forgetsIdentifiers = activeTerm != term && !journal.kept();
        if ((session != null && session.isTransferring())
                || (forgetsIdentifiers && publisher != null && publisher.hasUnreleased())) {
            abandon(UNKNOWN_OUTCOME);
            return;
        }
        unlisted = new Destination(stream, activeTerm);
        if (groups.filters().isEmpty()) {
            requests.onFirstRequest(() -> list(() -> {}));
        } else {
            list(() -> {});
        }
    }

    /**
     * Names the session unless that is done, and repeats its requests once it is accepted.
     *
     * @param answered runs on any thread when this call has no unanswered request
     */
    void list(Runnable answered) {
        Destination to = unlisted;
        unlisted = null;
        if (to == null || returned) {
            answered.run();
            return;
        }
        to.stream.call(
                new Adopt(
                        number,
                        state.incarnation(),
                        journal.kept(),
                        claims.granted(),
                        groups.filters(),
                        Connect.of(request, null)),
                (_, refusal) -> {
                    execute(() -> listed(to, refusal));
                    answered.run();
                });
        sendCounts();
        groups.rejoin();
    }

    private void listed(Destination to, @Nullable Refusal refusal) {
        if (refusal == null) {
            term = to.term;
            requests.resume(to.stream);
        } else if (!refusal.equals(NodeStream.BROKEN)) {
            abandon(refusal);
        }
    }

    /** Closes the connection, and leaves the session to be treated as after a crash. */
    void abandon(Refusal why) {
        giveBack();
        end(why); // First, so that the client is not told that a publish was refused.
        requests.fail(why);
    }

    private void giveBack() {
        returned = true;
        node.giveBack(number);
    }

    // The backend.

    @Override
    public Journal journal() {
        return journal;
    }

    /** Events assign values, so the unanswered ones can be applied again in their order. */
    @Override
    public void append(ByteBuf event, Journal.@Nullable Confirmation then) {
        requests.call(
                new Event(number, event),
                (_, refusal) -> {
                    if (then != null) {
                        then.completed(refusal);
                    }
                });
    }

    @Override
    public void settle(Runnable then) {
        requests.whenIdle(then);
    }

    @Override
    public SessionPublisher publisher(SessionBackend.Client client, ResumedState resumed) {
        publisher = new RemotePublisher(requireNonNull(context), requests, claims, client);
        return publisher;
    }

    @Override
    public RemoteGroups groups() {
        return groups;
    }

    @Override
    public @Nullable Refusal claim(AddressFilter filter) {
        return claims.claim(filter);
    }

    @Override
    public void retainClaim(AddressFilter filter) {
        claims.retain(filter);
    }

    @Override
    public void releaseClaim(AddressFilter filter) {
        claims.release(filter);
    }

    @Override
    public void noted(Map<PartitionKey, Long> positions) {
        positions.forEach(
                (partition, offset) -> {
                    if (offset == StoredSession.UNSETTLED) {
                        requests.send(new Unsettled(number, partition));
                    }
                });
    }

    @Override
    public void count(int notShared, int shared) {
        if (notShared != notSharedCount || shared != sharedCount) {
            notSharedCount = notShared;
            sharedCount = shared;
            sendCounts();
        }
    }

    private void sendCounts() {
        requests.send(new Count(number, notSharedCount, sharedCount));
    }

    @Override
    public void nearlyCaughtUp() {
        if (permit != null) {
            permit.close();
            permit = null;
        }
    }

    @Override
    public void closing(End end) {
        nearlyCaughtUp();
        if (end == End.NORMAL && hasWill) {
            requests.send(new DiscardWill(number));
        }
    }

    @Override
    public void ended(End end) {
        if (context != null) {
            node.contexts.release(tenant(), context);
        }
        requests.whenIdle(this::giveBack);
    }
}
