// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.Output;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The state of a processor, with the changes since its last commit. It is stored among the
 * connector's positions, under keys that begin with a slash, which no topic name does. Not
 * thread-safe.
 */
final class ProcessorState {
    private static final String ENTRY_PREFIX = "/s/";

    /** The key of the signature's hash, which is stored while there are entries. */
    private static final String SIGNATURE_KEY = "/signature";

    /** Matches unpaired surrogates, which UTF-8 cannot store, and the escape character. */
    private static final Pattern UNSTORABLE = Pattern.compile("[\\p{Cs}\\uFFFF]");

    private static final Pattern ESCAPED = Pattern.compile("\\uFFFF(\\p{XDigit}{4})");
    private static final char ESCAPE = 0xFFFF;

    private final String connector;

    /** The hash of the signature, or an empty string for a processor without state. */
    private final String signature;

    private final Map<String, String> entries = new HashMap<>();
    private final Map<String, @Nullable String> changes = new HashMap<>();
    private long bytes;

    /** True while the stored signature is an earlier one. */
    private boolean signatureChanged;

    ProcessorState(String connector, String signature) {
        this.connector = connector;
        this.signature = signature.isEmpty() ? "" : hash(signature);
    }

    /** Returns true if a key of the stored positions belongs to the state. */
    static boolean owns(String key) {
        return key.startsWith("/");
    }

    /** Tells an operator how to delete the state. */
    static String resetAdvice(String connector) {
        return "run 'mortise connector positions "
                + connector
                + " --reset' while it is paused, which deletes the state and starts from the first"
                + " record";
    }

    /**
     * Replaces the state by the stored one, and discards all changes.
     *
     * @param accepted decides whether a state that has another signature can be used
     * @throws RefusedException if it cannot
     */
    void load(Map<String, String> stored, Predicate<Map<String, String>> accepted) {
        entries.clear();
        changes.clear();
        stored.forEach(
                (key, value) -> {
                    if (key.startsWith(ENTRY_PREFIX)) {
                        entries.put(
                                unescape(key.substring(ENTRY_PREFIX.length())), unescape(value));
                    }
                });
        bytes =
                entries.entrySet().stream()
                        .mapToLong(it -> sizeOf(it.getKey(), it.getValue()))
                        .sum();
        signatureChanged = !stored.getOrDefault(SIGNATURE_KEY, signature).equals(signature);
        if (signatureChanged && (signature.isEmpty() || !accepted.test(committed()))) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the connector's state was computed with other settings. Restore them, or "
                            + resetAdvice(connector));
        }
    }

    Map<String, String> committed() {
        return Collections.unmodifiableMap(new HashMap<>(entries));
    }

    void set(String key, @Nullable String value) {
        if (signature.isEmpty()) {
            throw new IllegalStateException("a processor needs a stateSignature to keep state");
        }
        if (Objects.equals(value, entries.get(key))) {
            changes.remove(key);
        } else {
            changes.put(key, value);
        }
    }

    /**
     * Applies the changes and returns them in their stored form. If they cannot be stored, the
     * caller must {@link #load} the state again.
     *
     * @throws RefusedException if the state is too large
     */
    Map<String, @Nullable String> applyChanges() {
        Map<String, @Nullable String> stored = new HashMap<>();
        boolean wasEmpty = entries.isEmpty();
        changes.forEach(
                (key, value) -> {
                    String old = value == null ? entries.remove(key) : entries.put(key, value);
                    bytes += sizeOf(key, value) - sizeOf(key, old);
                    stored.put(ENTRY_PREFIX + escape(key), value == null ? null : escape(value));
                });
        changes.clear();
        if (bytes > Output.MAX_STATE_BYTES) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "the connector's state would have %d bytes in %d entries, and the limit is %d"
                                    .formatted(bytes, entries.size(), Output.MAX_STATE_BYTES)
                            + " bytes. Change its settings so that it keeps fewer entries");
        }
        if (signatureChanged || wasEmpty != entries.isEmpty()) {
            stored.put(SIGNATURE_KEY, entries.isEmpty() ? null : signature);
            signatureChanged = false;
        }
        return stored;
    }

    private static long sizeOf(String key, @Nullable String value) {
        return value == null
                ? 0
                : (long) Output.STATE_ENTRY_BYTES
                        + ByteBufUtil.utf8Bytes(key)
                        + ByteBufUtil.utf8Bytes(value);
    }

    private static String escape(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= Character.MIN_SURROGATE) {
                return UNSTORABLE
                        .matcher(text)
                        .replaceAll(
                                it -> ESCAPE + HexFormat.of().toHexDigits(it.group().charAt(0)));
            }
        }
        return text;
    }

    private static String unescape(String text) {
        return ESCAPED.matcher(text)
                .replaceAll(it -> Character.toString(HexFormat.fromHexDigits(it.group(1))));
    }

    private static String hash(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
