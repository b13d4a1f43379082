// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.testing.CapturedLog;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** The compatibility tests and helper methods that all kinds of connectors share. */
@Tag("no-rerun")
abstract class ConnectorTck {
    private static final AtomicLong NUMBERS = new AtomicLong(1);
    private static final long NUMBERS_OF_A_TEST = 1_000_000;
    private static final Pattern NAME = Pattern.compile("[a-z0-9*][A-Za-z0-9.*_-]*");
    private static final List<String> SECRETS = List.of("password", "secret", "token", "private");

    /** A distinctive value for secret settings, so that a leak can be found in messages. */
    private static final String MARK = "mortise-kit-secret";

    private final long first = NUMBERS.getAndAdd(NUMBERS_OF_A_TEST);

    /** Returns the connector under test. */
    protected abstract Connector connector();

    /**
     * Returns valid settings for the connector, as a user would write them. Called in each test,
     * after the external system has been set up.
     */
    protected abstract Map<String, String> settings() throws Exception;

    /**
     * Makes the external system unavailable, for example by stopping it, pausing it or removing a
     * resource that the connector needs. The kit calls {@link #back} afterwards.
     */
    protected abstract void away() throws Exception;

    /** Makes the external system available again, with all of its previous data. */
    protected abstract void back() throws Exception;

    /** Returns the maximum time to wait for the external system. The default is 30 seconds. */
    protected Duration patience() {
        return Duration.ofSeconds(30);
    }

    /** Returns false if there is no external system that {@link #away} could affect. */
    boolean hasExternalSystem() {
        return true;
    }

    final void away(TaskHarness harness) throws Exception {
        harness.away(true);
        away();
    }

    final void back(TaskHarness harness) throws Exception {
        back();
        harness.away(false);
    }

    /** Returns the first record number of this test. Each test has its own range of numbers. */
    final long first() {
        return first;
    }

    final boolean ofThisTest(long number) {
        return number >= first && number < first + NUMBERS_OF_A_TEST;
    }

    /** Returns a connector name that no other test uses. */
    final String name() {
        return "kit-" + first;
    }

    /** Creates a separate harness, for tests that do not need records. */
    abstract TaskHarness harness(Map<String, String> settings);

    /** Starts a task and then closes it, even if the start fails. */
    abstract void startOnce(TaskHarness harness) throws Exception;

    @Test
    final void describesItselfAndItsSettings() {
        assertThat(connector().name()).as("name").matches("\\S+");
        assertThat(connector().description()).as("description").isNotBlank();
        Set<String> names = new HashSet<>();
        for (Setting setting : connector().settings()) {
            String name = setting.name();
            assertThat(name).as("name of a setting").matches(NAME);
            assertThat(names.add(name)).as("setting %s must be declared only once", name).isTrue();
            assertThat(setting.doc()).as("documentation of setting %s", name).isNotBlank();
            String value = setting.defaultValue();
            assertThat(value == null || SettingChecks.fits(setting, value))
                    .as("setting %s must allow its own default value %s", name, value)
                    .isTrue();
            assertThat(setting.secret() || !soundsSecret(setting))
                    .as("setting %s looks like a secret and must be declared hidden()", name)
                    .isTrue();
        }
        for (Setting setting : connector().settings()) {
            String condition = setting.condition();
            assertThat(condition == null || names.contains(condition.split("=", 2)[0]))
                    .as(
                            "the condition of setting %s must refer to a declared setting: %s",
                            setting.name(), condition)
                    .isTrue();
        }
    }

    private static boolean soundsSecret(Setting setting) {
        String name = setting.name().toLowerCase(Locale.ROOT);
        return setting.type() == Setting.Type.TEXT
                && setting.choices().isEmpty()
                && SECRETS.stream().anyMatch(name::endsWith);
    }

    @Test
    final void takesTheSettingsOfAUser() throws Exception {
        assertThat(SettingChecks.faults(connector().settings(), settings()))
                .as("faults that the broker finds in the test's settings()")
                .isEmpty();
        assertThat(connector().validate(complete(settings())))
                .as("faults returned by validate()")
                .isEmpty();
        assertThat(connector().guarantee(complete(settings())))
                .as("result of guarantee()")
                .isNotNull();
    }

    /**
     * Checks that {@code validate} does not throw for unusual values that pass the checks of the
     * individual setting, and that every fault has a message.
     */
    @Test
    final void answersOddSettingsWithFaults() throws Exception {
        for (Setting setting : connector().settings()) {
            if (setting.name().endsWith("*") || !setting.choices().isEmpty()) {
                continue;
            }
            for (String odd : List.of("", " ", "a b${c}'\"\\%", ":", "http://", "\u00e4\u20ac")) {
                if (SettingChecks.fits(setting, odd)) {
                    var changed = new HashMap<>(settings());
                    changed.put(setting.name(), odd);
                    List<SettingFault> faults = connector().validate(complete(changed));
                    assertThat(faults)
                            .as("faults returned by validate() for %s = '%s'", setting.name(), odd)
                            .allSatisfy(fault -> assertThat(fault.message()).isNotBlank());
                }
            }
        }
    }

    @Test
    final void keepsSecretsOutOfMessages() throws Exception {
        var changed = new HashMap<>(settings());
        for (Setting setting : connector().settings()) {
            if (setting.secret() && !setting.name().endsWith("*")) {
                changed.put(setting.name(), MARK);
            }
        }
        assertThat(connector().validate(complete(changed)).toString()).doesNotContain(MARK);
        try (var log = new CapturedLog();
                TaskHarness harness = harness(changed)) {
            assertSilent(harness::test);
            assertSilent(() -> startOnce(harness));
            away(harness);
            try {
                assertSilent(harness::test);
                assertSilent(() -> startOnce(harness));
            } finally {
                back(harness);
            }
            assertThat(log.text()).as("log").doesNotContain(MARK);
        }
    }

    private interface Work {
        void run() throws Exception;
    }

    private static void assertSilent(Work work) {
        try {
            work.run();
        } catch (Exception failure) {
            for (Throwable at = failure; at != null; at = at.getCause()) {
                assertThat(at.toString())
                        .as("exception messages must not contain secrets")
                        .doesNotContain(MARK);
            }
        }
    }

    @Test
    final void saysWhetherItReachesTheOtherSystem() throws Exception {
        try (TaskHarness harness = harness(settings())) {
            harness.test();
            if (!hasExternalSystem()) {
                return;
            }
            away(harness);
            try {
                Exception failure = failure(harness::test);
                assertThat(failure)
                        .as("test() must throw while the external system is unavailable")
                        .isNotNull();
                assertThat(failure).message().isNotBlank();
            } finally {
                back(harness);
            }
            harness.test();
        }
    }

    private static @Nullable Exception failure(Work work) {
        try {
            work.run();
            return null;
        } catch (Exception failure) {
            return failure;
        }
    }

    @Test
    final void leavesNoThreadDriverOrBean() throws Exception {
        try (TaskHarness warm = harness(settings())) {
            startOnce(warm);
        }
        Set<String> before = registered();
        try (TaskHarness harness = harness(settings())) {
            startOnce(harness);
            harness.test();
            harness.awaitNoThreads();
        }
        assertThat(registered())
                .as("a closed task must not leave JDBC drivers or MBeans registered")
                .isSubsetOf(before);
    }

    private static Set<String> registered() {
        Set<String> found = new TreeSet<>();
        DriverManager.drivers().forEach(driver -> found.add(driver.toString()));
        ManagementFactory.getPlatformMBeanServer()
                .queryNames(null, null)
                .forEach(bean -> found.add(bean.toString()));
        return found;
    }

    final Settings complete(Map<String, String> given) {
        return new Settings(SettingChecks.complete(connector().settings(), given));
    }
}
