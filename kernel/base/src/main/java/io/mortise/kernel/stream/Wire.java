// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The fields that several kinds of {@link Body} have. */
public final class Wire {
    private Wire() {}

    /** Writes the bytes that end a body, without changing their buffer's indexes. */
    public static ByteBuf putRest(ByteBuf out, ByteBuf bytes) {
        return out.writeBytes(bytes, bytes.readerIndex(), bytes.readableBytes());
    }

    /** Reads the items that end a body, which has no count of them. */
    public static <T extends @Nullable Object> List<T> getRest(
            ByteBuf in, Function<ByteBuf, T> reader) {
        List<T> items = new ArrayList<>();
        while (in.isReadable()) {
            items.add(reader.apply(in));
        }
        return items;
    }

    public static ByteBuf putBytes(ByteBuf out, byte[] bytes) {
        return out.writeInt(bytes.length).writeBytes(bytes);
    }

    public static byte[] getBytes(ByteBuf in) {
        return ByteBufUtil.getBytes(in.readSlice(in.readInt()));
    }

    public static ByteBuf putText(ByteBuf out, String text) {
        return putBytes(out, text.getBytes(UTF_8));
    }

    public static String getText(ByteBuf in) {
        return in.readCharSequence(in.readInt(), UTF_8).toString();
    }

    public static <T> ByteBuf putList(
            ByteBuf out, Collection<T> items, BiConsumer<ByteBuf, T> writer) {
        out.writeInt(items.size());
        items.forEach(it -> writer.accept(out, it));
        return out;
    }

    public static <T> List<T> getList(ByteBuf in, Function<ByteBuf, T> reader) {
        List<T> items = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            items.add(reader.apply(in));
        }
        return items;
    }

    public static ByteBuf putRefusal(ByteBuf out, Refusal refusal) {
        return putText(putText(out, refusal.reason().name()), refusal.message());
    }

    /** Reads a refusal. A reason of a later release becomes {@code INTERNAL_ERROR}. */
    public static Refusal getRefusal(ByteBuf in) {
        String name = getText(in);
        return new Refusal(
                Arrays.stream(Reason.values())
                        .filter(it -> it.name().equals(name))
                        .findFirst()
                        .orElse(Reason.INTERNAL_ERROR),
                getText(in));
    }

    public static ByteBuf putSlice(ByteBuf out, ByteBuf bytes) {
        return putRest(out.writeInt(bytes.readableBytes()), bytes);
    }

    public static ByteBuf getSlice(ByteBuf in) {
        return in.readSlice(in.readInt());
    }

    public static <T> ByteBuf putNullable(
            ByteBuf out, @Nullable T value, BiConsumer<ByteBuf, T> writer) {
        out.writeBoolean(value != null);
        if (value != null) {
            writer.accept(out, value);
        }
        return out;
    }

    public static ByteBuf putPrincipal(ByteBuf out, Principal principal) {
        return putText(putText(out, principal.tenant().name()), principal.name())
                .writeBoolean(principal.anonymous());
    }

    public static Principal getPrincipal(ByteBuf in) {
        return new Principal(new TenantId(getText(in)), getText(in), in.readBoolean());
    }
}
