// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.iceberg;

import org.apache.hc.client5.http.classic.ExecChain;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.util.Timeout;
import org.apache.iceberg.rest.HTTPClient;
import org.apache.iceberg.rest.RESTUtil;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Map;

/**
 * Creates Iceberg's REST client with limits on responses. Iceberg has no option for them, so its
 * HTTP client is replaced by reflection. That covers errors and OAuth responses too.
 */
final class BoundedRestClient {
    private static final Http1Config HEADER_LIMITS =
            Http1Config.custom().setMaxHeaderCount(200).setMaxLineLength(16 << 10).build();

    private BoundedRestClient() {}

    static HTTPClient create(Map<String, String> properties, long timeoutMillis, int maxBodyBytes) {
        HTTPClient client =
                HTTPClient.builder(Map.of())
                        .uri(properties.get("uri"))
                        .withHeaders(RESTUtil.configHeaders(properties))
                        .build();
        try {
            client.close(); // Closes only the HTTP client that is replaced.
            Field field = HTTPClient.class.getDeclaredField("httpClient");
            field.setAccessible(true);
            field.set(client, transport(Timeout.ofMilliseconds(timeoutMillis), maxBodyBytes));
            return client;
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot limit the responses of the catalog", e);
        }
    }

    private static CloseableHttpClient transport(Timeout timeout, int maxBodyBytes) {
        var connections =
                PoolingHttpClientConnectionManagerBuilder.create()
                        .useSystemProperties()
                        .setConnectionFactory(
                                ManagedHttpClientConnectionFactory.builder()
                                        .http1Config(HEADER_LIMITS)
                                        .build())
                        .setDefaultConnectionConfig(
                                ConnectionConfig.custom()
                                        .setConnectTimeout(timeout)
                                        .setSocketTimeout(timeout)
                                        .build())
                        .build();
        return HttpClients.custom()
                .setConnectionManager(connections)
                .disableContentCompression() // A small body could expand beyond the limit.
                .disableCookieManagement() // The cookie store has no limit.
                .disableAutomaticRetries() // The task retries.
                .addExecInterceptorLast(
                        "limit",
                        (request, scope, chain) ->
                                buffered(chain.proceed(request, scope), scope, maxBodyBytes))
                .build();
    }

    private static ClassicHttpResponse buffered(
            ClassicHttpResponse response, ExecChain.Scope scope, int maxBytes) throws IOException {
        HttpEntity entity = response.getEntity();
        if (entity == null) {
            return response;
        }
        byte[] body = entity.getContent().readNBytes(maxBytes + 1);
        if (body.length > maxBytes) {
            scope.execRuntime.discardEndpoint(); // Closing the response would read it to its end.
            throw new IOException("the catalog's response exceeds " + maxBytes + " bytes");
        }
        response.setEntity(new ByteArrayEntity(body, ContentType.APPLICATION_JSON));
        return response;
    }
}
