// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.link.NodeStream.Reply;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The active node's part of a session that runs on a broker node: its publishes, events and claims.
 * Confined to its {@link Borrower}'s event loop.
 */
final class LentSession implements SessionHolder, SessionRequester, SessionBackend.Client {
    private final Borrower borrower;
    private final long number;
    private final SessionRequest request;

    /** Null once the claim is granted or refused. */
    private @Nullable List<Journal.Confirmation> onOpened = new ArrayList<>(1);

    private @Nullable LocalBackend backend;
    private @Nullable SessionPublisher publisher;
    private @Nullable LentMemberships groups;
    private @Nullable Set<AddressFilter> claims;
    private @Nullable Runnable onPublished;
    private long incarnation;
    private int pendingPublishes;
    private boolean present;
    private boolean namesOrigin;
    private boolean takenOver;
    private boolean ended;

    LentSession(Borrower borrower, long number, SessionRequest request) {
        this.borrower = borrower;
        this.number = number;
        this.request = request;
    }

    long number() {
        return number;
    }

    SessionRequest request() {
        return request;
    }

    LocalBackend backend() {
        return requireNonNull(backend);
    }

    LentMemberships groups() {
        if (groups == null) {
            groups = new LentMemberships(borrower, this);
        }
        return groups;
    }

    /** Returns the beginning of a request about this session. */
    ByteBuf body() {
        return Wire.body().writeLong(number);
    }

    private <T extends @Nullable Object> T withStored(Function<@Nullable StoredSession, T> reader) {
        return borrower.lending().registry.log().withPinned(backend().journal().key(), reader);
    }

    // Opening.

    void whenOpened(Journal.Confirmation then) {
        if (onOpened != null) {
            onOpened.add(then);
        } else {
            then.completed(backend == null ? SessionOpening.Adoption.TAKEN : null);
        }
    }

    @Override
    public SessionHolder create(LocalBackend created, ResumedState state) {
        backend = created;
        publisher = created.publisher(this);
        incarnation = state.incarnation();
        present = state.present();
        state.subscriptions().stream()
                .filter(Subscription::exclusive)
                .forEach(it -> retain(it.filter()));
        return this;
    }

    @Override
    public void opened() {
        decided(null);
    }

    @Override
    public void refused(Refusal refusal) {
        decided(refusal);
    }

    private void decided(@Nullable Refusal refusal) {
        List<Journal.Confirmation> waiting = requireNonNull(onOpened);
        onOpened = null;
        waiting.forEach(it -> it.completed(refusal));
    }

    /** Returns the response to the request that opened the session. */
    ByteBuf describe() {
        ByteBuf out = body().writeBoolean(keepsPosition()).writeLong(incarnation);
        return withStored(
                stored -> present && stored != null ? SessionWire.putState(out, stored) : out);
    }

    /** Called when the node has named the session on a new stream. It joins its groups again. */
    void adopted(List<AddressFilter> held) {
        held.forEach(this::retain);
        keepClaims(Set.copyOf(held));
        closeConsumers();
    }

    // Publishing.

    @Override
    public Principal principal() {
        return request.principal();
    }

    @Override
    public String host() {
        return request.host();
    }

    @Override
    public String id() {
        return request.clientId();
    }

    @Override
    public byte @Nullable [] origin() {
        return namesOrigin ? id().getBytes(UTF_8) : null;
    }

    @Override
    public void publishesAgain() {
        // The broker node limits its unanswered publishes.
    }

    void publish(ByteBuf body, Reply reply) {
        int flags = body.readByte();
        int identifier = body.readUnsignedShort();
        Message message = SessionWire.getMessage(body);
        namesOrigin = (flags & SessionWire.NAMES_ORIGIN) != 0;
        pendingPublishes++;
        PublishCallback answer =
                refusal -> {
                    reply.complete(refusal);
                    pendingPublishes--;
                    checkPublished();
                };
        SessionPublisher to = requireNonNull(publisher);
        if (identifier != 0) {
            to.publishExactlyOnce(identifier, message, answer);
        } else if ((flags & SessionWire.AUTHORIZED) != 0) {
            to.publishAuthorized(message, answer);
        } else {
            to.publish(message, answer);
        }
    }

    void releaseIdentifier(ByteBuf body, Reply reply) {
        requireNonNull(publisher)
                .release(
                        body.readUnsignedShort(),
                        (known, refusal) -> {
                            if (refusal == null) {
                                reply.send(Wire.body().writeBoolean(known));
                            } else {
                                reply.complete(refusal);
                            }
                        });
    }

    /** Claims filters, and responds once the node's mirrors show all earlier publishes. */
    void barrier(MirrorSource mirrors, ByteBuf body, Reply reply) {
        List<AddressFilter> wanted = Wire.getList(body, SessionWire::getFilter);
        Runnable respond = () -> mirrors.afterCommit(() -> reply.send(claim(wanted)));
        onPublished =
                wanted.isEmpty()
                        ? respond
                        : () ->
                                borrower.lending()
                                        .registry
                                        .borrowers()
                                        .whenHoldersAreKnown(() -> request.loop().execute(respond));
        checkPublished();
    }

    private void checkPublished() {
        Runnable then = onPublished;
        if (then != null && pendingPublishes == 0) {
            onPublished = null;
            then.run();
        }
    }

    // Exclusive claims. The session has one reference to each, so requests may be repeated.

    private Set<AddressFilter> claims() {
        if (claims == null) {
            claims = new HashSet<>();
        }
        return claims;
    }

    private ByteBuf claim(List<AddressFilter> filters) {
        ByteBuf results = Wire.body();
        for (AddressFilter filter : filters) {
            Refusal refusal =
                    ended
                            ? SessionOpening.Adoption.TAKEN
                            : claims().contains(filter) ? null : backend().claim(filter);
            results.writeBoolean(refusal == null);
            if (refusal == null) {
                claims().add(filter);
            } else {
                Wire.putRefusal(results, refusal);
            }
        }
        return results;
    }

    private void retain(AddressFilter filter) {
        if (claims().add(filter)) {
            backend().retainClaim(filter);
        }
    }

    void unclaim(AddressFilter filter) {
        if (claims().remove(filter)) {
            backend().releaseClaim(filter);
        }
    }

    private void keepClaims(Set<AddressFilter> kept) {
        if (claims != null) {
            List.copyOf(claims).stream().filter(it -> !kept.contains(it)).forEach(this::unclaim);
        }
    }

    // Inspecting and ending.

    @Override
    public boolean keepsPosition() {
        return backend().journal().kept();
    }

    @Override
    public CompletableFuture<@Nullable StoredSession> snapshot() {
        return borrower.stream()
                .call(Op.INSPECT, body())
                .handle(
                        (state, failure) ->
                                failure == null && state.isReadable()
                                        ? SessionWire.getState(state)
                                        : null);
    }

    /** The registry repeats the call while it waits, so the request may be lost with its stream. */
    @Override
    public void fail(Refusal reason) {
        if (reason.reason() == Reason.TAKEN_OVER && !takenOver && !ended) {
            takenOver = true;
            borrower.lending().registry.counters().takenOver.add(1);
        }
        if (!borrower.stream().isCongested() || !takenOver) {
            borrower.stream().send(Op.END, Wire.putRefusal(body(), reason));
        }
    }

    private void closeConsumers() {
        if (groups != null) {
            groups.closeConsumers(
                    withStored(stored -> stored == null ? List.of() : stored.takenOver()));
        }
    }

    /**
     * Releases the session. A will that its node has not discarded is published unless the end is
     * normal.
     */
    void end(End end) {
        if (ended) {
            return;
        }
        ended = true;
        borrower.remove(this);
        whenOpened(
                refusal -> {
                    if (refusal == null) {
                        backend().closing(end);
                        requireNonNull(publisher)
                                .settle(() -> backend().journal().settle(() -> settled(end)));
                    }
                });
    }

    private void settled(End end) {
        closeConsumers();
        if (groups != null) {
            groups.leaveAll();
        }
        keepClaims(Set.of());
        Journal journal = backend().journal();
        if (withStored(
                stored ->
                        stored != null && stored.disconnectedAtMillis == StoredSession.CONNECTED)) {
            journal.note(
                    SessionEvents.disconnected(
                            borrower.lending().services.clock().wallMillis(), end != End.NORMAL));
        }
        journal.settle(() -> backend().ended(end));
    }
}
