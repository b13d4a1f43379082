// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.GroupProgress;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The bodies with which a broker node reads retained messages and position tables. */
final class LookupFrames {
    private LookupFrames() {}

    /** Searches for retained messages. {@code from} is null for the first page. */
    record FindRetained(TenantId tenant, AddressFilter filter, @Nullable String from)
            implements Request {
        static FindRetained read(ByteBuf in) {
            return new FindRetained(
                    SessionWire.getTenant(in), SessionWire.getFilter(in), getLastText(in));
        }

        @Override
        public Op op() {
            return Op.RETAINED_PAGE;
        }

        @Override
        public void write(ByteBuf out) {
            putLastText(SessionWire.putFilter(SessionWire.putTenant(out, tenant), filter), from);
        }
    }

    /** A retained message of a page. Its bytes are null if they must be loaded. */
    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Found(RetainedMessage entry, byte @Nullable [] bytes) {}

    /** The response to {@link FindRetained}; see {@link RetainedIndex.Page}. */
    record RetainedPage(long sequence, List<Found> found, @Nullable String next) implements Body {
        static RetainedPage read(ByteBuf in) {
            return new RetainedPage(
                    in.readLong(),
                    Wire.getList(
                            in,
                            _ ->
                                    new Found(
                                            RetainedMessage.readEntry(in),
                                            SessionFields.readBlob(in))),
                    getLastText(in));
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(
                    out.writeLong(sequence),
                    found,
                    (_, it) -> {
                        it.entry.writeEntry(out);
                        SessionFields.writeBlob(out, it.bytes);
                    });
            putLastText(out, next);
        }
    }

    /** Asks for the bytes of retained messages. */
    record LoadRetained(List<RetainedMessage> entries) implements Request {
        static LoadRetained read(ByteBuf in) {
            return new LoadRetained(Wire.getList(in, RetainedMessage::readEntry));
        }

        @Override
        public Op op() {
            return Op.RETAINED_LOAD;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(out, entries, (_, it) -> it.writeEntry(out));
        }
    }

    /**
     * The response to {@link LoadRetained}, for its first entries. Null stands for a replaced
     * message.
     */
    record LoadedRetained(List<byte @Nullable []> messages) implements Body {
        static LoadedRetained read(ByteBuf in) {
            return new LoadedRetained(Wire.<byte @Nullable []>getRest(in, SessionFields::readBlob));
        }

        @Override
        public void write(ByteBuf out) {
            messages.forEach(it -> SessionFields.writeBlob(out, it));
        }
    }

    /** Asks for a position table. */
    record LoadTable(TenantId tenant, long id) implements Request {
        static LoadTable read(ByteBuf in) {
            return new LoadTable(SessionWire.getTenant(in), in.readLong());
        }

        @Override
        public Op op() {
            return Op.TABLE;
        }

        @Override
        public void write(ByteBuf out) {
            SessionWire.putTenant(out, tenant).writeLong(id);
        }
    }

    /**
     * Asks for the newest position table, unless the node has it.
     *
     * @param stored the positions that sessions have stored because the known table is outdated, or
     *     -1
     */
    record FindNewestTable(TenantId tenant, long knownId, int stored) implements Request {
        static FindNewestTable read(ByteBuf in) {
            return new FindNewestTable(SessionWire.getTenant(in), in.readLong(), in.readInt());
        }

        @Override
        public Op op() {
            return Op.NEWEST_TABLE;
        }

        @Override
        public void write(ByteBuf out) {
            SessionWire.putTenant(out, tenant).writeLong(knownId).writeInt(stored);
        }
    }

    /** The response to both requests for a table. It is null if the known one is the newest. */
    record Table(@Nullable PositionTable table) implements Body {
        static Table read(ByteBuf in) {
            return new Table(in.isReadable() ? PositionTable.decode(in.readLong(), in) : null);
        }

        @Override
        public void write(ByteBuf out) {
            if (table != null) {
                out.writeLong(table.id()).writeBytes(table.encode());
            }
        }
    }

    private static void putLastText(ByteBuf out, @Nullable String text) {
        if (text != null) {
            Wire.putText(out, text);
        }
    }

    private static @Nullable String getLastText(ByteBuf in) {
        return in.isReadable() ? Wire.getText(in) : null;
    }

    /** Asks for the counts of a shared subscription. */
    record FindGroupProgress(TenantId tenant, AddressFilter filter) implements Request {
        static FindGroupProgress read(ByteBuf in) {
            return new FindGroupProgress(
                    SessionWire.getTenant(in), new AddressFilter(Wire.getText(in)));
        }

        @Override
        public Op op() {
            return Op.GROUP_PROGRESS;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putText(SessionWire.putTenant(out, tenant), filter.text());
        }
    }

    /** The response to {@link FindGroupProgress}. */
    record FoundProgress(GroupProgress progress) implements Body {
        static FoundProgress read(ByteBuf in) {
            return new FoundProgress(new GroupProgress(in.readLong(), in.readLong()));
        }

        @Override
        public void write(ByteBuf out) {
            out.writeLong(progress.arrived()).writeLong(progress.finished());
        }
    }
}
