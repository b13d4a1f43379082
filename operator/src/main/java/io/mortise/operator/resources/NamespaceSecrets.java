// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.resources;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.Secret;
import io.mortise.manifest.SecretResolver;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the Secrets of one namespace during one pass. It is the only source of a resource's
 * secrets, so the operator's own variables and files are out of reach. Not thread-safe.
 */
final class NamespaceSecrets implements SecretResolver {
    /** Matches an object's name. That becomes part of a request's path, and so has no slash. */
    static final String NAME = "[a-z0-9][a-z0-9.-]{0,252}";

    static final int MAX_SECRET_LENGTH = 4_096;

    private static final Pattern REFERENCE =
            Pattern.compile("\\$\\{secret:(" + NAME + "):([\\w.-]{1,253})}");

    private final Function<String, @Nullable Secret> reader;
    private final Map<String, String> versions = new HashMap<>();

    /** Only the last Secret is kept, because each may have a megabyte. */
    private @Nullable Secret last;

    /**
     * Takes a function that returns the namespace's Secret with a name, or null if there is none.
     */
    NamespaceSecrets(Function<String, @Nullable Secret> reader) {
        this.reader = reader;
    }

    static boolean isReference(String text) {
        return REFERENCE.matcher(text).matches();
    }

    @Override
    public String resolve(String source, String scheme, String name) throws IOException {
        Matcher reference = REFERENCE.matcher("${" + scheme + ":" + name + "}");
        if (!reference.matches()) {
            throw new IOException("must have the form ${secret:NAME:KEY}");
        }
        return require(reference.group(1), reference.group(2));
    }

    /** Returns an entry without the line breaks at its end. */
    String require(String name, String key) throws IOException {
        String value = find(name, key);
        if (value == null) {
            throw new IOException("this namespace has no Secret " + name + " with the key " + key);
        }
        if (value.length() > MAX_SECRET_LENGTH) {
            throw new IOException(
                    "the key %s of the Secret %s has more than %d characters"
                            .formatted(key, name, MAX_SECRET_LENGTH));
        }
        return value.replaceFirst("[\\r\\n]+\\z", "");
    }

    /** Returns an entry, or null if it or the Secret is missing. */
    @Nullable String find(String name, String key) {
        if (last == null || !last.getMetadata().getName().equals(name)) {
            last = reader.apply(name);
        }
        if (last == null) {
            return null;
        }
        versions.put(name, last.getMetadata().getResourceVersion());
        String encoded = last.getData().get(key);
        return encoded == null ? null : new String(Base64.getDecoder().decode(encoded), UTF_8);
    }

    /** Returns the version of each Secret that was read. */
    Map<String, String> versions() {
        return Map.copyOf(versions);
    }
}
