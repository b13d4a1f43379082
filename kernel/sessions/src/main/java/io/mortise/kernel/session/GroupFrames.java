// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.ShareStrategy;
import io.netty.buffer.ByteBuf;

import java.util.List;

/**
 * The bodies of the shared subscriptions of lent sessions. The broker node numbers a session's
 * memberships.
 */
final class GroupFrames {
    private GroupFrames() {}

    /** The commands to a membership's consumer. */
    enum GroupCommand {
        /** The value is a tag. */
        ACKNOWLEDGE(0),
        /** The value is a tag. */
        RELEASE(1),
        /** The response follows when the earlier acknowledgements are durable. */
        AWAIT_SETTLED(2),
        CANCEL(3),
        CLOSE(4),
        /** The value is added to the bytes that may be sent. It may be negative. */
        CREDIT(5),
        /** The value is the smallest size that the client refuses. */
        LIMIT_SIZE(6);

        private static final List<GroupCommand> ALL = List.of(values());

        private final int code;

        GroupCommand(int code) {
            this.code = code;
        }

        static GroupCommand of(int code) {
            for (GroupCommand command : ALL) {
                if (command.code == code) {
                    return command;
                }
            }
            throw new IllegalArgumentException("unknown command to a group: " + code);
        }
    }

    /**
     * Joins a group.
     *
     * @param neverRepeats is written only if it is true
     */
    record Join(
            long session,
            int member,
            AddressFilter filter,
            ShareStrategy strategy,
            boolean neverRepeats)
            implements SessionFrame {
        static Join read(ByteBuf in) {
            return new Join(
                    in.readLong(),
                    in.readInt(),
                    SessionWire.getFilter(in),
                    ShareStrategy.valueOf(Wire.getText(in)),
                    in.isReadable() && in.readBoolean());
        }

        @Override
        public Op op() {
            return Op.GROUP_JOIN;
        }

        @Override
        public void write(ByteBuf out) {
            SessionWire.putFilter(out.writeLong(session).writeInt(member), filter);
            Wire.putText(out, strategy.name());
            if (neverRepeats) {
                out.writeBoolean(true);
            }
        }
    }

    /** Joins a group without receiving the session's own messages. */
    record JoinNoLocal(Join join) implements SessionFrame {
        static JoinNoLocal read(ByteBuf in) {
            return new JoinNoLocal(Join.read(in));
        }

        @Override
        public long session() {
            return join.session();
        }

        @Override
        public Op op() {
            return Op.GROUP_JOIN_NO_LOCAL;
        }

        @Override
        public void write(ByteBuf out) {
            join.write(out);
        }
    }

    record Command(long session, int member, GroupCommand command, long value)
            implements SessionFrame {
        static Command read(ByteBuf in) {
            return new Command(
                    in.readLong(), in.readInt(), GroupCommand.of(in.readByte()), in.readLong());
        }

        @Override
        public Op op() {
            return Op.GROUP_COMMAND;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session).writeInt(member).writeByte(command.code).writeLong(value);
        }
    }

    /** Reports that the session is no longer a member, so that an empty group can be deleted. */
    record Left(long session, AddressFilter filter) implements SessionFrame {
        static Left read(ByteBuf in) {
            return new Left(in.readLong(), SessionWire.getFilter(in));
        }

        @Override
        public Op op() {
            return Op.GROUP_LEFT;
        }

        @Override
        public void write(ByteBuf out) {
            SessionWire.putFilter(out.writeLong(session), filter);
        }
    }

    /** A frame from the active node to one membership. */
    sealed interface ToMember extends SessionFrame {
        int member();
    }

    /** A message, which the member must acknowledge or release by its tag. */
    record Offer(long session, int member, long tag, PartitionKey partition, RecordCopy copy)
            implements ToMember {
        static Offer read(ByteBuf in) {
            return new Offer(
                    in.readLong(),
                    in.readInt(),
                    in.readLong(),
                    PartitionKey.read(in),
                    RecordCopy.read(in));
        }

        @Override
        public Op op() {
            return Op.GROUP_DELIVERY;
        }

        @Override
        public void write(ByteBuf out) {
            copy.write(partition.write(out.writeLong(session).writeInt(member).writeLong(tag)));
        }

        @Override
        public int sizeHint() {
            return copy.sizeBytes();
        }
    }

    /** A message that no log stores, as {@code SingleMessage} encodes it. */
    record OfferUnstored(long session, int member, ByteBuf single) implements ToMember {
        static OfferUnstored read(ByteBuf in) {
            return new OfferUnstored(in.readLong(), in.readInt(), in);
        }

        @Override
        public Op op() {
            return Op.GROUP_UNSTORED;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putRest(out.writeLong(session).writeInt(member), single);
        }

        @Override
        public int sizeHint() {
            return single.readableBytes();
        }
    }

    /** Reports that the consumer is gone, and the session must join again. */
    record Lost(long session, int member) implements ToMember {
        static Lost read(ByteBuf in) {
            return new Lost(in.readLong(), in.readInt());
        }

        @Override
        public Op op() {
            return Op.GROUP_CLOSED;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session).writeInt(member);
        }
    }
}
