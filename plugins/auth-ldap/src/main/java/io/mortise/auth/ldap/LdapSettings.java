// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.unboundid.ldap.sdk.Attribute;
import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.LDAPException;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TrustedCertificates;
import io.mortise.spi.plugin.PluginConfig;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLSocketFactory;

/**
 * Validates the plugin's settings and creates its parts from them. Each method throws a {@link
 * RefusedException} that names the invalid setting.
 */
final class LdapSettings {
    private static final int MAX_SERVERS = 8;
    private static final int MAX_TIMEOUT_SECONDS = 60;

    /** The names that Active Directory accepts beside a DN: NAME@DOMAIN and DOMAIN\NAME. */
    private static final Pattern LOGON_NAME =
            Pattern.compile("[^@\\\\=,]+@[^@\\\\=,\\s]+|[^@\\\\=,\\s]+\\\\[^\\\\=,]+");

    private final PluginConfig config;

    LdapSettings(PluginConfig config) {
        this.config = config;
    }

    List<Server> servers() {
        String list = config.optional("servers");
        if (list == null) {
            throw invalid("servers", "is required");
        }
        List<URI> urls = Stream.of(list.strip().split("[\\s,]+")).map(LdapSettings::url).toList();
        if (urls.isEmpty() || urls.size() > MAX_SERVERS) {
            throw invalid("servers", "must have 1 to " + MAX_SERVERS + " URLs");
        }
        boolean encrypted = config.flag("startTls") || urls.stream().anyMatch(Server::isLdaps);
        int timeoutMillis = timeoutMillis();
        var tls = new VerifyingSocketFactory(trustingFactory(encrypted), timeoutMillis);
        return urls.stream()
                .map(url -> new Server(url, config.flag("startTls"), tls, timeoutMillis))
                .toList();
    }

    private static URI url(String text) {
        try {
            URI url = new URI(text.replaceFirst("/$", ""));
            if ((Server.isLdaps(url) || "ldap".equals(url.getScheme()))
                    && url.getHost() != null
                    && url.getPort() != 0
                    && url.getPort() <= 65_535
                    && url.getUserInfo() == null
                    && url.getPath().isEmpty()
                    && url.getQuery() == null) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw invalid("servers", "has an invalid URL: " + e.getReason());
        }
        throw invalid("servers", "must have only URLs like ldaps://HOST or ldap://HOST:PORT");
    }

    private SSLSocketFactory trustingFactory(boolean encrypted) {
        String pem = config.optional("caCertificate");
        if (pem == null) {
            return (SSLSocketFactory) SSLSocketFactory.getDefault();
        } else if (!encrypted) {
            throw invalid("caCertificate", "needs 'startTls' or a URL that begins with ldaps://");
        }
        try {
            var trusted = new Settings(Map.of(TrustedCertificates.SETTING.name(), pem));
            return TrustedCertificates.context(trusted).getSocketFactory();
        } catch (RefusedException e) {
            throw invalid("caCertificate", e.refusal().message());
        }
    }

    private int timeoutMillis() {
        long seconds = config.integer("timeoutSeconds");
        if (seconds < 1 || seconds > MAX_TIMEOUT_SECONDS) {
            throw invalid(
                    "timeoutSeconds",
                    "is " + seconds + ", but must be from 1 to " + MAX_TIMEOUT_SECONDS);
        }
        return (int) TimeUnit.SECONDS.toMillis(seconds);
    }

    /** Returns null if no service account is configured. */
    @Nullable ServiceAccount serviceAccount() {
        requireWith("bindPassword", "bindDn");
        String name = config.optional("bindDn");
        if (name == null) {
            return null;
        } else if (!DN.isValidDN(name) && !LOGON_NAME.matcher(name).matches()) {
            throw invalid("bindDn", "is not a valid DN, NAME@DOMAIN or DOMAIN\\NAME");
        }
        String password = config.optional("bindPassword");
        if (password == null || password.isEmpty()) {
            throw invalid("bindDn", "needs a 'bindPassword' that is not empty");
        }
        return new ServiceAccount(name, password);
    }

    UserLookup userLookup() {
        requireWith("userFilter", "userBase");
        refuseWith("userDn", "userBase");
        DN base = dn("userBase");
        DN template = dn("userDn");
        if (base != null) {
            String fallback = "(" + attribute("nameAttribute") + "=" + FilterTemplate.USER + ")";
            String text = requireNonNullElse(config.optional("userFilter"), fallback);
            if (!text.contains(FilterTemplate.USER) || text.contains(FilterTemplate.USER_DN)) {
                throw invalid("userFilter", "must contain {user}, and must not contain {dn}");
            }
            return new UserLookup.BySearch(base, filter("userFilter", text));
        } else if (template == null) {
            throw invalid("userBase", "or 'userDn' is required");
        } else if (!template.toString().contains(FilterTemplate.USER)
                || template.getParent() == null) {
            throw invalid("userDn", "must be like uid={user},ou=people,dc=example,dc=org");
        }
        return new UserLookup.ByTemplate(template);
    }

    IdentityReader identities() {
        requireWith("groupFilter", "groupBase");
        refuseWith("tenant", "tenantAttribute");
        return new IdentityReader(
                requireNonNull(attribute("nameAttribute")),
                tenant(),
                attribute("tenantAttribute"),
                dn("groupBase"),
                groupFilter());
    }

    private TenantId tenant() {
        String name = config.optional("tenant");
        try {
            return name == null ? TenantId.DEFAULT : new TenantId(name);
        } catch (IllegalArgumentException e) {
            throw invalid("tenant", "is invalid: " + e.getMessage());
        }
    }

    private @Nullable FilterTemplate groupFilter() {
        String text = config.optional("groupFilter");
        if (text == null) {
            return null;
        } else if (!text.contains(FilterTemplate.USER) && !text.contains(FilterTemplate.USER_DN)) {
            throw invalid("groupFilter", "must contain {dn} or {user}");
        }
        return filter("groupFilter", text);
    }

    private static FilterTemplate filter(String key, String text) {
        var template = new FilterTemplate(text);
        try {
            var _ = template.fill("a", "cn=a");
            return template;
        } catch (LDAPException e) {
            throw invalid(key, "is not a valid filter: " + e.getMessage());
        }
    }

    private @Nullable String attribute(String key) {
        String name = config.optional(key);
        if (name != null && !Attribute.nameIsValid(name, false)) {
            throw invalid(key, "is '" + name + "', which is not the name of an attribute");
        }
        return name;
    }

    private @Nullable DN dn(String key) {
        String text = config.optional(key);
        try {
            return text == null ? null : new DN(text);
        } catch (LDAPException e) {
            throw invalid(key, "is not a valid DN: " + e.getMessage());
        }
    }

    private void requireWith(String key, String other) {
        if (config.optional(key) != null && config.optional(other) == null) {
            throw invalid(key, "needs '" + other + "'");
        }
    }

    private void refuseWith(String key, String other) {
        if (config.optional(key) != null && config.optional(other) != null) {
            throw invalid(key, "cannot be combined with '" + other + "'");
        }
    }

    private static RefusedException invalid(String key, String fault) {
        return new RefusedException(
                Reason.INVALID_CONFIG, "plugins.auth-ldap." + key + " " + fault);
    }
}
