// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Makes a test of every config that DescribeConfigs lists for a type of resource. */
final class ConfigWalk {
    private static final Path ROOT = Path.of(System.getProperty("mortise.root"));
    private static final long PATIENCE_SECONDS = 120;

    /** Shows what a config does, or that it is refused. */
    interface Check {
        void run(ConfigEntry listed) throws Exception;
    }

    private final Admin admin;
    private final ConfigResource.Type type;
    private final Map<String, Check> checks = new TreeMap<>();

    ConfigWalk(Admin admin, ConfigResource.Type type) {
        this.admin = admin;
        this.type = type;
    }

    void add(String config, Check check) {
        checks.put(config, check);
    }

    /** For a config whose effect another test of this module shows. */
    void addShownBy(String config, String testClass) {
        Path source = ROOT.resolve("tests/src/test/java/io/mortise/tests/" + testClass + ".java");
        add(
                config,
                _ ->
                        assertThat(Files.readString(source).contains(config))
                                .as("%s sets %s", testClass, config)
                                .isTrue());
    }

    /**
     * Begins all checks at once, since many of them wait for the broker's timers. A config that is
     * listed without a check fails, and so does a check of one that is not listed.
     */
    List<DynamicTest> tests(String resource) throws Exception {
        Config listed = describe(resource);
        List<DynamicTest> tests = new ArrayList<>();
        for (ConfigEntry entry : listed.entries()) {
            var check = new FutureTask<>(() -> check(entry));
            Thread.ofPlatform().daemon().start(check);
            tests.add(
                    DynamicTest.dynamicTest(
                            entry.name(), () -> check.get(2 * PATIENCE_SECONDS, TimeUnit.SECONDS)));
        }
        tests.add(
                DynamicTest.dynamicTest(
                        "all that are known are listed",
                        () ->
                                assertThat(listed.entries())
                                        .extracting(ConfigEntry::name)
                                        .containsAll(checks.keySet())));
        return tests;
    }

    private boolean check(ConfigEntry entry) throws Exception {
        assertThat(entry.documentation()).as("documentation of %s", entry.name()).isNotBlank();
        assertThat(checks.keySet()).as("the configs that this test knows").contains(entry.name());
        checks.get(entry.name()).run(entry);
        return true;
    }

    Config describe(String name) throws Exception {
        var resource = new ConfigResource(type, name);
        var options = new DescribeConfigsOptions().includeDocumentation(true);
        return admin.describeConfigs(List.of(resource), options).all().get().get(resource);
    }

    /** Null deletes. */
    void set(String name, String config, @Nullable String value) throws Exception {
        var operation = value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
        var change = new AlterConfigOp(new ConfigEntry(config, value), operation);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        await(condition, true);
    }

    static void await(Callable<?> observed, Object expected) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        Object now = observed.call();
        while (!now.equals(expected) && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(200);
            now = observed.call();
        }
        assertThat(now).isEqualTo(expected);
    }
}
