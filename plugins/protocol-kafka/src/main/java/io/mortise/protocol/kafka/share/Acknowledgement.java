// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.share;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A member's acknowledgement of a range of offsets.
 *
 * @param last the last offset, inclusive
 * @param types one acknowledge type for the whole range, or one per offset
 */
public record Acknowledgement(long first, long last, List<Byte> types) {
    /** The acknowledge type for an offset that has no record. */
    static final byte GAP = 0;

    static final byte ACCEPT = 1;
    static final byte RELEASE = 2;
    static final byte REJECT = 3;
    static final byte RENEW = 4;

    byte typeOf(long offset) {
        return types.get(types.size() == 1 ? 0 : (int) (offset - first));
    }

    /**
     * Validates the acknowledgements of one partition and returns the error message, or null if
     * they are valid.
     *
     * @param renewing whether the request is marked as renewing locks
     */
    static @Nullable String fault(List<Acknowledgement> all, boolean renewing) {
        long before = -1;
        for (Acknowledgement each : all) {
            if (each.first <= before || each.last < each.first) {
                return "the acknowledged offset ranges must be ascending and must not overlap";
            }
            int count = each.types.size();
            if (count == 0 || count > 1 && each.last - each.first != count - 1) {
                return "an offset range must have one acknowledge type, or one for each offset";
            }
            for (byte type : each.types) {
                if (type < GAP || type > (renewing ? RENEW : REJECT)) {
                    return "acknowledge type " + type + " is not allowed in this request";
                }
            }
            before = each.last;
        }
        return null;
    }
}
