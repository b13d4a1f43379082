// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.Metrics.Counter;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.CertificateLogin;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security.AuthenticationCallback;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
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
    private static final Verdict INCOMPLETE =
            deny(
                    Reason.NOT_READY,
                    "an authenticator has failed, so these credentials cannot be verified");
    private static final Verdict WRONG =
            deny(Reason.BAD_CREDENTIALS, "user name or password is wrong");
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
    private final Memberships memberships;
    private final FailedLogins failures;
    private final RefusalLog log;
    private final Predicate<Principal> removed;
    private final BiPredicate<Principal, String> lockedOut;
    private final Predicate<Principal> claimsName;
    private final Predicate<Principal> inDeletedTenant;
    private final LoginListener welcome;
    private final boolean anonymous;
    private volatile boolean hasExternalLogins;
    private final AdmittedUsers admitted = new AdmittedUsers();
    private final CertifiedUsers certified = new CertifiedUsers();
    private final AtomicInteger waiting = new AtomicInteger();
    private final Counter accepted;
    private final Counter recognized;
    private final Counter refused;

    /**
     * Creates the service.
     *
     * @param anonymous whether clients without credentials are accepted
     * @param random a secure generator for the key of the credential cache
     * @param removed returns true for a deleted stored user, who is blocked until its next login
     * @param lockedOut returns true for a user who is denied everything at an address
     * @param claimsName returns true for a user whose login is recorded even without groups, so
     *     that its namesake cannot enter its tenant
     * @param inDeletedTenant returns true for a user whose tenant has been deleted
     */
    Logins(
            Metadata metadata,
            Scheduler scheduler,
            Clock clock,
            RandomGenerator random,
            Metrics metrics,
            boolean anonymous,
            AuthenticatorChain chain,
            Memberships memberships,
            CpuTaskQueue processors,
            RefusalLog log,
            Predicate<Principal> removed,
            BiPredicate<Principal, String> lockedOut,
            Predicate<Principal> claimsName,
            Predicate<Principal> inDeletedTenant,
            LoginListener welcome) {
        this.metadata = metadata;
        this.scheduler = scheduler;
        this.chain = chain;
        this.memberships = memberships;
        this.processors = processors;
        this.remembered = new VerifiedCredentials(clock, random, MAX_REMEMBERED);
        this.failures = new FailedLogins(clock);
        this.log = log;
        this.removed = removed;
        this.lockedOut = lockedOut;
        this.claimsName = claimsName;
        this.inDeletedTenant = inDeletedTenant;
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

    void expectExternalLogins() {
        hasExternalLogins = true;
    }

    /**
     * Returns true if a client with an unknown name is admitted as anonymous. Many devices send a
     * factory-default name, which is harmless until the broker has users. From then on, the name
     * may be that of a removed or mistyped user, whose messages must not reach the topics of
     * anonymous clients.
     */
    boolean admitsUnknownNames(MetadataImage image) {
        return anonymous && !hasExternalLogins && image.users().isEmpty();
    }

    /**
     * Returns true for what client libraries send if the application gives no login: empty values,
     * or RabbitMQ's {@code guest}.
     */
    private static boolean isLibraryDefault(Credentials credentials) {
        String name = Objects.requireNonNullElse(credentials.username(), "");
        byte[] password = Objects.requireNonNullElse(credentials.password(), new byte[0]);
        return (name.isEmpty() || name.equals("guest"))
                && Arrays.equals(password, name.getBytes(UTF_8));
    }

    AdmittedUsers admitted() {
        return admitted;
    }

    CertifiedUsers certified() {
        return certified;
    }

    VerifiedCredentials remembered() {
        return remembered;
    }

    void authenticate(
            Credentials credentials,
            ClientOrigin origin,
            BooleanSupplier gone,
            Executor executor,
            AuthenticationCallback callback) {
        if (credentials.username() == null && credentials.password() == null) {
            Verdict verdict = withoutCredentials(credentials);
            executor.execute(() -> tell(callback, verdict));
            return;
        }
        Attempt attempt = new Attempt(credentials, origin, gone, executor, callback);
        if (remembered.find(attempt.mac) == null) {
            attempt.queue();
        } else {
            executor.execute(attempt::recognize);
        }
    }

    private Verdict withoutCredentials(Credentials credentials) {
        Verdict verdict =
                anonymous
                        ? asAnonymous(credentials, metadata.image())
                        : deny(
                                Reason.NOT_AUTHENTICATED,
                                "credentials are needed: security.anonymous is false");
        logRefusal(credentials, verdict.refusal());
        return verdict;
    }

    /**
     * Admits a client as anonymous, unless that gives every right to another machine. The listeners
     * of an open broker are on loopback, so such an address comes from a PROXY header.
     */
    private Verdict asAnonymous(Credentials credentials, MetadataImage image) {
        InetAddress address = credentials.remote().getAddress();
        boolean remote = address != null && !address.isLoopbackAddress();
        return remote && !hasExternalLogins && AccessInvariants.isOpen(image)
                ? deny(
                        Reason.NOT_AUTHENTICATED,
                        "a broker without users and rules serves only clients on its own machine")
                : Verdict.accept(Principal.ANONYMOUS);
    }

    /**
     * Accepts a user by name alone. The lookup runs on the callback's executor, so that any later
     * removal reaches the revocation listeners.
     */
    void identify(String name, Executor executor, AuthenticationCallback callback) {
        executor.execute(
                () -> {
                    StoredUser user = metadata.image().loginUser(name);
                    (user != null ? accepted : refused).add(1);
                    tell(
                            callback,
                            user != null
                                    ? Verdict.accept(new Principal(user.tenant(), name, false))
                                    : deny(
                                            Reason.BAD_CREDENTIALS,
                                            "there is no user '" + name + "'"));
                });
    }

    /** Accepts the user that a listener has found in a trusted certificate. */
    void identify(
            CertificateLogin login,
            Credentials client,
            Executor executor,
            AuthenticationCallback callback) {
        var claimed =
                new Credentials(
                        login.user(), null, client.clientId(), client.protocol(), client.remote());
        Attempt attempt =
                new Attempt(claimed, ClientOrigin.UNKNOWN, () -> false, executor, callback);
        attempt.certificate = login;
        attempt.queue();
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
        return !image.usersNamed(name).isEmpty();
    }

    private static Verdict deny(Reason reason, String message) {
        return Verdict.deny(new Refusal(reason, message));
    }

    private static Refusal refusal(Throwable failure) {
        return failure instanceof RefusedException refused
                ? refused.refusal()
                : Objects.requireNonNull(FAILED.refusal());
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
        private final ClientOrigin origin;
        private final ByteBuffer mac;
        private final BooleanSupplier gone;
        private final Executor executor;
        private final AuthenticationCallback callback;
        private Iterator<ChainLink> links = chain.iterator();
        private MetadataImage judgedBy = metadata.image();
        private long changes;
        private @Nullable CertificateLogin certificate;

        /** The link that was asked last, or null if none was. */
        private @Nullable ChainLink judge;

        /** True if the verdict is an external authenticator's earlier one. */
        private boolean reused;

        Attempt(
                Credentials credentials,
                ClientOrigin origin,
                BooleanSupplier gone,
                Executor executor,
                AuthenticationCallback callback) {
            this.credentials = credentials;
            this.origin = origin;
            this.mac = remembered.mac(credentials, origin);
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
            if (known == null || hasGroupsOfLogin(known) || inDeletedTenant.test(known)) {
                queue();
            } else {
                recognized.add(1);
                callback.completed(new Admission(known, Admission.UNLIMITED), null);
            }
        }

        /** Returns true if another login has given the user groups, which this one must replace. */
        private boolean hasGroupsOfLogin(Principal user) {
            Membership membership = memberships.find(user);
            return membership != null && membership.isExternal();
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
            if (certificate != null) {
                return judgeCertificate(certificate);
            }
            if (links.hasNext()) {
                return continueChain();
            }
            return admitsUnknownNames(judgedBy)
                            && judgedBy.rules().isEmpty()
                            && !chain.isIncomplete()
                    ? asAnonymous(credentials, judgedBy)
                    : deny(
                            Reason.NOT_READY,
                            "no authenticator is started, so no credentials can be verified");
        }

        /**
         * A certificate cannot be revoked, so a denial of everything refuses its login. Once
         * connected, the client could still take over the client id of its replacement.
         */
        private Verdict judgeCertificate(CertificateLogin login) {
            Verdict verdict = ExternalIdentities.ofCertificate(login, judgedBy);
            Principal user = verdict.principal();
            InetSocketAddress remote = credentials.remote();
            String host =
                    remote.isUnresolved()
                            ? remote.getHostString()
                            : remote.getAddress().getHostAddress();
            return user != null && lockedOut.test(user, host)
                    ? deny(Reason.NOT_AUTHORIZED, "the certificate's user is denied everything")
                    : verdict;
        }

        /** Records the metadata and cache version on which the following checks are based. */
        private void look() {
            changes = remembered.changes();
            judgedBy = metadata.image();
        }

        private @Nullable Verdict continueChain() {
            while (links.hasNext()) {
                ChainLink link = links.next();
                judge = link;
                reused = false;
                ExternalCalls external = link.externalCalls();
                if (external != null) {
                    if (ExternalIdentities.mayAsk(credentials, judgedBy)) {
                        askExternally(link, external);
                        return null;
                    }
                    continue;
                }
                if (link.isExpensive(credentials)) {
                    int rank = failures.recent(credentials.remote());
                    processors.execute(rank, () -> step(() -> askSlowly(link)));
                    return null;
                }
                Verdict verdict = link.authenticate(credentials, origin);
                if (!verdict.equals(Verdict.ABSTAIN)) {
                    return verdict;
                }
            }
            return unknown();
        }

        /** The wait has its own limit, so that a hung server cannot lock out the stored users. */
        private void askExternally(ChainLink link, ExternalCalls external) {
            ByteBuffer key = link.usesClientDetails() ? mac : remembered.macOfSecret(credentials);
            waiting.decrementAndGet();
            external.authenticate(
                    key,
                    () -> link.askExternally(credentials, origin),
                    gone,
                    (verdict, cached) -> {
                        waiting.incrementAndGet();
                        reused = cached;
                        step(
                                () ->
                                        verdict.equals(Verdict.ABSTAIN)
                                                ? continueChain()
                                                : ExternalIdentities.checked(
                                                        verdict, credentials, judgedBy));
                    });
        }

        private @Nullable Verdict askSlowly(ChainLink link) {
            if (gone.getAsBoolean()) {
                return GONE;
            }
            look();
            Verdict verdict = link.authenticate(credentials, origin);
            return verdict.equals(Verdict.ABSTAIN) ? continueChain() : verdict;
        }

        /** Handles credentials that no authenticator recognized. */
        private Verdict unknown() {
            String name = credentials.username();
            if (!anonymous || (name != null && isUser(judgedBy, name))) {
                return WRONG;
            }
            if (chain.isIncomplete()) {
                return INCOMPLETE;
            }
            return admitsUnknownNames(judgedBy) || isLibraryDefault(credentials)
                    ? asAnonymous(credentials, judgedBy)
                    : WRONG;
        }

        private void conclude(Verdict verdict) {
            waiting.decrementAndGet();
            Admission admission = verdict.admission();
            if (admission == null) {
                reject(Objects.requireNonNull(verdict.refusal()));
                return;
            }
            Principal user = admission.principal();
            if (inDeletedTenant.test(user)) {
                reject(
                        new Refusal(
                                Reason.NOT_AUTHORIZED,
                                "tenant '%s' was deleted; create it again, or add a rule to it"
                                        .formatted(user.tenant())));
                return;
            }
            // Other nodes unblock a deleted user when they see its membership, even an empty one.
            boolean returns = removed.test(user) && remembered.changes() == changes;
            String source = judge == null ? Membership.CERTIFICATE : judge.pluginId();
            Membership required =
                    memberships.required(
                            admission, source, returns || (judge != null && judge.isGroupSource()));
            Membership wanted =
                    required == null && claimsName.test(user) && memberships.hasSpareRoom()
                            ? memberships.required(admission, source, true)
                            : required;
            if (wanted == null || isSatisfiedBy(memberships.use(user), wanted)) {
                admit(admission, wanted != null);
                return;
            }
            var _ =
                    memberships
                            .store(user, wanted)
                            .whenCompleteAsync(
                                    (_, failure) -> {
                                        if (failure == null) {
                                            admit(admission, true);
                                        } else if (required == null) {
                                            admit(admission, false);
                                        } else {
                                            reject(refusal(failure));
                                        }
                                    },
                                    scheduler::execute);
        }

        /** A reused verdict must not undo what the kernel has polled from its source since. */
        private boolean isSatisfiedBy(@Nullable Membership stored, Membership wanted) {
            return wanted.equals(stored)
                    || (reused
                            && judge != null
                            && judge.isGroupSource()
                            && stored != null
                            && !stored.revoked()
                            && stored.source().equals(wanted.source()));
        }

        private void reject(Refusal refusal) {
            refuse(credentials, refusal, executor, () -> callback.completed(null, refusal));
        }

        private void admit(Admission admission, boolean hasMembership) {
            accepted.add(1);
            // Recorded before the last check, so a tenant's deletion or a new role either fails
            // that check or finds the user.
            Principal shared = admitted.intern(admission.principal());
            Principal principal = certificate == null ? shared : certified.intern(shared);
            boolean local = judge != null && judge.externalCalls() == null;
            if (local && !hasMembership && !admission.runsOut() && !principal.anonymous()) {
                remembered.remember(mac, principal, changes);
            }
            welcome.accepted(principal, changes);
            answer(
                    executor,
                    () -> {
                        if (isUserUnchanged(principal)
                                && isCertificateStillAccepted(principal)
                                && !inDeletedTenant.test(principal)
                                && !(hasMembership && isRevoked(principal))) {
                            callback.completed(
                                    new Admission(
                                            principal, admission.lifeMillis(), admission.groups()),
                                    null);
                        } else {
                            queue();
                        }
                    });
        }

        private boolean isCertificateStillAccepted(Principal user) {
            return certificate == null || ExternalIdentities.mayBeCertified(user, metadata.image());
        }

        private boolean isRevoked(Principal user) {
            Membership membership = memberships.find(user);
            return membership == null || membership.revoked();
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
            return judgedBy.usersNamed(name).equals(metadata.image().usersNamed(name));
        }
    }
}
