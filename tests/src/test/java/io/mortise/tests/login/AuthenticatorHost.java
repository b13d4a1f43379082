// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.AuthenticatorProvider;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.security.TestAuthenticatorContext;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Opens authenticators without a broker, with the defaults of their plugin's descriptor. */
final class AuthenticatorHost implements AutoCloseable {
    private final VirtualThreadScheduler scheduler = new VirtualThreadScheduler("authenticator");
    private final List<Authenticator> opened = new ArrayList<>();
    private final String pluginId;
    private final AuthenticatorProvider provider;

    AuthenticatorHost(String pluginId, AuthenticatorProvider provider) {
        this.pluginId = pluginId;
        this.provider = provider;
    }

    /**
     * Opens an authenticator.
     *
     * @param changes alternating names and values that replace those of {@code settings}. The value
     *     {@code -} removes a setting
     */
    Authenticator open(Map<String, String> settings, String... changes) throws Exception {
        Map<String, String> values = new HashMap<>(settings);
        for (int i = 0; i < changes.length; i += 2) {
            values.put(changes[i], changes[i + 1]);
        }
        values.values().removeIf("-"::equals);
        Authenticator authenticator =
                provider.open(
                        TestAuthenticatorContext.of(withDefaults(pluginId, values), scheduler));
        opened.add(authenticator);
        return authenticator;
    }

    /** Checks the names of settings against a plugin's descriptor, and adds its defaults. */
    static Map<String, String> withDefaults(String pluginId, Map<String, String> settings)
            throws IOException {
        Map<String, String> values = new HashMap<>(settings);
        Path descriptor =
                Path.of(
                        System.getProperty("mortise.root"),
                        "plugins",
                        pluginId,
                        "src/main/resources/META-INF/mortise/plugin.json");
        JsonNode schema = LoginBroker.JSON.readTree(descriptor.toFile()).required("config");
        assertThat(values.keySet()).allMatch(schema::has);
        for (Map.Entry<String, JsonNode> setting : schema.properties()) {
            if (setting.getValue().has("default")) {
                values.putIfAbsent(setting.getKey(), setting.getValue().get("default").asText());
            }
        }
        return values;
    }

    /** Returns "TENANT/USER [GROUPS]", the reason of a denial, or "abstains". */
    static String logIn(Authenticator authenticator, String name, String password) {
        return logIn(authenticator, name, password.getBytes(UTF_8));
    }

    static String logIn(Authenticator authenticator, String name, byte @Nullable [] password) {
        var remote = new InetSocketAddress("127.0.0.1", 5_000);
        Verdict verdict =
                authenticator.authenticate(
                        new Credentials(name, password, "meter-1", "mqtt", remote));
        Admission admission = verdict.admission();
        if (admission != null) {
            Principal user = admission.principal();
            return user.tenant()
                    + "/"
                    + user.name()
                    + " "
                    + admission.groups().stream().sorted().toList();
        }
        return verdict.refusal() == null ? "abstains" : verdict.refusal().reason().name();
    }

    static @Nullable Set<String> poll(Authenticator authenticator, String tenant, String name)
            throws IOException {
        return ((GroupSource) authenticator)
                .groups(new Principal(new TenantId(tenant), name, false));
    }

    @Override
    public void close() {
        opened.forEach(Authenticator::close);
        scheduler.close();
    }
}
