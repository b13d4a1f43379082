// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.kernel.session.LendingFrames.ConfirmOpen;
import io.mortise.kernel.session.LendingFrames.EndSession;
import io.mortise.kernel.session.LendingFrames.Inspect;
import io.mortise.kernel.session.LendingFrames.Inspected;
import io.mortise.kernel.session.LendingFrames.NumberedOpen;
import io.mortise.kernel.session.LendingFrames.OpenConfirmed;
import io.mortise.kernel.session.LendingFrames.Opened;
import io.mortise.kernel.session.SessionFrames.Change;
import io.mortise.kernel.session.SessionFrames.Event;
import io.mortise.kernel.session.SessionFrames.Numbered;
import io.mortise.kernel.session.SessionFrames.Outcomes;
import io.mortise.kernel.session.SessionFrames.Publish;
import io.mortise.kernel.session.SessionFrames.PublishRun;
import io.mortise.kernel.session.SessionFrames.Release;
import io.mortise.kernel.session.SessionFrames.Released;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Session.End;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The active node's part of a session that runs on a broker node: its publishes, events and claims.
 * Confined to its {@link Borrower}'s event loop.
 */
final class LentSession implements SessionHolder, SessionRequester, SessionBackend.Client {
    static final long NO_OPEN_NUMBER = 0;

    private final Borrower borrower;
    private final long number;
    private final long openNumber;
    private volatile SessionRequest request;

    /** Null once the claim is granted or refused. */
    private @Nullable List<Journal.Confirmation> onOpened = new ArrayList<>(1);

    private @Nullable LocalBackend backend;
    private @Nullable Consumer<Boolean> onConfirmed;
    private @Nullable LocalPublisher publisher;
    private @Nullable AppliedChanges applied;
    private @Nullable UncommittedPublishes uncommitted;
    private @Nullable LentMemberships groups;
    private @Nullable Set<AddressFilter> claims;
    private @Nullable Runnable onPublished;
    private long incarnation;
    private int pendingPublishes;
    private boolean present;

    /** True once the node may have told the client that it is connected. */
    private boolean announced;

    private boolean namesOrigin;
    private boolean takenOver;
    private boolean ended;

    /** {@code openNumber} is that of a {@link NumberedOpen}, or {@link #NO_OPEN_NUMBER}. */
    LentSession(Borrower borrower, long number, long openNumber, SessionRequest request) {
        this.openNumber = openNumber;
        this.borrower = borrower;
        this.number = number;
        this.request = request;
    }

    long number() {
        return number;
    }

    boolean hasOpenNumber() {
        return openNumber != NO_OPEN_NUMBER;
    }

    long openNumber() {
        return openNumber;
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
    public void confirm(Consumer<Boolean> wanted) {
        request.loop()
                .execute(
                        () -> {
                            onConfirmed = wanted;
                            askIfWanted();
                        });
    }

    /** Asks the node if a claim waits for that. Called again when the node repeats its request. */
    void askIfWanted() {
        if (ended || !hasOpenNumber()) {
            confirmed(!ended);
        } else if (onConfirmed != null) {
            borrower.stream()
                    .call(
                            new ConfirmOpen(openNumber),
                            (body, refusal) -> {
                                if (refusal == null) {
                                    confirmed(OpenConfirmed.read(body).wanted());
                                }
                            });
        }
    }

    private void confirmed(boolean wanted) {
        Consumer<Boolean> then = onConfirmed;
        onConfirmed = null;
        if (then != null) {
            then.accept(wanted);
        }
    }

    @Override
    public SessionHolder create(SessionRequest granted, LocalBackend created, ResumedState state) {
        request = granted;
        backend = created;
        publisher = created.publisher(this, state);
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
    Body describe() {
        announced = true;
        return withStored(
                stored ->
                        Encoded.response(
                                new Opened(
                                        number,
                                        keepsPosition(),
                                        incarnation,
                                        present ? stored : null)));
    }

    /** Called when the node has named the session on a new stream. It joins its groups again. */
    void adopted(List<AddressFilter> held) {
        announced = true;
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

    void applyOnce(Numbered request, Reply reply) {
        if (applied == null) {
            applied = new AppliedChanges();
        }
        Reply first = applied.admit(request, reply);
        if (first != null) {
            apply(request.change(), first);
        }
    }

    void answeredBelow(long changeNumber) {
        if (applied != null) {
            applied.forgetBelow(changeNumber);
        }
    }

    private void apply(Change change, Reply reply) {
        switch (change) {
            case Publish publish -> publish(publish, reply::complete);
            case PublishRun run -> publishAll(run.publishes(), reply);
            case Release release -> releaseIdentifier(release.identifier(), reply);
            case Event event -> backend().append(event.event(), reply::complete);
        }
    }

    private void publishAll(List<Publish> publishes, Reply reply) {
        var run = new RunReply(publishes.size(), reply);
        for (int i = 0; i < publishes.size(); i++) {
            publish(publishes.get(i), run.callback(i));
        }
    }

    private void publish(Publish publish, PublishCallback callback) {
        namesOrigin = publish.namesOrigin();
        pendingPublishes++;
        PublishCallback answer =
                refusal -> {
                    callback.completed(refusal);
                    pendingPublishes--;
                    checkPublished();
                };
        LocalPublisher to = requireNonNull(publisher);
        Message message = publish.message();
        if (publish.identifier() != 0) {
            to.publishExactlyOnce(publish.identifier(), message, answer);
        } else {
            to.publish(
                    message,
                    publish.authorized(),
                    answer,
                    message.qos() == 0 ? uncommitted() : null);
        }
    }

    private UncommittedPublishes uncommitted() {
        if (uncommitted == null) {
            uncommitted = new UncommittedPublishes();
        }
        return uncommitted;
    }

    private void releaseIdentifier(int identifier, Reply reply) {
        requireNonNull(publisher)
                .release(
                        identifier,
                        (known, refusal) -> {
                            if (refusal == null) {
                                reply.send(new Released(known));
                            } else {
                                reply.complete(refusal);
                            }
                        });
    }

    /**
     * Claims filters, and responds once the node's mirrors show the session's earlier publishes.
     */
    void barrier(MirrorSource mirrors, List<AddressFilter> wanted, Reply reply) {
        NodeStream asking = borrower.stream();
        Runnable respond =
                () ->
                        mirrors.afterCommit(
                                uncommitted == null ? List.of() : uncommitted.partitions(),
                                () -> {
                                    if (!asking.isClosed()) {
                                        reply.send(claim(wanted));
                                    }
                                });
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

    private Outcomes claim(List<AddressFilter> filters) {
        List<@Nullable Refusal> results = new ArrayList<>();
        for (AddressFilter filter : filters) {
            Refusal refusal =
                    ended
                            ? SessionOpening.Adoption.TAKEN
                            : claims().contains(filter) ? null : backend().claim(filter);
            results.add(refusal);
            if (refusal == null) {
                claims().add(filter);
            }
        }
        return new Outcomes(results);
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
                .call(new Inspect(number))
                .handle((body, failure) -> failure == null ? Inspected.read(body).state() : null);
    }

    /** The registry repeats the call while it waits, so the request may be lost with its stream. */
    @Override
    public void fail(Refusal reason) {
        if (reason.reason() == Reason.TAKEN_OVER && !takenOver && !ended) {
            takenOver = true;
            borrower.lending().registry.counters().takenOver.add(1);
        }
        if (!borrower.stream().isCongested() || !takenOver) {
            borrower.stream().send(new EndSession(number, reason));
        }
    }

    private void closeConsumers() {
        if (groups != null) {
            groups.closeConsumers(
                    withStored(stored -> stored == null ? List.of() : stored.takenOver()));
        }
    }

    /** Ends a session that its node does not have. A client that never had it has no will. */
    void lost() {
        end(announced ? End.ABNORMAL : End.NORMAL);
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
        confirmed(false);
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
