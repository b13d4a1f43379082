// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import io.netty.buffer.ByteBuf;

import java.util.HashMap;
import java.util.Map;

/**
 * Remembers whether a session's filters were requested with a replay, without one, or both. A
 * session has one subscription for each filter, which must last until the client has withdrawn both
 * requests. Only filters that had a replay are listed. Synchronized by its owner.
 */
final class FilterForms {
    static final int UNLISTED = 0;
    static final int PLAIN = 1;
    static final int REPLAY = 2;

    private Map<String, Integer> byFilter = Map.of();

    /** Returns a filter's forms as a set of bits. */
    int get(String filter) {
        return byFilter.getOrDefault(filter, UNLISTED);
    }

    void put(String filter, int forms) {
        byFilter = isEmpty() ? new HashMap<>() : byFilter;
        byFilter.put(filter, forms);
    }

    void putAll(FilterForms others) {
        others.byFilter.forEach(this::put);
    }

    void remove(String filter) {
        if (!isEmpty()) {
            byFilter.remove(filter);
        }
    }

    boolean isEmpty() {
        return byFilter.isEmpty();
    }

    void write(ByteBuf out) {
        out.writeInt(byFilter.size());
        byFilter.forEach(
                (filter, forms) -> {
                    SessionFields.writeText(out, filter);
                    out.writeByte(forms);
                });
    }

    void read(ByteBuf in) {
        for (int i = in.readInt(); i > 0; i--) {
            put(SessionFields.readText(in), in.readByte());
        }
    }
}
