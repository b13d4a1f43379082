// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * What a member says of a range of offsets.
 *
 * @param last inclusive
 * @param types one for all of them, or one for each
 */
public record Acknowledgement(long first, long last, List<Byte> types) {
    /** There was no record at that offset. */
    static final byte GAP = 0;

    static final byte ACCEPT = 1;
    static final byte RELEASE = 2;
    static final byte REJECT = 3;
    static final byte RENEW = 4;

    byte typeOf(long offset) {
        return types.get(types.size() == 1 ? 0 : (int) (offset - first));
    }

    /**
     * What is wrong with those of one partition, or null.
     *
     * @param renewing whether the request says that it renews locks
     */
    static @Nullable String fault(List<Acknowledgement> all, boolean renewing) {
        long before = -1;
        for (Acknowledgement each : all) {
            if (each.first <= before || each.last < each.first) {
                return "the ranges of offsets do not rise";
            }
            int count = each.types.size();
            if (count == 0 || count > 1 && each.last - each.first != count - 1) {
                return "a range has one acknowledge type, or one for each offset";
            }
            for (byte type : each.types) {
                if (type < GAP || type > (renewing ? RENEW : REJECT)) {
                    return "acknowledge type " + type + " is not possible in this request";
                }
            }
            before = each.last;
        }
        return null;
    }
}
