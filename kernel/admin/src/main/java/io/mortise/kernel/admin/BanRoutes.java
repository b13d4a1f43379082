// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.client.Ban;
import io.mortise.kernel.client.BanList;
import io.mortise.kernel.config.ClientsConfig.Flapping;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** {@code /bans}: lists, adds and removes bans of MQTT clients. */
public final class BanRoutes {
    private final BanList bans;
    private final Flapping flapping;
    private final Clock clock;

    private BanRoutes(BanList bans, Flapping flapping, Clock clock) {
        this.bans = bans;
        this.flapping = flapping;
        this.clock = clock;
    }

    /** Adds the routes. */
    public static void add(AdminRouter router, BanList bans, Flapping flapping, Clock clock) {
        var routes = new BanRoutes(bans, flapping, clock);
        router.route("GET", "/bans", Right.toBroker(Operation.DESCRIBE), routes::list);
        router.route("PUT", "/bans/{type}/{name}", Right.toSuperviseClients(), routes::put);
        router.route("DELETE", "/bans/{type}/{name}", Right.toSuperviseClients(), routes::remove);
    }

    private Object list(AdminCall call) {
        Page<Ban> page = Page.of(call);
        TenantId tenant = call.tenant();
        for (Ban ban : bans.activeIn(tenant)) {
            Ban.Target target = ban.target();
            if (page.matches(target.value()) || page.matches(ban.reason())) {
                page.offer(text(target.type()) + "/" + target.value(), ban);
            }
        }
        Map<String, Object> answer = page.answer("bans", BanRoutes::row);
        answer.put("flapping", flapping);
        return answer;
    }

    private Object put(AdminCall call) {
        Ban.Target target = target(call);
        AdminCall.Body body = call.optionalBody("reason", "seconds");
        String reason = Objects.requireNonNullElse(body.optional("reason"), "");
        if (Math.max(reason.length(), target.value().length()) > Ban.MAX_TEXT_LENGTH) {
            throw AdminCall.invalid(
                    "the name and the reason of a ban may have "
                            + Ban.MAX_TEXT_LENGTH
                            + " characters each");
        }
        int seconds = body.integer("seconds", 0);
        if (body.has("seconds") && seconds < 1) {
            throw AdminCall.invalid("'seconds' must be at least 1; omit it for a permanent ban");
        }
        long now = clock.wallMillis();
        String by = call.rights().caller().principal().name();
        var ban =
                new Ban(target, reason, by, now, seconds == 0 ? Ban.NEVER : now + seconds * 1_000L);
        bans.put(ban).toCompletableFuture().join();
        return row(ban);
    }

    private @Nullable Object remove(AdminCall call) {
        Ban.Target target = target(call);
        if (!bans.remove(target).toCompletableFuture().join()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "there is no ban of %s '%s'".formatted(text(target.type()), target.value()));
        }
        return null;
    }

    private static Ban.Target target(AdminCall call) {
        call.query();
        Ban.Type type =
                switch (call.variable("type")) {
                    case "client" -> Ban.Type.CLIENT;
                    case "user" -> Ban.Type.USER;
                    case "address" -> Ban.Type.ADDRESS;
                    default ->
                            throw AdminCall.invalid(
                                    "the type of a ban must be client, user or address");
                };
        try {
            return new Ban.Target(call.tenant(), type, call.variable("name"));
        } catch (IllegalArgumentException invalid) {
            throw AdminCall.invalid(String.valueOf(invalid.getMessage()));
        }
    }

    private static String text(Ban.Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, @Nullable Object> row(Ban ban) {
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("type", text(ban.target().type()));
        row.put("name", ban.target().value());
        row.put("reason", ban.reason());
        row.put("by", ban.by().isEmpty() ? null : ban.by());
        row.put("created", ban.createdMillis());
        row.put("expires", ban.expiresMillis() == Ban.NEVER ? null : ban.expiresMillis());
        return row;
    }
}
