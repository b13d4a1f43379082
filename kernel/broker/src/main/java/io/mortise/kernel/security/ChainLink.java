// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.BearerAuthenticator;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ProofAuthenticator;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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

    private final String pluginId;
    private final Authenticator authenticator;
    private final boolean judgesEveryone;
    private final int scramIterations;
    private final ReentrantReadWriteLock inUse = new ReentrantReadWriteLock();
    private boolean closed;

    ChainLink(String pluginId, Authenticator authenticator) {
        this.pluginId = pluginId;
        this.authenticator = authenticator;
        this.judgesEveryone = authenticator.judgesEveryone();
        this.scramIterations =
                authenticator instanceof ProofAuthenticator it ? it.scramIterations() : 0;
    }

    /** Returns true if the check must run on a thread for CPU-intensive work. */
    boolean isExpensive(Credentials credentials) {
        return ask(() -> authenticator.isExpensive(credentials), false, true, credentials);
    }

    Verdict authenticate(Credentials credentials) {
        return ask(
                () -> authenticator.authenticate(credentials),
                Verdict.ABSTAIN,
                FAILED,
                credentials);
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
            return question.get();
        } catch (RuntimeException | LinkageError e) {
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

    boolean judgesEveryone() {
        return judgesEveryone;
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
