// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ThreadFactory;

class PluginLoaderTest {
    private static final String UTILS = "org.apache.kafka.common.utils.";

    private final PluginLoader loader =
            new PluginLoader("test", List.of(), getClass().getClassLoader());

    @AfterEach
    void close() throws IOException {
        loader.close();
    }

    @Test
    void movedUtilitiesWorkUnderTheirFormerNames() throws Exception {
        assertThat(
                        loader.loadClass(UTILS + "Sanitizer")
                                .getMethod("jmxSanitize", String.class)
                                .invoke(null, "a:b"))
                .isEqualTo("\"a:b\"");
        assertThat(loader.loadClass(UTILS + "AppInfoParser").getMethod("getVersion").invoke(null))
                .isEqualTo(AppInfoParser.getVersion());
    }

    @Test
    void movedUtilityFindsItsNestedClasses() throws Exception {
        var threads =
                (ThreadFactory)
                        loader.loadClass(UTILS + "ThreadUtils")
                                .getMethod("createThreadFactory", String.class, boolean.class)
                                .invoke(null, "poller-%d", true);
        assertThat(threads.newThread(() -> {}).getName()).isEqualTo("poller-1");
    }

    @Test
    void otherClassesAreNotCopied() throws Exception {
        assertThat(loader.loadClass(UTILS + "Utils")).isSameAs(Utils.class);
        assertThatThrownBy(() -> loader.loadClass(UTILS + "Absent"))
                .isInstanceOf(ClassNotFoundException.class);
    }
}
