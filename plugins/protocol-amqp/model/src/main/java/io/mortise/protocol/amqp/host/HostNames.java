// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.TenantId;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Converts between virtual host names and tenant names. The virtual host {@code /} is the default
 * tenant; other tenants are named after their virtual host. Bytes that are invalid in a tenant name
 * are escaped as {@code _} and two hex digits.
 */
final class HostNames {
    private static final String DEFAULT = "/";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private HostNames() {}

    static String of(TenantId tenant) {
        if (tenant.equals(TenantId.DEFAULT)) {
            return DEFAULT;
        } else if (tenant.name().indexOf('_') < 0) {
            return tenant.name();
        }
        byte[] in = tenant.name().getBytes(StandardCharsets.US_ASCII);
        ByteArrayOutputStream out = new ByteArrayOutputStream(in.length);
        for (int i = 0; i < in.length; i++) {
            if (isEscape(in, i)) {
                out.write(
                        HexFormat.fromHexDigit(in[i + 1]) << 4 | HexFormat.fromHexDigit(in[i + 2]));
                i += 2;
            } else {
                out.write(in[i]);
            }
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    /**
     * Returns the tenant of a virtual host name.
     *
     * @throws IllegalArgumentException if the name is empty or too long
     */
    static TenantId tenant(String name) {
        if (name.equals(DEFAULT)) {
            return TenantId.DEFAULT;
        }
        byte[] in = name.getBytes(StandardCharsets.UTF_8);
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < in.length; i++) {
            char c = (char) (in[i] & 0xFF);
            boolean plain =
                    c >= 'a' && c <= 'z'
                            || c >= 'A' && c <= 'Z'
                            || c >= '0' && c <= '9'
                            || c == '.'
                            || c == '-'
                            || c == '_' && !isEscape(in, i);
            boolean taken = i == 0 && name.equals(TenantId.DEFAULT.name());
            if (plain && !taken) {
                out.append(c);
            } else {
                out.append('_').append(HEX.toHexDigits(in[i]));
            }
        }
        return new TenantId(out.toString());
    }

    private static boolean isEscape(byte[] in, int at) {
        return in[at] == '_' && at + 2 < in.length && isDigit(in[at + 1]) && isDigit(in[at + 2]);
    }

    private static boolean isDigit(byte digit) {
        return digit >= '0' && digit <= '9' || digit >= 'A' && digit <= 'F';
    }
}
