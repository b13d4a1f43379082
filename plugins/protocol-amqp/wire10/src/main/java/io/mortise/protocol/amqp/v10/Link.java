// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.v10;

import static java.util.Objects.requireNonNull;

import io.mortise.connections.OpenConnection;
import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.v10.message.ConditionException;
import io.mortise.spi.RefusedException;

import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The life cycle of a link (AMQP 1.0, 2.6). An error detaches the link, and leaves its session
 * open.
 */
abstract sealed class Link permits ReceivingLink, SendingLink {
    static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    private static final int MAX_NAME_CHARACTERS = 1024;

    private final Session session;
    private final int handle;
    private final String name;

    /** The answer to the client's attach, until it is sent. */
    private @Nullable Attach answer;

    private boolean ended;
    private Supplier<CompletionStage<?>> atEnd = () -> DONE;
    private Supplier<CompletionStage<?>> atClose = () -> DONE;

    Link(Session session, Attach request, Attach answer) {
        if (request.getName().length() > MAX_NAME_CHARACTERS) {
            throw ConditionException.invalid(
                    "a link name has at most " + MAX_NAME_CHARACTERS + " characters");
        }
        this.session = session;
        this.handle = (int) request.getHandle();
        this.name = request.getName();
        this.answer = answer.setName(name).setHandle(handle);
    }

    final Session session() {
        return session;
    }

    final Amqp10Connection connection() {
        return session.connection();
    }

    final LoopServices services() {
        return connection().services();
    }

    final int handle() {
        return handle;
    }

    final String name() {
        return name;
    }

    final boolean isAttached() {
        return answer == null && !ended;
    }

    /**
     * Returns the answer that has not been sent yet. It lacks the broker's terminus, as that of a
     * refused link does.
     */
    final Attach answer() {
        return requireNonNull(answer);
    }

    final void sendAnswer() {
        session.write(answer());
        answer = null;
    }

    /** Sets the deletion of a node that lives as long as the link. */
    final void atEnd(Supplier<CompletionStage<?>> deletion) {
        atEnd = deletion;
    }

    /** Sets the deletion of a node that lives until the client closes the link without an error. */
    final void atClose(Supplier<CompletionStage<?>> deletion) {
        atClose = deletion;
    }

    abstract void onFlow(Flow flow);

    /** Releases the link's resources. Called once. */
    abstract void release(boolean orderly);

    /** Runs a step whose failure detaches the link. */
    final void guard(Runnable step) {
        try {
            step.run();
        } catch (ConditionException | AmqpException | RefusedException e) {
            fail(e);
        }
    }

    /** Like {@link Amqp10Connection#await}, for a stage whose failure detaches the link. */
    final <T> void await(CompletionStage<T> stage, Consumer<T> next) {
        connection()
                .await(
                        stage,
                        (result, failure) -> {
                            if (failure != null) {
                                fail(failure);
                            } else if (!ended) {
                                guard(() -> next.accept(result));
                            }
                        });
    }

    /** Detaches the link with an error. Its handle stays in use until the client answers. */
    final void fail(Throwable failure) {
        if (ended) {
            return;
        }
        ErrorCondition error = ConditionException.of(failure).toError();
        LOG.debug(
                "{}, link {}: {}",
                connection(),
                handle,
                OpenConnection.printable(error.getDescription()));
        connection().loop().counters().channelErrors().add(1);
        if (answer != null) {
            sendAnswer();
        }
        session.write(new Detach().setHandle(handle).setClosed(true).setError(error));
        end(false);
    }

    final void onDetach(Detach detach) {
        if (ended) {
            return;
        }
        boolean orderly = detach.getError() == null;
        CompletionStage<?> deleted = end(orderly);
        if (orderly && detach.getClosed()) {
            deleted = deleted.thenCompose(_ -> atClose.get());
        }
        connection()
                .await(
                        deleted,
                        (_, failure) ->
                                session.write(
                                        new Detach()
                                                .setHandle(handle)
                                                .setClosed(detach.getClosed())
                                                .setError(
                                                        failure == null
                                                                ? null
                                                                : ConditionException.of(failure)
                                                                        .toError())));
    }

    /** Ends the link without a frame. The stage completes when its temporary node is deleted. */
    final CompletionStage<?> end(boolean orderly) {
        if (ended) {
            return DONE;
        }
        ended = true;
        release(orderly);
        return atEnd.get();
    }
}
