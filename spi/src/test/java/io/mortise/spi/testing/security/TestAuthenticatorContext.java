// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.security;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.testing.MemoryAccessControl;
import io.mortise.spi.testing.TestPluginContext;

import java.util.Map;
import java.util.random.RandomGenerator;

/** The kernel's services for an authenticator under test, with the system clock. */
public record TestAuthenticatorContext(
        PluginConfig config,
        Clock clock,
        Scheduler scheduler,
        RandomGenerator random,
        Metrics metrics,
        UserStore users)
        implements AuthenticatorContext {
    /** Creates a context without stored users. The settings must include the defaults. */
    public static TestAuthenticatorContext of(Map<String, String> settings, Scheduler scheduler) {
        var plugin = new TestPluginContext(scheduler);
        return new TestAuthenticatorContext(
                new PluginConfig(settings),
                plugin.clock(),
                scheduler,
                plugin.random(),
                plugin.metrics(),
                new MemoryAccessControl().users());
    }

    @Override
    public String pluginId() {
        return "auth-under-test";
    }

    @Override
    public boolean anonymous() {
        return false;
    }
}
