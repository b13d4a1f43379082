// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the messages published to a queue and how consumers settled them, and checks the queue's
 * guarantees.
 */
final class QueuePromises {
    /** The recorded state of one message. */
    static final class Known {
        final String payload;
        private final String key;

        /** Rises from one message to the next. */
        private final int number;

        /** Whether the queue must have it, unless somebody is done with it. */
        private boolean belongs;

        private @Nullable Object with;
        private boolean done;

        /** Somebody had it. */
        private boolean came;

        /** Its end outlives the broker. */
        private boolean doneForGood;

        private Known(String key, int number) {
            this.payload = "m" + number;
            this.key = key;
            this.number = number;
        }
    }

    private final Map<String, Known> all = new LinkedHashMap<>();
    private final boolean orderedByKey;

    /** The last message that came to anybody, by key. */
    private final Map<String, Integer> came = new HashMap<>();

    QueuePromises(boolean orderedByKey) {
        this.orderedByKey = orderedByKey;
    }

    boolean orderedByKey() {
        return orderedByKey;
    }

    Known published(String key) {
        var known = new Known(key, all.size());
        all.put(known.payload, known);
        return known;
    }

    /** The publisher was told that it is durable. */
    static void acknowledged(Known known) {
        known.belongs = true;
    }

    Known delivered(String payload, Object consumer) {
        Known known = all.get(payload);
        if (known == null) {
            throw new Violation("nobody published " + payload);
        }
        if (known.done) {
            throw new Violation(payload + " comes again though somebody was done with it");
        }
        if (known.with != null) {
            throw new Violation(payload + " is with two consumers");
        }
        if (orderedByKey) {
            checkOrder(known, consumer);
        }
        known.with = consumer;
        known.belongs = true; // what is delivered is durable
        return known;
    }

    private void checkOrder(Known known, Object consumer) {
        for (Known each : all.values()) {
            boolean elsewhere = each.with != null && !consumer.equals(each.with);
            if (elsewhere && each.key.equals(known.key)) {
                throw new Violation(known.payload + " comes while another one has " + each.payload);
            }
        }
        int last = came.getOrDefault(known.key, -1);
        if (known.number > last) {
            came.put(known.key, known.number);
        } else if (!known.came) {
            throw new Violation(known.payload + " comes first behind m" + last);
        }
        known.came = true;
    }

    /** A consumer gave it back, or is done with it. */
    static void settled(Known known, boolean done) {
        known.with = null;
        known.done |= done;
    }

    /** Ends that were told before what is returned is run. */
    Runnable doneSoFar() {
        List<Known> done = all.values().stream().filter(it -> it.done).toList();
        return () -> done.forEach(it -> it.doneForGood = true);
    }

    /** The broker died: what it was told last it may have forgotten. */
    void crashed() {
        for (Known known : all.values()) {
            known.with = null;
            if (known.done && !known.doneForGood) {
                known.done = false;
                known.belongs = false; // either way is right
            }
        }
    }

    /** Messages that the queue must have and {@code consumer} does not. */
    List<String> missing(Object consumer) {
        List<String> missing = new ArrayList<>();
        for (Known known : all.values()) {
            if (known.belongs && !known.done && !consumer.equals(known.with)) {
                missing.add(known.payload);
            }
        }
        return missing;
    }

    int size() {
        return all.size();
    }
}
