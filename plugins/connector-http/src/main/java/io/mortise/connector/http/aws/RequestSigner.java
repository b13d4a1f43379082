// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.aws;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Settings;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs POST requests to the path {@code /} with AWS Signature Version 4. Immutable. */
final class RequestSigner {
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final String HMAC = "HmacSHA256";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final Settings settings;
    private final String service;
    private final String host;

    RequestSigner(Settings settings, String service, String host) {
        this.settings = settings;
        this.service = service;
        this.host = host;
    }

    /**
     * Returns the headers to send.
     *
     * @param given headers with lowercase names, which the result includes
     */
    Map<String, String> sign(Map<String, String> given, byte[] body, Instant now)
            throws GeneralSecurityException {
        String time = TIME.format(now);
        Map<String, String> headers = new TreeMap<>(given);
        headers.put("host", host);
        headers.put("x-amz-date", time);
        if (settings.has(AwsSettings.TOKEN)) {
            headers.put("x-amz-security-token", settings.text(AwsSettings.TOKEN));
        }
        String names = String.join(";", headers.keySet());
        var request = new StringBuilder("POST\n/\n\n");
        headers.forEach((name, value) -> request.append(name + ":" + value + "\n"));
        request.append("\n" + names + "\n" + sha256(body));

        String scope =
                String.join(
                        "/",
                        time.substring(0, time.indexOf('T')),
                        settings.text(AwsSettings.REGION),
                        service,
                        "aws4_request");
        byte[] key = ("AWS4" + settings.text(AwsSettings.SECRET)).getBytes(UTF_8);
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        String signed =
                String.join(
                        "\n", ALGORITHM, time, scope, sha256(request.toString().getBytes(UTF_8)));
        headers.put(
                "authorization",
                "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                        .formatted(
                                ALGORITHM,
                                settings.text(AwsSettings.KEY_ID),
                                scope,
                                names,
                                HexFormat.of().formatHex(hmac(key, signed))));
        headers.remove("host"); // the HTTP client sets it
        return headers;
    }

    private static String sha256(byte[] bytes) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance(HMAC);
        mac.init(new SecretKeySpec(key, HMAC));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
