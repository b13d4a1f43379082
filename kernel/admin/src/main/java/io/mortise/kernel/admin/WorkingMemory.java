// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.admin.Administration.Request;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/**
 * Limits how many memory-intensive requests run at once. Requests that parse a large body and
 * requests that read messages each share a quarter of the heap. Thread-safe.
 */
final class WorkingMemory {
    private static final Pattern MESSAGE_READS =
            Pattern.compile("/api/v1/(messages|queues/[^/]+/messages|(retained|delayed)/[^/]+)");

    /**
     * The heap needed to hold the messages of the largest response as bytes, as text and as JSON.
     */
    private static final int READ_MEGABYTES = 96;

    /** A body of small values takes a megabyte of heap for this many of its bytes. */
    private static final int BODY_BYTES_PER_MEGABYTE = 32 * 1024;

    private final int megabytes =
            Math.clamp(Runtime.getRuntime().maxMemory() / 4 >> 20, 1, Integer.MAX_VALUE);
    private final Semaphore reads = new Semaphore(megabytes, true);
    private final Semaphore bodies = new Semaphore(megabytes, true);

    /** Returns the share that a request must acquire before it runs, or null if it needs none. */
    @Nullable Share shareOf(Request request) {
        if (request.method().equals("GET") && MESSAGE_READS.matcher(request.path()).matches()) {
            return new Share(reads, Math.min(READ_MEGABYTES, megabytes));
        }
        boolean parsed = !request.path().startsWith("/api/v1/plugins");
        int needed = parsed ? request.body().length / BODY_BYTES_PER_MEGABYTE : 0;
        return needed == 0 ? null : new Share(bodies, Math.min(needed, megabytes));
    }

    /** The memory of one request. */
    record Share(Semaphore pool, int megabytes) {
        void acquire() {
            pool.acquireUninterruptibly(megabytes);
        }

        void release() {
            pool.release(megabytes);
        }

        /** Lets other requests use this share for the duration of a wait. */
        void lendDuring(Runnable wait) {
            release();
            try {
                wait.run();
            } finally {
                acquire();
            }
        }
    }
}
