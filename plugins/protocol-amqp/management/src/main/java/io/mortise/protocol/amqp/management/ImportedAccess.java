// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.StoredCredential;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Records the users and permissions that the definitions file has supplied. Only new and edited
 * entries are imported, so a start does not restore a user, a password or a right that has been
 * withdrawn since. An instance serves one import.
 */
final class ImportedAccess {
    /** The feature level at which the records may be stored. */
    static final int FEATURE_LEVEL = 23;

    private static final String PREFIX = "imported/default/";
    private static final List<String> LISTS = List.of("users", "permissions", "topic_permissions");

    private final Definitions definitions;
    private final AccessControl access;

    /** The fingerprints of the entries at the last import, by the name of their definition. */
    private final Map<String, String> stored = new ConcurrentHashMap<>();

    private final Map<String, String> current = new HashMap<>();

    ImportedAccess(Definitions definitions, AccessControl access) {
        this.definitions = definitions;
        this.access = access;
        definitions
                .onChange(
                        (name, text) -> {
                            if (name.startsWith(PREFIX) && text != null) {
                                stored.put(name, text);
                            }
                        })
                .close();
    }

    /** Returns the content of the file without the entries that the last import has applied. */
    Fields withoutUnchanged(Fields file) {
        Map<String, @Nullable Object> edited = new LinkedHashMap<>(file.all());
        for (String list : LISTS) {
            // Of several entries for the same object, the last one applies.
            Map<String, Fields> entries = new LinkedHashMap<>();
            file.objects(list).forEach(it -> entries.put(name(list, it), it));
            List<Object> changed = new ArrayList<>();
            entries.forEach(
                    (name, entry) -> {
                        String before = stored.get(name);
                        if (before != null && matches(before, entry)) {
                            current.put(name, before);
                        } else {
                            current.put(name, fingerprint(entry));
                            changed.add(entry.all());
                        }
                    });
            edited.put(list, changed);
        }
        return new Fields(edited);
    }

    /** Records the file as imported, and blocks until that is committed. */
    void commit() {
        Stream.concat(stored.keySet().stream(), current.keySet().stream())
                .distinct()
                .filter(it -> !Objects.equals(stored.get(it), current.get(it)))
                .map(
                        it ->
                                definitions
                                        .replace(it, stored.get(it), current.get(it))
                                        .toCompletableFuture())
                .forEach(CompletableFuture::join);
    }

    private static String name(String list, Fields entry) {
        List<String> identity =
                Stream.of("name", "user", "vhost", "exchange")
                        .map(it -> String.valueOf(entry.all().get(it)))
                        .toList();
        return PREFIX + list + "/" + sha256(ManagementJson.write(identity));
    }

    /**
     * An entry with a password is hashed as slowly as a password, so that it is as hard to guess.
     */
    private String fingerprint(Fields entry) {
        String digest = digest(entry);
        return entry.all().get("password") == null
                ? digest
                : Objects.requireNonNullElse(access.encode(digest.getBytes(UTF_8)), "");
    }

    private static boolean matches(String fingerprint, Fields entry) {
        String digest = digest(entry);
        List<ScramKeys> keys = StoredCredential.parse(fingerprint).scram();
        return keys.isEmpty()
                ? fingerprint.equals(digest)
                : keys.getFirst().matchesPassword(digest.getBytes(UTF_8));
    }

    private static String digest(Fields entry) {
        return sha256(ManagementJson.write(new TreeMap<>(entry.all())));
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK does not provide SHA-256", impossible);
        }
    }
}
