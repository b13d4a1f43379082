// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.client;

import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.protocol.ConnectedClient.Activity;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/** The bodies with which the active node administers the clients of a broker node. */
final class ClientFrames {
    private ClientFrames() {}

    /** One connection of a broker node. */
    record Row(
            String id,
            String name,
            String plugin,
            String listener,
            String address,
            @Nullable Principal principal,
            boolean encrypted,
            long sinceMillis) {
        static Row read(ByteBuf in) {
            return new Row(
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    getPrincipal(in),
                    in.readBoolean(),
                    in.readLong());
        }

        void write(ByteBuf out) {
            List.of(id, name, plugin, listener, address).forEach(it -> Wire.putText(out, it));
            putPrincipal(out, principal).writeBoolean(encrypted).writeLong(sinceMillis);
        }
    }

    /** The response to {@link Signal#CLIENTS}. */
    record ClientList(List<Row> rows) implements Body {
        static ClientList read(ByteBuf in) {
            return new ClientList(Wire.getRest(in, Row::read));
        }

        @Override
        public void write(ByteBuf out) {
            rows.forEach(it -> it.write(out));
        }
    }

    /** Asks for the activity of a connection. */
    record DescribeClient(String id) implements Request {
        static DescribeClient read(ByteBuf in) {
            return new DescribeClient(Wire.getText(in));
        }

        @Override
        public Op op() {
            return Op.CLIENT_ACTIVITY;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putText(out, id);
        }
    }

    /**
     * The response to {@link DescribeClient}. The activity is null if the connection has closed.
     */
    record ClientActivity(@Nullable Activity activity) implements Body {
        static ClientActivity read(ByteBuf in) {
            return new ClientActivity(in.isReadable() ? NodeJson.decode(in, Activity.class) : null);
        }

        @Override
        public void write(ByteBuf out) {
            if (activity != null) {
                out.writeBytes(NodeJson.encode(activity));
            }
        }
    }

    /** Closes a connection. */
    record CloseClient(String id, String reason) implements Request {
        static CloseClient read(ByteBuf in) {
            return new CloseClient(Wire.getText(in), Wire.getText(in));
        }

        @Override
        public Op op() {
            return Op.CLIENT_CLOSE;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putText(Wire.putText(out, id), reason);
        }
    }

    record Selector(String tenant, @Nullable String clientId, @Nullable String filter) {}

    /** Tells a broker node whether to report events, and which packets to trace. */
    record Wanted(boolean events, List<Selector> traces) implements Request {
        static Wanted read(ByteBuf in) {
            return NodeJson.decode(in, Wanted.class);
        }

        @Override
        public Op op() {
            return Op.TRACES;
        }

        @Override
        public void write(ByteBuf out) {
            out.writeBytes(NodeJson.encode(this));
        }
    }

    record Event(String kind, Map<String, Object> details) {}

    /** An event of a client. */
    record ReportEvent(ClientSupervision.Client client, Event event) implements Request {
        static ReportEvent read(ByteBuf in) {
            return new ReportEvent(getClient(in), NodeJson.decode(in, Event.class));
        }

        @Override
        public Op op() {
            return Op.CLIENT_EVENT;
        }

        @Override
        public void write(ByteBuf out) {
            putClient(out, client).writeBytes(NodeJson.encode(event));
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    record Packet(
            boolean inbound,
            String type,
            @Nullable String topic,
            List<String> filters,
            byte @Nullable [] beginning,
            int payloadBytes,
            Map<String, Object> fields) {}

    /** A packet that a trace selects. */
    record ReportPacket(ClientSupervision.Client client, Packet packet) implements Request {
        static ReportPacket read(ByteBuf in) {
            return new ReportPacket(getClient(in), NodeJson.decode(in, Packet.class));
        }

        @Override
        public Op op() {
            return Op.TRACED_PACKET;
        }

        @Override
        public void write(ByteBuf out) {
            putClient(out, client).writeBytes(NodeJson.encode(packet));
        }
    }

    private static ByteBuf putClient(ByteBuf out, ClientSupervision.Client client) {
        putPrincipal(Wire.putText(out, client.clientId()), client.principal());
        return Wire.putText(out, NetUtil.toAddressString(client.remote().getAddress()))
                .writeShort(client.remote().getPort());
    }

    private static ClientSupervision.Client getClient(ByteBuf in) {
        return new ClientSupervision.Client(
                Wire.getText(in),
                getPrincipal(in),
                new InetSocketAddress(
                        InetAddress.ofLiteral(Wire.getText(in)), in.readUnsignedShort()));
    }

    private static ByteBuf putPrincipal(ByteBuf out, @Nullable Principal principal) {
        return Wire.putNullable(out, principal, Wire::putPrincipal);
    }

    private static @Nullable Principal getPrincipal(ByteBuf in) {
        return in.readBoolean() ? Wire.getPrincipal(in) : null;
    }
}
