// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jose.JOSEException;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.AuthenticatorProvider;

import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The entry point of the plugin {@code auth-jwt}. */
public final class JwtAuth implements AuthenticatorProvider {
    private static final Set<String> SCHEMES = Set.of("https", "http", "file");

    @Override
    public Authenticator open(AuthenticatorContext context) {
        PluginConfig config = context.config();
        TokenRules rules =
                new TokenRules(
                        config.optional("issuer"),
                        config.optional("audience"),
                        config.text("userClaim"),
                        config.flag("checkUserName"),
                        TimeUnit.SECONDS.toMillis(seconds(config, "clockSkewSeconds", 0, 300)));
        var identity =
                new TokenIdentity(
                        config.optional("tenantClaim"),
                        config.optional("groupsClaim"),
                        context.users());
        return new TokenAuthenticator(keys(context), rules, identity, context.clock());
    }

    private static Keys keys(AuthenticatorContext context) {
        PluginConfig config = context.config();
        String url = config.optional("keys");
        String secret = config.optional("secret");
        long refreshSeconds = seconds(config, "refreshSeconds", 10, 86_400);
        if ((url == null) == (secret == null)) {
            throw refusal(
                    "plugins.auth-jwt needs exactly one of 'keys' and 'secret', but has "
                            + (url == null ? "neither" : "both"));
        }
        if (url == null) {
            return secret(String.valueOf(secret));
        }
        KeysAtUrl keys = new KeysAtUrl(url(url), context.clock());
        keys.open(context.scheduler(), TimeUnit.SECONDS.toNanos(refreshSeconds));
        return keys;
    }

    private static Keys secret(String secret) {
        try {
            List<TokenKey> key = List.of(TokenKey.of(secret.getBytes(StandardCharsets.UTF_8)));
            return token -> TokenKey.anyVerifies(key, token);
        } catch (JOSEException tooShort) {
            throw refusal("plugins.auth-jwt.secret has less than 32 bytes (RFC 7518, 3.2)");
        }
    }

    private static URL url(String text) {
        try {
            URI uri = URI.create(text);
            if (uri.getScheme() != null && SCHEMES.contains(uri.getScheme())) {
                return uri.toURL();
            }
        } catch (IllegalArgumentException | MalformedURLException e) {
            throw refusal("plugins.auth-jwt.keys is not a valid URL: " + e.getMessage());
        }
        throw refusal(
                "plugins.auth-jwt.keys is '"
                        + text
                        + "', but must begin with https:, http: or file:");
    }

    private static long seconds(PluginConfig config, String key, long least, long most) {
        long value = config.integer(key);
        if (value < least || value > most) {
            throw refusal(
                    "plugins.auth-jwt."
                            + key
                            + " is "
                            + value
                            + ", but must be from "
                            + least
                            + " to "
                            + most);
        }
        return value;
    }

    private static RefusedException refusal(String message) {
        return new RefusedException(Reason.INVALID_CONFIG, message);
    }
}
