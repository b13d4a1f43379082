// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicNack;

import java.util.BitSet;

/**
 * Publisher confirms of one channel (RabbitMQ's extension): messages are numbered from 1, and
 * answered in that order, as many at once as are done. On the connection's loop.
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
     * @param changed told when there is something to answer at the turn's end
     */
    Confirms(int channel, Runnable changed) {
        this.channel = channel;
        this.changed = changed;
    }

    /** confirm.select: what is published from now on is answered. */
    public void select() {
        selected = true;
    }

    public boolean isSelected() {
        return selected;
    }

    /** Numbers the message that came now. */
    public long number() {
        return next++;
    }

    /** How many came that are not answered yet. */
    public int unanswered() {
        return (int) (next - lowest);
    }

    /** The message of that number is safe, or was refused. */
    public void complete(long number, boolean safe) {
        int index = Math.toIntExact(number - lowest);
        done.set(index);
        refused.set(index, !safe);
        if (index == 0) {
            changed.run();
        }
    }

    /**
     * Answers what is done, up to the first message that is not.
     *
     * @return how many of them are safe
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
