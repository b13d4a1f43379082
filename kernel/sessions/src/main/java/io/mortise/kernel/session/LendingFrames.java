// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;

/** The bodies with which a session is lent to a broker node, and returned. */
final class LendingFrames {
    private LendingFrames() {}

    /** A {@link SessionRequest} without its event loop. It ends its body. */
    record Connect(
            Principal principal,
            String host,
            String clientId,
            boolean cleanStart,
            long expirySeconds,
            int receiveMaximum,
            @Nullable Will will) {
        /** Copies a request, with another will. */
        static Connect of(SessionRequest it, @Nullable Will will) {
            return new Connect(
                    it.principal(),
                    it.host(),
                    it.clientId(),
                    it.cleanStart(),
                    it.expirySeconds(),
                    it.receiveMaximum(),
                    will);
        }

        SessionRequest on(Executor loop) {
            return new SessionRequest(
                    principal,
                    host,
                    clientId,
                    loop,
                    cleanStart,
                    expirySeconds,
                    receiveMaximum,
                    will);
        }

        static Connect read(ByteBuf in) {
            return new Connect(
                    SessionFields.readPrincipal(in),
                    SessionFields.sharedHost(Wire.getText(in)),
                    Wire.getText(in),
                    in.readBoolean(),
                    in.readLong(),
                    in.readInt(),
                    in.isReadable() ? readWill(in) : null);
        }

        private static Will readWill(ByteBuf in) {
            long delaySeconds = in.readLong();
            return new Will(SessionWire.getMessage(in), delaySeconds);
        }

        void write(ByteBuf out) {
            SessionFields.writePrincipal(out, principal);
            Wire.putText(Wire.putText(out, host), clientId);
            out.writeBoolean(cleanStart).writeLong(expirySeconds).writeInt(receiveMaximum);
            if (will != null) {
                SessionWire.putMessage(out.writeLong(will.delaySeconds()), will.message());
            }
        }
    }

    /** Opens a session once. The node numbers these requests from 1. */
    record NumberedOpen(long number, Connect connect) implements Request {
        static NumberedOpen read(ByteBuf in) {
            return new NumberedOpen(in.readLong(), Connect.read(in));
        }

        @Override
        public Op op() {
            return Op.NUMBERED_OPEN;
        }

        @Override
        public void write(ByteBuf out) {
            connect.write(out.writeLong(number));
        }
    }

    /** The response to an opening. The stored session is null unless it is resumed. */
    record Opened(long session, boolean kept, long incarnation, @Nullable StoredSession stored)
            implements Body {
        static Opened read(ByteBuf in) {
            return new Opened(
                    in.readLong(), in.readBoolean(), in.readLong(), SessionWire.getState(in));
        }

        @Override
        public void write(ByteBuf out) {
            SessionWire.putState(
                    out.writeLong(session).writeBoolean(kept).writeLong(incarnation), stored);
        }
    }

    /**
     * Asks whether the client of a {@link NumberedOpen} still waits, before it takes a session
     * over.
     */
    record ConfirmOpen(long number) implements Request {
        static ConfirmOpen read(ByteBuf in) {
            return new ConfirmOpen(in.readLong());
        }

        @Override
        public Op op() {
            return Op.CONFIRM_OPEN;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(number);
        }
    }

    /** The response to {@link ConfirmOpen}. */
    record OpenConfirmed(boolean wanted) implements Body {
        static OpenConfirmed read(ByteBuf in) {
            return new OpenConfirmed(in.readBoolean());
        }

        @Override
        public void write(ByteBuf out) {
            out.writeBoolean(wanted);
        }
    }

    /** Names a session on a new stream, with its exclusive claims and shared subscriptions. */
    record Adopt(
            long session,
            long incarnation,
            boolean kept,
            List<AddressFilter> claims,
            List<AddressFilter> groups,
            Connect connect)
            implements SessionFrame {
        static Adopt read(ByteBuf in) {
            return new Adopt(
                    in.readLong(),
                    in.readLong(),
                    in.readBoolean(),
                    Wire.getList(in, SessionWire::getFilter),
                    Wire.getList(in, SessionWire::getFilter),
                    Connect.read(in));
        }

        @Override
        public Op op() {
            return Op.ADOPT;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session).writeLong(incarnation).writeBoolean(kept);
            Wire.putList(out, claims, SessionWire::putFilter);
            Wire.putList(out, groups, SessionWire::putFilter);
            connect.write(out);
        }
    }

    /** Asks the broker node to close a session's connection. */
    record EndSession(long session, Refusal reason) implements SessionFrame {
        static EndSession read(ByteBuf in) {
            return new EndSession(in.readLong(), Wire.getRefusal(in));
        }

        @Override
        public Op op() {
            return Op.END;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putRefusal(out.writeLong(session), reason);
        }
    }

    /** Returns a session, all of whose requests are answered. */
    record ReturnSession(long session) implements SessionFrame {
        static ReturnSession read(ByteBuf in) {
            return new ReturnSession(in.readLong());
        }

        @Override
        public Op op() {
            return Op.RETURN;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session);
        }
    }

    /** Asks the broker node for the current state of a session. */
    record Inspect(long session) implements SessionFrame {
        static Inspect read(ByteBuf in) {
            return new Inspect(in.readLong());
        }

        @Override
        public Op op() {
            return Op.INSPECT;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(session);
        }
    }

    /** The response to {@link Inspect}. The state is null unless the session is running. */
    record Inspected(@Nullable StoredSession state) implements Body {
        static Inspected read(ByteBuf in) {
            return new Inspected(SessionWire.getState(in));
        }

        @Override
        public void write(ByteBuf out) {
            SessionWire.putState(out, state);
        }
    }

    /**
     * A message that no log stores, as {@code SingleMessage} encodes it, for all sessions of a
     * tenant.
     */
    record Unstored(TenantId tenant, ByteBuf single) implements Request {
        static Unstored read(ByteBuf in) {
            return new Unstored(SessionWire.getTenant(in), in);
        }

        @Override
        public Op op() {
            return Op.UNSTORED;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putRest(SessionWire.putTenant(out, tenant), single);
        }

        @Override
        public int sizeHint() {
            return single.readableBytes();
        }
    }
}
