// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.call;
import static io.mortise.connector.kafkaconnect.camel.Reflection.get;
import static io.mortise.connector.kafkaconnect.camel.Reflection.type;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;
import io.mortise.spi.connector.Settings;

/** Creates the client for Azure Blob Storage, because Camel's own has a fixed endpoint. */
final class AzureBlobClient {
    /** The name by which {@code kamelets.yaml} refers to the client. */
    static final String BEAN = "azureBlobClient";

    private static final int TIMEOUT_SECONDS = 60;

    private AzureBlobClient() {}

    /** Must be called with the plugin's class loader as the context class loader. */
    static Object create(ConnectPlugin plugin, Settings settings) throws Exception {
        String account = settings.text("accountName");
        Object key =
                type(plugin, "com.azure.storage.common.StorageSharedKeyCredential")
                        .getConstructor(String.class, String.class)
                        .newInstance(account, settings.text("accessKey"));
        Object builder =
                type(plugin, "com.azure.storage.blob.BlobServiceClientBuilder")
                        .getConstructor()
                        .newInstance();
        call(
                builder,
                "endpoint",
                settings.has("endpoint")
                        ? settings.text("endpoint")
                        : "https://" + account + ".blob.core.windows.net");
        call(builder, "credential", key);
        call(builder, "retryOptions", singleAttempt(plugin));
        return get(builder, "buildClient");
    }

    /** The broker retries, and shows the error meanwhile. */
    private static Object singleAttempt(ConnectPlugin plugin) throws Exception {
        return type(plugin, "com.azure.storage.common.policy.RequestRetryOptions")
                .getConstructor(
                        type(plugin, "com.azure.storage.common.policy.RetryPolicyType"),
                        Integer.class,
                        Integer.class,
                        Long.class,
                        Long.class,
                        String.class)
                .newInstance(null, 1, TIMEOUT_SECONDS, null, null, null);
    }
}
