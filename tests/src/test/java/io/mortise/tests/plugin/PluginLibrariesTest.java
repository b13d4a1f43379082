// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.plugin.EchoBundles;
import io.mortise.kernel.plugin.PluginState;
import io.mortise.kernel.plugin.TestBundle;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;
import io.mortise.spi.storage.StorageEngineProvider;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Code in a bundle finds the JDK, its services and its JDBC drivers as it does on a class path. */
@Timeout(300)
class PluginLibrariesTest {
    private static final String DRIVER =
            """
            package toy;

            import java.sql.*;
            import java.util.Properties;

            public final class ToyDriver implements Driver {
                static {
                    try {
                        DriverManager.registerDriver(new ToyDriver());
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                }

                public boolean acceptsURL(String url) { return url.equals("jdbc:toy"); }
                public Connection connect(String url, Properties info) { return null; }
                public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) { return null; }
                public int getMajorVersion() { return 1; }
                public int getMinorVersion() { return 0; }
                public boolean jdbcCompliant() { return false; }
                public java.util.logging.Logger getParentLogger() { return null; }
            }
            """;

    /** An engine that fails to open a log unless it finds its own service. */
    private static final String ENGINE =
            """
            package toy;

            import io.mortise.spi.*;
            import io.mortise.spi.storage.*;
            import java.lang.reflect.Proxy;
            import java.util.*;

            public final class Seeking implements StorageEngineProvider {
                @Override public String name() { return "seeking"; }

                @Override public StorageEngine open(StorageContext context) {
                    return seeking(StorageEngine.class);
                }

                private static <T> T seeking(Class<T> type) {
                    return type.cast(Proxy.newProxyInstance(Seeking.class.getClassLoader(),
                            new Class<?>[] {type}, (self, method, arguments) -> {
                        ServiceLoader.load(StorageEngineProvider.class).stream()
                                .filter(it -> it.type() == Seeking.class).findAny().orElseThrow();
                        return switch (method.getName()) {
                            case "durabilities" -> EnumSet.allOf(Durability.class);
                            case "openLog" -> seeking(LogStorage.class);
                            case "logs", "extents" -> List.of();
                            case "startOffset", "endOffset" -> 0L;
                            default -> null;
                        };
                    }));
                }
            }
            """;

    private EmbeddedBroker broker;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        broker = EmbeddedBroker.builder(data).plugins("storage-segment").start();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void packagesOfTheJdkNeedNoImport() throws Exception {
        install(
                EchoBundles.starting(
                        "toy",
                        "1.0.0",
                        """
                        ((com.sun.management.OperatingSystemMXBean) java.lang.management.ManagementFactory
                                .getOperatingSystemMXBean()).getTotalMemorySize();
                        jdk.jfr.RecordingState.values();
                        Class.forName("com.sun.source.tree.Tree");
                        try {
                            Class.forName("io.mortise.kernel.plugin.PluginHost");
                            throw new IllegalStateException("the kernel is visible");
                        } catch (ClassNotFoundException expected) { }
                        """));
    }

    @Test
    void aJdbcDriverIsFoundInEachRunAndUnloadedAfterIt() throws Exception {
        install(
                EchoBundles.starting(
                                "toy", "1.0.0", "java.sql.DriverManager.getDriver(\"jdbc:toy\");")
                        .source("toy.ToyDriver", DRIVER)
                        .file(
                                "META-INF/services/java.sql.Driver",
                                "toy.ToyDriver".getBytes(UTF_8)));

        broker.plugins().stop("toy");
        assertThat(broker.plugins().start("toy").state()).isEqualTo(PluginState.ACTIVE);
        broker.plugins().uninstall("toy");

        assertThat(broker.plugins().doctor()).noneMatch(it -> it.contains("still in memory"));
    }

    @Test
    void anEngineFindsItsServicesOnTheThreadsOfTheKernel() throws Exception {
        install(
                TestBundle.of("seeking")
                        .kind("storage", StorageEngineProvider.class.getName())
                        .provider("toy.Seeking")
                        .source("toy.Seeking", ENGINE));

        var spec =
                new TopicSpec(
                        TenantId.DEFAULT, "orders", 1, Map.of("storage.engine", "seeking"), false);
        var topic = broker.broker().topics().create(spec).toCompletableFuture().get();

        assertThat(topic.opened()).succeedsWithin(Duration.ofSeconds(60));
    }

    private void install(TestBundle bundle) throws IOException {
        var received = broker.plugins().receive(new ByteArrayInputStream(bundle.bytes()));
        assertThat(broker.plugins().install(received).state()).isEqualTo(PluginState.ACTIVE);
    }
}
