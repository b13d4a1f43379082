// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security.AuthenticationCallback;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Authenticates credentials with the authenticator chain. Cheap checks run immediately,
 * CPU-intensive checks are queued, and successful results are cached for a few minutes.
 * Thread-safe.
 */
final class Logins {
    private static final int MAX_WAITING = 10_000;
    private static final int MAX_REMEMBERED = 10_000;
    private static final Verdict FAILED =
            deny(
                    Reason.INTERNAL_ERROR,
                    "the credentials could not be verified; see the broker's log");
    private static final Verdict GONE = deny(Reason.NOT_READY, "the client has disconnected");

    /** Notified of each login that the chain accepts. */
    interface LoginListener {
        /**
         * Called with the accepted principal.
         *
         * @param changesBefore the value of {@link VerifiedCredentials#changes} before the check
         */
        void accepted(Principal principal, long changesBefore);
    }

    private final Metadata metadata;
    private final Scheduler scheduler;
    private final AuthenticatorChain chain;
    private final CpuTaskQueue processors;
    private final VerifiedCredentials remembered;
    private final FailedLogins failures;
    private final RefusalLog log;
    private final LoginListener welcome;
    private final boolean anonymous;
    private final AtomicInteger waiting = new AtomicInteger();
    private final Counter accepted;
    private final Counter recognized;
    private final Counter refused;

    /**
     * Creates the service.
     *
     * @param anonymous whether clients without credentials are accepted
     * @param random a secure generator for the key of the credential cache
     */
    Logins(
            Metadata metadata,
            Scheduler scheduler,
            Clock clock,
            RandomGenerator random,
            Metrics metrics,
            boolean anonymous,
            AuthenticatorChain chain,
            CpuTaskQueue processors,
            RefusalLog log,
            LoginListener welcome) {
        this.metadata = metadata;
        this.scheduler = scheduler;
        this.chain = chain;
        this.processors = processors;
        this.remembered = new VerifiedCredentials(clock, random, MAX_REMEMBERED);
        this.failures = new FailedLogins(clock);
        this.log = log;
        this.welcome = welcome;
        this.anonymous = anonymous;
        this.accepted = authentications(metrics, "accepted");
        this.recognized = authentications(metrics, "recognized");
        this.refused = authentications(metrics, "refused");
    }

    private static Counter authentications(Metrics metrics, String outcome) {
        String help = "Authentication attempts with credentials, by outcome";
        return metrics.counter("mortise_security_authentications_total", help, "outcome", outcome);
    }

    VerifiedCredentials remembered() {
        return remembered;
    }

    void authenticate(
            Credentials credentials,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback) {
        if (credentials.username() == null && credentials.password() == null) {
            Verdict verdict = withoutCredentials(credentials);
            executor.execute(() -> tell(callback, verdict));
            return;
        }
        Attempt attempt = new Attempt(credentials, gone, executor, callback);
        if (remembered.find(attempt.mac) == null) {
            attempt.queue();
        } else {
            executor.execute(attempt::recognize);
        }
    }

    private Verdict withoutCredentials(Credentials credentials) {
        if (anonymous) {
            return Verdict.accept(Principal.ANONYMOUS);
        }
        Verdict verdict =
                deny(
                        Reason.NOT_AUTHENTICATED,
                        "credentials are needed: security.anonymous is false");
        logRefusal(credentials, verdict.refusal());
        return verdict;
    }

    /**
     * Accepts a user by name alone. The lookup runs on the callback's executor, so that any later
     * removal reaches the revocation listeners.
     */
    void identify(String name, Executor executor, AuthenticationCallback callback) {
        executor.execute(
                () -> {
                    boolean known = isUser(metadata.image(), name);
                    (known ? accepted : refused).add(1);
                    tell(
                            callback,
                            known
                                    ? Verdict.accept(new Principal(TenantId.DEFAULT, name, false))
                                    : deny(
                                            Reason.BAD_CREDENTIALS,
                                            "there is no user '" + name + "'"));
                });
    }

    /**
     * Completes a login that needs no authenticator.
     *
     * @param judge a quick check; it runs on the callback's executor, so that any later change of
     *     the user reaches the revocation listeners
     * @param told the refusal that the client receives; the actual reason is only logged
     */
    void settle(
            Credentials claimed,
            Supplier<Verdict> judge,
            Refusal told,
            Executor executor,
            AuthenticationCallback callback) {
        executor.execute(
                () -> {
                    Verdict verdict = judge.get();
                    Refusal refusal = verdict.refusal();
                    if (refusal == null) {
                        accepted.add(1);
                        tell(callback, verdict);
                    } else {
                        refuse(claimed, refusal, executor, () -> callback.completed(null, told));
                    }
                });
    }

    /** Counts and logs a refusal. Delays the response after many failed logins from one address. */
    private void refuse(Credentials shown, Refusal refusal, Executor executor, Runnable tell) {
        refused.add(1);
        logRefusal(shown, refusal);
        long wait =
                refusal.reason() == Reason.BAD_CREDENTIALS ? failures.refused(shown.remote()) : 0;
        if (wait == 0) {
            answer(executor, tell);
        } else {
            scheduler.schedule(() -> answer(executor, tell), wait);
        }
    }

    private static void answer(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException ended) {
            // The protocol has been stopped, which closed the client's connection.
        }
    }

    private static boolean isUser(MetadataImage image, String name) {
        return image.users().find(new UserKey(TenantId.DEFAULT, name)) != null;
    }

    private static Verdict deny(Reason reason, String message) {
        return Verdict.deny(new Refusal(reason, message));
    }

    private static void tell(AuthenticationCallback callback, Verdict verdict) {
        callback.completed(verdict.admission(), verdict.refusal());
    }

    private void logRefusal(Credentials credentials, @Nullable Refusal refusal) {
        if (refusal != null && !refusal.equals(GONE.refusal())) {
            String name = credentials.username();
            log.warn(
                    "login " + FailedLogins.network(credentials.remote().getAddress()),
                    "{} client at {} with the user name '{}' is refused: {}. Further refusals for"
                            + " this address are not logged for a minute.",
                    credentials.protocol(),
                    credentials.remote(),
                    name == null ? "" : name,
                    refusal.message());
        }
    }

    /** One login attempt as it passes through the chain. Used by one thread at a time. */
    private final class Attempt {
        private final Credentials credentials;
        private final ByteBuffer mac;
        private final BooleanSupplier gone;
        private final Executor executor;
        private final AuthenticationCallback callback;
        private Iterator<ChainLink> links = chain.iterator();
        private MetadataImage judgedBy = metadata.image();
        private long changes;

        Attempt(
                Credentials credentials,
                BooleanSupplier gone,
                Executor executor,
                AuthenticationCallback callback) {
            this.credentials = credentials;
            this.mac = remembered.mac(credentials);
            this.gone = gone;
            this.executor = executor;
            this.callback = callback;
        }

        /**
         * Checks the cache again on the callback's executor, so that any later revocation reaches
         * the listeners.
         */
        void recognize() {
            Principal known = remembered.find(mac);
            if (known == null) {
                queue();
            } else {
                recognized.add(1);
                callback.completed(new Admission(known, Admission.UNLIMITED), null);
            }
        }

        void queue() {
            if (waiting.incrementAndGet() > MAX_WAITING) {
                waiting.decrementAndGet();
                Verdict busy =
                        deny(
                                Reason.BUSY,
                                MAX_WAITING + " clients are already waiting to be authenticated");
                answer(executor, () -> tell(callback, busy));
            } else {
                scheduler.execute(() -> step(this::begin));
            }
        }

        /**
         * Runs one step, and completes the attempt if it yields a verdict or throws.
         *
         * @param work returns a verdict, or null if the attempt continues on another thread
         */
        private void step(Supplier<@Nullable Verdict> work) {
            Verdict verdict = FAILED;
            try {
                verdict = work.get();
            } finally {
                if (verdict != null) {
                    conclude(verdict);
                }
            }
        }

        private @Nullable Verdict begin() {
            links = chain.iterator();
            look();
            if (links.hasNext()) {
                return continueChain();
            }
            boolean open = judgedBy.users().isEmpty() && judgedBy.rules().isEmpty();
            return anonymous && open
                    ? Verdict.accept(Principal.ANONYMOUS)
                    : deny(
                            Reason.NOT_READY,
                            "no authenticator is started, so no credentials can be verified");
        }

        /** Records the metadata and cache version on which the following checks are based. */
        private void look() {
            changes = remembered.changes();
            judgedBy = metadata.image();
        }

        private @Nullable Verdict continueChain() {
            while (links.hasNext()) {
                ChainLink link = links.next();
                if (link.isExpensive(credentials)) {
                    int rank = failures.recent(credentials.remote());
                    processors.execute(rank, () -> step(() -> askSlowly(link)));
                    return null;
                }
                Verdict verdict = link.authenticate(credentials);
                if (!verdict.equals(Verdict.ABSTAIN)) {
                    return verdict;
                }
            }
            return unknown();
        }

        private @Nullable Verdict askSlowly(ChainLink link) {
            if (gone.getAsBoolean()) {
                return GONE;
            }
            look();
            Verdict verdict = link.authenticate(credentials);
            return verdict.equals(Verdict.ABSTAIN) ? continueChain() : verdict;
        }

        /**
         * Handles credentials that no authenticator recognized. An unknown name may count as
         * anonymous, because many devices send a leftover or factory-default user name.
         */
        private Verdict unknown() {
            String name = credentials.username();
            return anonymous && (name == null || !isUser(judgedBy, name))
                    ? Verdict.accept(Principal.ANONYMOUS)
                    : deny(Reason.BAD_CREDENTIALS, "user name or password is wrong");
        }

        private void conclude(Verdict verdict) {
            waiting.decrementAndGet();
            Admission admission = verdict.admission();
            if (admission == null) {
                Refusal refusal = Objects.requireNonNull(verdict.refusal());
                refuse(credentials, refusal, executor, () -> tell(callback, verdict));
                return;
            }
            accepted.add(1);
            Principal principal = admission.principal();
            if (!admission.runsOut() && !principal.anonymous()) {
                remembered.remember(mac, principal, changes);
            }
            welcome.accepted(principal, changes);
            answer(
                    executor,
                    () -> {
                        if (isUserUnchanged(principal)) {
                            tell(callback, verdict);
                        } else {
                            queue();
                        }
                    });
        }

        /**
         * Returns true if the user is unchanged since the check, or still unknown. Later changes
         * reach the revocation listeners.
         */
        private boolean isUserUnchanged(Principal principal) {
            String name = principal.anonymous() ? credentials.username() : principal.name();
            if (name == null) {
                return true;
            }
            UserKey key = new UserKey(principal.tenant(), name);
            return Objects.equals(judgedBy.users().find(key), metadata.image().users().find(key));
        }
    }
}
