// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The fields that several bodies about sessions have. */
final class SessionWire {

    private static final SessionEvents STATES = new SessionEvents(new GroupMembers());

    private SessionWire() {}

    /** Writes a session, which must end the body, or nothing for null. */
    static void putState(ByteBuf out, @Nullable StoredSession session) {
        if (session != null) {
            STATES.encode("", session, out);
        }
    }

    static @Nullable StoredSession getState(ByteBuf in) {
        return in.isReadable() ? STATES.decode("", in) : null;
    }

    static ByteBuf putFilter(ByteBuf out, AddressFilter filter) {
        return Wire.putText(out, filter.text());
    }

    static AddressFilter getFilter(ByteBuf in) {
        return new AddressFilter(Wire.getText(in));
    }

    static ByteBuf putTenant(ByteBuf out, TenantId tenant) {
        return Wire.putText(out, tenant.name());
    }

    static TenantId getTenant(ByteBuf in) {
        return new TenantId(Wire.getText(in));
    }

    /** Writes a message, which must end the body. */
    static void putMessage(ByteBuf out, Message message) {
        Wire.putBytes(out, message.address().bytes());
        Wire.putList(
                out,
                message.headers(),
                (to, it) -> Wire.putBytes(Wire.putText(to, it.name()), it.value()));
        out.writeByte(message.qos())
                .writeBoolean(message.retained())
                .writeLong(message.expirySeconds());
        Wire.putRest(out, message.payload());
    }

    /** Reads a message, whose payload is the rest of the body. */
    static Message getMessage(ByteBuf in) {
        Address address = Address.of(Wire.getBytes(in));
        List<Header> headers =
                Wire.getList(in, from -> new Header(Wire.getText(from), Wire.getBytes(from)));
        return new Message(address, in, headers, in.readByte(), in.readBoolean(), in.readLong());
    }

    /** Returns a size by which both nodes compare the messages of a shared subscription. */
    static long sizeOf(RecordView record) {
        long bytes = (long) record.payloadBytes() + record.address().bytes().length;
        for (Header header : record.headers()) {
            bytes += Integer.BYTES + header.name().length() + header.value().length;
        }
        return bytes;
    }
}
