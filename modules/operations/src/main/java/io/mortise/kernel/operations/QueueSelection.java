// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.queue.ReadyRange;
import io.mortise.kernel.queue.WaitingMessages;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The part of a queue that a request selects. Its bounds are the ranges of its messages, and the
 * time before which they were published, which a client may have computed from the present time.
 *
 * @param ranges those of the preview that the request confirms, or null
 */
record QueueSelection(
        Guard guard, long limit, long beforeMillis, @Nullable List<ReadyRange> ranges) {
    private static final long ANY = Long.MAX_VALUE;
    private static final String BEFORE = "before:";
    private static final Pattern TIME = Pattern.compile(BEFORE + "(-?[0-9]{1,18})");

    static QueueSelection of(AdminCall.Body body) {
        Guard guard = Guard.of(body);
        long limit = body.number("limit", ANY);
        if (limit < 1) {
            throw AdminCall.invalid("'limit' must be 1 or more; omit it to take all messages");
        }
        long before = body.number("before", ANY);
        List<String> bounds = guard.bounds();
        if (bounds == null) {
            return new QueueSelection(guard, limit, before, null);
        }
        List<ReadyRange> ranges = new ArrayList<>();
        for (String bound : bounds) {
            if (bound.startsWith(BEFORE)) {
                before = Math.min(before, Long.parseLong(Guard.parse(TIME, bound).group(1)));
            } else {
                ranges.add(ReadyRange.parse(bound));
            }
        }
        if (ranges.stream().map(it -> List.of(it.partition(), it.priority())).distinct().count()
                < ranges.size()) {
            throw AdminCall.invalid("'bounds' must be those of one preview");
        }
        return new QueueSelection(guard, limit, before, ranges);
    }

    /** Returns true if the messages need not be read to know whether they are selected. */
    boolean isUnconditional() {
        return limit == ANY && beforeMillis == ANY;
    }

    /** Returns the bounds of a preview that has covered the given ranges. */
    List<String> bounds(List<ReadyRange> covered) {
        List<String> bounds = new ArrayList<>(covered.stream().map(ReadyRange::text).toList());
        if (beforeMillis != ANY) {
            bounds.add(BEFORE + beforeMillis);
        }
        return bounds;
    }

    /** Blocks. */
    WaitingMessages messagesOf(AdministeredQueue source) {
        return ranges == null
                ? source.waiting()
                : source.queue().waiting(ranges, Runnable::run).toCompletableFuture().join();
    }
}
