// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.UserStore;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The user who has set the dead letter exchange or routing key of a queue or policy. Dead letters
 * are checked against its current rights; see {@link DeadLetterRights}.
 *
 * @param host the address from which the user has set it
 * @param needsGrants false if only the user's denials apply to each dead letter
 * @param serial the user's {@link UserStore#serial}
 */
public record RouteAuthor(
        String user, boolean anonymous, String host, boolean needsGrants, long serial) {
    private static final String SERIAL = "serial";

    /**
     * Returns the serial of an author that is stored without one. Only a stored user needs grants.
     */
    static long impliedSerial(boolean needsGrants) {
        return needsGrants ? 0 : UserStore.NOT_STORED;
    }

    Principal in(TenantId tenant) {
        return new Principal(tenant, user, anonymous);
    }

    /** Returns the stored form. Equal authors have the same text. */
    String text() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("user", user);
        fields.put("anonymous", anonymous);
        fields.put("host", host);
        fields.put("needs-grants", needsGrants);
        if (serial != impliedSerial(needsGrants)) {
            fields.put(SERIAL, Long.toString(serial));
        }
        return StoredDefinition.write(FieldTable.of(fields));
    }

    /** Parses the result of {@link #text}. */
    static RouteAuthor of(String text) {
        FieldTable fields = StoredDefinition.read(text);
        boolean needsGrants = StoredDefinition.flag(fields, "needs-grants");
        return new RouteAuthor(
                StoredDefinition.string(fields, "user"),
                StoredDefinition.flag(fields, "anonymous"),
                StoredDefinition.string(fields, "host"),
                needsGrants,
                fields.get(SERIAL) == null
                        ? impliedSerial(needsGrants)
                        : Long.parseLong(StoredDefinition.string(fields, SERIAL)));
    }
}
