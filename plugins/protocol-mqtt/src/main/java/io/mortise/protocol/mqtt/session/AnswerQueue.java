// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.session;

import org.jspecify.annotations.Nullable;

/**
 * Sends a connection's PUBACKs and PUBRECs in the order of its publishes, although partitions
 * commit independently. Used on the connection's loop.
 */
public final class AnswerQueue {
    /** An answer, which is its own list node so that queueing allocates nothing. */
    public abstract static class Node {
        private @Nullable Node next;
        private boolean queued;
        private boolean ready;

        /** Sends the answer. The node can be used again afterwards. */
        protected abstract void send();
    }

    /**
     * The maximum number of queued answers. Only a client that reuses packet identifiers too early
     * can exceed it; the excess answers are sent unordered.
     */
    private static final int MAX_SIZE = 65_535;

    private @Nullable Node first;
    private @Nullable Node last;
    private int size;

    /** Reserves the next position in the send order for an answer. */
    public void add(Node answer) {
        answer.ready = false;
        answer.queued = size < MAX_SIZE;
        if (!answer.queued) {
            return;
        }
        if (last == null) {
            first = answer;
        } else {
            last.next = answer;
        }
        last = answer;
        size++;
    }

    /** Sends an answer as soon as all earlier ones are sent. */
    public void complete(Node answer) {
        if (!answer.queued) {
            answer.send();
            return;
        }
        answer.ready = true;
        for (Node head = first; head != null && head.ready; head = first) {
            first = head.next;
            last = first == null ? null : last;
            head.next = null;
            size--;
            head.send();
        }
    }
}
