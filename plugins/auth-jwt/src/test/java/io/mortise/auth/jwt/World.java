// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.AuthenticatorContext;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.MemoryAccessControl;
import io.mortise.spi.testing.TestMetrics;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** What the broker gives the plugin, with a clock that the test moves. */
final class World implements AuthenticatorContext {
    final FakeClock clock = new FakeClock();
    final FakeScheduler scheduler = new FakeScheduler(clock);
    final UserStore users = new MemoryAccessControl().users();
    private final Map<String, String> settings =
            new HashMap<>(
                    Map.of(
                            "userClaim", "sub",
                            "checkUserName", "false",
                            "clockSkewSeconds", "10",
                            "refreshSeconds", "300"));

    /** The plugin, started with these settings: name, value, name, value. */
    Authenticator open(String... given) {
        for (int i = 0; i < given.length; i += 2) {
            settings.put(given[i], given[i + 1]);
        }
        Authenticator opened = new JwtAuth().open(this);
        scheduler.runReady();
        return opened;
    }

    /** Claims of ann for so long, with more of them before. */
    String claims(String more, long seconds) {
        long expiry = clock.wallMillis() / 1_000 + seconds;
        return "{" + more + "\"sub\":\"ann\",\"exp\":" + expiry + "}";
    }

    static Verdict judge(Authenticator authenticator, @Nullable String name, String password) {
        byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
        var remote = new InetSocketAddress("127.0.0.1", 5000);
        return authenticator.authenticate(new Credentials(name, bytes, "", "mqtt", remote));
    }

    @Override
    public PluginConfig config() {
        return new PluginConfig(settings);
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public Scheduler scheduler() {
        return scheduler;
    }

    @Override
    public String pluginId() {
        return "auth-jwt";
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(1);
    }

    @Override
    public Metrics metrics() {
        return new TestMetrics();
    }

    @Override
    public UserStore users() {
        return users;
    }

    @Override
    public boolean anonymous() {
        return false;
    }
}
