// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;

/**
 * Ties messages to one consumer of a shared subscription, by rendezvous hashing: a message goes to
 * the consumer with the highest score for its key. A score depends only on the key and the client
 * id, so a member that joins or leaves moves only its own keys, and a restart moves none.
 *
 * @param strategy with {@link ShareStrategy#ROUND_ROBIN}, scores are not used
 * @param clientHash the hash code of the consumer's client id
 */
public record Affinity(ShareStrategy strategy, int clientHash) {
    private static final char ORIGIN = HeaderNames.ORIGIN.charAt(HeaderNames.ORIGIN.length() - 1);

    /** Returns the key of a message under this strategy. */
    public int key(RecordView record) {
        ByteBuf publisher =
                strategy == ShareStrategy.HASH_CLIENT_ID ? record.reserved(ORIGIN) : null;
        return publisher == null ? record.address().hashCode() : publisher.hashCode();
    }

    /** Returns this consumer's score for a key. Among equal scores, the oldest consumer wins. */
    public long score(int key) {
        if (strategy == ShareStrategy.STICKY) {
            return 0;
        }
        long mixed =
                ((long) clientHash << 32) | Integer.toUnsignedLong(key); // mixed as in SplitMix64
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
