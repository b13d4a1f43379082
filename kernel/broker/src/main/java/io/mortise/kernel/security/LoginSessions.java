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

/**
 * Who is logged in to the administration, and the one-time tokens that have not been used. In
 * memory only, and by the hash of each token. Any thread; nothing blocks.
 */
public final class LoginSessions {
    static final Duration IDLE = Duration.ofMinutes(30);
    static final Duration LONGEST = Duration.ofHours(12);
    static final Duration ONE_TIME_TOKEN = Duration.ofHours(1);
    static final int MOST_OF_ONE_USER = 32;
    private static final int MOST = 4_096;
    private static final int MOST_ONE_TIME_TOKENS = 32;

    /**
     * A secret that was just made.
     *
     * @param expiresMillis since 1970
     */
    public record Token(String secret, long expiresMillis) {
        @Override
        public String toString() {
            return "Token[until " + expiresMillis + "]";
        }
    }

    /**
     * A session.
     *
     * @param id names it; lets nobody in
     * @param expiresMillis since 1970: when it ends although it is used
     */
    public record Session(String id, Principal principal, long expiresMillis) {}

    private record Kept(Session session, long endNanos, long usedNanos) {
        boolean over(long now) {
            return now - endNanos >= 0 || now - usedNanos >= IDLE.toNanos();
        }
    }

    private final Clock clock;
    private final RandomGenerator random;

    /** The one that was used longest ago first. */
    private final LinkedHashMap<String, Kept> sessions = new LinkedHashMap<>();

    private final LinkedHashMap<String, Long> oneTimeEndNanos = new LinkedHashMap<>();

    /**
     * @param random secure
     */
    public LoginSessions(Clock clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    /** Makes a token that {@link #redeem} takes once. */
    public synchronized Token oneTimeToken() {
        String secret = secret();
        oneTimeEndNanos.put(
                hash(secret.getBytes(UTF_8)), clock.nanoTime() + ONE_TIME_TOKEN.toNanos());
        if (oneTimeEndNanos.size() > MOST_ONE_TIME_TOKENS) {
            oneTimeEndNanos.pollFirstEntry();
        }
        return new Token(secret, clock.wallMillis() + ONE_TIME_TOKEN.toMillis());
    }

    /** Whether this is a one-time token that is still good; it is no more afterwards. */
    public synchronized boolean redeem(String secret) {
        Long end = oneTimeEndNanos.remove(hash(secret.getBytes(UTF_8)));
        return end != null && clock.nanoTime() - end < 0;
    }

    /**
     * Begins a session. Where there are too many, the one that was used longest ago ends.
     *
     * @param lifeMillis of the credential that was shown, which the session does not outlive
     */
    public synchronized Token open(Principal principal, long lifeMillis) {
        long now = clock.nanoTime();
        sessions.values().removeIf(it -> it.over(now));
        List<Kept> own =
                sessions.values().stream()
                        .filter(it -> it.session().principal().equals(principal))
                        .toList();
        if (own.size() >= MOST_OF_ONE_USER) {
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

    /** The session of that secret, which is in use now; null if there is none, or no more. */
    public synchronized @Nullable Session use(byte[] secret) {
        Kept kept = sessions.remove(hash(secret));
        long now = clock.nanoTime();
        if (kept == null || kept.over(now)) {
            return null;
        }
        sessions.put(kept.session().id(), new Kept(kept.session(), kept.endNanos(), now));
        return kept.session();
    }

    /** The session of that id, or null. */
    public synchronized @Nullable Session find(String id) {
        Kept kept = sessions.get(id);
        return kept == null ? null : kept.session();
    }

    /** Ends the session of that id, if there is one. */
    public synchronized void end(String id) {
        sessions.remove(id);
    }

    /** Ends all sessions of these users. */
    public synchronized void endAllOf(Set<Principal> principals) {
        sessions.values().removeIf(it -> principals.contains(it.session().principal()));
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
