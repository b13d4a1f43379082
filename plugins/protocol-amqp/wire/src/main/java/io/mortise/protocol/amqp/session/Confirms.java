// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicNack;

import java.util.BitSet;

/**
 * The publisher confirms of one channel (a RabbitMQ extension). Messages are numbered from 1 and
 * confirmed in that order, with one frame for consecutive completed messages. Confined to the
 * connection's event loop.
 */
public final class Confirms {
    private final int channel;
    private final Runnable changed;
    private final BitSet done = new BitSet();
    private final BitSet refused = new BitSet();
    private boolean selected;
    private long next = 1;
    private long lowest = 1;

    /**
     * Creates the confirm state of a channel.
     *
     * @param changed called when there are confirms to send at the end of the event loop iteration
     */
    Confirms(int channel, Runnable changed) {
        this.channel = channel;
        this.changed = changed;
    }

    /** Enables confirms for later publishes (confirm.select). */
    public void select() {
        selected = true;
    }

    public boolean isSelected() {
        return selected;
    }

    /** Assigns the next sequence number to a published message. */
    public long number() {
        return next++;
    }

    /** Returns the number of unconfirmed messages. */
    public int unanswered() {
        return (int) (next - lowest);
    }

    /** Records that the message with that number is durable or was refused. */
    public void complete(long number, boolean safe) {
        int index = Math.toIntExact(number - lowest);
        done.set(index);
        refused.set(index, !safe);
        if (index == 0) {
            changed.run();
        }
    }

    /**
     * Sends basic.ack or basic.nack for completed messages, up to the first incomplete one.
     *
     * @return the number of positively confirmed messages
     */
    int flush(FrameWriter frames) {
        int end = done.nextClearBit(0);
        if (end == 0) {
            return 0;
        }
        int safe = end;
        int from = 0;
        while (from < end) {
            int bad = refused.nextSetBit(from);
            int to = bad < 0 || bad > end ? end : bad;
            if (to > from) {
                frames.method(channel, new BasicAck(lowest + to - 1, to - from > 1));
            }
            if (to < end) {
                frames.method(channel, new BasicNack(lowest + to, false, false));
                to++;
                safe--;
            }
            from = to;
        }
        shift(done, end);
        shift(refused, end);
        lowest += end;
        return safe;
    }

    private static void shift(BitSet bits, int by) {
        BitSet rest = bits.get(by, Math.max(by, bits.length()));
        bits.clear();
        bits.or(rest);
    }
}
