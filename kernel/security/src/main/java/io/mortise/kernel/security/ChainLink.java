// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.runtime.CallFailures;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.BearerAuthenticator;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ProofAuthenticator;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;

/**
 * One authenticator in the chain. After it is closed it abstains, and no call into it is still
 * running.
 */
final class ChainLink {
    private static final Logger LOG = LoggerFactory.getLogger(ChainLink.class);
    private static final Verdict FAILED =
            Verdict.deny(
                    new Refusal(
                            Reason.BAD_CREDENTIALS,
                            "the credentials could not be verified; see the broker's log"));

    /** An abstention could admit a user of the other system as anonymous. */
    private static final Verdict STOPPED =
            Verdict.deny(new Refusal(Reason.NOT_READY, "the authenticator has been stopped"));

    private final String pluginId;
    private final Authenticator authenticator;
    private final CallFailures calls;
    private final boolean judgesEveryone;
    private final int scramIterations;
    private final boolean usesClientDetails;
    private final @Nullable ExternalCalls externalCalls;
    private final @Nullable GroupSource groupSource;

    // Logins and lookups may use different endpoints, so each can fail while the other works.
    private final Outage loginOutage;
    private final Outage lookupOutage;

    private final ReentrantReadWriteLock inUse = new ReentrantReadWriteLock();
    private boolean closed;

    ChainLink(
            String pluginId,
            Authenticator authenticator,
            CallFailures calls,
            Scheduler scheduler,
            Clock clock) {
        this.pluginId = pluginId;
        this.authenticator = authenticator;
        this.calls = calls;
        this.loginOutage = new Outage(clock);
        this.lookupOutage = new Outage(clock);
        this.judgesEveryone = authenticator.judgesEveryone();
        this.scramIterations =
                authenticator instanceof ProofAuthenticator it ? it.scramIterations() : 0;
        this.groupSource =
                authenticator instanceof GroupSource it && it.canLookUpGroups() ? it : null;
        if (authenticator instanceof ExternalAuthenticator external) {
            this.usesClientDetails = external.usesClientDetails();
            this.externalCalls = new ExternalCalls(external.maxConcurrentCalls(), scheduler, clock);
        } else {
            this.usesClientDetails = true;
            this.externalCalls = null;
        }
    }

    String pluginId() {
        return pluginId;
    }

    /** Returns the only way to call an {@link ExternalAuthenticator}, or null for other kinds. */
    @Nullable ExternalCalls externalCalls() {
        return externalCalls;
    }

    /** Returns true if a verdict may depend on more than the user name and the password. */
    boolean usesClientDetails() {
        return usesClientDetails;
    }

    boolean isGroupSource() {
        return groupSource != null;
    }

    /** Calls {@link GroupSource#groups}. */
    @Nullable Set<String> groups(Principal user) throws IOException {
        inUse.readLock().lock();
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try {
            if (closed || groupSource == null) {
                throw new IOException("the plugin has been stopped");
            }
            thread.setContextClassLoader(authenticator.getClass().getClassLoader());
            Set<String> groups = groupSource.groups(user);
            lookupOutage.succeeded();
            return groups;
        } catch (IOException | RuntimeException | LinkageError e) {
            lookupOutage.failed();
            throw e;
        } finally {
            thread.setContextClassLoader(before);
            inUse.readLock().unlock();
        }
    }

    /** Returns true if the check must run on a thread for CPU-intensive work. */
    boolean isExpensive(Credentials credentials) {
        return ask(() -> authenticator.isExpensive(credentials), false, true, credentials);
    }

    Verdict authenticate(Credentials credentials, ClientOrigin origin) {
        return ask(
                () -> authenticator.authenticate(credentials, origin),
                Verdict.ABSTAIN,
                FAILED,
                credentials);
    }

    /**
     * Makes one of the {@link #externalCalls}. A denial does not end an outage, because a plugin
     * may deny without asking its system.
     */
    Verdict askExternally(Credentials credentials, ClientOrigin origin) {
        Verdict verdict =
                ask(
                        () -> authenticator.authenticate(credentials, origin),
                        STOPPED,
                        FAILED,
                        credentials);
        Refusal refusal = verdict.refusal();
        if (refusal == null) {
            loginOutage.succeeded();
        } else if (refusal.reason() == Reason.NOT_READY) {
            loginOutage.failed();
        }
        return verdict;
    }

    /** Describes what currently fails in the authenticator's external system. */
    List<String> outages() {
        List<String> effects = new ArrayList<>();
        if (loginOutage.isActive()) {
            effects.add("cannot verify logins, which are refused");
        }
        if (lookupOutage.isActive()) {
            effects.add("cannot look up groups, so connected users keep their rights");
        }
        return effects.stream()
                .map(it -> "plugin '%s' %s. The log shows the cause".formatted(pluginId, it))
                .toList();
    }

    private <T> T ask(Supplier<T> question, T whenClosed, T whenFailed, Credentials credentials) {
        inUse.readLock().lock();
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try {
            if (closed) {
                return whenClosed;
            }
            thread.setContextClassLoader(authenticator.getClass().getClassLoader());
            T answer = question.get();
            calls.returned();
            return answer;
        } catch (RuntimeException | LinkageError e) {
            calls.threw(e);
            LOG.error(
                    "Authenticator {} failed; the client {} is denied.",
                    pluginId,
                    credentials.remote(),
                    e);
            return whenFailed;
        } finally {
            thread.setContextClassLoader(before);
            inUse.readLock().unlock();
        }
    }

    /** Returns the position in the chain. Links with a lower rank are consulted first. */
    int rank() {
        return externalCalls != null ? 1 : judgesEveryone ? 2 : 0;
    }

    boolean judgesTokens() {
        return authenticator instanceof BearerAuthenticator;
    }

    /**
     * Returns {@link ProofAuthenticator#scramIterations}, or 0 for other kinds of authenticator.
     */
    int scramIterations() {
        return scramIterations;
    }

    /** Returns the password's stored form, or null if this authenticator stores no passwords. */
    @Nullable String encode(byte[] password) {
        inUse.readLock().lock();
        try {
            return closed ? null : authenticator.encode(password);
        } finally {
            inUse.readLock().unlock();
        }
    }

    /** See {@link Authenticator#isPasswordOf}. */
    boolean isPasswordOf(byte[] password, String hash) {
        inUse.readLock().lock();
        try {
            return !closed && authenticator.isPasswordOf(password, hash);
        } finally {
            inUse.readLock().unlock();
        }
    }

    /** Returns a secret that needs no slow hash, or null if this authenticator generates none. */
    @Nullable GeneratedSecret generate() {
        inUse.readLock().lock();
        try {
            return closed ? null : authenticator.generate();
        } finally {
            inUse.readLock().unlock();
        }
    }

    /** Waits for the calls in progress, and prevents new ones. */
    void close() {
        inUse.writeLock().lock();
        try {
            closed = true;
        } finally {
            inUse.writeLock().unlock();
        }
    }
}
