// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The login sessions of the admin API, and the unused one-time tokens. Both are held only in
 * memory, keyed by the hash of the token. Thread-safe; never blocks.
 */
public final class LoginSessions {
    static final Duration IDLE = Duration.ofMinutes(30);
    static final Duration LONGEST = Duration.ofHours(12);
    static final Duration ONE_TIME_TOKEN = Duration.ofHours(1);
    static final int MAX_OF_ONE_USER = 32;
    private static final int MOST = 4_096;
    private static final int MAX_ONE_TIME_TOKENS = 32;

    /** 32 bytes in base64url without padding. */
    private static final Pattern SECRET = Pattern.compile("[A-Za-z0-9_-]{43}");

    /**
     * A newly created secret.
     *
     * @param expiresMillis the expiry time in epoch milliseconds
     */
    public record Token(String secret, long expiresMillis) {
        @Override
        public String toString() {
            return "Token[until " + expiresMillis + "]";
        }
    }

    /**
     * A login session.
     *
     * @param id identifies the session, but cannot be used to authenticate
     * @param expiresMillis when the session ends even if it is in use, in epoch milliseconds
     */
    public record Session(String id, Principal principal, long expiresMillis) {}

    private record Kept(Session session, long endNanos, long usedNanos) {
        boolean over(long now) {
            return now - endNanos >= 0 || now - usedNanos >= IDLE.toNanos();
        }
    }

    private final Clock clock;
    private final RandomGenerator random;

    /** Ordered from least to most recently used. */
    private final LinkedHashMap<String, Kept> sessions = new LinkedHashMap<>();

    private final LinkedHashMap<String, Long> oneTimeEndNanos = new LinkedHashMap<>();

    /**
     * Creates an empty store.
     *
     * @param random a secure generator
     */
    public LoginSessions(Clock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    /** Creates a token that {@link #redeem} accepts once. */
    public synchronized Token oneTimeToken() {
        String secret = secret();
        oneTimeEndNanos.put(
                hash(secret.getBytes(UTF_8)), clock.nanoTime() + ONE_TIME_TOKEN.toNanos());
        if (oneTimeEndNanos.size() > MAX_ONE_TIME_TOKENS) {
            oneTimeEndNanos.pollFirstEntry();
        }
        return new Token(secret, clock.wallMillis() + ONE_TIME_TOKEN.toMillis());
    }

    /** Consumes a one-time token, and returns true if it was valid. */
    public synchronized boolean redeem(String secret) {
        Long end = oneTimeEndNanos.remove(hash(secret.getBytes(UTF_8)));
        return end != null && clock.nanoTime() - end < 0;
    }

    /**
     * Opens a session. If there are too many, ends the least recently used one.
     *
     * @param lifeMillis the remaining lifetime of the presented credential, which the session does
     *     not outlive
     */
    public synchronized Token open(Principal principal, long lifeMillis) {
        long now = clock.nanoTime();
        sessions.values().removeIf(it -> it.over(now));
        List<Kept> own =
                sessions.values().stream()
                        .filter(it -> it.session().principal().equals(principal))
                        .toList();
        if (own.size() >= MAX_OF_ONE_USER) {
            end(own.getFirst().session().id());
        } else if (sessions.size() >= MOST) {
            sessions.pollFirstEntry();
        }
        String secret = secret();
        Duration life = Duration.ofMillis(Math.min(lifeMillis, LONGEST.toMillis()));
        var session =
                new Session(
                        hash(secret.getBytes(UTF_8)),
                        principal,
                        clock.wallMillis() + life.toMillis());
        sessions.put(session.id(), new Kept(session, now + life.toNanos(), now));
        return new Token(secret, session.expiresMillis());
    }

    /**
     * Returns the session of a secret and resets its idle time. Returns null if it is unknown or
     * has expired.
     */
    public synchronized @Nullable Session use(byte[] secret) {
        Kept kept = sessions.remove(hash(secret));
        long now = clock.nanoTime();
        if (kept == null || kept.over(now)) {
            return null;
        }
        sessions.put(kept.session().id(), new Kept(kept.session(), kept.endNanos(), now));
        return kept.session();
    }

    /** Returns the session with this id, or null. */
    public synchronized @Nullable Session find(String id) {
        Kept kept = sessions.get(id);
        return kept == null ? null : kept.session();
    }

    /** Returns the users of the sessions that have not expired. */
    public synchronized List<Principal> users() {
        long now = clock.nanoTime();
        return sessions.values().stream()
                .filter(it -> !it.over(now))
                .map(it -> it.session().principal())
                .toList();
    }

    /** Ends the session of that id, if there is one. */
    public synchronized void end(String id) {
        sessions.remove(id);
    }

    /** Ends all sessions of these users. */
    public synchronized void endAllOf(Set<Principal> principals) {
        sessions.values().removeIf(it -> principals.contains(it.session().principal()));
    }

    /** Returns true if a token has the form of the secrets that this class creates. */
    public static boolean hasSecretForm(byte[] token) {
        return SECRET.matcher(new String(token, UTF_8)).matches();
    }

    private String secret() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String hash(byte[] secret) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(secret));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
