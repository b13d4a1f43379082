// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The parts of {@link UserStore.StoredUser#credential}. Its text is those that there are, in this
 * order, with a space between them.
 *
 * @param hash an authenticator's own encoding of the password; empty if there is none
 * @param scram at most one for each mechanism
 * @param signingSecret what the user's clients sign requests with; never the password. The broker
 *     needs the secret itself, so it must be left out of whatever is shown or exported
 */
public record StoredCredential(String hash, List<ScramKeys> scram, @Nullable String signingSecret) {
    /** Nobody can log in with it. */
    public static final StoredCredential NONE = new StoredCredential("", List.of(), null);

    private static final String SIGNING = "signing-secret$";
    private static final int MAX_SECRET_LENGTH = 256;

    public StoredCredential {
        scram = scram.stream().sorted(Comparator.comparing(ScramKeys::mechanism)).toList();
        if (scram.stream().map(ScramKeys::mechanism).distinct().count() < scram.size()) {
            throw new IllegalArgumentException("there are two sets of keys for one mechanism");
        }
        if (signingSecret != null
                && (signingSecret.isEmpty() || signingSecret.length() > MAX_SECRET_LENGTH)) {
            throw new IllegalArgumentException(
                    "a signing secret has 1 to " + MAX_SECRET_LENGTH + " characters");
        }
    }

    /**
     * Takes a credential apart. Any text is one: what is not known or is malformed is the hash,
     * spaces included, and its authenticator's to judge.
     */
    public static StoredCredential parse(String text) {
        StoredCredential parsed = new StoredCredential(text, List.of(), null);
        while (true) {
            StoredCredential further = parsed.withLastPartOfHash();
            if (further == null) {
                return parsed;
            }
            parsed = further;
        }
    }

    /** With the end of the hash taken as keys or a signing secret; null if it is neither. */
    private @Nullable StoredCredential withLastPartOfHash() {
        int space = hash.lastIndexOf(' ');
        String rest = hash.substring(0, Math.max(0, space));
        String part = hash.substring(space + 1);
        try {
            if (part.startsWith(SIGNING)) {
                byte[] secret = Base64.getDecoder().decode(part.substring(SIGNING.length()));
                return new StoredCredential(
                        rest, scram, new String(secret, StandardCharsets.UTF_8));
            }
            ScramKeys keys = ScramKeys.parse(part);
            return keys == null
                    ? null
                    : new StoredCredential(
                            rest,
                            Stream.concat(scram.stream(), Stream.of(keys)).toList(),
                            signingSecret);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /** What {@link #parse} reads. */
    public String text() {
        List<String> parts = new ArrayList<>();
        if (!hash.isEmpty()) {
            parts.add(hash);
        }
        scram.forEach(keys -> parts.add(keys.text()));
        if (signingSecret != null) {
            byte[] bytes = signingSecret.getBytes(StandardCharsets.UTF_8);
            parts.add(SIGNING + Base64.getEncoder().encodeToString(bytes));
        }
        return String.join(" ", parts);
    }

    /** The keys for a mechanism, or null. */
    public @Nullable ScramKeys keys(ScramMechanism mechanism) {
        return scram.stream().filter(it -> it.mechanism() == mechanism).findFirst().orElse(null);
    }

    /**
     * The same password with another signing secret.
     *
     * @param secret null for none
     */
    public StoredCredential withSigningSecret(@Nullable String secret) {
        return new StoredCredential(hash, scram, secret);
    }

    /** With the password of {@code newer}; the signing secret stays unless that brings one. */
    public StoredCredential withPasswordOf(StoredCredential newer) {
        return newer.signingSecret == null ? newer.withSigningSecret(signingSecret) : newer;
    }

    /** Whether every part of {@code earlier} is still here: who logged in by it still could. */
    public boolean keepsAllOf(StoredCredential earlier) {
        return (earlier.hash.isEmpty() || earlier.hash.equals(hash))
                && scram.containsAll(earlier.scram)
                && (earlier.signingSecret == null || earlier.signingSecret.equals(signingSecret));
    }

    @Override
    public String toString() {
        return "StoredCredential" + scram;
    }
}
