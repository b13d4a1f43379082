// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.connector.convert.Conversion;
import io.mortise.kernel.connector.convert.FormatUnavailableException;
import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.connector.convert.RecordConversionException;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** {@code /formats}: decodes the values in a request with the formats that connectors use. */
final class FormatRoutes {
    private static final int MAX_VALUES = 200;
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    private final Formats formats;
    private final RandomGenerator random;
    private final ConnectorRequestLimit requests = new ConnectorRequestLimit();

    private FormatRoutes(Formats formats, RandomGenerator random) {
        this.formats = formats;
        this.random = random;
    }

    /**
     * Adds the route. It needs the right to create connectors because, like a trial run, it
     * evaluates the caller's schema and connects to the caller's registry.
     */
    static void add(AdminRouter router, Formats formats, RandomGenerator random) {
        var routes = new FormatRoutes(formats, random);
        router.route(
                "POST",
                "/formats/{name}/decode",
                new Right(Operation.CREATE, ResourceType.CONNECTOR, "*"),
                call -> routes.requests.run("formats", () -> routes.decode(call)));
    }

    private Object decode(AdminCall call) {
        AdminCall.Body body = call.body("settings", "values");
        List<byte[]> values = values(body);
        UnaryOperator<byte[]> decoder = decoder(call.variable("name"), body.settings("settings"));
        List<Map<String, String>> results = new ArrayList<>();
        long bytes = 0;
        for (byte[] value : values) {
            try {
                byte[] json = decoder.apply(value);
                bytes += json.length;
                if (bytes > MAX_RESPONSE_BYTES) {
                    throw new RefusedException(
                            Reason.TOO_LARGE,
                            "the decoded values exceed " + MAX_RESPONSE_BYTES + " bytes");
                }
                results.add(Map.of("json", new String(json, UTF_8)));
            } catch (RecordConversionException invalid) {
                results.add(Map.of("error", String.valueOf(invalid.getMessage())));
            } catch (FormatUnavailableException outage) {
                throw new RefusedException(Reason.NOT_READY, String.valueOf(outage.getMessage()));
            }
        }
        return Map.of("results", results);
    }

    private UnaryOperator<byte[]> decoder(String format, Map<String, String> settings) {
        List<SettingFault> faults = new ArrayList<>();
        UnaryOperator<byte[]> decoder =
                Conversion.decoder(format, settings, formats, random, faults);
        if (!faults.isEmpty()) {
            throw AdminCall.invalid(
                    faults.getFirst().setting() + ": " + faults.getFirst().message());
        }
        return decoder;
    }

    private static List<byte[]> values(AdminCall.Body body) {
        List<String> texts = body.texts("values");
        if (texts.size() > MAX_VALUES) {
            throw AdminCall.invalid("'values' may have at most " + MAX_VALUES + " items");
        }
        try {
            return texts.stream().map(Base64.getDecoder()::decode).toList();
        } catch (IllegalArgumentException invalid) {
            throw AdminCall.invalid("'values' must be base64: " + invalid.getMessage());
        }
    }
}
