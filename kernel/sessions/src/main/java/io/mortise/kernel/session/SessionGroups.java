// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.ShareStrategy;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/** The groups of shared subscriptions, as one session uses them on its event loop. */
interface SessionGroups {
    /** Joins a group asynchronously, creating it if necessary. */
    void join(AddressFilter filter, Joining member);

    /** Lets a member also receive the messages that no log stores. */
    Registration joinUnstored(AddressFilter filter, Joining member);

    /** Called when a connected session has left a group or has ended. */
    void left(TenantId tenant, AddressFilter filter);

    /** The session that joins a group. Its methods are called on its event loop. */
    interface Joining {
        /**
         * Returns a new test of whether the session may read a message and accepts its size. Any
         * one thread at a time may call the test.
         */
        Predicate<RecordView> acceptance();

        /** Returns the request that opened the session. */
        SessionRequest request();

        ShareStrategy strategy();

        /** Returns true if the session's protocol repeats no message, whatever its QoS. */
        boolean neverRepeats();

        /** Returns true if the session must not get its own messages. Any thread may call it. */
        boolean noLocal();

        /** Returns true if the message is dropped when it may have been delivered already. */
        default boolean takesAtMostOnce(RecordView record) {
            return neverRepeats() || record.publishedQos() == 0;
        }

        /** Called with the session's consumer of the group. Messages may arrive immediately. */
        void consumer(GroupConsumer consumer);

        /** Called with null once the group receives newly published messages, or with a refusal. */
        void completed(@Nullable Refusal refusal);

        /**
         * Offers a borrowed message. After false, none is offered until the consumer is resumed.
         */
        boolean deliver(RecordView record, PartitionKey partition, long tag);

        void deliverUnstored(ByteBuf single);

        void flush();

        /** Called when the consumer is gone, and the session must join again. */
        void lost();
    }
}
