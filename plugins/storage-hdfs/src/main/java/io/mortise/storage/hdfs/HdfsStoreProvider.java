// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.hdfs;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.objects.ObjectStoreProvider;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.plugin.PluginContext;

import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.HdfsConfiguration;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

/** Provides the store {@code hdfs}. */
public final class HdfsStoreProvider implements ObjectStoreProvider {
    /** Hadoop's defaults wait for many minutes, but the broker retries and reports by itself. */
    private static final Map<String, String> TIMEOUTS =
            Map.of(
                    "ipc.client.connect.max.retries",
                    "1",
                    "ipc.client.connect.max.retries.on.timeouts",
                    "1",
                    "ipc.client.connect.timeout",
                    "10000",
                    "ipc.client.rpc-timeout.ms",
                    "30000",
                    "dfs.client.failover.max.attempts",
                    "4");

    @Override
    public String name() {
        return "hdfs";
    }

    @Override
    public ObjectStore open(PluginContext context) {
        PluginConfig config = context.config();
        String uri = Objects.requireNonNullElse(config.optional("uri"), "");
        if (!uri.matches("hdfs://[^/]+/.+")) {
            throw new IllegalArgumentException("uri must be hdfs://HOST:PORT/DIRECTORY");
        }
        Configuration hadoop = new HdfsConfiguration();
        hadoop.setClassLoader(HdfsStoreProvider.class.getClassLoader());
        String directory = config.optional("configDirectory");
        if (directory != null) {
            hadoop.addResource(new Path(directory, "core-site.xml"));
            hadoop.addResource(new Path(directory, "hdfs-site.xml"));
            if (hadoop.getValByRegex(".*").keySet().stream()
                    .noneMatch(it -> isFromSiteFile(hadoop, it))) {
                throw new IllegalArgumentException(
                        "configDirectory "
                                + directory
                                + " has no core-site.xml or hdfs-site.xml with settings");
            }
        }
        if (!hadoop.get("hadoop.security.authentication", "simple").equalsIgnoreCase("simple")) {
            throw new IllegalArgumentException(
                    "Kerberos is not supported; hadoop.security.authentication must be simple");
        }
        TIMEOUTS.forEach(
                (key, value) -> {
                    if (!isFromSiteFile(hadoop, key)) {
                        hadoop.set(key, value);
                    }
                });
        return new HdfsStore(
                new Path(uri),
                hadoop,
                Objects.requireNonNullElse(
                        config.optional("user"), System.getProperty("user.name")),
                context);
    }

    private static boolean isFromSiteFile(Configuration hadoop, String key) {
        return Arrays.toString(hadoop.getPropertySources(key)).contains("-site.xml");
    }
}
