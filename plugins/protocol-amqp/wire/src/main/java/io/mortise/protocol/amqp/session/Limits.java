// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The limits of individual virtual hosts and users, which override the settings. Each is stored as
 * the definition {@code limit/default/<whose>/<what>/<name>} with the number as text. Thread-safe.
 */
public final class Limits implements AutoCloseable {
    private static final String PREFIX = "limit/" + TenantId.DEFAULT.name() + "/";

    private final Definitions definitions;
    private final Map<Key, Integer> limits = new ConcurrentHashMap<>();
    private final Registration changes;

    /** The kinds of subjects that have limits. */
    public enum Subject {
        VIRTUAL_HOST,
        USER
    }

    /** The kinds of limits, with RabbitMQ's names. */
    public enum What {
        CONNECTIONS("max-connections"),
        QUEUES("max-queues"),
        CHANNELS("max-channels");

        private final String wireName;

        What(String wireName) {
            this.wireName = wireName;
        }

        public String wireName() {
            return wireName;
        }
    }

    private record Key(Subject whose, What what, String name) {
        String text() {
            return PREFIX + whose + "/" + what + "/" + name;
        }

        static Key of(String text) {
            String[] parts = text.substring(PREFIX.length()).split("/", 3);
            return new Key(Subject.valueOf(parts[0]), What.valueOf(parts[1]), parts[2]);
        }
    }

    public Limits(Definitions definitions) {
        this.definitions = definitions;
        this.changes = definitions.onChange(this::changed);
    }

    private void changed(String name, @Nullable String text) {
        if (!name.startsWith(PREFIX)) {
            return;
        } else if (text == null) {
            limits.remove(Key.of(name));
        } else {
            limits.put(Key.of(name), Integer.valueOf(text));
        }
    }

    /** Returns all limits of a virtual host or user, keyed by RabbitMQ's names. */
    public Map<String, Integer> of(Subject whose, String name) {
        Map<String, Integer> found = new TreeMap<>();
        for (What what : What.values()) {
            int limit = find(whose, what, name, -1);
            if (limit >= 0) {
                found.put(what.wireName(), limit);
            }
        }
        return found;
    }

    /** Returns the individual limit, or {@code otherwise} if none is set. */
    int find(Subject whose, What what, String name, int otherwise) {
        return limits.getOrDefault(new Key(whose, what, name), otherwise);
    }

    /**
     * Sets a limit, or removes it if the value is negative.
     *
     * @return a stage that completes with false after a concurrent change
     */
    public CompletionStage<Boolean> set(Subject whose, What what, String name, int value) {
        Key key = new Key(whose, what, name);
        Integer before = limits.get(key);
        return definitions.replace(
                key.text(),
                before == null ? null : before.toString(),
                value < 0 ? null : Integer.toString(value));
    }

    /** Removes all limits of a virtual host or user. Blocks. */
    public void removeAll(Subject whose, String name) {
        for (What what : What.values()) {
            while (find(whose, what, name, -1) >= 0) {
                set(whose, what, name, -1).toCompletableFuture().join();
            }
        }
    }

    @Override
    public void close() {
        changes.close();
    }
}
