// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.spi.Registration;

import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/**
 * Limits how many memory-intensive requests of a listener run concurrently. Each kind of request
 * has its own semaphore, because getting messages may wait for memory that large bodies hold, and
 * neither may delay monitoring. Thread-safe.
 */
final class RequestPermits {
    private static final Pattern GET_MESSAGES = Pattern.compile("/+api/queues/[^?]*/get/?(\\?.*)?");
    private static final Pattern CHECKS = Pattern.compile("/+api/(health|aliveness-test).*");

    /** The heap that the messages of the largest response need, as bytes and as text. */
    private static final int MESSAGES_MEGABYTES = 96;

    private static final int VIEW_MEGABYTES = 48;

    /** A body of small values takes a megabyte of heap for this many of its bytes. */
    private static final int BODY_BYTES_PER_MEGABYTE = 32 * 1024;

    private final int megabytes =
            Math.clamp(Runtime.getRuntime().maxMemory() / 4 >> 20, 1, Integer.MAX_VALUE);
    private final Semaphore messages = new Semaphore(megabytes, true);
    private final Semaphore views = new Semaphore(megabytes, true);
    private final Semaphore bodies = new Semaphore(megabytes, true);

    /** Returns true if the request takes messages from a queue. */
    static boolean getsMessages(Request request) {
        return request.method().equals("POST") && GET_MESSAGES.matcher(request.uri()).matches();
    }

    /** Blocks until the request may run. The caller closes the result once. */
    Registration await(Request request, int bodyBytes) {
        if (getsMessages(request)) {
            return acquire(messages, MESSAGES_MEGABYTES);
        } else if (bodyBytes >= BODY_BYTES_PER_MEGABYTE) {
            return acquire(bodies, bodyBytes / BODY_BYTES_PER_MEGABYTE);
        } else if (request.method().equals("GET") && !CHECKS.matcher(request.uri()).matches()) {
            return acquire(views, VIEW_MEGABYTES);
        }
        return () -> {};
    }

    private Registration acquire(Semaphore pool, int wanted) {
        int permits = Math.min(wanted, megabytes);
        pool.acquireUninterruptibly(permits);
        return () -> pool.release(permits);
    }
}
