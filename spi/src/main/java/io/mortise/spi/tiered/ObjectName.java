// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a log's object, which is the last part of its key. Names sort by age.
 *
 * @param version the version of the metadata when the object was written, or -1 for an object of
 *     release 0.7.0, whose name has only random digits after the epoch
 */
public record ObjectName(long epoch, long version, Kind kind) {
    /** Orders names from the oldest to the newest. The objects of one upload are equally old. */
    public static final Comparator<ObjectName> BY_AGE =
            Comparator.comparingLong(ObjectName::epoch).thenComparingLong(ObjectName::version);

    private static final Pattern NAME = Pattern.compile("(0?)(\\d{1,17})-([0-9a-f]{16})");
    private static final List<Kind> CODES =
            List.of(Kind.DATA, Kind.PAGE, Kind.MANIFEST, Kind.UNKNOWN);
    private static final int SEQUENCE_BITS = 22;
    private static final int KIND_BITS = 2;

    /** The type of an object's content. */
    public enum Kind {
        DATA,
        PAGE,
        MANIFEST,
        /** Only the content shows the kind of an object of release 0.7.0. */
        UNKNOWN
    }

    /** Parses the last part of a key. Returns null if the broker has not written that key. */
    public static @Nullable ObjectName parse(String key) {
        Matcher parts = NAME.matcher(key.substring(key.lastIndexOf('/') + 1));
        if (!parts.matches()) {
            return null;
        }
        long epoch = Long.parseLong(parts.group(2));
        long stamp = HexFormat.fromHexDigitsToLong(parts.group(3)) >>> SEQUENCE_BITS;
        return parts.group(1).isEmpty()
                ? new ObjectName(epoch, -1, Kind.UNKNOWN)
                : new ObjectName(
                        epoch, stamp >>> KIND_BITS, CODES.get((int) (stamp % CODES.size())));
    }

    /** Returns the name as text. The lowest 22 bits of a sequence number make it unique. */
    public String format(int sequence) {
        long stamp = (version << KIND_BITS) | CODES.indexOf(kind);
        long token = (stamp << SEQUENCE_BITS) | (sequence & ((1 << SEQUENCE_BITS) - 1));
        return "0" + epoch + "-" + HexFormat.of().toHexDigits(token);
    }

    /** Returns true unless the name shows that the object is of another kind. */
    public boolean mayBe(Kind wanted) {
        return kind == wanted || kind == Kind.UNKNOWN;
    }
}
