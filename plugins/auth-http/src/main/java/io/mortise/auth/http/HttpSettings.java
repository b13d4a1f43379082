// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.http;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;
import io.mortise.spi.plugin.PluginConfig;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;

import javax.net.ssl.SSLContext;

/**
 * The validated settings of the plugin. They hold a secret, so they must not be logged.
 *
 * @param groupsUrl null if groups are not polled
 * @param tls null to trust the JDK's certificate authorities
 * @param tenant the tenant of users for whom the service names none
 */
record HttpSettings(
        URI url,
        @Nullable URI groupsUrl,
        BodyFormat format,
        @Nullable String authorization,
        @Nullable SSLContext tls,
        boolean sendClientDetails,
        TenantId tenant,
        Duration timeout) {
    private static final int MAX_TIMEOUT_SECONDS = 60;

    /**
     * Reads the settings.
     *
     * @throws RefusedException if one is invalid
     */
    static HttpSettings of(PluginConfig config) {
        URI url = url(config, "url");
        if (url == null) {
            throw invalid("url", "is required");
        }
        URI groupsUrl = url(config, "groupsUrl");
        return new HttpSettings(
                url,
                groupsUrl,
                format(config.text("format")),
                authorization(config.optional("authorization")),
                tls(config.optional("caCertificate"), isHttps(url) || isHttps(groupsUrl)),
                config.flag("sendClientDetails"),
                tenant(config.text("tenant")),
                timeout(config.integer("timeoutSeconds")));
    }

    private static @Nullable URI url(PluginConfig config, String key) {
        String text = config.optional(key);
        if (text == null) {
            return null;
        }
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException e) {
            throw invalid(key, "is not a valid URL: " + e.getReason());
        }
        if (!(isHttps(url) || "http".equals(url.getScheme())) || url.getHost() == null) {
            throw invalid(key, "must begin with https:// or http:// and a valid host name");
        } else if (url.getUserInfo() != null) {
            throw invalid(key, "must not contain a user or a password: set 'authorization'");
        }
        return url;
    }

    private static boolean isHttps(@Nullable URI url) {
        return url != null && "https".equals(url.getScheme());
    }

    private static BodyFormat format(String name) {
        return switch (name) {
            case "json" -> BodyFormat.JSON;
            case "form" -> BodyFormat.FORM;
            default -> throw invalid("format", "is '" + name + "', but must be json or form");
        };
    }

    private static @Nullable String authorization(@Nullable String value) {
        if (value != null && !value.chars().allMatch(it -> it >= ' ' && it <= '~')) {
            throw invalid("authorization", "must be one line of printable ASCII characters");
        }
        return value;
    }

    private static @Nullable SSLContext tls(@Nullable String pem, boolean used) {
        if (pem == null) {
            return null;
        } else if (!used) {
            throw invalid("caCertificate", "needs a URL that begins with https://");
        }
        try {
            return TrustedCertificates.context(
                    new Settings(Map.of(TrustedCertificates.SETTING.name(), pem)));
        } catch (RefusedException e) {
            throw invalid("caCertificate", e.refusal().message());
        }
    }

    private static TenantId tenant(String name) {
        try {
            return new TenantId(name);
        } catch (IllegalArgumentException e) {
            throw invalid("tenant", "is invalid: " + e.getMessage());
        }
    }

    private static Duration timeout(long seconds) {
        if (seconds < 1 || seconds > MAX_TIMEOUT_SECONDS) {
            throw invalid(
                    "timeoutSeconds",
                    "is " + seconds + ", but must be from 1 to " + MAX_TIMEOUT_SECONDS);
        }
        return Duration.ofSeconds(seconds);
    }

    private static RefusedException invalid(String key, String fault) {
        return new RefusedException(
                Reason.INVALID_CONFIG, "plugins.auth-http." + key + " " + fault);
    }

    @Override
    public String toString() {
        return "HttpSettings";
    }
}
