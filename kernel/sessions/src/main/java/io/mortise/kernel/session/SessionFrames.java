// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The bodies with which a broker node publishes and stores for one of its sessions. */
final class SessionFrames {
    private SessionFrames() {}

    /** A request that stores something, and that one active node must therefore apply only once. */
    sealed interface Change extends SessionFrame {}

    /**
     * Publishes a message.
     *
     * @param namesOrigin true if the record must have the client's id
     * @param authorized true to skip the rules for topics
     * @param identifier the packet identifier at QoS 2, and otherwise 0
     */
    record Publish(
            long session, boolean namesOrigin, boolean authorized, int identifier, Message message)
            implements Change {
        private static final int NAMES_ORIGIN = 1;
        private static final int AUTHORIZED = 2;

        static Publish read(ByteBuf in) {
            long session = in.readLong();
            int flags = in.readByte();
            return new Publish(
                    session,
                    (flags & NAMES_ORIGIN) != 0,
                    (flags & AUTHORIZED) != 0,
                    in.readUnsignedShort(),
                    SessionWire.getMessage(in));
        }

        @Override
        public Op op() {
            return Op.PUBLISH;
        }

        @Override
        public void write(ByteBuf out) {
            int flags = (namesOrigin ? NAMES_ORIGIN : 0) | (authorized ? AUTHORIZED : 0);
            SessionWire.putMessage(
                    out.writeLong(session).writeByte(flags).writeShort(identifier), message);
        }

        @Override
        public int sizeHint() {
            return message.address().bytes().length + message.payload().readableBytes();
        }
    }

    /**
     * Publishes several messages in their order. The response is empty if none was refused, and
     * otherwise {@link Outcomes}.
     */
    record PublishRun(List<Publish> publishes) implements Change {
        /** Allows for the fields around a message. */
        private static final int PUBLISH_BYTES = 40;

        static PublishRun read(ByteBuf in) {
            // Each message owns a reference to the body, of which its payload is a slice.
            return new PublishRun(Wire.getRest(in, _ -> Publish.read(Wire.getSlice(in).retain())));
        }

        @Override
        public Op op() {
            return Op.PUBLISH_RUN;
        }

        @Override
        public void write(ByteBuf out) {
            for (Publish publish : publishes) {
                int start = out.writeInt(0).writerIndex();
                publish.write(out);
                out.setInt(start - Integer.BYTES, out.writerIndex() - start);
            }
        }

        @Override
        public int sizeHint() {
            return publishes.stream().mapToInt(it -> PUBLISH_BYTES + it.sizeHint()).sum();
        }

        @Override
        public long session() {
            return publishes.getFirst().session();
        }
    }

    /** Releases the identifier of a publish of QoS 2. */
    record Release(long session, int identifier) implements Change {
        static Release read(ByteBuf in) {
            return new Release(in.readLong(), in.readUnsignedShort());
        }

        @Override
        public Op op() {
            return Op.RELEASE_ID;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session).writeShort(identifier);
        }
    }

    /** The response to {@link Release}. */
    record Released(boolean known) implements Body {
        static Released read(ByteBuf in) {
            return new Released(in.readBoolean());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeBoolean(known);
        }
    }

    /** Appends one of the {@link SessionEvents}. */
    record Event(long session, ByteBuf event) implements Change {
        static Event read(ByteBuf in) {
            return new Event(in.readLong(), in);
        }

        @Override
        public Op op() {
            return Op.EVENT;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putRest(out.writeLong(session), event);
        }

        @Override
        public int sizeHint() {
            return event.readableBytes();
        }
    }

    /**
     * A change that is applied only if the active node has not seen its number. The response is
     * that of the change.
     *
     * @param number rises with each change of the session
     * @param answeredBelow the broker node has the responses to all lower numbers
     */
    record Numbered(long number, long answeredBelow, Change change) implements SessionFrame {
        static Numbered read(ByteBuf in) {
            long number = in.readLong();
            long answeredBelow = number - in.readInt();
            Op op = Op.of(in.readUnsignedByte());
            Change change =
                    switch (op) {
                        case PUBLISH -> Publish.read(in);
                        case PUBLISH_RUN -> PublishRun.read(in);
                        case RELEASE_ID -> Release.read(in);
                        case EVENT -> Event.read(in);
                        default -> throw new IllegalArgumentException(op + " has no number");
                    };
            return new Numbered(number, answeredBelow, change);
        }

        @Override
        public Op op() {
            return Op.NUMBERED;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(number).writeInt(Math.toIntExact(number - answeredBelow));
            change.write(out.writeByte(change.op().code()));
        }

        @Override
        public int sizeHint() {
            return change.sizeHint();
        }

        @Override
        public long session() {
            return change.session();
        }
    }

    /** Tells the active node that an idle session has the responses to all lower numbers. */
    record Answered(long session, long answeredBelow) implements SessionFrame {
        static Answered read(ByteBuf in) {
            return new Answered(in.readLong(), in.readLong());
        }

        @Override
        public Op op() {
            return Op.ANSWERED;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session).writeLong(answeredBelow);
        }
    }

    /**
     * Precedes a change of subscriptions, and claims its exclusive filters. The response follows
     * the offsets of the session's earlier publishes.
     */
    record Barrier(long session, List<AddressFilter> claims) implements SessionFrame {
        static Barrier read(ByteBuf in) {
            return new Barrier(in.readLong(), Wire.getList(in, SessionWire::getFilter));
        }

        @Override
        public Op op() {
            return Op.BARRIER;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(out.writeLong(session), claims, SessionWire::putFilter);
        }
    }

    /**
     * For each claim of a {@link Barrier} or message of a {@link PublishRun}, a refusal or null.
     */
    record Outcomes(List<@Nullable Refusal> refusals) implements Body {
        static Outcomes read(ByteBuf in) {
            return new Outcomes(
                    Wire.<@Nullable Refusal>getRest(
                            in, _ -> in.readBoolean() ? null : Wire.getRefusal(in)));
        }

        @Override
        public void write(ByteBuf out) {
            for (Refusal refusal : refusals) {
                out.writeBoolean(refusal == null);
                if (refusal != null) {
                    Wire.putRefusal(out, refusal);
                }
            }
        }
    }

    /** Gives up an exclusive claim. */
    record Unclaim(long session, AddressFilter filter) implements SessionFrame {
        static Unclaim read(ByteBuf in) {
            return new Unclaim(in.readLong(), SessionWire.getFilter(in));
        }

        @Override
        public Op op() {
            return Op.UNCLAIM;
        }

        @Override
        public void write(ByteBuf out) {
            SessionWire.putFilter(out.writeLong(session), filter);
        }
    }

    /** Reports a stored position that {@link UnsettledPositions} must resolve. */
    record Unsettled(long session, PartitionKey partition) implements SessionFrame {
        static Unsettled read(ByteBuf in) {
            return new Unsettled(in.readLong(), PartitionKey.read(in));
        }

        @Override
        public Op op() {
            return Op.UNSETTLED;
        }

        @Override
        public void write(ByteBuf out) {
            partition.write(out.writeLong(session));
        }
    }

    /** Reports the numbers of subscriptions. */
    record Count(long session, int notShared, int shared) implements SessionFrame {
        static Count read(ByteBuf in) {
            return new Count(in.readLong(), in.readInt(), in.readInt());
        }

        @Override
        public Op op() {
            return Op.COUNT;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session).writeInt(notShared).writeInt(shared);
        }
    }

    /** Removes the will of a connection that has ended normally. */
    record DiscardWill(long session) implements SessionFrame {
        static DiscardWill read(ByteBuf in) {
            return new DiscardWill(in.readLong());
        }

        @Override
        public Op op() {
            return Op.DISCARD_WILL;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session);
        }
    }
}
