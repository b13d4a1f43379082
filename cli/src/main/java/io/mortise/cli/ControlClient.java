// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;
import io.mortise.manifest.client.HttpAdminApi;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Sends a command's requests to the broker, over its control socket or to its URL, and turns
 * refusals into {@link CommandFailure}s.
 */
final class ControlClient {
    static final ObjectMapper MAPPER =
            JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    private interface Upload {
        JsonNode post(String path, InputStream bytes, long length);
    }

    private final AdminApi api;
    private final Upload upload;
    private final @Nullable String tenant;

    /**
     * Creates a client for the broker of a data directory.
     *
     * @param tenant the tenant of every request; null for the default tenant
     */
    ControlClient(Path data, @Nullable String tenant) {
        var socket = new ControlSocket(data);
        this.api = socket;
        this.upload = socket::upload;
        this.tenant = tenant;
    }

    /**
     * Creates a client for a broker at a URL.
     *
     * @param tenant the tenant of every request; null for the caller's
     */
    ControlClient(HttpAdminApi http, @Nullable String tenant) {
        this.api = http;
        this.upload = http::upload;
        this.tenant = tenant;
    }

    /** Returns true if the broker's files may be on another machine. */
    boolean isRemote() {
        return api instanceof HttpAdminApi;
    }

    /** Returns the API without this client's tenant. It throws {@link ApiException}s. */
    AdminApi api() {
        return api;
    }

    @Nullable String tenant() {
        return tenant;
    }

    /**
     * Fails if the tenant does not exist. A user or a rule for a misspelt name would otherwise
     * create a tenant without isolation.
     */
    void requireTenant() {
        try {
            if (tenant != null) {
                get("/tenants/" + AdminApi.encode(tenant));
            }
        } catch (CommandFailure refused) {
            if (refused.status() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw refused;
            }
        }
    }

    JsonNode get(String path) {
        return send("GET", path, null);
    }

    JsonNode delete(String path) {
        return send("DELETE", path, null);
    }

    /**
     * Sends a request and returns the response body.
     *
     * @param body the request body, or null for none
     */
    JsonNode send(String method, String path, @Nullable JsonNode body) {
        try {
            return api.send(method, inTenant(path), body);
        } catch (ApiException failed) {
            throw CommandFailure.refused(failed);
        }
    }

    /** Posts a file's content and returns the response body. */
    JsonNode upload(String path, Path file) {
        try (InputStream bytes = Files.newInputStream(file)) {
            return upload.post(inTenant(path), bytes, Files.size(file));
        } catch (IOException failed) {
            throw CommandFailure.unreadable(file, failed);
        } catch (ApiException failed) {
            throw CommandFailure.refused(failed);
        }
    }

    private String inTenant(String path) {
        return tenant == null ? path : AdminApi.withParameter(path, "tenant", tenant);
    }
}
