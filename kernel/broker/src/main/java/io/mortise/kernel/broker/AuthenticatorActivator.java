// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.node.HostedContext;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.kernel.plugin.PluginActivator;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.Registration;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.AuthenticatorProvider;
import io.mortise.spi.security.RefreshedKeys;
import io.mortise.spi.security.UserStore;

import java.util.List;

/** Starts authentication plugins and adds their authenticators to the security chain. */
final class AuthenticatorActivator implements PluginActivator<AuthenticatorProvider> {
    private final PluginEnvironment environment;
    private final BrokerSecurity security;
    private final UserStore users;
    private final Listeners listeners;
    private final boolean anonymous;

    AuthenticatorActivator(
            PluginEnvironment environment,
            BrokerSecurity security,
            UserStore users,
            Listeners listeners,
            boolean anonymous) {
        this.environment = environment;
        this.security = security;
        this.users = users;
        this.listeners = listeners;
        this.anonymous = anonymous;
    }

    @Override
    public Class<AuthenticatorProvider> service() {
        return AuthenticatorProvider.class;
    }

    @Override
    public ActivePlugin start(PluginScope scope, AuthenticatorProvider provider) throws Exception {
        // This comes first, so that a plugin that fails to open does not leave the broker open.
        if (!scope.descriptor().id().equals("auth-builtin")) {
            security.expectExternalLogins();
        }
        Authenticator authenticator =
                provider.open(new HostedAuthenticatorContext(scope, environment, users, anonymous));
        if (mayNameUsersOfTenants(scope)) {
            security.externalTenants().addAll();
        }
        Registration link =
                security.register(scope.descriptor().id(), authenticator, scope.calls());
        return new ActivePlugin() {
            @Override
            public boolean hasStaleKeys() {
                return authenticator instanceof RefreshedKeys keys && keys.hasStaleKeys();
            }

            @Override
            public void stop(long drainNanos) {
                link.close();
                authenticator.close();
            }
        };
    }

    @Override
    public ActivePlugin startOnTrial(PluginScope scope, AuthenticatorProvider provider)
            throws Exception {
        Authenticator authenticator =
                provider.open(new HostedAuthenticatorContext(scope, environment, users, anonymous));
        return _ -> authenticator.close();
    }

    /**
     * Returns false for a plugin that is known to accept only stored users and users of the default
     * tenant.
     */
    private static boolean mayNameUsersOfTenants(PluginScope scope) {
        return switch (scope.descriptor().id()) {
            case "auth-builtin" -> false;
            case "auth-jwt" -> scope.config().optional("tenantClaim") != null;
            default -> true;
        };
    }

    /** Keeps the last authenticator in use while any listener is reachable from other machines. */
    @Override
    public List<String> users(String pluginId) {
        if (security.authenticators() > 1) {
            return List.of();
        }
        return listeners.beyondLoopback().stream()
                .map(name -> "listener '" + name + "', which is open beyond loopback")
                .toList();
    }

    @Override
    public RemovalPolicy parting() {
        return RemovalPolicy.NEVER;
    }

    /** The context of an authentication plugin. */
    private static final class HostedAuthenticatorContext extends HostedContext
            implements AuthenticatorContext {
        private final UserStore users;
        private final boolean anonymous;

        HostedAuthenticatorContext(
                PluginScope scope,
                PluginEnvironment environment,
                UserStore users,
                boolean anonymous) {
            super(scope, environment);
            this.users = users;
            this.anonymous = anonymous;
        }

        @Override
        public UserStore users() {
            return users;
        }

        @Override
        public boolean anonymous() {
            return anonymous;
        }
    }
}
