// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.link.Wire;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.Sessions.Will;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Executor;

/** The values that broker nodes and the active node exchange about sessions. */
final class SessionWire {
    // The flags of a publish.
    static final int NAMES_ORIGIN = 1;
    static final int AUTHORIZED = 2;

    /** A broker node's command to a shared subscription's consumer. Encoded as its ordinal. */
    enum GroupCommand {
        ACKNOWLEDGE,
        RELEASE,
        AWAIT_SETTLED,
        CANCEL,
        CLOSE,
        CREDIT,
        LIMIT_SIZE
    }

    private static final GroupCommand[] COMMANDS = GroupCommand.values();
    private static final SessionEvents STATES = new SessionEvents(new GroupMembers());

    private SessionWire() {}

    @SuppressWarnings("EnumOrdinal")
    static ByteBuf putCommand(ByteBuf out, GroupCommand command) {
        return out.writeByte(command.ordinal());
    }

    static GroupCommand getCommand(ByteBuf in) {
        return COMMANDS[in.readByte()];
    }

    /** Writes a session, which must end the body. */
    static ByteBuf putState(ByteBuf out, StoredSession session) {
        STATES.encode("", session, out);
        return out;
    }

    static StoredSession getState(ByteBuf in) {
        return STATES.decode("", in);
    }

    static ByteBuf putFilter(ByteBuf out, AddressFilter filter) {
        return Wire.putText(out, filter.text());
    }

    static AddressFilter getFilter(ByteBuf in) {
        return new AddressFilter(Wire.getText(in));
    }

    static ByteBuf tenant(TenantId tenant) {
        return Wire.putText(Wire.body(), tenant.name());
    }

    static TenantId getTenant(ByteBuf in) {
        return new TenantId(Wire.getText(in));
    }

    /** Writes a message, which must end the body, and releases its payload. */
    static ByteBuf putMessage(ByteBuf out, Message message) {
        Wire.putBytes(out, message.address().bytes());
        Wire.putList(
                out,
                message.headers(),
                (to, it) -> Wire.putBytes(Wire.putText(to, it.name()), it.value()));
        out.writeByte(message.qos())
                .writeBoolean(message.retained())
                .writeLong(message.expirySeconds());
        ByteBuf payload = message.payload();
        out.writeBytes(payload, payload.readerIndex(), payload.readableBytes());
        payload.release();
        return out;
    }

    /** Reads a message, whose payload is the rest of the body. */
    static Message getMessage(ByteBuf in) {
        Address address = Address.of(Wire.getBytes(in));
        List<Header> headers =
                Wire.getList(in, from -> new Header(Wire.getText(from), Wire.getBytes(from)));
        return new Message(address, in, headers, in.readByte(), in.readBoolean(), in.readLong());
    }

    /** Writes a request with another will, which must end the body. */
    static ByteBuf putRequest(ByteBuf out, SessionRequest request, @Nullable Will will) {
        SessionFields.writePrincipal(out, request.principal());
        Wire.putText(Wire.putText(out, request.host()), request.clientId());
        out.writeBoolean(request.cleanStart())
                .writeLong(request.expirySeconds())
                .writeInt(request.receiveMaximum());
        return will == null ? out : putMessage(out.writeLong(will.delaySeconds()), will.message());
    }

    static SessionRequest getRequest(ByteBuf in, Executor loop) {
        return new SessionRequest(
                SessionFields.readPrincipal(in),
                Wire.getText(in),
                Wire.getText(in),
                loop,
                in.readBoolean(),
                in.readLong(),
                in.readInt(),
                in.isReadable() ? getWill(in) : null);
    }

    private static Will getWill(ByteBuf in) {
        long delaySeconds = in.readLong();
        return new Will(getMessage(in), delaySeconds);
    }

    /** Returns a size by which both nodes compare the messages of a shared subscription. */
    static long sizeOf(RecordView record) {
        long bytes = (long) record.payloadBytes() + record.address().bytes().length;
        for (Header header : record.headers()) {
            bytes += Integer.BYTES + header.name().length() + header.value().length;
        }
        return bytes;
    }

    /** Reads a text that may end the body. */
    static @Nullable String getTextIfAny(ByteBuf in) {
        return in.isReadable() ? Wire.getText(in) : null;
    }
}
