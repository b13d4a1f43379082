// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jwt.SignedJWT;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URL;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keys that are loaded from a URL periodically, and also when no known key verifies a token. If
 * loading fails, the previous keys stay in use.
 */
final class KeysAtUrl implements Keys {
    private static final Logger LOG = LoggerFactory.getLogger(KeysAtUrl.class);
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int MAX_BYTES = 1 << 20;

    /**
     * The minimum time between a load and a reload on demand, so that forged tokens cannot cause a
     * flood of requests.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The timeouts apply to each read, so a server that sends slowly can prolong a load. */
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final URL url;
    private final boolean local;

    /** The source for the log. It omits a server's path, which may be a secret. */
    private final String shown;

    private final Clock clock;
    private final DefaultResourceRetriever retriever =
            new DefaultResourceRetriever(TIMEOUT_MILLIS, TIMEOUT_MILLIS, MAX_BYTES);
    private volatile Reading last = new Reading(0, List.of());
    private volatile long lastTryNanos;
    private volatile boolean loading;
    private volatile boolean away;
    private List<String> loggedFaults = List.of();

    private record Reading(int number, List<TokenKey> keys) {}

    KeysAtUrl(URL url, Clock clock) {
        this.url = url;
        this.local = url.getProtocol().equals("file");
        this.shown =
                local
                        ? url.toString()
                        : url.getProtocol()
                                + "://"
                                + url.getHost()
                                + (url.getPort() < 0 ? "" : ":" + url.getPort());
        this.clock = clock;
        this.lastTryNanos = clock.nanoTime() - PAUSE_NANOS;
    }

    /**
     * Loads the keys and schedules their refresh. Only a file is loaded synchronously.
     *
     * @throws RefusedException if the URL names a file that cannot be read
     */
    void open(Scheduler scheduler, long refreshNanos) {
        if (local) {
            try {
                read().requireKey();
            } catch (IOException e) {
                throw new RefusedException(
                        Reason.INVALID_CONFIG,
                        "plugins.auth-jwt.keys, " + url + ", cannot be read: " + e.getMessage());
            }
        } else {
            scheduler.execute(this::refresh);
        }
        scheduler.repeat(this::refresh, refreshNanos);
    }

    @Override
    public boolean isStale() {
        return away || (loading && clock.nanoTime() - lastTryNanos >= OVERDUE_NANOS);
    }

    @Override
    public boolean verify(SignedJWT token) {
        Reading known = last;
        return TokenKey.anyVerifies(known.keys(), token)
                || (hasOthersThan(known) && TokenKey.anyVerifies(last.keys(), token));
    }

    /**
     * Reloads the keys unless that was tried recently, and returns true if they were loaded again
     * since {@code known}. Waits for a load that is in progress.
     */
    private synchronized boolean hasOthersThan(Reading known) {
        if (last.number() == known.number() && clock.nanoTime() - lastTryNanos >= PAUSE_NANOS) {
            refresh();
        }
        return last.number() != known.number();
    }

    private synchronized void refresh() {
        try {
            read();
            if (away) {
                LOG.info("Token verification keys can be read from {} again", shown);
            }
            away = false;
        } catch (IOException e) {
            if (!away) {
                LOG.warn(
                        "Cannot read token verification keys from {}; using the {} known keys until"
                                + " a retry succeeds: {}",
                        shown,
                        last.keys().size(),
                        e.toString().replace(url.toString(), shown));
            }
            away = true;
        }
    }

    private String load() throws IOException {
        lastTryNanos = clock.nanoTime();
        loading = true;
        try {
            return retriever.retrieveResource(url).getContent();
        } finally {
            loading = false;
        }
    }

    private synchronized KeyReader.KeySet read() throws IOException {
        KeyReader.KeySet set = KeyReader.read(load(), local);
        if (!set.faults().isEmpty() && !set.faults().equals(loggedFaults)) {
            LOG.warn(
                    "Skipping {} keys of {} that cannot be parsed; the first: {}",
                    set.faults().size(),
                    shown,
                    set.faults().getFirst());
        }
        loggedFaults = set.faults();
        if (set.keys().isEmpty() && (last.number() == 0 || !last.keys().isEmpty())) {
            LOG.warn("{} has no token verification keys, so all tokens are refused", shown);
        }
        last = new Reading(last.number() + 1, set.keys());
        return set;
    }
}
