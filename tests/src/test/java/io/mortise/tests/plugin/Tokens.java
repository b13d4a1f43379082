// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Base64;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Issues JSON Web Tokens. */
public final class Tokens {
    /** What they are signed with. */
    public static final String SECRET = "thirty-two bytes that nobody guesses";

    private Tokens() {}

    /** A token that is its user's for so long. */
    public static String token(String user, long seconds) throws GeneralSecurityException {
        return token(user, seconds, "");
    }

    /** The same with further claims, which are JSON members that each end with a comma. */
    public static String token(String user, long seconds, String more)
            throws GeneralSecurityException {
        long expiry = System.currentTimeMillis() / 1_000 + seconds;
        String claims = "{" + more + "\"sub\":\"" + user + "\",\"exp\":" + expiry + "}";
        String signed = base64("{\"alg\":\"HS256\"}") + "." + base64(claims);
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(UTF_8), "HmacSHA256"));
        return signed + "." + base64(mac.doFinal(signed.getBytes(UTF_8)));
    }

    private static String base64(String json) {
        return base64(json.getBytes(UTF_8));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
