// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Encodes and decodes remoting frames. A frame consists of its length (4 bytes), the header's
 * serialisation type (1 byte), the header length (3 bytes), the header and the body.
 */
public final class Frames {
    /** The RocketMQ version that responses report, 5.5.0. Clients do not use newer features. */
    public static final int VERSION = 513;

    public static final int MAX_HEADER_BYTES = 1 << 20;

    private static final int JSON = 0;
    private static final int BINARY = 1;
    private static final List<String> LANGUAGES =
            List.of(
                    "JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY", "OTHER", "HTTP",
                    "GO", "PHP", "OMS", "RUST", "NODE_JS");

    private Frames() {}

    /**
     * Decodes a frame.
     *
     * @param frame a complete frame without its length prefix; borrowed
     * @throws MalformedException if the frame is invalid
     */
    public static Command decode(ByteBuf frame) {
        need(frame, Integer.BYTES);
        int serialisation = frame.readUnsignedByte();
        int headerBytes = frame.readUnsignedMedium();
        if (headerBytes > MAX_HEADER_BYTES) {
            throw new MalformedException(
                    "the frame header has "
                            + headerBytes
                            + " bytes; the limit is "
                            + MAX_HEADER_BYTES);
        }
        need(frame, headerBytes);
        ByteBuf header = frame.readSlice(headerBytes);
        return switch (serialisation) {
            case JSON ->
                    json(
                            JsonReader.object(ByteBufUtil.getBytes(header)),
                            ByteBufUtil.getBytes(frame));
            case BINARY -> binary(header, ByteBufUtil.getBytes(frame));
            default ->
                    throw new MalformedException(
                            "the frame header has the unknown serialisation type " + serialisation);
        };
    }

    private static Command json(Fields header, byte[] body) {
        String language = header.text("language", "");
        return new Command(
                header.integer("code"),
                LANGUAGES.contains(language) ? language : "OTHER",
                header.integer("version", 0),
                header.integer("opaque", 0),
                header.integer("flag", 0),
                header.optional("remark"),
                header.object("extFields"),
                body,
                false);
    }

    private static Command binary(ByteBuf header, byte[] body) {
        need(header, 17);
        int code = widened(header.readShort());
        int language = header.readUnsignedByte();
        int version = header.readShort();
        int opaque = header.readInt();
        int flag = header.readInt();
        String remark = string(header, header.readInt());
        need(header, Integer.BYTES);
        int fieldBytes = header.readInt();
        need(header, fieldBytes);
        Fields fields = fields(header.readSlice(fieldBytes));
        return new Command(
                code,
                language < LANGUAGES.size() ? LANGUAGES.get(language) : "OTHER",
                version,
                opaque,
                flag,
                remark.isEmpty() ? null : remark,
                fields,
                body,
                true);
    }

    /**
     * Restores a POP request code (200 050 and above), which clients truncate to the 16 bits of the
     * binary header.
     */
    private static int widened(short code) {
        int whole = code + 3 * (1 << Short.SIZE);
        return whole >= 200_050 && whole < 200_200 ? whole : code;
    }

    private static Fields fields(ByteBuf in) {
        Map<String, String> fields = HashMap.newHashMap(16);
        while (in.isReadable()) {
            need(in, Short.BYTES);
            String name = string(in, in.readShort());
            need(in, Integer.BYTES);
            fields.put(name, string(in, in.readInt()));
        }
        return new Fields(fields);
    }

    private static String string(ByteBuf in, int length) {
        need(in, length);
        return in.readString(length, UTF_8);
    }

    private static void need(ByteBuf in, int bytes) {
        if (bytes < 0 || bytes > in.readableBytes()) {
            throw new MalformedException(
                    "a field of the frame needs "
                            + bytes
                            + " bytes, but the remaining length is "
                            + in.readableBytes());
        }
    }

    /**
     * Writes a frame up to the end of its header. The caller writes the body next.
     *
     * @param fields alternating names and values; null values are omitted
     */
    public static void encode(
            ByteBuf out,
            boolean binary,
            int code,
            int opaque,
            int flag,
            @Nullable String remark,
            int bodyBytes,
            @Nullable Object... fields) {
        int start = out.writerIndex();
        out.writeLong(0);
        if (binary) {
            out.writeShort(code).writeByte(0).writeShort(VERSION).writeInt(opaque).writeInt(flag);
            writeString(out, remark == null ? "" : remark);
            writeBinary(out, fields);
        } else {
            var json = new StringBuilder(256).append("{\"code\":").append(code);
            json.append(",\"language\":\"JAVA\",\"version\":" + VERSION + ",\"opaque\":")
                    .append(opaque)
                    .append(",\"flag\":")
                    .append(flag);
            if (remark != null) {
                JsonWriter.string(json.append(",\"remark\":"), remark);
            }
            writeJson(json, fields);
            out.writeBytes(
                    json.append(",\"serializeTypeCurrentRPC\":\"JSON\"}")
                            .toString()
                            .getBytes(UTF_8));
        }
        int headerBytes = out.writerIndex() - start - Long.BYTES;
        out.setInt(start, Integer.BYTES + headerBytes + bodyBytes);
        out.setInt(start + Integer.BYTES, (binary ? BINARY : JSON) << 24 | headerBytes);
    }

    private static void writeJson(StringBuilder json, @Nullable Object[] fields) {
        String separator = "";
        json.append(",\"extFields\":{");
        for (int i = 0; i < fields.length; i += 2) {
            Object value = fields[i + 1];
            if (value != null) {
                JsonWriter.string(json.append(separator), String.valueOf(fields[i]));
                JsonWriter.string(json.append(':'), value.toString());
                separator = ",";
            }
        }
        json.append('}');
    }

    private static void writeBinary(ByteBuf out, @Nullable Object[] fields) {
        int start = out.writerIndex();
        out.writeInt(0);
        for (int i = 0; i < fields.length; i += 2) {
            Object value = fields[i + 1];
            if (value != null) {
                byte[] name = String.valueOf(fields[i]).getBytes(UTF_8);
                writeString(out.writeShort(name.length).writeBytes(name), value.toString());
            }
        }
        out.setInt(start, out.writerIndex() - start - Integer.BYTES);
    }

    private static void writeString(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length).writeBytes(bytes);
    }
}
