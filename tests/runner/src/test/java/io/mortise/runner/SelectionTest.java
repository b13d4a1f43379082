// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

final class SelectionTest {
    private static final String DESCRIPTOR = "/src/main/resources/META-INF/mortise/plugin.json";

    private List<BuiltModule> modules = List.of();

    @BeforeEach
    void createTree(@TempDir Path root) throws IOException {
        var tree = new SampleTree(root);
        tree.module("spi");
        tree.module("plugins");
        tree.module("plugins/protocol-amqp/wire", "spi");
        tree.module("plugins/protocol-amqp", "spi", "plugins/protocol-amqp/wire");
        tree.module("plugins/connector-redis", "spi");
        tree.module("tests", "spi", "plugins/protocol-amqp", "plugins/protocol-amqp/wire");
        tree.write("plugins/protocol-amqp" + DESCRIPTOR, "");
        tree.write("plugins/connector-redis" + DESCRIPTOR, "");
        tree.test("spi", "spi.SpiTest", "");
        tree.test("plugins/protocol-amqp/wire", "wire.FrameTest", "");
        tree.test("plugins/protocol-amqp", "amqp.ChannelTest", "");
        tree.test("plugins/connector-redis", "redis.SinkTest", "");
        tree.test("tests", "io.mortise.tests.architecture.ArchitectureTest", "");
        tree.test("tests", "io.mortise.tests.queues.QueueTest", "AmqpBroker");
        tree.test("tests", "io.mortise.tests.queues.GuideTest", "read(\"guide.md\")");
        tree.test("tests", "io.mortise.tests.install.InstallTest", "connector-redis");
        tree.write("plugins/connector-redis/src/test/routes.yaml", "");
        tree.test("tests", "io.mortise.tests.endurance.CyclesTest", "");
        tree.test("tests", "io.mortise.tests.install.Installer", "connector-redis");
        tree.test("tests", "io.mortise.tests.install.UpgradeTest", "new Installer()");
        modules = tree.modules();
    }

    private static List<String> tests(Selection selection) {
        return selection.tests().stream().map(it -> it.name().replaceAll(".*\\.", "")).toList();
    }

    private Selection changed(String... files) {
        return Selection.changed(modules, List.of(files));
    }

    @Test
    void aChangedPluginSelectsItsTestsAndTheBrokerTestsThatNameIt() {
        Selection selection = changed("plugins/connector-redis/src/main/java/Sink.java");

        assertThat(tests(selection))
                .containsExactlyInAnyOrder(
                        "SinkTest", "InstallTest", "UpgradeTest", "CyclesTest", "ArchitectureTest");
        assertThat(selection.checked())
                .extracting(BuiltModule::name)
                .containsExactly("plugins/connector-redis");
    }

    @Test
    void aChangedLibrarySelectsThePluginsThatEmbedIt() {
        assertThat(tests(changed("plugins/protocol-amqp/wire/src/main/java/Frame.java")))
                .containsExactlyInAnyOrder(
                        "FrameTest", "ChannelTest", "QueueTest", "ArchitectureTest");
    }

    @Test
    void theSpiAndTheBuildScriptsSelectEverything() {
        List<String> all = tests(Selection.all(modules));

        assertThat(all).hasSize(10);
        assertThat(tests(changed("spi/src/main/java/Message.java"))).isEqualTo(all);
        assertThat(tests(changed("pom.xml"))).isEqualTo(all);
        assertThat(tests(changed(".ci/test"))).isEqualTo(all);
    }

    @Test
    void aParentPomSelectsTheModulesBelowIt() {
        assertThat(tests(changed("plugins/pom.xml")))
                .contains("FrameTest", "ChannelTest", "SinkTest")
                .doesNotContain("SpiTest");
    }

    @Test
    void aDocumentSelectsTheTestsThatReadDocuments() {
        assertThat(tests(changed("docs/mapping.md", "plugins/connector-redis/README.md")))
                .containsExactlyInAnyOrder("GuideTest", "ArchitectureTest");
    }

    @Test
    void namesSelectFoldersPackagesAndClasses() {
        List<String> names = List.of("plugins/protocol-amqp/wire/", "tests.queues", "SinkTest");

        assertThat(tests(Selection.named(modules, names)))
                .containsExactlyInAnyOrder("FrameTest", "QueueTest", "GuideTest", "SinkTest");
        assertThatThrownBy(() -> Selection.named(modules, List.of("inkTest")))
                .hasMessageContaining("'inkTest' is not");
    }
}
