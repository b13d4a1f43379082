// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.manifest.client.AdminApi;
import io.mortise.manifest.client.ApiException;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Sends one HTTP/1.1 request per call over {@code control.sock} in the broker's data directory. */
final class ControlSocket implements AdminApi {
    private static final String ROOT = "/api/v1";

    private final Path data;

    ControlSocket(Path data) {
        this.data = data;
    }

    @Override
    public JsonNode send(String method, String path, @Nullable JsonNode body) {
        try {
            byte[] bytes =
                    body == null ? new byte[0] : ControlClient.MAPPER.writeValueAsBytes(body);
            return exchange(method, path, new ByteArrayInputStream(bytes), bytes.length);
        } catch (JsonProcessingException bug) {
            throw new UncheckedIOException(bug);
        }
    }

    /** Like {@link #send}, but posts the bytes of a stream. */
    JsonNode upload(String path, InputStream bytes, long length) {
        return exchange("POST", path, bytes, length);
    }

    private JsonNode exchange(String method, String path, InputStream body, long length) {
        try (SocketChannel connection = connect()) {
            OutputStream out = Channels.newOutputStream(connection);
            String head =
                    "%s %s%s HTTP/1.1\r\nHost: mortise\r\nContent-Length: %d\r\n\r\n"
                            .formatted(method, ROOT, path, length);
            out.write(head.getBytes(StandardCharsets.US_ASCII));
            body.transferTo(out);
            return answer(new BufferedInputStream(Channels.newInputStream(connection)));
        } catch (IOException broken) {
            throw new ApiException(
                    ApiException.NO_RESPONSE,
                    "the broker did not answer (" + broken.getMessage() + "): see its log");
        }
    }

    private SocketChannel connect() {
        Path socket = data.resolve("control.sock");
        try {
            return SocketChannel.open(UnixDomainSocketAddress.of(socket));
        } catch (IOException unreachable) {
            if (Files.exists(socket)
                    ? !Files.isWritable(socket)
                    : Files.isDirectory(data) && !Files.isExecutable(data)) {
                throw new ApiException(
                        ApiException.NO_RESPONSE,
                        "no permission to reach the broker on "
                                + data.toAbsolutePath().normalize()
                                + ": use sudo, or run as the user that owns this directory");
            }
            throw new ApiException(
                    ApiException.NO_RESPONSE,
                    "no broker runs on "
                            + data.toAbsolutePath().normalize()
                            + ": start it, or name its data directory with --data");
        }
    }

    private static JsonNode answer(InputStream in) throws IOException {
        byte[] response = in.readAllBytes();
        int end = bodyStart(response);
        String head = new String(response, 0, end, StandardCharsets.US_ASCII);
        int status = Integer.parseInt(head.split(" ", 3)[1]);
        JsonNode body = ControlClient.MAPPER.readTree(response, end, response.length - end);
        if (status / 100 != 2) {
            throw new ApiException(
                    status,
                    body.path("reason").asText(),
                    body.path("message").asText("status " + status));
        }
        return body;
    }

    private static int bodyStart(byte[] response) throws IOException {
        for (int i = 3; i < response.length; i++) {
            if (response[i] == '\n'
                    && response[i - 1] == '\r'
                    && response[i - 2] == '\n'
                    && response[i - 3] == '\r') {
                return i + 1;
            }
        }
        throw new IOException("incomplete response");
    }
}
